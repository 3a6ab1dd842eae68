package io.weir.policy.cache;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weir.config.model.Route.Rewrite;
import io.weir.policy.api.Caches.Purge;
import io.weir.policy.api.Filter;
import io.weir.policy.api.FilterContext;
import io.weir.policy.api.Identity;
import io.weir.policy.api.PeerDirectory;
import io.weir.policy.api.PeerDirectory.PeerReplyListener;
import io.weir.policy.api.ResponseObserver;
import io.weir.policy.api.ServedResponse;
import io.weir.policy.api.StreamingResponse;
import io.weir.policy.api.testkit.Scale;
import io.weir.policy.api.testkit.Scheduler;
import io.weir.policy.api.testkit.Seeds;
import io.weir.policy.api.testkit.StubContext;
import io.weir.policy.cache.CacheStores.CachePeers;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.ParsedRequest;
import io.weir.protocol.http.ParsedResponse;
import io.weir.protocol.http.Problem;
import io.weir.protocol.http.RequestHead;
import io.weir.protocol.http.RequestParser;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The caches of several nodes with a network, a backend and a schedule that are made up: what is under way happens in any order,
 * nodes die and come back with nothing, purges reach one node after the other. A seed makes a schedule; the one of a failure is told.
 */
@Tag("slow")
final class PeerSimulationTest {
    private static final CachePolicy POLICY = new CachePolicy(
            "cache",
            1 << 20,
            1 << 16,
            Optional.empty(),
            List.of(),
            List.of(),
            false,
            true,
            Duration.ZERO,
            Duration.ZERO,
            Duration.ZERO,
            false,
            true,
            Optional.empty(),
            CachePolicy.QueryRules.NONE,
            false,
            CachePolicy.Bypass.NONE,
            Optional.empty(),
            List.of(),
            List.of());

    private static final SimRoute ROUTE = new SimRoute(
            "sim",
            null,
            null,
            List.of(),
            Optional.empty(),
            Duration.ofSeconds(16).toNanos());

    private record SimRoute(
            String name,
            @Nullable String api,
            @Nullable String version,
            List<String> parameterNames,
            Optional<Rewrite> rewrite,
            long maxResponseNanos)
            implements FilterContext.RouteInfo {}

    private record SimPeer(String member, String token) implements PeerDirectory.CachePeer {}

    /** What is to be done, in any order; time passes when nothing is. */
    private static final class Schedule {
        private final Random random;
        private final List<Runnable> ready = new ArrayList<>();
        private final Scheduler later = new Scheduler();

        Schedule(long seed) {
            random = new Random(seed);
        }

        synchronized void add(Runnable step) {
            ready.add(step);
        }

        void after(Duration delay, Runnable step) {
            later.after(delay.toNanos(), () -> ready.add(step));
        }

        long now() {
            return later.now();
        }

        /** In whole milliseconds, up to so many seconds. */
        Duration any(int seconds) {
            return Duration.ofMillis(random.nextInt(1000 * seconds));
        }

        private synchronized @Nullable Runnable next() {
            if (ready.isEmpty()) {
                later.runNext();
            }
            return ready.isEmpty() ? null : ready.remove(random.nextInt(ready.size()));
        }

        /** Runs some steps within another one, as the other loops of a node do. No time passes. */
        void preempt() {
            for (int steps = random.nextInt(3) == 0 ? random.nextInt(20) : 0; steps > 0 && !ready.isEmpty(); steps--) {
                step();
            }
        }

        boolean step() {
            Runnable step = next();
            if (step != null) {
                step.run();
            }
            return step != null;
        }

        void all() {
            int steps = 0;
            while (step()) {
                assertTrue(++steps < 200_000, "it never ends");
            }
        }
    }

    /** Steps of one loop stay in order. One that is frozen does nothing until it thaws. */
    private static final class Lane implements Executor {
        private final Schedule schedule;
        private final List<Runnable> waiting = new ArrayList<>();
        private final List<Runnable> held = new ArrayList<>();
        private boolean frozen;

        Lane(Schedule schedule) {
            this.schedule = schedule;
        }

        void thaw() {
            frozen = false;
            held.forEach(schedule::add);
            held.clear();
        }

        @Override
        public void execute(Runnable step) {
            synchronized (waiting) {
                waiting.add(step);
            }
            schedule.add(this::next);
        }

        private void next() {
            if (frozen) {
                held.add(this::next);
                return;
            }
            Runnable first;
            synchronized (waiting) {
                first = waiting.removeFirst();
            }
            first.run();
        }
    }

