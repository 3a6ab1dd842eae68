package io.weir.kubernetes.translate;

import static io.weir.kubernetes.translate.Json.items;

import io.weir.config.model.Scope;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * A listener of a Gateway or a ListenerSet, or a host of Ingresses.
 *
 * @param gateway the Gateway that it belongs to, or the oldest Ingress of the host
 * @param owner the object that declares it
 * @param port as clients see it
 * @param kinds of the routes that may attach
 * @param namespaces of its {@code allowedRoutes}
 * @param socket empty if the Gateway has no address
 * @param refused why it is not accepted
 * @param unresolved its first invalid reference
 */
record Listener(
        ObjectKey gateway,
        ObjectKey owner,
        String name,
        Protocol protocol,
        int port,
        String hostname,
        List<Kind> kinds,
        JsonNode namespaces,
        Tls tls,
        Optional<Addresses.Socket> socket,
        Optional<Problem> refused,
        Optional<Problem> unresolved) {
    static final String HOSTNAME_CONFLICT = "HostnameConflict";
    static final String PROTOCOL_CONFLICT = "ProtocolConflict";
    static final String PORT_UNAVAILABLE = "PortUnavailable";

    enum Protocol {
        HTTP,
        HTTPS,
        /** Passed through. */
        TLS,
        /** Terminated, and forwarded without reading HTTP. */
        TERMINATED_TLS,
        TCP,
        UNSUPPORTED;

        static Protocol of(JsonNode listener) {
            return switch (listener.path("protocol").asString("")) {
                case "HTTP" -> HTTP;
                case "HTTPS" -> HTTPS;
                case "TLS" ->
                    listener.path("tls").path("mode").asString("").equals("Passthrough") ? TLS : TERMINATED_TLS;
                case "TCP" -> TCP;
                default -> UNSUPPORTED;
            };
        }

        boolean needsCertificate() {
            return this == HTTPS || this == TERMINATED_TLS;
        }

        boolean isHttp() {
            return this == HTTP || this == HTTPS;
        }

        /** Listeners can share a port if this is equal, and is not TCP. */
        Protocol onTheWire() {
            return this == HTTPS ? TLS : this;
        }

        List<Kind> routeKinds() {
            return switch (this) {
                case HTTP, HTTPS -> List.of(Kind.HTTP_ROUTE, Kind.GRPC_ROUTE);
                case TLS, TERMINATED_TLS -> List.of(Kind.TLS_ROUTE);
                case TCP -> List.of(Kind.TCP_ROUTE);
                case UNSUPPORTED -> List.of();
            };
        }
    }

    /**
     * @param clientTrust the authorities of client certificates, if these are requested
     * @param insecureFallback whether clients without a valid certificate are accepted
     * @param ofSite for the clients of this host alone
     */
    record Tls(
            List<Secrets.Named> certificates,
            Optional<Secrets.Named> clientTrust,
            boolean insecureFallback,
            Optional<SiteClient> ofSite) {
        Tls(List<Secrets.Named> certificates, Optional<Secrets.Named> clientTrust, boolean insecureFallback) {
            this(certificates, clientTrust, insecureFallback, Optional.empty());
        }

        static final Tls NONE = new Tls(List.of(), Optional.empty(), false);

        boolean validatesClientsAs(Tls other) {
            return clientTrust.equals(other.clientTrust) && insecureFallback == other.insecureFallback;
        }
    }

    /** The {@code client} of a site, with the secrets that it refers to. */
    record SiteClient(ObjectNode fields, Fragment needs) {
        ObjectNode addTo(Fragment target) {
            target.addAll(needs);
            return fields;
        }
    }

    /** @param host to bind */
    static Listener read(Inputs inputs, Resource gateway, ObjectKey owner, JsonNode spec, Optional<String> host) {
        String word = spec.path("protocol").asString("");
        Protocol protocol = Protocol.of(spec);
        int port = spec.path("port").asInt(0);
        String hostname =
                protocol == Protocol.TCP ? Hosts.ANY : spec.path("hostname").asString(Hosts.ANY);
        List<Problem> refused = new ArrayList<>();
        List<Problem> unresolved = new ArrayList<>();

        if (protocol == Protocol.UNSUPPORTED) {
            refused.add(new Problem(
                    "UnsupportedProtocol",
                    "the protocol " + word + " is not supported; expected HTTP, HTTPS, TLS or TCP"));

        } else if (!Hosts.isValid(hostname) || port < 1 || port > 65_535) {
            refused.add(new Problem(Problem.UNSUPPORTED, "the hostname or the port is invalid"));
        }
        Scope scope = Scopes.of(inputs, owner.namespace());
        if (protocol != Protocol.TCP && !scope.hasHost(hostname)) {
            refused.add(new Problem(Scopes.REASON, Scopes.hostMessage(scope, hostname)));
        } else if (protocol != Protocol.TCP && !scope.paths().isEmpty()) {
            refused.add(new Problem(Scopes.REASON, Scopes.pathMessage(scope, "/")));
        }
        Tls tls = protocol.needsCertificate() ? tls(inputs, gateway, owner, spec, refused, unresolved) : Tls.NONE;
        List<Kind> kinds = kinds(spec.path("allowedRoutes").path("kinds"), protocol.routeKinds(), unresolved);
        return new Listener(
                gateway.key(),
                owner,
                spec.path("name").asString(""),
                protocol,
                port,
                hostname,
                kinds,
                spec.path("allowedRoutes").path("namespaces"),
                tls,
                host.map(address -> new Addresses(inputs).socket(address, port)),
                refused.stream().findFirst(),
                unresolved.stream().findFirst());
    }

    private static List<Kind> kinds(JsonNode allowed, List<Kind> supported, List<Problem> unresolved) {
        Set<Kind> kinds = new LinkedHashSet<>();
        for (JsonNode one : allowed) {
            Kind.of(one, Kind.HTTP_ROUTE)
                    .filter(supported::contains)
                    .ifPresentOrElse(
                            kinds::add,
                            () -> unresolved.add(new Problem(
                                    "InvalidRouteKinds",
                                    "the kind " + one.path("kind").asString("")
                                            + " is not supported with this protocol")));
        }
        return allowed.isEmpty() ? supported : List.copyOf(kinds);
    }

    private static Tls tls(
            Inputs inputs,
            Resource gateway,
            ObjectKey owner,
            JsonNode spec,
            List<Problem> refused,
            List<Problem> unresolved) {
        List<Secrets.Named> certificates = new ArrayList<>();
        JsonNode references = spec.path("tls").path("certificateRefs");
        if (references.isEmpty()) {
            unresolved.add(new Problem("InvalidCertificateRef", "tls.certificateRefs is empty; expected a Secret"));
        }
        for (JsonNode reference : references) {
            try {
                certificates.add(Secrets.certificate(inputs, owner, reference, "InvalidCertificateRef"));
            } catch (Problem.Failure e) {
                unresolved.add(e.problem());
            }
        }
        JsonNode frontend = gateway.spec().path("tls").path("frontend");
        JsonNode validation = items(frontend.path("perPort")).stream()
                .filter(one -> one.path("port").asInt(0) == spec.path("port").asInt(0))
                .map(one -> one.path("tls"))
                .findFirst()
                .orElse(frontend.path("default"))
                .path("validation");
        if (!validation.isObject() || Protocol.of(spec) != Protocol.HTTPS) {
            return new Tls(certificates, Optional.empty(), false);
        }
        Secrets.Authorities authorities = Secrets.authorities(
                inputs, gateway.key(), validation.path("caCertificateRefs"), "InvalidCACertificateKind");
        authorities.problem().ifPresent(unresolved::add);
        if (authorities.trust().isEmpty()) {
            refused.add(new Problem(Secrets.NO_AUTHORITY, "there is no valid authority for client certificates"));
        }
        return new Tls(
                certificates,
                authorities.trust(),
                validation.path("mode").asString("").equals("AllowInsecureFallback"));
    }

    Listener refuse(String reason, String message) {
        return new Listener(
                gateway,
                owner,
                name,
                protocol,
                port,
                hostname,
                kinds,
                namespaces,
                tls,
                socket,
                Optional.of(new Problem(reason, message)),
                unresolved);
    }

    /** Why its own specification keeps it from serving. */
    Optional<Problem> invalid() {
        return refused.or(
                () -> protocol.needsCertificate() && tls.certificates.isEmpty() ? unresolved : Optional.empty());
    }

    boolean serves() {
        return socket.isPresent() && invalid().isEmpty();
    }

    /** Its name in the configuration. */
    String site() {
        return owner.itemName(name);
    }

    /** The name of the configuration's listener that it shares with the others on its socket. */
    String socketName(Settings settings) {
        return settings.addressPool().isPresent() && gateway.kind() == Kind.GATEWAY
                ? gateway.itemName(port)
                : sharedName(port);
    }

    static String sharedName(int port) {
        return "kubernetes_" + port;
    }
}
