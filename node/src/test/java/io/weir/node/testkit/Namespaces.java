package io.weir.node.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.policy.api.testkit.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiPredicate;

/**
 * Hosts in network namespaces, around a router that drops or delays the packets between them. The router is the namespace of a
 * JVM that {@link #run} starts, so the network of the machine is never changed. That JVM always reaches all hosts.
 */
public final class Namespaces implements AutoCloseable {
    /** The address of the router, for backends. */
    public static final String ROUTER = "10.0.100.1";

    private static final List<String> UNSHARE = List.of("unshare", "--map-root-user", "--net");
    private static final Path OWN = Path.of("/proc/self/ns/net");
    private static final String OUTSIDE = "weir.outer-namespace";
    private static final String UNCAUGHT = "Exception in thread \"main\"";
    private static final String THROUGH_LINK = "priority 2 table 100";

    /** One process holds the namespace of each host. */
    private final List<Process> hosts = new ArrayList<>();

    /** The last number of each host's address. */
    private final Map<Integer, Integer> moved = new ConcurrentHashMap<>();

    private final List<String> rules = new ArrayList<>();
    private final List<Runnable> closers = new ArrayList<>();
    private final boolean oneSubnet;

    /** Why this machine cannot make the namespaces. */
    public static Optional<String> obstacle() {
        return failureInside("nsenter --net=/proc/self/ns/net true && ip link add name one type veth peer name two"
                + " && ip rule add from 10.0.0.2 blackhole && echo 1 >/proc/sys/net/ipv4/ip_forward");
    }

    /** Why it cannot {@link #delay}. */
    public static Optional<String> obstacleToDelay() {
        return failureInside("socat -V >/dev/null && ip tuntap add mode tun name slow");
    }

    private static Optional<String> failureInside(String script) {
        List<String> command = new ArrayList<>(UNSHARE);
        command.addAll(List.of("sh", "-c", script));
        return failure(command);
    }

    /** Runs a main class of the tests as the router, prints its output, and fails if it fails. */
    public static void run(Class<?> main, Path log, String... arguments) throws IOException, InterruptedException {
        run(UNSHARE, main, log, arguments);
    }