    /** One life of a node. */
    private final class Node implements PeerDirectory {
        private final String name;
        private final Lane loop = new Lane(schedule);
        private final CacheStores caches = new CacheStores(() -> schedule.now());
        private final CacheFilter filter = new CacheFilter(
                POLICY,
                caches,
                new RouteKey(
                        ROUTE.name(),
                        List.of(),
                        List.of(),
                        false,
                        false,
                        false,
                        false,
                        false,
                        false,
                        false,
                        false,
                        false),
                ResourceAliases.NONE);
        private final PeerCacheServer door = new PeerCacheServer(caches);
        private int floor;
        private int open;
        private boolean dead;

        Node(String name) {
            this.name = name;
            caches.share(this);
        }

        @Override
        public Group group() {
            return new Group(name, new ArrayList<>(nodes.keySet()));
        }

        @Override
        public @Nullable CachePeer peer(String member) {
            return new SimPeer(member, "token");
        }

        @Override
        public String token() {
            return "token";
        }
    }

    /** An exchange of a client, or of another node. */
    private final class Sim implements StubContext {
        private final Node node;
        private final byte[] request;
        private final RequestHead head;
        private final StringBuilder fields = new StringBuilder();
        private final Consumer<Sim> answered;
        private @Nullable ResponseObserver watch;
        private @Nullable ServedResponse served;
        private @Nullable StreamingResponse live;
        private @Nullable Problem denied;
        private boolean empty;
        private boolean preemptible;
        private long forwarded;
        private Runnable sign = () -> {};
        private final long began = schedule.now();

        Sim(Node node, byte[] request, Consumer<Sim> answered) {
            this.node = node;
            this.request = request;
            this.answered = answered;
            ParsedRequest parsed = new ParsedRequest(request.length);
            RequestParser parser = new RequestParser(parsed);
            parser.reserve(request.length);
            System.arraycopy(request, 0, parser.buffer(), parser.limit(), request.length);
            parser.added(request.length);
            assertEquals(RequestParser.Progress.DONE, parser.parse(1 << 20, 1000));
            head = parsed;
        }

        void start(Filter filter) {
            node.loop.execute(() -> {
                if (!node.dead) {
                    preemptible = true;
                    Filter.Outcome outcome = filter.onRequest(this);
                    preemptible = false;
                    went(outcome);
                }
            });
        }

        private void went(Filter.Outcome outcome) {
            switch (outcome) {
                case RESPONDED -> answered.accept(this);
                case CONTINUE -> {
                    forwarded = schedule.now();
                    overdue |= forwarded - began >= ROUTE.maxResponseNanos();
                    schedule.after(slowness(), () -> originAnswers(this));
                }
                case WAIT -> {}
            }
        }

        @Override
        public void resume(Filter.Outcome outcome) {
            if (!node.dead) {
                went(outcome);
            }
        }

        @Override
        public Executor loop() {
            return node.loop;
        }

        @Override
        public void askPeer(
                PeerDirectory.CachePeer peer, byte[] request, Duration patience, PeerReplyListener response) {
            Node other = nodes.get(peer.member());
            Call call = new Call(node, other, response);
            calls.add(call);
            if (other == null || other.dead) {
                fail(node, response);
                return;
            }
            Sim there = new Sim(other, request, done -> done.sendTo(node, response));
            there.sign = () -> there.send(node, response, response::onProgress);
            schedule.add(() -> there.start(other.door));
            PeerSimulationTest.this.watch(call);
        }

        @Override
        public void repeat(Function<FilterContext, Filter.Outcome> instead) {
            Sim again = new Sim(node, request, _ -> {});
            again.went(instead.apply(again));
        }

        @Override
        public void schedule(Duration delay, Runnable then) {
            schedule.after(
                    delay,
                    () -> node.loop.execute(() -> {
                        if (!node.dead) {
                            then.run();
                        }
                    }));
        }

        @Override
        public void sendProcessing() {
            sign.run();
        }

        private byte[] responseHead() {
            StreamingResponse arriving = live;
            ServedResponse whole = served;
            byte[] own = arriving != null
                    ? arriving.head()
                    : whole != null ? whole.head() : "HTTP/1.1 204 No Content\r\n\r\n".getBytes(US_ASCII);
            String text = new String(own, StandardCharsets.ISO_8859_1);
            return text.replaceFirst("\r\n", "\r\n" + fields).getBytes(StandardCharsets.ISO_8859_1);
        }

