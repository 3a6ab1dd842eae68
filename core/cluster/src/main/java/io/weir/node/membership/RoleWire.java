package io.weir.node.membership;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import io.weir.node.cluster.SystemActors;
import io.weir.node.cluster.decide.CorePlan;
import io.weir.node.support.CborFormat;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import org.apache.pekko.actor.ActorSelection;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries the questions of a node that is no member yet: where the core nodes are, and whether it is to be one. They travel as plain
 * bytes. Names of fields are part of the protocol; unknown ones are ignored.
 * Nodes are named by their addresses. Thread-safe.
 */
final class RoleWire {
    private static final Logger LOG = LoggerFactory.getLogger(RoleWire.class);
    private static final String WIRE = "weir-roles";

    /**
     * @param cluster if not empty, only a node of this cluster replies
     * @param applicant present if the sender wants a role
     */
    record Question(String from, String cluster, @Nullable Applicant applicant) {}

    record Applicant(
            String name, @JsonSetter(nulls = Nulls.AS_EMPTY) String region, String zone, CorePlan.Standing standing) {}

    /**
     * @param member whether the sender reaches a majority. If not, the cores are at most itself
     * @param founded whether that cluster has a log
     * @param verdict for an applicant, from the node that decides
     */
    record Reply(
            String from,
            boolean member,
            boolean founded,
            List<String> cores,
            @Nullable Verdict verdict) {}

    /** @param succeeds the voter that a core node replaces; may be empty */
    record Verdict(boolean core, String succeeds) {
        static final Verdict CORE = new Verdict(true, "");
        static final Verdict EDGE = new Verdict(false, "");
    }

    record Envelope(@Nullable Question question, @Nullable Reply reply) {}

    private final ActorSystem<?> system;

    RoleWire(ActorSystem<?> system) {
        this.system = system;
    }

    /** Call once, before sharding starts. The handlers run as tasks of the actor. */
    void listen(ActorRef<Runnable> actor, Consumer<Question> questions, Consumer<Reply> replies) {
        SystemActors.receive(system, WIRE, actor::tell, (byte[] bytes) -> {
            try {
                Envelope envelope = CborFormat.CBOR.read(bytes, Envelope.class);
                if (envelope.question() != null) {
                    questions.accept(envelope.question());
                } else if (envelope.reply() != null) {
                    replies.accept(envelope.reply());
                }
            } catch (IOException e) {
                LOG.debug("a message about roles cannot be read", e);
            }
        });
    }

    String self() {
        return system.address().toString();
    }

    void ask(String node, Question question) {
        send(node, new Envelope(question, null));
    }

    void reply(String node, Reply reply) {
        send(node, new Envelope(null, reply));
    }

    private void send(String node, Envelope envelope) {
        select(node, WIRE).tell(CborFormat.CBOR.bytes(envelope), null);
    }

    /** Only a selection passes the quarantine of a removed member's address, and reaches its successor. */
    private ActorSelection select(String node, String actor) {
        return system.classicSystem().actorSelection(node + "/system/" + actor);
    }
}
