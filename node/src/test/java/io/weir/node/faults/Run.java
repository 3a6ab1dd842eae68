package io.weir.node.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.faults.Event.Change;
import io.weir.node.faults.Event.ChangesEnded;
import io.weir.node.faults.Event.Request;
import io.weir.node.faults.Event.Route;
import io.weir.node.faults.Event.Status;
import io.weir.node.faults.Fault.Kind;
import io.weir.node.faults.Machines.Discovery;
import io.weir.node.testkit.Namespaces;
import io.weir.node.testkit.SlowLink;
import io.weir.policy.api.testkit.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** A running cluster with its clients, backends and observers. Only in a JVM that has its own namespaces. */
final class Run implements AutoCloseable {
    private static final long STATUS_MILLIS = 3_000;
    /** Traffic on a cluster that has had time to recover, so that all promises apply. */
    private static final long CALM_MILLIS = 10_000;

    private static final long WATCH_MILLIS = 300;
    private static final long CORES_MILLIS = 1_000;
    /** A longer wait for a step of a scenario is not an error: the checker judges what happens then. */
    private static final long PATIENCE_MILLIS = 45_000;

    private static final long ELECTION_MILLIS = 8_000;
    private static final long ALONE_MILLIS = 18_000;

    /** Between regions. */
    private static final Duration ONE_WAY = Duration.ofMillis(50);

    private static final Duration JITTER = Duration.ofMillis(5);
    private static final double LOSS = 0.002;

    final History history;
    final Machines machines;
    final Clients clients;

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Namespaces network = new Namespaces(Host.ALL.size());
    private final Backends backends;
    private final AtomicBoolean closed = new AtomicBoolean();
    private final List<CompletableFuture<?>> observers = new ArrayList<>();

    Run(Path folder, Discovery discovery, boolean ext4, boolean autoRoles, Pace pace, boolean regions)
            throws IOException {
        history = new History(pace, regions);
        if (regions) {
            network.route(
                    (from, to) -> !Host.ALL.get(from).neighbours().contains(Host.ALL.get(to)),
                    new SlowLink(ONE_WAY, JITTER, LOSS, 0));
        }
        backends = new Backends(history, threads);

        machines = new Machines(folder, history, network, backends.configuration(), discovery, ext4, autoRoles);
        // The history begins with a whole cluster.
        Clients unrecorded = new Clients(machines, new History(pace));
        if (regions) {
            // If a region starts late, a node of another has taken its seat, and starts again as an edge node.
            Await.until(() -> "one core node in each region", () -> {
                List<Host> cores = unrecorded.cores(Host.C3);
                return cores.size() == Host.CORES.size() && RegionChecks.coversAll(cores);
            });
        }
        for (Host host : Host.ALL) {
            Await.result(
                    status -> host + " is ready with all members: " + status,
                    () -> unrecorded.status(host),
                    status -> status.ready() && status.members().size() == Host.ALL.size());
        }
        clients = new Clients(machines, history);
        observe(5 * WATCH_MILLIS, machines::restartEnded);
        for (Host host : Host.ALL) {
            observe(WATCH_MILLIS, () -> machines.watchStart(host));
            observe(STATUS_MILLIS, () -> clients.status(host));
        }
    }

    private void observe(long millis, Runnable look) {
        observers.add(CompletableFuture.runAsync(
                () -> {
                    while (!closed.get()) {
                        look.run();
                        Await.sleep(millis);
                    }
                },
                threads));
    }