        private void sendTo(Node asker, PeerReplyListener response) {
            byte[] lines = responseHead();
            send(asker, response, () -> {
                ParsedResponse parsed = new ParsedResponse();
                assertTrue(parsed.parse(lines, lines.length) > 0);
                answering.add(response);
                response.onHead(parsed);
                sendBody(asker, response, 0);
            });
        }

        private void sendBody(Node asker, PeerReplyListener response, long position) {
            StreamingResponse arriving = live;
            ServedResponse whole = served;
            if (arriving == null) {
                byte[] body = whole == null ? new byte[0] : copy(whole);
                send(asker, response, () -> {
                    if (body.length > 0) {
                        response.onData(body);
                    }
                    finish(response);
                    response.onEnd();
                });
                return;
            }
            arriving.body().await(position, node.loop, () -> {
                byte[] part = copy(arriving.body().from(position, 3));
                if (part.length == 0) {
                    if (arriving.body().isAborted()) {
                        fail(asker, response);
                    }
                    return;
                }
                send(asker, response, () -> {
                    response.onData(part);
                    if (position + part.length == arriving.body().length()) {
                        finish(response);
                        response.onEnd();
                    } else {
                        sendBody(asker, response, position + part.length);
                    }
                });
            });
        }

        private void send(Node asker, PeerReplyListener response, Runnable step) {
            if (!node.dead) {
                asker.loop.execute(() -> {
                    if (!asker.dead && !over.contains(response)) {
                        heard(response);
                        step.run();
                    }
                });
            }
        }

        @Override
        public RequestHead head() {
            if (preemptible) {
                schedule.preempt();
            }
            return head;
        }

        @Override
        public RequestHead current() {
            return head;
        }

        @Override
        public RouteInfo route() {
            return ROUTE;
        }

        @Override
        public long nowNanos() {
            return began;
        }

        @Override
        public @Nullable Identity identity() {
            return null;
        }

        @Override
        public void identify(Identity identity) {}

        @Override
        public void removeClientHeader(HeaderName name) {}

        @Override
        public void removeQueryParameter(String name) {}

        @Override
        public void addLines(byte[] lines) {}

        @Override
        public void addHeader(String name, String value) {
            fields.append(name).append(": ").append(value).append("\r\n");
        }

        @Override
        public long length() {
            return 0;
        }

        @Override
        public boolean watch(ResponseObserver newWatch) {
            watch = newWatch;
            return true;
        }

        @Override
        public void serve(ServedResponse response) {
            served = response;
        }

        @Override
        public void serve(StreamingResponse response) {
            live = response;
        }

        @Override
        public void cache(String outcome) {}

        @Override
        public void send(int status, String contentType, byte[] body) {
            empty = true;
        }

        @Override
        public Filter.Outcome deny(Problem problem) {
            denied = problem;
            return Filter.Outcome.RESPONDED;
        }
    }

    /** A question to another node, and when that has last said something. */
    private final class Call {
        private final Node from;
        private final @Nullable Node to;
        private final PeerReplyListener response;
        private long heard = schedule.now();

        Call(Node from, @Nullable Node to, PeerReplyListener response) {
            this.from = from;
            this.to = to;
            this.response = response;
        }
    }

    @SuppressWarnings("ReferenceEquality")
    private void heard(PeerReplyListener response) {
        calls.stream().filter(call -> call.response == response).forEach(call -> call.heard = schedule.now());
    }

    /** Who says nothing for too long is given up; within a body only if it would not answer another question either. */
    private void watch(Call call) {
        long heard = call.heard;
        schedule.after(CachePeers.SILENCE_TIMEOUT.minusNanos(schedule.now() - heard), () -> {
            boolean silent = call.heard == heard;
            boolean gone = !answering.contains(call.response) || call.to != null && call.to.loop.frozen;
            if (over.contains(call.response) || call.from.dead) {
                return;
            }
            if (silent && gone) {
                fail(call.from, call.response);
            } else {
                call.heard = silent ? schedule.now() : call.heard;
                watch(call);
            }
        });
    }

    private static byte[] copy(ServedResponse response) {
        byte[] bytes = new byte[(int) response.length()];
        for (int done = 0; done < bytes.length; ) {
            ByteBuffer part = response.body()
                    .from(response.start() + done, bytes.length - done)
                    .duplicate();
            int length = part.remaining();
            part.get(bytes, done, length);
            done += length;
        }
        response.body().release();
        return bytes;
    }

    private static byte[] copy(ByteBuffer shared) {
        byte[] bytes = new byte[shared.remaining()];
        shared.duplicate().get(bytes);
        return bytes;
    }

