package io.weir.node.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.faults.Event.Injected;
import io.weir.node.faults.Event.Listening;
import io.weir.node.faults.Event.Ready;
import io.weir.node.faults.Fault.Kind;
import io.weir.node.testkit.FakeTime;
import io.weir.node.testkit.Namespaces;
import io.weir.node.testkit.ProcessCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Five hosts with a node, a network namespace, a disk and a wall clock each. It applies faults to them, and records that. */
final class Machines implements AutoCloseable {
    private static final String SERVICE = "cores.weir.test";
    private static final Set<Kind> RECORDED_AFTERWARDS = Set.of(Kind.THAW, Kind.HEAL, Kind.FREE_DISK);

    /** How nodes find each other. Seeds are read at a start, so only with DNS can a running node learn of a new address. */
    enum Discovery {
        SEEDS,
        DNS
    }

    private final Path folder;
    private final History history;
    private final Namespaces network;
    private final Map<Host, Disk> disks = new EnumMap<>(Host.class);
    private final ProcessCluster cluster;
    private final Set<Host> running = ConcurrentHashMap.newKeySet();
    /** Those that do not listen yet. */
    private final Set<Host> booting = ConcurrentHashMap.newKeySet();
    /** Those that have not been ready yet. */
    private final Set<Host> starting = ConcurrentHashMap.newKeySet();

    /** Starts all nodes, and waits until they are ready. */
    Machines(
            Path folder,
            History history,
            Namespaces network,
            String configuration,
            Discovery discovery,
            boolean ext4,
            boolean autoRoles) {
        this.folder = folder;
        this.history = history;
        this.network = network;
        // libfaketime leaves a file there for each process that is killed.
        Namespaces.shell(List.of(), "mount -t tmpfs shm /dev/shm");
        List<String> settings = new ArrayList<>(List.of("weir.admin.allow-plaintext=true"));
        settings.addAll(
                discovery == Discovery.SEEDS
                        ? List.of("weir.profile=static")
                        : List.of(
                                "weir.profile=kubernetes",
                                "weir.cluster.seeds=[]",
                                "weir.cluster.port=7400",
                                "weir.cluster.discovery.service=" + SERVICE,
                                "weir.shutdown.delay=0s",
                                "JAVA_TOOL_OPTIONS=-Djdk.net.hosts.file=" + folder.resolve("hosts")));
        settings.add("weir.cluster.replace-after=5s");
        // As released, because the promises include times.
        settings.add(ProcessCluster.CONFIRM_WITHIN + "=1s");
        // So that a few rows are merged into files, and nodes that were away have to fetch those.
        settings.add("pekko.cluster.distributed-data.weir.table-memory=300");
        for (Host host : Host.ALL) {
            String role = host.isCore() ? "core" : "edge";
            Disk disk = new Disk(folder.resolve(host + "-disk"), ext4);
            disks.put(host, disk);
            setClock(host, 0);
            if (history.regions) {
                settings.add(host.index() + ":weir.node.region=" + host.region());
            }
            Stream.concat(
                            Stream.of(
                                    "weir.node.name=" + host,
                                    "weir.node.role=" + (autoRoles ? "auto" : role),
                                    "weir.node.data-dir=" + disk.folder().resolve("data")),
                            clockVariables(host).stream())
                    .forEach(setting -> settings.add(host.index() + ":" + setting));
        }
        publishAddresses();
        cluster = ProcessCluster.startIn(network, folder, configuration, settings.toArray(String[]::new));
        running.addAll(Host.ALL);
    }

    private List<String> clockVariables(Host host) {
        return FakeTime.library().isEmpty() ? List.of() : FakeTime.following(folder.resolve(host + ".clock"));
    }

    void apply(Fault... faults) {
        Stream.of(faults).forEach(this::apply);
    }

