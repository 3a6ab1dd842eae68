package io.weir.node.discovery;

import io.weir.config.model.HostPort;
import io.weir.config.parse.ConfigText;
import io.weir.node.state.HostResolver.Address;
import io.weir.protocol.http.value.IpAddress;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.xbill.DNS.AAAARecord;
import org.xbill.DNS.ARecord;
import org.xbill.DNS.Cache;
import org.xbill.DNS.ResolverConfig;
import org.xbill.DNS.SRVRecord;
import org.xbill.DNS.Type;

/** Looks a name up: in the hosts file, then in DNS. Blocks; thread-safe. */
final class DnsClient {
    private static final Logger LOG = LoggerFactory.getLogger(DnsClient.class);
    private static final String SRV = "srv:";
    /** Each takes seconds, and more of them point to a server that has failed altogether. */
    private static final int MAX_TIMED_OUT_TARGETS = 2;

    private final List<HostPort> servers;
    private final Optional<Path> javaHosts;
    private final Path resolvConf;
    private final LongSupplier clockNanos;
    private @Nullable DnsServers resolver;
    /** The text of {@link #resolvConf} when the resolver was made. */
    private String resolvConfText = "";

    /** A target of an SRV record, with the addresses of its last successful look-up. */
    record Target(List<Address> addresses, boolean failing) {}

    /** @param addresses not empty */
    record Result(List<Address> addresses, long ttlSeconds) {}

    /** @param javaHosts {@code jdk.net.hosts.file}. As in the JDK, it replaces the system's hosts file and the system's servers */
    DnsClient(List<HostPort> servers, Optional<Path> javaHosts, LongSupplier clockNanos) {
        this(servers, javaHosts, Path.of("/etc/resolv.conf"), clockNanos);
    }

    /** @param resolvConf the system's settings are read again when this file changes */
    DnsClient(List<HostPort> servers, Optional<Path> javaHosts, Path resolvConf, LongSupplier clockNanos) {
        this.clockNanos = clockNanos;
        this.resolvConf = resolvConf;
        this.servers = servers;
        this.javaHosts = javaHosts;
    }

    /**
     * @param targets what the earlier look-ups of this name have found; it is updated
     * @throws UnknownHostException if the name is known to have no address
     * @throws IOException if that is not known, with a reason for the log
     */
    Result lookUp(String name, Map<String, Target> targets) throws IOException {
        Cache reply = new Cache(); // holds the addresses that come with SRV records
        return name.startsWith(SRV) ? services(name.substring(SRV.length()), targets, reply) : host(name, reply);
    }

    /** A target whose look-up fails keeps its last addresses, and does not hold back the changes of the others. */
    private Result services(String name, Map<String, Target> targets, Cache reply) throws IOException {
        List<Address> addresses = new ArrayList<>();
        Map<String, Target> next = new HashMap<>();
        long ttl = Long.MAX_VALUE;
        IOException failure = null;
        int timeouts = 0;
        for (var record : resolver().query(name, Type.SRV, reply)) {
            if (!(record instanceof SRVRecord srv)
                    || srv.getPort() == 0
                    || srv.getTarget().labels() <= 1) {
                continue;
            }
            String host = srv.getTarget().canonicalize().toString();
            Target target = next.get(host);
            if (target == null) {
                try {
                    Result found = host(host, reply);
                    ttl = Math.min(ttl, Math.min(srv.getTTL(), found.ttlSeconds));
                    target = new Target(found.addresses, false);
                } catch (UnknownHostException gone) {
                    ttl = 0;
                    target = new Target(List.of(), false);
                } catch (IOException e) {
                    if (!(e instanceof DnsServers.ServerFailure) && ++timeouts > MAX_TIMED_OUT_TARGETS) {
                        throw e;
                    }
                    failure = e;
                    ttl = Math.min(ttl, srv.getTTL());
                    target = failed(host, name, targets.get(host), e);
                }
                next.put(host, target);
            }
            target.addresses.forEach(
                    one -> addresses.add(new Address(one.ip(), srv.getPort(), srv.getWeight(), srv.getPriority())));
        }
        targets.clear();
        targets.putAll(next);
        if (failure != null && next.values().stream().allMatch(one -> one.failing || one.addresses.isEmpty())) {
            throw failure;
        }
        return result(addresses, ttl);
    }