    private Schedule schedule = new Schedule(0);
    private final Map<String, Node> nodes = new LinkedHashMap<>();
    private final List<Call> calls = new ArrayList<>();
    private final List<PeerReplyListener> answering = new ArrayList<>();
    private final List<PeerReplyListener> over = new ArrayList<>();
    private final Map<String, Purge> purges = new LinkedHashMap<>();
    private int version;
    private int origin;
    private int old;
    private int cut;
    private boolean slow;
    /** A fetch or a wait for it has outlasted the route's timeout. Waiting clients then go to the backend themselves. */
    private boolean overdue;

    @SuppressWarnings("ReferenceEquality")
    private void finish(PeerReplyListener response) {
        over.add(response);
        calls.removeIf(call -> call.response == response);
    }

    private void fail(Node asker, PeerReplyListener response) {
        asker.loop.execute(() -> {
            if (!asker.dead && !over.contains(response)) {
                finish(response);
                response.onFailure();
            }
        });
    }

    /** Some backends are fast, some make slow reports. */
    private Duration slowness() {
        return slow ? schedule.any(12) : Duration.ZERO;
    }

    /** The backend reads what is true when it is asked, and says it in two parts. */
    private void originAnswers(Sim exchange) {
        if (exchange.node.dead) {
            return;
        }
        origin++;
        String body = "version " + version;
        byte[] head = ("HTTP/1.1 200 OK\r\nCache-Control: max-age=600\r\nCache-Tag: t\r\nETag: \"" + version
                        + "\"\r\nContent-Length: " + body.length() + "\r\n\r\n")
                .getBytes(US_ASCII);
        ResponseObserver watch = Objects.requireNonNull(exchange.watch, "who asks a backend watches");
        List<Runnable> steps = new ArrayList<>();
        steps.add(() -> {
            overdue |= schedule.now() - exchange.forwarded >= ROUTE.maxResponseNanos();
            ParsedResponse parsed = new ParsedResponse();
            parsed.parse(head, head.length);
            watch.onHead(parsed, exchange);
        });
        steps.add(() -> watch.onData(body.substring(0, 4).getBytes(US_ASCII)));
        steps.add(() -> watch.onData(body.substring(4).getBytes(US_ASCII)));
        steps.add(() -> {
            watch.onEnd();
            watch.onClose();
            exchange.served = new ServedResponse(head, ByteBuffer.wrap(body.getBytes(US_ASCII)), true);
            exchange.answered.accept(exchange);
        });
        steps.forEach(_ -> schedule.add(() -> exchange.node.loop.execute(() -> {
            if (!exchange.node.dead) {
                steps.removeFirst().run();
            }
        })));
    }

    private void client(Node node) {
        int floor = node.floor;
        node.open++;
        byte[] request = "GET /a HTTP/1.1\r\nHost: example.com\r\n\r\n".getBytes(US_ASCII);
        new Sim(node, request, done -> read(done, floor, new StringBuilder())).start(node.filter);
    }

    private void read(Sim done, int floor, StringBuilder text) {
        StreamingResponse arriving = done.live;
        if (arriving == null) {
            ServedResponse whole = done.served;
            assertTrue(done.denied == null && !done.empty, "no answer");
            judge(done.node, new String(copy(Objects.requireNonNull(whole, "no answer")), US_ASCII), floor);
            return;
        }
        arriving.body().await(text.length(), done.node.loop, () -> {
            if (done.node.dead) {
                return;
            }
            StreamingResponse.Body body = arriving.body();
            text.append(new String(copy(body.from(text.length(), 5)), US_ASCII));
            if (text.length() == body.length()) {
                judge(done.node, text.toString(), floor);
            } else if (body.isAborted() && !body.from(text.length(), 1).hasRemaining() && !body.tryResume(done)) {
                done.node.open--;
                cut++;
            } else {
                read(done, floor, text);
            }
        });
    }

    private void judge(Node node, String body, int floor) {
        node.open--;
        old += Integer.parseInt(body.substring("version ".length())) < floor ? 1 : 0;
    }

    /** Dies at once: what it asked and was asked is over, and its clients are nobody's. */
    private void kill(String name) {
        Node node = Objects.requireNonNull(nodes.get(name), name);
        node.dead = true;
        new ArrayList<>(calls).forEach(call -> {
            if (call.to == node) {
                fail(call.from, call.response);
            }
        });
    }

    /** Does nothing for a while. */
    private void freeze(String name) {
        Node node = Objects.requireNonNull(nodes.get(name), name);
        node.loop.frozen = true;
        schedule.after(schedule.any(10), node.loop::thaw);
    }

