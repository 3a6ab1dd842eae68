package io.weir.node.events;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weir.config.model.Webhook;
import io.weir.node.cluster.ClusterLog;
import io.weir.node.log.Command;
import io.weir.node.state.HttpCalls;
import io.weir.node.testkit.InProcessCluster;
import io.weir.protocol.admin.EventsReport;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A real log, and a clock that stands still: whatever arrives has not waited. Each test has a receiver of its own. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init")
@Tag("cluster")
class ReceiverQueueTest {
    private final AtomicLong now = new AtomicLong(1_800_000_000_000L);
    private final InstantSource clock = () -> Instant.ofEpochMilli(now.get());
    private final List<String> sent = new ArrayList<>();
    private final Map<String, Integer> statuses = new HashMap<>();
    private InProcessCluster cluster;
    private BlockingLog log;
    private Outbox outbox;
    private EventFeed feed;
    private EventControl control;
    private Webhook receiver;
    private ReceiverQueue queue;

    @BeforeAll
    void start(@TempDir Path folder) {
        cluster = InProcessCluster.of(1, folder, ClusterLog::get);
        log = new BlockingLog(ClusterLog.get(cluster.system(0)));
        log.log().whenCaughtUp().toCompletableFuture().join();
        outbox = new Outbox(() -> List.of(receiver), () -> 0, clock);
        feed = new EventFeed(log);
        control = new EventControl(log.log(), feed, outbox, () -> List.of(receiver), clock);
    }

    @AfterAll
    void stop() {
        cluster.close();
    }

    @BeforeEach
    void newReceiver() {
        sent.clear();
        statuses.clear();
        configure("r" + now.incrementAndGet(), "/first", List.of());
    }

    private void configure(String name, String path, List<String> types) {
        receiver = new Webhook(
                name, Optional.of(URI.create("http://localhost" + path)), List.of(), types, Optional.empty());
        changeNode();
    }

    private void changeNode() {
        queue = new ReceiverQueue(
                receiver.name(), log, new WebhookSender(this::receive, _ -> new byte[0], clock), clock);
    }

    private CompletionStage<HttpCalls.Reply> receive(HttpCalls.Call call) {
        String consumer = Event.parse(call.body()).at("/data/consumer/name").asString();
        sent.add(consumer);
        int status = statuses.getOrDefault(consumer, 204);
        return CompletableFuture.completedFuture(new HttpCalls.Reply(
                status, status == 429 ? Map.of("retry-after", List.of("600")) : Map.of(), new byte[0]));
    }

    /** Adds an event for each consumer, and returns the consumers of all that is sent at this time. */
    private List<String> deliver(String... consumers) {
        List<Event> events = Stream.of(consumers)
                .map(name -> new Event(
                        "consumer.created",
                        Event.object().set("consumer", Event.object().put("name", name))))
                .toList();
        log.write(outbox.with(new Command(List.of(), List.of(), List.of()), events, true));
        feed.advance(List.of(receiver), clock.instant());
        sent.clear();
        Instant next;
        do {
            next = queue.deliver(receiver);
        } while (!next.isAfter(clock.instant()));
        return sent;
    }

    private static <T> T done(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }

    private EventsReport.Webhook state() {
        return done(control.webhooks()).webhooks().getFirst();
    }

    @ParameterizedTest
    @ValueSource(ints = {422, 500, 503})
    void failingEventsDelayNoOther(int status) {
        statuses.put("bad", status);
        deliver("bad", "bad");
        for (int round = 0; round < 8; round++) {
            now.addAndGet(3_600_000);
            assertThat(deliver()).contains("bad");
        }

        assertThat(deliver("good")).containsExactly("good");
        assertThat(state().pending()).isEqualTo(2);
    }

    @Test
    void onlyAnUnavailableReceiverIsSpared() {
        statuses.putAll(Map.of("rejected", 422, "lost", 503));

        assertThat(deliver("rejected", "rejected", "rejected")).hasSize(3);
        assertThat(deliver("lost", "lost", "lost")).hasSize(1);
    }

    @Test
    void retryAfterHoldsAllEventsAlsoOnTheNextNode() {
        statuses.put("a", 429);
        deliver("a");
        statuses.clear();
        changeNode();
        now.addAndGet(599_999);

        assertThat(deliver("b")).isEmpty();
        assertThat(state().state()).isEqualTo("paused");
        now.addAndGet(1);
        assertThat(deliver()).containsExactlyInAnyOrder("a", "b");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void goneDisablesUntilItIsResumedOrHasAnotherUrl(boolean resumes) {
        statuses.put("a", 410);
        deliver("a");
        statuses.clear();
        changeNode();
        now.addAndGet(Duration.ofDays(2).toMillis());
        assertThat(deliver("b")).isEmpty();
        assertThat(state().state()).isEqualTo("disabled");

        if (resumes) {
            done(control.resume(receiver.name()));
        } else {
            configure(receiver.name(), "/second", List.of());
        }

        assertThat(deliver()).containsExactly("a", "b");
    }

    @Test
    void anEventIsSentAgainWhetherItHasFailedOrNot() {
        statuses.put("a", 422);
        deliver("a");
        statuses.clear();
        long cursor = Long.parseLong(done(control.newest(0, 1)).next());

        for (int round = 0; round < 2; round++) {
            done(control.resend(receiver.name(), cursor));
            assertThat(deliver()).containsExactly("a");
            assertThat(state().pending()).isZero();
        }
        assertThatThrownBy(() -> done(control.resend(receiver.name(), cursor + 1)))
                .hasMessageContaining("Not found");
        configure(receiver.name(), "/first", List.of("key.*"));
        assertThatThrownBy(() -> done(control.resend(receiver.name(), cursor))).hasMessageContaining("Malformed");
    }

    @Test
    void pagesFromTheNewestHaveEachEventOnce() {
        for (long gap : new long[] {0, 1, 86_400_000, 3}) {
            now.addAndGet(gap);
            deliver("a", "b", "c", "d", "e");
        }
        List<Object> listed = new ArrayList<>();
        EventsReport page = new EventsReport(List.of(), "0", false);
        do {
            page = done(control.newest(Long.parseLong(page.next()), 7));
            page.events().forEach(event -> listed.add(0, event));
        } while (page.events().size() == 7);

        assertThat(listed)
                .hasSizeGreaterThanOrEqualTo(20)
                .isEqualTo(done(control.page(0, 500)).events());
    }
}