    private static Target failed(String host, String service, @Nullable Target before, IOException failure) {
        if (before == null || !before.failing) {
            LOG.warn("the target {} of {} cannot be resolved ({})", host, service, failure.getMessage());
        }
        return new Target(before == null ? List.of() : before.addresses, true);
    }

    private Result host(String name, Cache reply) throws IOException {
        List<InetAddress> found = inHostsFile(name.replaceFirst("\\.$", ""));
        if (!found.isEmpty() || javaHosts.isPresent() && servers.isEmpty()) {
            return result(reachable(found), 0);
        }
        long ttl = Long.MAX_VALUE;
        IOException failure = null;
        try {
            for (var record : resolver().addresses(name, reply)) {
                found.add(record instanceof ARecord v4 ? v4.getAddress() : ((AAAARecord) record).getAddress());
                ttl = Math.min(ttl, record.getTTL());
            }
        } catch (IOException e) {
            failure = e;
        }
        if (found.isEmpty() && servers.isEmpty()) {
            try {
                // The system has more sources, such as mDNS and VPN clients.
                found.addAll(List.of(InetAddress.getAllByName(name)));
            } catch (UnknownHostException _) {
                // The JDK reports an outage in the same way, so the reply of DNS decides.
            }
        }
        if (found.isEmpty() && failure != null) {
            throw failure;
        }
        return result(reachable(found), ttl);
    }

    private static Result result(List<Address> addresses, long ttl) throws UnknownHostException {
        if (addresses.isEmpty()) {
            throw new UnknownHostException("the name has no address");
        }
        return new Result(addresses, ttl);
    }

    /** Made when it is first needed: most configurations have no names. DHCP and VPN clients rewrite the settings. */
    private synchronized DnsServers resolver() throws IOException {
        String text = read(resolvConf);
        if (resolver == null || !text.equals(resolvConfText)) {
            resolvConfText = text;
            ResolverConfig.refresh();
            ResolverConfig system = ResolverConfig.getCurrentConfig();
            resolver = new DnsServers(
                    servers.isEmpty()
                            ? system.servers()
                            : servers.stream()
                                    .map(server -> new InetSocketAddress(server.host(), server.port()))
                                    .toList(),
                    system.searchPath(),
                    system.ndots(),
                    clockNanos);
        }
        return resolver;
    }

    private static String read(Path file) throws IOException {
        return Files.isReadable(file) ? new String(Files.readAllBytes(file), StandardCharsets.UTF_8) : "";
    }

    /** The library's parser returns only one address of a name. */
    private List<InetAddress> inHostsFile(String name) throws IOException {
        Path file = javaHosts.orElse(Path.of("/etc/hosts"));
        List<InetAddress> found = new ArrayList<>();
        String text = read(file);
        for (String line : ConfigText.stripBom(text)
                .toLowerCase(Locale.ROOT)
                .lines()
                .filter(one -> one.contains(name))
                .toList()) {
            List<String> words = List.of(line.replaceFirst("#.*", "").strip().split("\\s+"));
            byte[] address = IpAddress.parse(words.getFirst());
            if (address != null && words.contains(name)) {
                found.add(InetAddress.getByAddress(address));
            }
        }
        return found;
    }

    /** Leaves out a family in which this machine has no address, as {@code AI_ADDRCONFIG} does (RFC 3493 §6.1). */
    private static List<Address> reachable(List<InetAddress> found) throws IOException {
        List<InetAddress> kept = found;
        if (found.stream().map(Inet6Address.class::isInstance).distinct().count() > 1) {
            Set<Boolean> families = NetworkInterface.networkInterfaces()
                    .flatMap(NetworkInterface::inetAddresses)
                    .filter(own -> !own.isLoopbackAddress() && !own.isLinkLocalAddress())
                    .map(Inet6Address.class::isInstance)
                    .collect(Collectors.toSet());
            kept = found.stream()
                    .filter(one -> families.isEmpty()
                            || one.isLoopbackAddress()
                            || families.contains(one instanceof Inet6Address))
                    .toList();
        }
        return kept.stream()
                .map(one -> Address.of(IpAddress.text(one.getAddress())))
                .toList();
    }
}
