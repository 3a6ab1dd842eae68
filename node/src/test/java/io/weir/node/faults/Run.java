package io.weir.node.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.faults.Event.Change;
import io.weir.node.faults.Event.ChangesEnded;
import io.weir.node.faults.Event.Count;
import io.weir.node.faults.Event.Operation;
import io.weir.node.faults.Event.Request;
import io.weir.node.faults.Event.Route;
import io.weir.node.faults.Event.Stalled;
import io.weir.node.faults.Event.Status;
import io.weir.node.faults.Event.Usage;
import io.weir.node.faults.Fault.Kind;
import io.weir.policy.api.testkit.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * A running cluster with its clients, backends and observers. In a timed run, steps take fixed times. In others, they wait for a
 * condition or for a number of requests.
 */
final class Run implements AutoCloseable {
    private static final long STATUS_MILLIS = 3_000;
    private static final long WATCH_MILLIS = 300;
    private static final long CORES_MILLIS = 1_000;

    /** Traffic on a cluster that has had time to recover, so that all promises apply. */
    private static final long CALM_MILLIS = 10_000;

    private static final int CALM_REQUESTS = 180;

    /**
     * Without times, this many follow each fault and repair, which outlasts a removal or a start. Endless traffic would keep a slow
     * machine from ever finishing the step that the run waits for.
     */
    private static final int FAULT_REQUESTS = 480;

    /** In a timed run, a longer wait for a step is not an error: the checker judges what happens then. */
    private static final long PATIENCE_MILLIS = 45_000;

    /** What has not happened after this time is taken never to happen. */
    private static final long STALL_MILLIS = 240_000;

    /** Each takes at least {@link #WATCH_MILLIS}. Together they outlast several elections. */
    private static final int ELECTION_LOOKS = 27;

    /** Together they outlast {@code weir.cluster.discovery.form-after}. */
    private static final int ALONE_LOOKS = 60;

    private static final int UNTIMED_ALONE_LOOKS = 20;

    /** Ends a run whose wait has failed. The history has the reason. */
    static final class StalledException extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    final History history;
    final Machines machines;
    final Clients clients;

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Backends backends;
    private final Agreement agreement;
    private final AtomicBoolean closed = new AtomicBoolean();
    private final List<CompletableFuture<?>> observers = new ArrayList<>();
    private final List<Workload> workloads = new CopyOnWriteArrayList<>();

    /** Starts no node yet. */
    Run(History history, Platform platform, Path folder) throws IOException {
        this.history = history;
        backends = new Backends(history, platform.backendAddress(), folder, threads);
        machines = new Machines(history, platform, this::beforeFault);
        clients = new Clients(machines, history);
        agreement = new Agreement(history, clients);
    }

    /** The key server fails from a cut until the cluster has recovered, so also while nodes return. */
    private void beforeFault(Fault fault) {
        workloads.forEach(workload -> workload.allow(FAULT_REQUESTS));
        if (fault.kind().isCut()) {
            backends.setKeyServerFails(true);
        }
    }

    /** Starts all nodes. The history begins when they are a whole cluster. */
    void begin(boolean autoRoles) {
        machines.startAll(backends.configuration(), autoRoles);
        Clients unrecorded = new Clients(machines, new History(history.timed));
        if (history.regions) {
            // If a region starts late, a node of another has taken its seat, and starts again as an edge node.
            require(
                    Promise.AGREEMENT,
                    "one core node in each region",
                    () -> unrecorded.cores(Host.C3),
                    cores -> cores.size() == Host.CORES.size() && RegionChecks.coversAll(cores));
        }
        for (Host host : Host.ALL) {
            require(Promise.AGREEMENT, "all members", () -> unrecorded.status(host), Status::isReadyWithAllMembers);
        }
        Host.ALL.forEach(host -> awaitServed(host, Route.JWT, "caller-0"));
        machines.followLogs();
        observe(5 * WATCH_MILLIS, machines::restartEnded);
        observe(WATCH_MILLIS, machines::recordPauses);
        for (Host host : Host.ALL) {
            observe(WATCH_MILLIS, () -> machines.watchStart(host));
            observe(STATUS_MILLIS, () -> clients.status(host));
        }
        if (!history.timed) {
            awaitRecovery();
            observe(CORES_MILLIS, agreement::renew);
        }
    }