    /** Applies the schedule under traffic, which goes on until the cluster has had time to recover. */
    void follow(Schedule schedule, long seed) {
        if (schedule.autoRoles()) {
            followCores(awaitCores(Host.C1, List.of()));
        }
        Workload workload = startWorkload(seed);
        Await.sleep(CALM_MILLIS);
        for (Schedule.Step step : schedule.steps()) {
            if (step.awaitsStart()) {
                start(step.fault().hosts().toArray(Host[]::new));
            } else {
                machines.apply(step.fault());
            }
            if (step.awaitsRecovery()) {
                awaitRecovery();
                patiently(() -> Host.ALL.stream().allMatch(machines::hasStarted));
                Await.sleep(CALM_MILLIS);
            } else {
                Await.sleep(step.pauseMillis());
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

    /** Lets the traffic go on, so that the checker has requests to judge. */
    void serve() {
        Await.sleep(CALM_MILLIS);
    }

    Workload startWorkload(long seed) {
        return new Workload(clients, threads, seed, history.pace, history.regions);
    }

    /** Starts nodes, and waits until they are ready. */
    void start(Host... hosts) {
        machines.apply(Kind.START.of(hosts));
        waitAtMost(Math.max(PATIENCE_MILLIS, history.pace.maxStartMillis), () -> List.of(hosts).stream()
                .allMatch(machines::hasStarted));
    }

    /** Starts a node, and waits for longer than a seed does before it founds a cluster. */
    void startWithoutMajority(Host host) {
        machines.apply(Kind.START.of(host));
        long end = history.now() + ALONE_MILLIS;
        patiently(() -> machines.hasStarted(host) || history.now() > end);
    }

    /** Gives nodes the time in which a majority would elect a leader, and fails the run if one becomes ready. */
    void awaitNoStart(List<Host> hosts) {
        long end = history.now() + ELECTION_MILLIS;
        patiently(() -> history.now() > end);
        assertThat(hosts).as("nodes without a healthy majority").noneMatch(machines::hasStarted);
    }

    void awaitStatus(Host host, Predicate<Status> condition) {
        patiently(() -> condition.test(clients.status(host)));
    }

    /** Waits until the cluster has three voters, none of them among the given hosts, and records them. */
    List<Host> awaitCores(Host observer, List<Host> without) {
        List<Host> cores = new ArrayList<>();
        Await.until(() -> "three voters instead of " + cores, () -> {
            cores.clear();
            cores.addAll(clients.voters(observer));
            return cores.size() == Host.CORES.size()
                    && Collections.disjoint(cores, without)
                    && (!history.regions || RegionChecks.coversAll(cores));
        });
        machines.apply(Kind.NEW_CORES.of(List.copyOf(cores)));
        return cores;
    }

    /** Repeats a change until it is acknowledged. */
    void change(Host host, Event.Operation operation, String key) {
        patiently(() -> clients.change(host, operation, key).acknowledged());
    }

    /** Sends requests until the quota is used up, or the node does not count it. */
    void useQuota(Host host, String key) {
        int failures = 0;
        for (int i = 0; i < 2 * LimitChecks.QUOTA && failures < 2; i++) {
            failures += clients.request(host, Route.QUOTA, key).status() == 200 ? 0 : 1;
        }
    }

    private void patiently(BooleanSupplier condition) {
        waitAtMost(PATIENCE_MILLIS, condition);
    }

    private void waitAtMost(long millis, BooleanSupplier condition) {
        long end = history.now() + millis;
        while (!condition.getAsBoolean() && history.now() < end) {
            Await.sleep(WATCH_MILLIS);
        }
    }

    private void awaitRecovery() {
        Await.until(
                () -> "all faults are repaired", () -> new Timeline(history).recovered(history.now(), history.now()));
    }

    /** After the last repair, each node is asked about all that the run has made. The status comes between two rounds. */
    void finish() {
        awaitRecovery();
        history.add(new ChangesEnded(history.now()));
        List<String> keys =
                history.all(Change.class).stream().map(Change::key).distinct().toList();
        Consumer<Host> readKeys = host -> requestAll(host, Route.KEY, keys);
        onAll(readKeys);
        onAll(clients::status);
        onAll(readKeys);
        for (Route route : List.of(Route.SESSION, Route.COOKIE, Route.QUOTA, Route.ONCE, Route.BUDGET)) {
            List<String> used = history.requests(route).stream()
                    .filter(request -> request.status() == 200)
                    .map(Request::key)
                    .distinct()
                    .toList();
            onAll(host -> inParts(used, part -> requestAll(host, route, part)));
        }
        onAll(host -> clients.request(host, Route.CALM, "calm-0"));
        onAll(clients::usage);
        inParts(
                history.requests(Route.CREDIT).stream()
                        .map(Request::key)
                        .distinct()
                        .toList(),
                part -> part.forEach(key -> clients.count(Host.C1, key)));
        closed.set(true);
        observers.forEach(CompletableFuture::join);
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

    @Override
    public void close() {
        closed.set(true);
        machines.close();
        backends.close();
        network.close();
        threads.shutdownNow();
    }
}
