package io.weir.node.faults;

import io.weir.node.faults.Event.Change;
import io.weir.node.faults.Event.Operation;
import io.weir.node.faults.Event.Route;
import io.weir.policy.api.testkit.Await;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/** Steady traffic and changes on all nodes, whatever their state. After the start, no request waits for an earlier one. */
final class Workload {
    /** Roughly. */
    static final int REQUESTS_PER_SECOND = 70;

    private static final long TICK_MILLIS = 200;
    private static final int TICKS_OF_A_CHANGE = 6;
    /** Each quota is exceeded in its time, and is then tried again for the rest of the run. */
    private static final int TICKS_OF_A_QUOTA = 50;

    /** Twice the time that nodes have to follow one. */
    private static final int TICKS_OF_A_FAILOVER = 100;

    private static final int TICKS_OF_A_PURGE = 25;
    private static final int TICKS_OF_A_NEW_SESSION = 10;
    private static final int TICKS_OF_AN_IDEMPOTENCY_KEY = 4;
    /** All features at once would keep the five cold JVMs from their heartbeats for seconds. */
    private static final int WARM_UP_TICKS = 3;

    /** On each node in each tick of a timed run: 250 a second in all. */
    private static final int NEW_SESSIONS = 10;

    private static final int CREDIT_KEYS = 100;
    private static final int CALM_KEYS = 20;
    private static final int TOKENS = 20;
    private static final int CACHED_PATHS = 2;

    private static final List<Operation> CHANGES = List.of(
            Operation.ADD,
            Operation.ADD,
            Operation.ADD,
            Operation.ADD,
            Operation.DELETE,
            Operation.REVOKE,
            Operation.REVOKE,
            Operation.LIFT);

    private final Clients clients;
    private final Backends backends;
    private final Executor threads;
    private final Random random;
    private final boolean regions;
    private final boolean timed;

    /** Those whose new sessions of an earlier tick have not ended. */
    private final Set<Host> flooded = ConcurrentHashMap.newKeySet();

    private final AtomicBoolean stopped = new AtomicBoolean();
    private final AtomicLong limit = new AtomicLong();
    private final AtomicLong begun = new AtomicLong();
    private final AtomicLong ended = new AtomicLong();
    private final List<CompletableFuture<?>> sent = new ArrayList<>();
    private final CompletableFuture<Void> ticks;

    /** In the order of their latest change. */
    private final List<String> keys = new CopyOnWriteArrayList<>();

    private final Queue<String> added = new ConcurrentLinkedQueue<>();
    private final Queue<String> revoked = new ConcurrentLinkedQueue<>();
    /** Only sessions whose first request has its cookie. */
    private final List<String> cookies = new CopyOnWriteArrayList<>();

    private boolean warm;

    /** Begins when requests are {@link #allow allowed}. With regions or times, it sends the first requests one at a time, and returns after them. */
    Workload(Clients clients, Backends backends, Executor threads, long seed, History history) {
        this.backends = backends;
        this.regions = history.regions;
        this.timed = history.timed;
        this.clients = clients;
        this.threads = threads;
        this.random = new Random(seed);
        int first = regions || timed ? WARM_UP_TICKS : 0;
        for (int tick = 0; tick < first; tick++) {
            tick(tick);
        }
        warm = true;
        this.ticks = CompletableFuture.runAsync(
                () -> {
                    for (int tick = first; !stopped.get(); ) {
                        if (begun.get() < limit.get()) {
                            tick(tick++);
                        }
                        Await.sleep(TICK_MILLIS);
                    }
                },
                threads);
    }

    /** Lets it send at least this many further requests. It sends them at its full rate, and then waits for more. */
    void allow(long requests) {
        limit.accumulateAndGet(begun.get() + requests, Math::max);
    }

    /** How many requests and changes have ended, with any result. */
    long ended() {
        return ended.get();
    }

    /** Waits for the requests that are under way. */
    void stop() {
        stopped.set(true);
        ticks.join();
        sent.forEach(CompletableFuture::join);
    }

