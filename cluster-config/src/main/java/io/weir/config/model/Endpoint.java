package io.weir.config.model;

import io.weir.protocol.http.value.IpAddress;
import java.util.Optional;

/**
 * An entry of {@code endpoints}. A name stands for all of its addresses.
 *
 * @param address with port 0 for {@link Kind#SRV} and {@link Kind#SERVICE} (their names) and {@link Kind#UNIX} (the path)
 * @param weight 1 to 1000; 0 takes no new traffic
 * @param priority lower numbers are used first
 * @param zone empty if not set
 * @param region empty if not set
 * @param probePort takes the place of {@code health.active.port}
 */
public record Endpoint(
        Kind kind,
        HostPort address,
        int weight,
        int priority,
        String zone,
        String region,
        Optional<Integer> probePort) {
    /** The priority of {@code backup: true}: after all that a configuration and an SRV record can add up to. */
    public static final int BACKUP = 100_000;

    public enum Kind {
        HOST,
        SRV,
        UNIX,
        /** The pods behind a port of a Kubernetes Service, {@code NAMESPACE/NAME:PORT-NAME}. */
        SERVICE
    }

    public Endpoint(Kind kind, HostPort address, int weight, int priority, String zone) {
        this(kind, address, weight, priority, zone, "", Optional.empty());
    }

    public Endpoint(HostPort address, int weight) {
        this(Kind.HOST, address, weight, 0, "");
    }

    public Endpoint inRegion(String name) {
        return new Endpoint(kind, address, weight, priority, zone, name, probePort);
    }

    /** The address as it is written in a configuration. */
    public String id() {
        return kind == Kind.HOST ? address.toString() : EnumNames.of(kind) + ":" + address.host();
    }

    /** The host for {@code Host} and TLS. The target of an SRV record is not authenticated, so it is not used (RFC 9525 §6.1.1). */
    public String host() {
        return switch (kind) {
            case HOST -> address.host();
            case SRV -> address.host().replaceAll("^(_[^.]*\\.)+|\\.$", "");
            case UNIX -> "localhost";
            case SERVICE -> address.host().replaceFirst("(.*)/(.*):.*", "$2.$1.svc");
        };
    }

    /** The name to look up, with {@code srv:} for SRV records. Empty for addresses, sockets and {@code localhost} (RFC 6761 §6.3). */
    public Optional<String> dnsName() {
        if (kind == Kind.SRV) {
            return Optional.of(id());
        }
        if (kind == Kind.SERVICE) {
            return Optional.empty();
        }
        return Optional.of(host()).filter(host -> !host.equals("localhost") && IpAddress.parse(host) == null);
    }
}
