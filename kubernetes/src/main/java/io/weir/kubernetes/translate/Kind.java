package io.weir.kubernetes.translate;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import tools.jackson.databind.JsonNode;

/** The kinds of Kubernetes objects that Weir reads. */
public enum Kind {
    GATEWAY_CLASS(Kind.GATEWAY_API, "v1", "GatewayClass", "gatewayclasses"),
    GATEWAY(Kind.GATEWAY_API, "v1", "Gateway", "gateways"),
    LISTENER_SET(Kind.GATEWAY_API, "v1", "ListenerSet", "listenersets"),
    HTTP_ROUTE(Kind.GATEWAY_API, "v1", "HTTPRoute", "httproutes"),
    GRPC_ROUTE(Kind.GATEWAY_API, "v1", "GRPCRoute", "grpcroutes"),
    TLS_ROUTE(Kind.GATEWAY_API, "v1", "TLSRoute", "tlsroutes"),
    TCP_ROUTE(Kind.GATEWAY_API, "v1", "TCPRoute", "tcproutes"),
    REFERENCE_GRANT(Kind.GATEWAY_API, "v1", "ReferenceGrant", "referencegrants"),
    BACKEND_TLS_POLICY(Kind.GATEWAY_API, "v1", "BackendTLSPolicy", "backendtlspolicies"),
    WEIR_POLICY("weir.io", "v1alpha1", "WeirPolicy", "weirpolicies"),
    INGRESS_CLASS("networking.k8s.io", "v1", "IngressClass", "ingressclasses"),
    INGRESS("networking.k8s.io", "v1", "Ingress", "ingresses"),
    NAMESPACE("", "v1", "Namespace", "namespaces"),
    SERVICE("", "v1", "Service", "services"),
    SECRET("", "v1", "Secret", "secrets"),
    CONFIG_MAP("", "v1", "ConfigMap", "configmaps"),
    ENDPOINT_SLICE("discovery.k8s.io", "v1", "EndpointSlice", "endpointslices");

    private static final String GATEWAY_API = "gateway.networking.k8s.io";

    private final String group;
    private final String version;
    private final String kind;
    private final String plural;

    Kind(String group, String version, String kind, String plural) {
        this.group = group;
        this.version = version;
        this.kind = kind;
        this.plural = plural;
    }

    /** The kind that a reference names by {@code group} and {@code kind}; {@code normal} supplies what it omits. */
    static Optional<Kind> of(JsonNode reference, Kind normal) {
        String group = reference.path("group").asString(normal.group);
        String kind = reference.path("kind").asString(normal.kind);
        return Arrays.stream(values())
                .filter(one -> one.group.equals(group) && one.kind.equals(kind))
                .findFirst();
    }

    /** Empty for the core group. */
    public String group() {
        return group;
    }

    public String version() {
        return version;
    }

    /** The usual one first. The others, of older releases of Gateway API, have the same fields. */
    public List<String> versions() {
        return switch (this) {
            case REFERENCE_GRANT -> List.of(version, "v1beta1");
            case BACKEND_TLS_POLICY -> List.of(version, "v1alpha3");
            case TLS_ROUTE -> List.of(version, "v1alpha3", "v1alpha2");
            case TCP_ROUTE, GRPC_ROUTE -> List.of(version, "v1alpha2");
            default -> List.of(version);
        };
    }

    /** Whether it comes from a custom resource definition. */
    public boolean isCustom() {
        return group.equals(GATEWAY_API) || this == WEIR_POLICY;
    }

    /** Whether anything can be served safely without its objects. Namespaces have the scopes. */
    public boolean isOptional() {
        return isCustom() || this == INGRESS || this == INGRESS_CLASS || this == CONFIG_MAP;
    }

    /** Whether its objects matter only while another one refers to them. */
    public boolean isFoundByName() {
        return this == SERVICE || this == SECRET || this == CONFIG_MAP;
    }

    public String apiVersion() {
        return group.isEmpty() ? version : group + "/" + version;
    }

    public String kind() {
        return kind;
    }

    public String plural() {
        return plural;
    }
}
