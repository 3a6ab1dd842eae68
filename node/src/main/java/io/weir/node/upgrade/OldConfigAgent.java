package io.weir.node.upgrade;

import io.weir.node.cluster.ClusterLog;
import io.weir.node.cluster.Members;
import io.weir.node.cluster.Periodic;
import io.weir.node.cluster.Placement;
import io.weir.node.cluster.Predecessor;
import io.weir.node.cluster.SystemActors;
import io.weir.node.configuration.LoggedRevision;
import io.weir.node.support.OnDemandTask;
import io.weir.protocol.cluster.ConfigAgentMessage;
import io.weir.protocol.cluster.ConfigAgentMessage.Chunk;
import io.weir.protocol.cluster.ConfigMark;
import io.weir.protocol.cluster.ConfigWriterMessage;
import io.weir.protocol.hash.Sha256;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.typed.SingletonActor;
import org.jspecify.annotations.Nullable;

/** Gets the live revision from the writer of release 0.3.0, serves its text to other nodes, and stages no change. Confined to one actor. */
final class OldConfigAgent {
    static final String SOURCE = "weir-config-source";

    private static final int CHUNK_BYTES = 48 * 1024;
    private static final Duration REPORT = Duration.ofMillis(300);
    private static final Duration CHUNK_TIMEOUT = Duration.ofSeconds(3);

    private final ActorSystem<?> system;
    private final ActorRef<Runnable> actor;
    private final ActorRef<ConfigAgentMessage> self;
    private final ActorRef<ConfigWriterMessage> writer;
    private final OnDemandTask reports;
    private final CompletableFuture<Void> current = new CompletableFuture<>();
    private volatile LoggedRevision live;
    private volatile boolean settled;
    private byte[] bytes;
    private long epoch;
    private long highest;
    private boolean fetching;

    OldConfigAgent(ActorSystem<?> system, LoggedRevision stored) {
        this.system = system;
        live = stored;
        bytes = stored.text().getBytes(StandardCharsets.UTF_8);
        writer = Placement.singleton(system, SingletonActor.of(OldConfigWriter.create(), "weir-config-writer"));
        actor = SystemActors.tasks(system, "weir-config", Props.empty());
        self = SystemActors.receive(system, SOURCE, actor, this::onMessage);
        reports = Periodic.onDemand(system, "configuration-report", REPORT, () -> {
            actor.tell(this::report);
            return !settled && !ClusterLog.get(system).position().history().exists();
        });
        Members.onChange(system, this::unsettle);
    }

    LoggedRevision live() {
        return live;
    }

    CompletionStage<Void> whenCurrent() {
        return current;
    }

    private void unsettle() {
        settled = false;
        reports.wakeAfter(Duration.ZERO);
    }

    private void report() {
        if (!settled && !fetching) {
            Member member = Members.of(system).self();
            writer.tell(new ConfigWriterMessage.Report(
                    Members.id(member), Members.name(member), epoch, live.mark(), 0, highest, self));
        }
    }

    private void onMessage(ConfigAgentMessage message) {
        if (message instanceof ConfigAgentMessage.Fetch fetch) {
            serve(fetch);
        } else if (message instanceof ConfigAgentMessage.Lead lead) {
            epoch = lead.epoch();
            unsettle();
        } else if (message instanceof ConfigAgentMessage.Prepare prepare) {
            String member = Members.id(Members.of(system).self());
            prepare.replyTo()
                    .tell(new ConfigWriterMessage.NotStaged(
                            prepare.epoch(), prepare.round(), member, Predecessor.NO_CHANGES, false));
        } else if (message instanceof ConfigAgentMessage.CatchUp catchUp && !fetching) {
            fetching = true;
            fetch(catchUp, 0, new ByteArrayOutputStream())
                    .whenComplete((text, failure) -> actor.tell(() -> fetched(catchUp.mark(), text)));
        } else if (message instanceof ConfigAgentMessage.Current reply
                && reply.revision() == live.mark().number()) {
            settled = highest >= reply.highest();
            highest = reply.highest();
            ClusterLog.get(system).preload(LoggedRevision.SET, live.entries()).thenRun(() -> current.complete(null));
        }
    }

    private void serve(ConfigAgentMessage.Fetch fetch) {
        byte[] all = fetch.hash().equals(live.mark().hash()) ? bytes : new byte[0];
        int from = Math.min(all.length, fetch.index() * CHUNK_BYTES);
        byte[] part = Arrays.copyOfRange(all, from, Math.min(all.length, from + CHUNK_BYTES));
        fetch.replyTo()
                .tell(new Chunk(fetch.hash(), fetch.index(), (all.length + CHUNK_BYTES - 1) / CHUNK_BYTES, part));
    }

    private CompletionStage<byte[]> fetch(ConfigAgentMessage.CatchUp from, int index, ByteArrayOutputStream text) {
        return AskPattern.<ConfigAgentMessage, Chunk>ask(
                        from.source(),
                        replyTo -> new ConfigAgentMessage.Fetch(from.mark().hash(), index, replyTo),
                        CHUNK_TIMEOUT,
                        system.scheduler())
                .thenCompose(chunk -> {
                    text.writeBytes(chunk.bytes());
                    return index + 1 < chunk.count()
                            ? fetch(from, index + 1, text)
                            : CompletableFuture.completedStage(text.toByteArray());
                });
    }

    private void fetched(ConfigMark mark, byte @Nullable [] text) {
        fetching = false;
        if (text != null && Sha256.hex(text).equals(mark.hash())) {
            bytes = text;
            live = new LoggedRevision(mark, new String(text, StandardCharsets.UTF_8));
        }
        settled = false;
        reports.wake();
    }
}