    /** Comes back with nothing, and hears of all purges before it serves. */
    private void startAgain(String name) {
        Node node = new Node(name);
        purges.forEach(node.caches::purge);
        node.floor = lastPurge;
        nodes.put(name, node);
    }

    private int lastPurge;

    /** The content changes; then each node purges at a moment of its own, and answers when all have. */
    private void purge() {
        int now = ++version;
        String id = "p" + now;
        Purge purge = switch (schedule.random.nextInt(3)) {
            case 0 -> new Purge(Purge.Kind.TAG, "t");
            case 1 -> new Purge(Purge.Kind.PREFIX, "http://example.com/");
            default -> new Purge(Purge.Kind.ALL, "");
        };
        purges.put(id, purge);
        List<Node> left = new ArrayList<>(nodes.values());
        new ArrayList<>(left)
                .forEach(node -> schedule.add(() -> {
                    node.caches.purge(id, purge);
                    left.remove(node);
                    left.removeIf(one -> one.dead);
                    if (left.isEmpty()) {
                        lastPurge = Math.max(lastPurge, now);
                        nodes.values().forEach(one -> one.floor = Math.max(one.floor, now));
                    }
                }));
    }

    @ParameterizedTest(name = "{0} schedules, purges: {1}, deaths: {2}, freezes: {3}; {4}")
    @CsvSource(delimiter = '|', textBlock = """
            2000 | 0 | 0 | 0 | a cold key is fetched once, however slow the backend is
            300 | 0 | 1 | 0 | and at most twice more for each node that dies and comes back
            300 | 0 | 0 | 2 | or says nothing for a while
            300 | 3 | 0 | 0 | nothing that was purged is given
            400 | 3 | 2 | 1 | whatever dies meanwhile
            """)
    void inWhateverOrderThingsHappen(int schedules, int maxPurges, int maxDeaths, int maxFreezes, String reason) {
        Seeds.ofCommit(schedules * Scale.of(1, 10)).forEach(seed -> run(seed, maxPurges, maxDeaths, maxFreezes));
    }

    /** The owner pulls from a node that has given it up and asks a third one, which waits for the owner. */
    @Test
    void threeNodesDoNotWaitForEachOtherForEver() {
        run(53_516_477, 3, 2, 1);
    }

    @Test
    void allClientsAreServedWhenAFreezeOutlastsTheTimeout() {
        for (long seed : new long[] {1_677, 3_954_247}) {
            run(seed, 0, 0, 2);
            assertTrue(overdue, "seed " + seed);
        }
    }

    private void run(long seed, int maxPurges, int maxDeaths, int maxFreezes) {
        schedule = new Schedule(seed);
        nodes.clear();
        calls.clear();
        over.clear();
        answering.clear();
        purges.clear();
        slow = seed % 2 == 1;
        overdue = false;
        version = origin = old = cut = lastPurge = 0;
        for (String name : List.of("n1", "n2", "n3")) {
            nodes.put(name, new Node(name));
        }
        Random random = schedule.random;
        int deaths = 0;
        int freezes = 0;
        int purged = 0;
        for (int event = 0; event < 60; event++) {
            String name = "n" + (1 + random.nextInt(3));
            int what = random.nextInt(12);
            if (what == 0 && purged < maxPurges) {
                purged++;
                purge();
            } else if (what == 1 && deaths < maxDeaths) {
                deaths++;
                kill(name);
                startAgain(name);
            } else if (what == 2 && freezes < maxFreezes) {
                freezes++;
                freeze(name);
            } else {
                client(Objects.requireNonNull(nodes.get(name)));
            }
            // In some schedules, a node's first request comes when the fetch is almost over.
            for (int step = random.nextInt(seed % 4 < 2 ? 4 : 24); step > 0; step--) {
                schedule.step();
            }
        }
        schedule.all();
        String scene = "purges " + purged + ", deaths " + deaths + ", freezes " + freezes;
        assertEquals(0, old, scene + ": old answers");
        if (purged == 0) {
            assertEquals(0, cut, scene + ": clients with a part of an answer");
            // Once more by who takes the place of one that is gone, once more by that one when it is back and knows
            // nothing.
            assertTrue(
                    overdue || origin <= 1 + 2 * (deaths + freezes),
                    scene + ": the origin was asked " + origin + " times");
        }
        nodes.values().forEach(node -> {
            assertEquals(0, node.open, scene + ": clients of " + node.name + " without an answer");
            assertEquals(0, node.caches.of(POLICY).flights(), scene + ": " + node.name + " still waits for something");
        });
    }
}
