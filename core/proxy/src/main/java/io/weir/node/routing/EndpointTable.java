package io.weir.node.routing;

import io.weir.config.model.Endpoint;
import io.weir.config.model.HostPort;
import io.weir.config.model.Upstream;
import io.weir.config.parse.ValueParsers;
import io.weir.node.state.EndpointPlan;
import io.weir.node.state.EndpointPlan.BackendTls;
import io.weir.node.state.EndpointPlan.ProbePlan;
import io.weir.node.state.HostResolver.Address;
import io.weir.node.state.SecretHeaders;
import io.weir.policy.api.StagingException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Makes the endpoints of an upstream from its configuration, its registrations and the current addresses of names. Thread-safe. */
final class EndpointTable implements Supplier<EndpointPlan[]> {
    private static final Logger LOG = LoggerFactory.getLogger(EndpointTable.class);

    private final Upstream upstream;
    private final Upstream probed;
    private final SecretHeaders probeSecrets;
    private final CompilerPorts ports;
    private final List<Entry> entries;
    private List<List<Address>> addresses = List.of();
    private EndpointPlan[] endpoints = {};
    private List<Endpoint> registered = List.of();
    private List<List<Endpoint>> pods = List.of();

    private record Entry(
            Endpoint endpoint,
            Optional<String> dnsName,
            @Nullable BackendTls tls,
            @Nullable BackendTls probeTls) {}

    EndpointTable(Upstream upstream, CompilerPorts ports) {
        this.upstream = upstream;
        this.ports = ports;
        probed = upstream.forProbes();
        probeSecrets = upstream.health()
                .active()
                .map(active -> new SecretHeaderReader(ports.secrets())
                        .read(
                                "probes of upstream " + upstream.name(),
                                active.probe().headers()))
                .orElse(SecretHeaders.NONE);
        entries = upstream.endpoints().stream()
                .map(endpoint -> entry(endpoint, endpoint.dnsName()))
                .toList();
    }

    /** Whether it can serve another revision. */
    boolean isFor(Upstream other) {
        return upstream.equals(other) && !readsFiles(upstream);
    }

    /** TLS and the headers of probes need files and secrets, which may have changed. */
    static boolean readsFiles(Upstream upstream) {
        return upstream.tls().isPresent()
                || upstream.health()
                        .active()
                        .filter(active -> upstream.forProbes().tls().isPresent()
                                || !active.probe().headers().secrets().isEmpty())
                        .isPresent();
    }

    private Entry entry(Endpoint endpoint, Optional<String> dnsName) {
        BackendTls tls = ports.backendTls().of(upstream, endpoint);
        return new Entry(
                endpoint,
                dnsName,
                tls,
                probed.name().equals(upstream.name()) ? tls : ports.backendTls().of(probed, endpoint));
    }

    @Override
    public synchronized EndpointPlan[] get() {
        List<List<Address>> now = entries.stream()
                .map(entry -> entry.dnsName.map(ports.resolver()::addresses).orElse(List.of()))
                .toList();
        List<Endpoint> added = ports.resolver().registered(upstream.name());
        List<List<Endpoint>> podsNow = entries.stream().map(this::pods).toList();
        if (!now.equals(addresses) || !added.equals(registered) || !podsNow.equals(pods)) {
            pods = podsNow;
            registered = added;
            addresses = now;
            Map<String, EndpointPlan> byId = new LinkedHashMap<>();
            for (int i = 0; i < entries.size(); i++) {
                expand(entries.get(i), now.get(i), podsNow.get(i)).forEach(plan -> byId.putIfAbsent(plan.id(), plan));
            }
            register(added, byId);
            for (EndpointPlan before : endpoints) {
                EndpointPlan after = byId.get(before.id());
                if (after != null && !after.address().equals(before.address())) {
                    after.status().setHasPassed(false); // before any request sees the new address
                }
            }
            endpoints = byId.values().toArray(EndpointPlan[]::new);
        }
        return endpoints;
    }

    /** Skips an address that is already there in any spelling, as it would get a second share. */
    private void register(List<Endpoint> added, Map<String, EndpointPlan> byId) {
        if (added.isEmpty()) {
            return;
        }
        Set<HostPort> known = new HashSet<>();
        byId.keySet()
                .forEach(
                        id -> ValueParsers.hostPort(id).map(HostPort::canonical).ifPresent(known::add));
        for (Endpoint endpoint : added) {
            if (known.add(endpoint.address().canonical())) {
                register(endpoint, byId);
            }
        }
    }

    private void register(Endpoint endpoint, Map<String, EndpointPlan> byId) {
        try {
            byId.computeIfAbsent(
                    endpoint.id(),
                    id -> Arrays.stream(endpoints)
                            .filter(plan -> plan.id().equals(id)
                                    && plan.weight() == endpoint.weight()
                                    && plan.origin().zone().equals(endpoint.zone())
                                    && plan.origin().region().equals(endpoint.region()))
                            .findFirst()
                            .orElseGet(() -> asWritten(entry(endpoint, Optional.empty()))));
        } catch (StagingException e) {
            LOG.warn("the registered endpoint {} is not used: {}", endpoint.id(), e.getMessage());
        }
    }

    private List<Endpoint> pods(Entry entry) {
        return entry.endpoint.kind() == Endpoint.Kind.SERVICE
                ? ports.resolver().pods(entry.endpoint.address().host())
                : List.of();
    }