    private void observe(long millis, Runnable look) {
        observers.add(CompletableFuture.runAsync(
                () -> {
                    while (!closed.get()) {
                        look.run();
                        for (long slept = 0; slept < millis && !closed.get(); slept += 100) {
                            Await.sleep(100);
                        }
                    }
                },
                threads));
    }

    /** Applies the schedule under traffic, which goes on until the cluster has recovered. */
    void follow(Schedule schedule, long seed) {
        if (schedule.autoRoles()) {
            followCores(awaitCores(Host.C1, List.of()));
        }
        Workload workload = startWorkload(seed);
        serve(workload);
        for (Schedule.Step step : schedule.steps()) {
            if (step.awaitsStart()) {
                start(step.fault().hosts().toArray(Host[]::new));
            } else {
                machines.apply(step.fault());
            }
            if (step.awaitsRecovery()) {
                awaitRecovery();
                awaitStart(Host.ALL);
                serve(workload);
            } else if (history.timed) {
                Await.sleep(step.pauseMillis());
            } else {
                awaitRequests(workload, Workload.REQUESTS_PER_SECOND * step.pauseMillis() / 1000);
            }
        }
        awaitRecovery();
        workload.stop();
    }

    /** Records the voters whenever a leader has others than before. There are four if one has returned during its replacement. */
    void followCores(List<Host> first) {
        AtomicReference<List<Host>> known = new AtomicReference<>(first);
        for (Host host : Host.ALL) {
            observe(CORES_MILLIS, () -> {
                List<Host> cores = clients.votersIfLeader(host);
                if (cores.size() >= Host.CORES.size() && !cores.equals(known.getAndSet(cores))) {
                    history.add(new Event.Injected(history.now(), Kind.NEW_CORES.of(cores)));
                }
            });
        }
    }

    Workload startWorkload(long seed) {
        Workload workload = new Workload(clients, backends, threads, seed, history);
        workload.allow(history.timed ? Integer.MAX_VALUE : CALM_REQUESTS);
        workloads.add(workload);
        return workload;
    }

    /** Lets the traffic go on, so that the checker has requests to judge. */
    void serve(Workload workload) {
        if (history.timed) {
            Await.sleep(CALM_MILLIS);
            return;
        }
        awaitRequests(workload, CALM_REQUESTS);
        if (new Timeline(history).allConnected(history.now(), history.now())) {
            clients.usage(Host.C1); // from now on, no crash may lose these counts
        }
    }

    private void awaitRequests(Workload workload, long count) {
        long target = workload.ended() + count;
        workload.allow(count);
        require(Promise.SERVED, target + " requests", workload::ended, ended -> ended >= target);
    }

    /** Starts nodes, and waits until they are ready. */
    void start(Host... hosts) {
        machines.apply(Kind.START.of(hosts));
        awaitStart(List.of(hosts));
    }

    private void awaitStart(List<Host> hosts) {
        expect(
                Promise.AGREEMENT,
                "no node that is still starting",
                () -> hosts.stream().filter(host -> !machines.hasStarted(host)).toList(),
                List::isEmpty);
    }

    /** Starts a node, and waits for longer than a seed does before it founds a cluster. */
    void startWithoutMajority(Host host) {
        machines.apply(Kind.START.of(host));
        watchStarts(List.of(host), history.timed ? ALONE_LOOKS : UNTIMED_ALONE_LOOKS);
    }

    /** Gives nodes the chance to elect a leader, and fails the run if one becomes ready. */
    void awaitNoStart(List<Host> hosts) {
        watchStarts(hosts, ELECTION_LOOKS);
        assertThat(hosts).as("nodes without a healthy majority").noneMatch(machines::hasStarted);
    }

    /** Only responses count, so slow nodes get more time. It ends early if a node is ready. */
    private void watchStarts(List<Host> hosts, int looks) {
        for (int look = 0; look < looks && hosts.stream().noneMatch(machines::hasStarted); look++) {
            for (Host host : hosts) {
                require(Promise.STATUS, "a response of " + host, () -> machines.responds(host), responds -> responds);
            }
            Await.sleep(WATCH_MILLIS);
        }
    }

    Status awaitStatus(Host host, String what, Predicate<Status> condition) {
        return expect(Promise.STATUS, what, () -> clients.status(host), condition);
    }

    /** Repeats a request until it is served. */
    void awaitServed(Host host, Route route, String key) {
        expect(Promise.SERVED, "a 200", () -> clients.request(host, route, key), request -> request.status() == 200);
    }