    synchronized void apply(Fault fault) {
        boolean afterwards = RECORDED_AFTERWARDS.contains(fault.kind());
        if (!afterwards) {
            history.add(new Injected(history.now(), fault));
        }
        List<Host> hosts = fault.hosts();
        switch (fault.kind()) {
            case KILL -> end(hosts, "KILL");
            case STOP -> end(hosts, "TERM");
            case POWER_CUT -> {
                end(hosts, "KILL");
                hosts.forEach(host -> disk(host).dropUnsynced());
            }
            case START, RESTART, START_IN_VAIN -> hosts.forEach(this::start);
            case FORM_CLUSTER -> hosts.forEach(host -> start(host, "--form-cluster"));
            case DAMAGE_FILES -> {
                Random random = new Random(fault.seconds());
                hosts.forEach(host -> disk(host)
                        .damage(random)
                        .forEach(what -> history.add(new Event.Damaged(history.now(), host, what))));
            }
            case DAMAGE_LOG ->
                hosts.forEach(host -> history.add(
                        new Event.Damaged(history.now(), host, disk(host).damageLog())));
            case FREEZE -> hosts.forEach(host -> cluster.signal(host.index(), "STOP"));
            case THAW -> hosts.forEach(host -> cluster.signal(host.index(), "CONT"));
            case CUT -> network.drop((from, to) -> crosses(fault, from, to) || crosses(fault, to, from));
            case CUT_ONE_WAY -> network.drop((from, to) -> crosses(fault, from, to));
            case HEAL -> network.heal();
            case FILL_DISK -> hosts.forEach(host -> disk(host).fill());
            case FREE_DISK -> hosts.forEach(host -> disk(host).free());
            case ERASE_DISK -> hosts.forEach(host -> disk(host).erase());
            case MOVE -> {
                hosts.forEach(host -> network.move(host.index()));
                publishAddresses();
            }
            case STEP_CLOCK -> hosts.forEach(host -> setClock(host, fault.seconds()));
            case NEW_CORES -> {}
        }
        if (afterwards) {
            history.add(new Injected(history.now(), fault));
        }
    }

    /** The kernel would still deliver what killed nodes have sent into a broken link. */
    void discardUnsent(Host... hosts) {
        Stream.of(hosts).forEach(host -> network.discardConnections(host.index()));
    }

    private static boolean crosses(Fault cut, int from, int to) {
        return cut.hosts().contains(Host.ALL.get(from)) && cut.others().contains(Host.ALL.get(to));
    }

    /** One command signals all, so that none has time to notice the end of another. */
    private void end(List<Host> hosts, String signal) {
        hosts.forEach(running::remove);
        hosts.forEach(starting::remove);
        String pids = hosts.stream()
                .map(host -> " " + cluster.node(host.index()).pid())
                .collect(Collectors.joining());
        // One may have ended by itself.
        Namespaces.shell(List.of(), "kill -" + signal + pids + " || true");
        hosts.forEach(host -> cluster.node(host.index()).awaitEnd());
    }

    private void start(Host host, String... options) {
        assertThat(cluster.node(host.index()).isAlive())
                .as(host + " runs already")
                .isFalse();
        cluster.startUnready(host.index(), options);
        running.add(host);
        starting.add(host);
        booting.add(host);
    }

    /** Does what a service manager does. */
    synchronized void restartEnded() {
        List.copyOf(running).stream()
                .filter(host -> !cluster.node(host.index()).isAlive())
                .forEach(host -> apply(Kind.RESTART.of(host)));
    }

    /** Records when a node that was started first listens, and is first ready. */
    void watchStart(Host host) {
        long pid = cluster.node(host.index()).pid();
        if (!starting.contains(host) || cluster.readiness(host.index()).isEmpty()) {
            return;
        }
        boolean ready = cluster.isReady(host.index());
        synchronized (this) {
            if (pid == cluster.node(host.index()).pid() && starting.contains(host)) {
                if (booting.remove(host)) {
                    history.add(new Listening(history.end(), host));
                }
                if (ready && starting.remove(host)) {
                    history.add(new Ready(history.end(), host));
                }
            }
        }
    }

    /** Whether it runs, and has been ready since its start. */
    boolean hasStarted(Host host) {
        return running.contains(host) && !starting.contains(host);
    }

    Disk disk(Host host) {
        return Objects.requireNonNull(disks.get(host));
    }

    InetSocketAddress listener(Host host) {
        return new InetSocketAddress(network.host(host.index()), cluster.dataPort(host.index()));
    }

    InetSocketAddress admin(Host host) {
        URI admin = cluster.admin(host.index(), "/");
        return new InetSocketAddress(admin.getHost(), admin.getPort());
    }

    String token() {
        return cluster.token();
    }

    private void setClock(Host host, int seconds) {
        replace(host + ".clock", (seconds < 0 ? "" : "+") + seconds + "\n");
    }

    private void publishAddresses() {
        replace(
                "hosts",
                Host.CORES.stream()
                        .map(core -> network.host(core.index()) + " " + SERVICE + "\n")
                        .collect(Collectors.joining("", "127.0.0.1 localhost\n", "")));
    }

    private void replace(String file, String text) {
        try {
            Files.move(
                    Files.writeString(folder.resolve(file + ".new"), text),
                    folder.resolve(file),
                    StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public synchronized void close() {
        running.clear();
        cluster.close();
        disks.values().forEach(Disk::unlink);
    }
}