    /** A terminating pod has the weight 0, so it keeps only its sessions. */
    private EndpointPlan ofPod(Entry entry, Endpoint pod, int count) {
        Endpoint service = entry.endpoint;
        String id = pod.id();
        int port = pod.address().port();
        return plan(
                entry,
                id,
                new InetSocketAddress(pod.address().host(), port),
                service.weight() * pod.weight(),
                new EndpointPlan.Origin(
                        service.id(),
                        id,
                        authority(service, port),
                        upstream.replacesHost(),
                        service.priority(),
                        pod.zone(),
                        service.region(),
                        isFar(service),
                        count,
                        null));
    }

    private List<EndpointPlan> expand(Entry entry, List<Address> found, List<Endpoint> ofService) {
        if (entry.endpoint.kind() == Endpoint.Kind.SERVICE) {
            return ofService.stream()
                    .map(pod -> ofPod(entry, pod, ofService.size()))
                    .toList();
        }
        return found.isEmpty()
                ? List.of(asWritten(entry))
                : found.stream()
                        .map(address -> resolved(entry, address, found.size()))
                        .toList();
    }

    private EndpointPlan asWritten(Entry entry) {
        Endpoint endpoint = entry.endpoint;
        String host = endpoint.address().host();
        int port = endpoint.address().port();
        boolean local = host.equals("localhost");
        SocketAddress address = endpoint.kind() == Endpoint.Kind.UNIX
                ? UnixDomainSocketAddress.of(host)
                : entry.dnsName.isPresent()
                        ? InetSocketAddress.createUnresolved(host, port)
                        : new InetSocketAddress(local ? "127.0.0.1" : host, port);
        return plan(
                entry,
                endpoint.id(),
                address,
                endpoint.weight(),
                new EndpointPlan.Origin(
                        endpoint.id(),
                        entry.dnsName.isPresent() ? "" : endpoint.id(),
                        authority(endpoint, port),
                        upstream.replacesHost(),
                        endpoint.priority(),
                        endpoint.zone(),
                        endpoint.region(),
                        isFar(endpoint),
                        local ? 2 : 1,
                        local ? new InetSocketAddress("::1", port) : null));
    }

    private EndpointPlan resolved(Entry entry, Address address, int count) {
        Endpoint endpoint = entry.endpoint;
        boolean srv = endpoint.kind() == Endpoint.Kind.SRV;
        int port = srv ? address.port() : endpoint.address().port();
        String text = new HostPort(address.ip(), port).toString();
        int weight = (int) Math.min(0xffff, (long) endpoint.weight() * Math.max(1, address.weight()));
        return plan(
                entry,
                srv || count > 1 ? text : endpoint.id(),
                new InetSocketAddress(address.ip(), port),
                weight,
                new EndpointPlan.Origin(
                        endpoint.id(),
                        text,
                        authority(endpoint, port),
                        upstream.replacesHost(),
                        endpoint.priority() + address.priority(),
                        endpoint.zone(),
                        endpoint.region(),
                        isFar(endpoint),
                        count,
                        null));
    }

    private boolean isFar(Endpoint endpoint) {
        String own = ports.resolver().region();
        return !own.isEmpty()
                && !endpoint.region().isEmpty()
                && !endpoint.region().equals(own);
    }

    private EndpointPlan plan(Entry entry, String id, SocketAddress address, int weight, EndpointPlan.Origin origin) {
        return new EndpointPlan(
                upstream.name(),
                id,
                address,
                weight,
                ports.statuses().of(upstream.name(), id),
                upstream.protocol(),
                entry.tls,
                origin,
                upstream.health()
                        .active()
                        .map(active -> probe(
                                entry,
                                id,
                                address,
                                origin,
                                entry.endpoint.probePort().or(active.target()::port)))
                        .orElse(null));
    }

    private ProbePlan probe(
            Entry entry, String id, SocketAddress address, EndpointPlan.Origin origin, Optional<Integer> port) {
        SocketAddress fallback = origin.fallback();
        // The server on the other port may listen on the other loopback address, which the status remembers.
        String statusId = port.isPresent() && fallback != null ? id + " (probes)" : id;
        return new ProbePlan(
                new EndpointPlan(
                        upstream.name(),
                        id,
                        withPort(address, port),
                        0,
                        ports.statuses().of(upstream.name(), statusId),
                        probed.protocol(),
                        entry.probeTls,
                        new EndpointPlan.Origin(
                                origin.name(),
                                origin.addressText(),
                                port.map(number -> authority(entry.endpoint, number))
                                        .orElse(origin.authority()),
                                origin.replacesHost(),
                                origin.priority(),
                                origin.zone(),
                                origin.region(),
                                origin.far(),
                                origin.addresses(),
                                fallback == null ? null : withPort(fallback, port)),
                        null),
                probeSecrets);
    }

    private static SocketAddress withPort(SocketAddress address, Optional<Integer> port) {
        return port.isPresent() && address instanceof InetSocketAddress inet && !inet.isUnresolved()
                ? new InetSocketAddress(inet.getAddress(), port.get())
                : address;
    }

    /** Without the scheme's default port, which some servers do not expect in {@code Host}. */
    private String authority(Endpoint endpoint, int port) {
        String text = new HostPort(endpoint.host(), port).toString();
        boolean implied =
                port == 0 || upstream.replacesHost() && port == (upstream.tls().isPresent() ? 443 : 80);
        return upstream.fixedHost().orElse(implied ? text.substring(0, text.lastIndexOf(':')) : text);
    }
}