    /** Repeats a request until the node accepts the key, or until it rejects it. */
    void awaitKey(Host host, String key, int status) {
        expect(
                Promise.CHANGES,
                status + " for " + key,
                () -> clients.request(host, Route.KEY, key),
                request -> request.status() == status);
    }

    /** Changes the primary and the watched file, and waits until all nodes follow. Call it while no workload runs. */
    void switchOver() {
        backends.switchOver();
        awaitCurrentFeatures();
    }

    private void awaitCurrentFeatures() {
        for (Host host : Host.ALL) {
            awaitCurrent(host, Route.PRIMARY, Promise.FAILOVER);
            awaitCurrent(host, Route.FILE, Promise.FILES);
            clients.request(host, Route.JWT, "caller-0");
        }
    }

    private void awaitCurrent(Host host, Route route, Promise promise) {
        String expected = backends.expected(route);
        expect(
                promise,
                "the " + route + " " + expected,
                () -> clients.request(host, route, "current"),
                request -> request.detail().equals(expected));
    }

    /** The node that leads the log. */
    Host awaitLeader() {
        return require(
                        Promise.AGREEMENT,
                        "a leader",
                        () -> Host.ALL.stream()
                                .filter(host -> !clients.votersIfLeader(host).isEmpty())
                                .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
    }

    /** Waits until the cluster has three voters, none of them among the given hosts, and records them. */
    List<Host> awaitCores(Host observer, List<Host> without) {
        List<Host> cores = require(
                Promise.AGREEMENT,
                "three voters without " + without,
                () -> clients.voters(observer),
                voters -> voters.size() == Host.CORES.size()
                        && Collections.disjoint(voters, without)
                        && (!history.regions || RegionChecks.coversAll(voters)));
        machines.apply(Kind.NEW_CORES.of(cores));
        return cores;
    }

    /** Repeats a change until it is acknowledged. A deletion or a lift without a response may have taken effect. */
    void change(Host host, Operation operation, String key) {
        expect(
                Promise.PROGRESS,
                "an acknowledgement",
                () -> clients.change(host, operation, key),
                change -> change.acknowledged()
                        || (operation == Operation.DELETE || operation == Operation.LIFT) && change.status() == 404);
    }

    /** Sends requests until the quota is used up, or the node does not count it. */
    void useQuota(Host host, String key) {
        int failures = 0;
        for (int i = 0; i < 2 * LimitChecks.QUOTA && failures < 2; i++) {
            failures += clients.request(host, Route.QUOTA, key).status() == 200 ? 0 : 1;
        }
    }

    /** As {@link #require}, but a timed run goes on after a while, and leaves the verdict to the checker. */
    private <T> T expect(Promise promise, String what, Supplier<T> attempt, Predicate<T> accepted) {
        return history.timed
                ? repeat(history.now() + PATIENCE_MILLIS, attempt, accepted)
                : require(promise, what, attempt, accepted);
    }

    /** Repeats an attempt until its result is accepted. If that never happens, the promise is broken and the run ends. */
    <T> T require(Promise promise, String what, Supplier<T> attempt, Predicate<T> accepted) {
        T result = repeat(history.now() + STALL_MILLIS, attempt, accepted);
        if (!accepted.test(result)) {
            history.add(new Stalled(history.now(), promise, "the run has waited in vain for " + what + ": " + result));
            throw new StalledException();
        }
        return result;
    }

    private <T> T repeat(long end, Supplier<T> attempt, Predicate<T> accepted) {
        T result = attempt.get();
        while (!accepted.test(result) && history.now() < end) {
            Await.sleep(WATCH_MILLIS);
            result = attempt.get();
        }
        return result;
    }

    /** Without times, the checker excuses nodes until the run has seen agreement. A timed run goes on at once. */
    void seeRecovery() {
        if (!history.timed) {
            awaitRecovery();
        }
    }

    /** Call when all faults are repaired. */
    void awaitRecovery() {
        if (history.timed) {
            require(
                    Promise.AGREEMENT,
                    "a time without faults and pauses",
                    () -> new Timeline(history).recovered(history.now(), history.now()),
                    recovered -> recovered);
        } else {
            awaitStart(Host.ALL);
            require(Promise.AGREEMENT, "agreement", agreement::attempt, Optional::isEmpty);
        }
        if (backends.keyServerFails()) {
            // A node that has lost the keys in its return would fetch them again unnoticed.
            onAll(host -> clients.request(host, Route.JWT, "caller-0"));
            backends.setKeyServerFails(false);
        }
    }

    /** After the last repair, each node is asked about all that the run has made. */
    void finish() {
        awaitRecovery();
        if (history.timed) {
            readKeysTwice();
        } else {
            Host.ALL.forEach(host -> change(host, Operation.ADD, "last-of-" + host));
            require(Promise.AGREEMENT, "the same keys on all nodes", this::disputedKeys, List::isEmpty);
        }
        for (Route route : List.of(Route.SESSION, Route.COOKIE, Route.QUOTA, Route.ONCE, Route.BUDGET)) {
            List<String> used = history.requests(route).stream()
                    .filter(request -> request.status() == 200)
                    .map(Request::key)
                    .distinct()
                    .toList();
            onAll(host -> inParts(used, part -> requestAll(host, route, part)));
        }
        awaitCurrentFeatures();
        onAll(host -> clients.request(host, Route.CALM, "calm-0"));
        if (history.timed) {
            onAll(clients::usage);
        } else {
            for (Host host : Host.ALL) {
                require(Promise.USAGE, "a complete report", () -> clients.usage(host), Usage::isComplete);
            }
        }
        recordCounts();
        closed.set(true);
        observers.forEach(CompletableFuture::join);
        machines.recordPauses();
    }

    private List<String> changedKeys() {
        return history.all(Change.class).stream().map(Change::key).distinct().toList();
    }

    /** The status comes between the two rounds. */
    private void readKeysTwice() {
        history.add(new ChangesEnded(history.now()));
        List<String> keys = changedKeys();
        onAll(host -> requestAll(host, Route.KEY, keys));
        onAll(clients::status);
        onAll(host -> requestAll(host, Route.KEY, keys));
    }

    /** The keys that are neither accepted nor rejected by all nodes. Some of their changes may have got no response. */
    private List<String> disputedKeys() {
        List<String> keys = changedKeys();
        Map<String, List<Request>> reads = new ConcurrentHashMap<>();
        keys.forEach(key -> reads.put(key, new CopyOnWriteArrayList<>()));
        onAll(host -> reads.forEach((key, ofKey) -> ofKey.add(clients.request(host, Route.KEY, key))));
        return reads.entrySet().stream()
                .filter(ofKey -> !ofKey.getValue().stream()
                        .allMatch(read -> read.judgesKey()
                                && read.status() == ofKey.getValue().getFirst().status()))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Nodes report their use of credit later. Without times, the run waits until the checker would accept a count. */
    private void recordCounts() {
        long end = history.timed ? 0 : history.now() + STALL_MILLIS;
        Timeline timeline = new Timeline(history);
        LimitChecks limits = new LimitChecks(history, timeline);
        RegionChecks regions = new RegionChecks(history, timeline);
        Predicate<Count> isFinal = count -> limits.uncounted(count).isEmpty()
                && (!history.regions || regions.countedTwice(count).isEmpty());
        inParts(
                history.requests(Route.CREDIT).stream()
                        .map(Request::key)
                        .distinct()
                        .toList(),
                part -> part.forEach(key -> repeat(
                                end,
                                () -> clients.count(Host.C1, key),
                                count -> count.filter(isFinal).isPresent())
                        .ifPresent(history::add)));
    }

    /** It gives up on a node that fails, because each request could take many seconds. */
    private void requestAll(Host host, Route route, List<String> keys) {
        for (String key : keys) {
            int status = clients.request(host, route, key).status();
            if (status == 0 || status >= 500) {
                return;
            }
        }
    }

    /** Between regions, requests in a row would mostly wait for round trips. */
    private void inParts(List<String> keys, Consumer<List<String>> action) {
        int parts = history.regions ? 8 : 1;
        IntStream.range(0, parts)
                .mapToObj(part -> keys.subList(keys.size() * part / parts, keys.size() * (part + 1) / parts))
                .map(part -> CompletableFuture.runAsync(() -> action.accept(part), threads))
                .toList()
                .forEach(CompletableFuture::join);
    }

    /** For all hosts at once. */
    void onAll(Consumer<Host> action) {
        Host.ALL.stream()
                .map(host -> CompletableFuture.runAsync(() -> action.accept(host), threads))
                .toList()
                .forEach(CompletableFuture::join);
    }

    /** Ends the traffic of a run that was not finished, so that the history has all requests that a backend has got. */
    void abandon() {
        workloads.forEach(Workload::stop);
    }

    @Override
    public void close() {
        closed.set(true);
        machines.close();
        backends.close();
        threads.shutdownNow();
    }
}