    /** @param unshare a command that runs its arguments in a new network namespace, and in any others */
    public static void run(List<String> unshare, Class<?> main, Path log, String... arguments)
            throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(unshare);
        command.addAll(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:+UseSerialGC",
                // Its file is named by the process id, which is not unique between namespaces.
                "-XX:-UsePerfData",
                TestHome.JIT_FLAG,
                "-Dweir.long=" + Boolean.getBoolean("weir.long"),
                "-D" + OUTSIDE + "=" + Files.readSymbolicLink(OWN),
                main.getName()));
        command.addAll(List.of(arguments));
        ProcessBuilder builder = builder(command).redirectOutput(log.toFile());
        builder.environment().put("CLASSPATH", System.getProperty("java.class.path"));
        Process router = builder.start();
        try {
            int status = router.waitFor();
            String output = read(log);
            System.out.print(output);
            // A summary shows only the first lines of a failure.
            assertThat(status)
                    .as(() -> output.substring(Math.max(0, output.lastIndexOf(UNCAUGHT))))
                    .isZero();
        } finally {
            router.descendants().forEach(ProcessHandle::destroyForcibly);
            router.destroyForcibly();
        }
    }

    /** Only in a JVM that {@link #run} has started. */
    public Namespaces(int size) throws IOException {
        this(size, false);
    }

    private Namespaces(int size, boolean oneSubnet) throws IOException {
        this.oneSubnet = oneSubnet;
        String own = Files.readSymbolicLink(OWN).toString();
        assertThat(System.getProperty(OUTSIDE, own)).as("the outer namespace").isNotEqualTo(own);
        shell(
                List.of(),
                "cd /proc/sys/net/ipv4; echo 1 >ip_forward; echo 0 >conf/all/rp_filter;"
                        + " echo 0 >conf/default/rp_filter; ip link set lo up; ip address add " + ROUTER + " dev lo");
        if (oneSubnet) {
            // Without an address of its own, a bridge takes that of a port, and changes it when the port leaves.
            shell(
                    List.of(),
                    "echo 0 >/proc/sys/net/ipv4/ip_forward; ip link add name lan address 02:00:00:00:00:01 up type bridge;"
                            + " ip address add 10.0.0.1/24 dev lan");
        }
        for (int node = 0; node < size; node++) {
            Process holder = builder(List.of("unshare", "--net", "sh", "-c", "echo; exec cat"))
                    .start();
            hosts.add(holder);
            assertThat(holder.getInputStream().read())
                    .as("the namespace exists")
                    .isEqualTo('\n');
            shell(List.of(), "ip link add name host" + node + " up type veth peer name eth0 netns " + holder.pid());
            shell(enter(node), "ip link set lo up; ip address add " + host(node) + "/24 dev eth0; ip link set eth0 up");
            if (oneSubnet) {
                // A namespace inherits this from the machine. A host would pass on packets for an address that it has
                // lost.
                shell(enter(node), "echo 0 >/proc/sys/net/ipv4/ip_forward");
                // This JVM's namespace would otherwise still accept the packets of a host that is unplugged.
                shell(List.of(), "echo 1 >/proc/sys/net/ipv4/conf/host" + node + "/rp_filter");
                plugIn(node);
            } else {
                shell(List.of(), "ip address add 10.0." + node + ".1/24 dev host" + node);
                shell(enter(node), "ip route add default via 10.0." + node + ".1");
            }
        }
    }

    /**
     * Hosts from 10.0.0.11 on, with this JVM as 10.0.0.1, on one bridge. They can claim addresses with ARP. No router is between
     * them, so the only fault is {@link #unplug}.
     */
    public static Namespaces onOneSubnet(int size) throws IOException {
        return new Namespaces(size, true);
    }

    /** Takes a host off the bridge. Its own link stays up, so it gets no notice. */
    public void unplug(int node) {
        shell(List.of(), "ip link set host" + node + " nomaster");
    }

    public void plugIn(int node) {
        shell(List.of(), "ip link set host" + node + " master lan");
    }

    /** Whether a host has this IPv4 address now. */
    public boolean has(int node, String address) {
        return read(Path.of("/proc/" + hosts.get(node).pid() + "/net/fib_trie")).contains("-- " + address + "\n");
    }

    /** Starts a shell command on a host, and appends its output to a file. The caller ends it. */
    public Process start(int node, String command, Path log) throws IOException {
        List<String> all = new ArrayList<>(enter(node));
        all.addAll(List.of("sh", "-c", "exec " + command));
        return builder(all)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                .start();
    }

    public String host(int node) {
        return oneSubnet ? "10.0.0." + (11 + node) : "10.0." + node + "." + moved.getOrDefault(node, 2);
    }

    /** Replaces the address of a host. Nobody replies at the old one. */
    public void move(int node) {
        moved.put(node, 2 + (moved.getOrDefault(node, 2) - 1) % 250);
        shell(
                enter(node),
                "ip address flush dev eth0; ip address add " + host(node) + "/24 dev eth0;"
                        + " ip route add default via 10.0." + node + ".1");
    }

    /** Discards the connections of a host, with what the kernel has not delivered yet. Not every kernel can. */
    public void discardConnections(int node) {
        shell(enter(node), "ss --kill --tcp || true");
    }

    int size() {
        return hosts.size();
    }

    /** Put before a command to run it on a host. */
    public List<String> enter(int node) {
        return List.of("nsenter", "--net=/proc/" + hosts.get(node).pid() + "/ns/net");
    }

    /** Drops the packets from one host to another without notice, until {@link #heal}. */
    public void drop(BiPredicate<Integer, Integer> fromTo) {
        add(fromTo, "priority 1 blackhole");
    }

    /** The same for only the packets to these TCP ports, on all hosts. */
    public void dropToPorts(int first, int last) {
        add((_, _) -> true, "ipproto tcp dport " + first + "-" + last + " priority 1 blackhole");
    }

    /** Holds back the packets from one host to another, until {@link #heal}. Call once. */
    public void delay(BiPredicate<Integer, Integer> fromTo, Duration delay) throws IOException {
        connect(new SlowLink(delay, Duration.ZERO, 0, 0));
        add(fromTo, THROUGH_LINK);
    }

    /** Sends the packets from one host to another through the link, also after {@link #heal}. Call once. */
    public void route(BiPredicate<Integer, Integer> fromTo, SlowLink link) throws IOException {
        connect(link);
        change("add", rules(fromTo, THROUGH_LINK));
    }

    private void connect(SlowLink link) throws IOException {
        shell(
                List.of(),
                "ip tuntap add mode tun name slow; ip link set slow txqueuelen 10000 up; ip route add default dev slow table 100");
        Process tunnel = builder(List.of(
                        "socat",
                        "TUN,tun-name=slow,iff-no-pi",
                        "UDP4:" + ROUTER + ":" + link.port() + ",rcvbuf=4194304"))
                .start();
        closers.addAll(List.of(tunnel::destroy, link::close));
        Await.until(
                () -> "the relay runs",
                () -> failure(List.of("sh", "-c", "ip link show slow | grep LOWER_UP"))
                        .isEmpty());
    }

    private void add(BiPredicate<Integer, Integer> fromTo, String action) {
        List<String> added = rules(fromTo, action);
        added.removeAll(rules);
        rules.addAll(added);
        change("add", added);
    }

    private List<String> rules(BiPredicate<Integer, Integer> fromTo, String action) {
        List<String> all = new ArrayList<>();
        for (int from = 0; from < size(); from++) {
            for (int to = 0; to < size(); to++) {
                if (from != to && fromTo.test(from, to)) {
                    all.add("iif host" + from + " to 10.0." + to + ".0/24 " + action);
                }
            }
        }
        return all;
    }

    public void heal() {
        change("delete", rules);
        rules.clear();
    }

    /** One process changes all rules, so that they take effect together. A cut within an earlier one has none. */
    private static void change(String verb, List<String> rules) {
        if (rules.isEmpty()) {
            return;
        }
        shell(List.of(), "printf 'rule " + verb + " %s\\n' '" + String.join("' '", rules) + "' | ip -batch -");
    }

    /** Runs a script, which must succeed. */
    public static void shell(List<String> wrapper, String script) {
        List<String> command = new ArrayList<>(wrapper);
        command.addAll(List.of("sh", "-ec", script));
        assertThat(failure(command)).as(script).isEmpty();
    }

    /** The output of a command that fails. */
    public static Optional<String> failure(List<String> command) {
        try {
            Process process = builder(command).start();
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            return process.onExit().join().exitValue() == 0 ? Optional.empty() : Optional.of(output.strip());
        } catch (IOException e) {
            return Optional.of(e.toString());
        }
    }

    private static ProcessBuilder builder(List<String> command) {
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().merge("PATH", ":/usr/sbin:/sbin", String::concat);
        return builder;
    }

    private static String read(Path log) {
        try {
            return Files.readString(log);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        closers.forEach(Runnable::run);
        hosts.forEach(Process::destroy);
    }
}