    private void tick(int tick) {
        request(Route.DENY, "busy");
        request(Route.SHARE, "busy");
        if (regions) {
            // Always on the same region for a while, so that it exceeds its limit.
            List<Host> busy =
                    Host.CORES.get(tick / TICKS_OF_A_QUOTA % Host.CORES.size()).neighbours();
            Host host = busy.get(random.nextInt(busy.size()));
            send(() -> clients.request(host, Route.REGIONAL, "busy"));
            request(Route.LOCAL, "local-" + random.nextInt(CALM_KEYS));
        }
        request(Route.SLOTS, "all");
        if (tick % 2 == 0) {
            request(Route.SLOTS, "all");
        }
        request(Route.ONCE, "once-" + recent(tick / TICKS_OF_AN_IDEMPOTENCY_KEY + 1, 1));
        request(Route.BUDGET, "budget-" + recent(tick / TICKS_OF_A_QUOTA + 1, 1));
        request(Route.CALM, "calm-" + (random.nextBoolean() ? 0 : random.nextInt(CALM_KEYS)));
        request(Route.CREDIT, "credit-" + random.nextInt(CREDIT_KEYS));
        request(Route.QUOTA, "quota-" + recent(tick / TICKS_OF_A_QUOTA + 1, 1));
        if (tick % 2 == 0) {
            request(Route.SESSION, "session-" + recent(tick / TICKS_OF_A_NEW_SESSION + 1, 5));
        } else if (tick % TICKS_OF_A_NEW_SESSION == 1) {
            newCookie("cookie-" + tick);
        } else if (!cookies.isEmpty()) {
            request(Route.COOKIE, cookies.get(recent(cookies.size(), 5)));
        }
        if (!keys.isEmpty()) {
            request(Route.KEY, keys.get(recent(keys.size(), 3)));
            request(Route.KEY, keys.get(recent(keys.size(), 30)));
        }
        if (tick % TICKS_OF_A_CHANGE == 0) {
            change((tick / TICKS_OF_A_CHANGE % 2 == 0 ? "key-" : Clients.STORED) + tick);
        }
        useFeatures(tick);
        if (timed) {
            Host.ALL.forEach(host -> beginSessions(host, tick));
        }
    }

    /** The checker judges the sessions of {@link #tick}, which share their owners and batches. */
    private void beginSessions(Host host, int tick) {
        if (flooded.add(host)) {
            send(() -> {
                clients.beginSessions(host, "flood-" + host + "-" + tick, NEW_SESSIONS);
                flooded.remove(host);
            });
        }
    }

    private void useFeatures(int tick) {
        if (tick % 2 == 0) {
            request(Route.JWT, "caller-" + random.nextInt(TOKENS));
            request(Route.PRIMARY, "write");
        } else {
            request(Route.FILE, "read");
            request(Route.CACHED, "page-" + random.nextInt(CACHED_PATHS));
        }
        if (tick % TICKS_OF_A_PURGE == TICKS_OF_A_PURGE - 1) {
            Host host = anyHost();
            send(() -> clients.purge(host));
        }
        if (tick % TICKS_OF_A_FAILOVER == TICKS_OF_A_FAILOVER / 2) {
            backends.switchOver();
        }
    }

    /** Two times in three one of the last few, otherwise any. */
    private int recent(int count, int few) {
        return count - 1 - random.nextInt(random.nextInt(3) == 0 ? count : Math.min(few, count));
    }

    private void request(Route route, String key) {
        Host host = anyHost();
        send(() -> clients.request(host, route, key));
    }

    private void newCookie(String session) {
        Host host = anyHost();
        send(() -> {
            if (clients.request(host, Route.COOKIE, session).status() == 200) {
                cookies.add(session);
            }
        });
    }

    private void change(String unused) {
        Host host = anyHost();
        Operation wanted = CHANGES.get(random.nextInt(CHANGES.size()));
        String old = wanted == Operation.ADD ? null : wanted == Operation.LIFT ? revoked.poll() : added.poll();
        send(() -> {
            Change change =
                    old == null ? clients.change(host, Operation.ADD, unused) : clients.change(host, wanted, old);
            keys.add(change.key());
            if (old == null && change.acknowledged()) {
                added.add(unused);
            } else if (change.operation() == Operation.REVOKE && change.acknowledged()) {
                revoked.add(change.key());
            }
        });
    }

    private Host anyHost() {
        return Host.ALL.get(random.nextInt(Host.ALL.size()));
    }

    private void send(Runnable request) {
        begun.incrementAndGet();
        sent.add(CompletableFuture.runAsync(request, warm ? threads : Runnable::run)
                .thenRun(ended::incrementAndGet));
    }
}
