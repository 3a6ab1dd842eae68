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
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.AAAARecord;
import org.xbill.DNS.ARecord;
import org.xbill.DNS.Cache;
import org.xbill.DNS.ResolverConfig;
import org.xbill.DNS.SRVRecord;
import org.xbill.DNS.Type;

/** Looks a name up: in the hosts file, then in DNS. Blocks; thread-safe. */
final class DnsClient {
    private static final String SRV = "srv:";

    private final List<HostPort> servers;
    private final Optional<Path> javaHosts;
    private @Nullable DnsServers resolver;

    /** @param addresses not empty */
    record Result(List<Address> addresses, long ttlSeconds) {}

    /** @param javaHosts {@code jdk.net.hosts.file}. As in the JDK, it replaces the system's hosts file and the system's servers */
    DnsClient(List<HostPort> servers, Optional<Path> javaHosts) {
        this.servers = servers;
        this.javaHosts = javaHosts;
    }

    /**
     * @throws UnknownHostException if the name is known to have no address
     * @throws IOException if that is not known, with a reason for the log
     */
    Result lookUp(String name) throws IOException {
        Cache reply = new Cache(); // holds the addresses that come with SRV records
        return name.startsWith(SRV) ? services(name.substring(SRV.length()), reply) : host(name, reply);
    }

    private Result services(String name, Cache reply) throws IOException {
        List<Address> addresses = new ArrayList<>();
        long ttl = Long.MAX_VALUE;
        for (var record : query(name, Type.SRV, reply)) {
            if (record instanceof SRVRecord srv
                    && srv.getPort() > 0
                    && srv.getTarget().labels() > 1) {
                try {
                    Result target = host(srv.getTarget().toString(), reply);
                    ttl = Math.min(ttl, Math.min(srv.getTTL(), target.ttlSeconds));
                    target.addresses.forEach(one ->
                            addresses.add(new Address(one.ip(), srv.getPort(), srv.getWeight(), srv.getPriority())));
                } catch (UnknownHostException gone) {
                    ttl = 0;
                }
            }
        }
        return result(addresses, ttl);
    }

    private Result host(String name, Cache reply) throws IOException {
        List<InetAddress> found = inHostsFile(name.replaceFirst("\\.$", ""));
        if (!found.isEmpty() || javaHosts.isPresent() && servers.isEmpty()) {
            return result(reachable(found), 0);
        }
        long ttl = Long.MAX_VALUE;
        IOException failure = null;
        for (int type : new int[] {Type.A, Type.AAAA}) {
            try {
                for (var record : query(name, type, reply)) {
                    found.add(record instanceof ARecord v4 ? v4.getAddress() : ((AAAARecord) record).getAddress());
                    ttl = Math.min(ttl, record.getTTL());
                }
            } catch (IOException e) {
                failure = type == Type.A ? e : null; // some servers fail for AAAA alone
                break;
            }
        }
        if (found.isEmpty() && servers.isEmpty()) {
            try {
                // The system has more sources, such as mDNS and VPN clients.
                found.addAll(List.of(InetAddress.getAllByName(name)));
            } catch (UnknownHostException e) {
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

    private List<org.xbill.DNS.Record> query(String name, int type, Cache reply) throws IOException {
        return resolver().query(name, type, reply);
    }

    /** Made when it is first needed: most configurations have no names. */
    private synchronized DnsServers resolver() {
        if (resolver == null) {
            ResolverConfig system = ResolverConfig.getCurrentConfig();
            resolver = new DnsServers(
                    servers.isEmpty()
                            ? system.servers()
                            : servers.stream()
                                    .map(server -> new InetSocketAddress(server.host(), server.port()))
                                    .toList(),
                    system.searchPath(),
                    system.ndots());
        }
        return resolver;
    }

    /** The library's parser returns only one address of a name. */
    private List<InetAddress> inHostsFile(String name) throws IOException {
        Path file = javaHosts.orElse(Path.of("/etc/hosts"));
        List<InetAddress> found = new ArrayList<>();
        String text = Files.isReadable(file) ? new String(Files.readAllBytes(file), StandardCharsets.UTF_8) : "";
        for (String line : ConfigText.stripBom(text)
                .toLowerCase(Locale.ROOT)
                .lines()
                .filter(one -> one.contains(name))
                .toList()) {
            List<String> words = List.of(line.replaceFirst("#.*", "").strip().split("\\s+"));
            byte[] address = IpAddress.parse(words.get(0));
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
