package io.weir.config.formation;

import static io.weir.config.formation.SettingTypes.FILE;
import static io.weir.config.formation.SettingTypes.FLAG;

import io.weir.config.parse.AddressPolicyReader;
import io.weir.config.parse.ValueType;
import io.weir.config.parse.ValueTypes;
import io.weir.protocol.http.value.IpAddress;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Pattern;

/** Reads {@code weir.kubernetes}. */
final class KubernetesSettingsReader {
    static final Setting.Group SETTINGS = new Setting.Group("weir.kubernetes.");

    private static final String OBJECT = "`NAMESPACE/NAME`";

    private static final Setting<Boolean> ENABLED = SETTINGS.value("enabled", FLAG)
            .byDefault("false")
            .about(
                    "Runs the [controller](operate/kubernetes.md) for Gateway API and Ingress. Set it on all nodes, also on edge nodes."
                            + " It needs `weir.cluster.secret-file`.");
    private static final Setting<Path> KUBECONFIG = SETTINGS.value("kubeconfig", FILE)
            .otherwise("the pod's service account")
            .about("A file whose current context has the API server and the credentials. Only core nodes use it.");
    private static final Setting<String> SERVICE = SETTINGS.value(
                    "service",
                    ValueType.matching(OBJECT, Pattern.compile("[a-z0-9-]+/[a-z0-9-]+"), "NAMESPACE/NAME of a Service"))
            .about("The Service in front of the nodes. Gateways and Ingresses get its addresses in their status.");
    private static final Setting<String> ADDRESS_POOL = SETTINGS.value(
                    "address-pool",
                    ValueType.text(
                            "IPv4 network from /8 to /30",
                            KubernetesSettingsReader::addressPool,
                            "an IPv4 network from /8 to /30, e.g. 127.0.10.0/24"))
            .about(
                    "Each Gateway gets one address of this network, such as `127.0.10.0/24`, and listens on it. The nodes must have these addresses.");
    private static final Setting<String> TRUSTED = SETTINGS.list("trusted", AddressPolicyReader.NETWORKS)
            .about(
                    "The field `trusted` of all [listeners](reference/listeners.md) of the controller. Name the load balancer here if it"
                            + " terminates TLS or does not keep the client's address.");
    private static final Setting<Boolean> PROXY_PROTOCOL = SETTINGS.value("proxy-protocol", FLAG)
            .byDefault("false")
            .about(
                    "Gives these listeners `proxy-protocol: accept`, for a trusted load balancer that sends a PROXY header.");
    private static final Setting<String> INGRESS_CLASS = SETTINGS.value("ingress-class", ValueTypes.NAME)
            .byDefault("weir")
            .about("The class of the Ingresses to serve.");
    private static final Setting<String> DEFAULT_CERTIFICATE = SETTINGS.value(
                    "default-certificate",
                    ValueType.matching(OBJECT, Pattern.compile("[a-z0-9-]+/[a-z0-9.-]+"), "NAMESPACE/NAME of a Secret"))
            .about("A TLS Secret for the hosts of Ingresses that have no certificate of their own.");
    private static final Setting<Boolean> EXTERNAL_NAMES = SETTINGS.value("external-names", FLAG)
            .byDefault("false")
            .about(
                    "Whether routes of Gateway API may have Services of the type `ExternalName`. Any namespace can then send requests"
                            + " to any host that the nodes reach.");

    private KubernetesSettingsReader() {}

    static Optional<NodeSettings.Kubernetes> read(SettingReader reader) {
        if (!reader.get(ENABLED)) {
            return Optional.empty();
        }
        NodeSettings.Kubernetes settings = new NodeSettings.Kubernetes(
                reader.find(KUBECONFIG),
                reader.find(SERVICE),
                reader.find(ADDRESS_POOL),
                reader.get(INGRESS_CLASS),
                reader.list(TRUSTED),
                reader.get(PROXY_PROTOCOL),
                reader.find(DEFAULT_CERTIFICATE),
                reader.get(EXTERNAL_NAMES));
        if (settings.proxyProtocol() && settings.trusted().isEmpty()) {
            reader.problem(
                    TRUSTED, "is missing (" + PROXY_PROTOCOL.key() + " expects the networks of the load balancer)");
        }
        return Optional.of(settings);
    }

    private static Optional<String> addressPool(String text) {
        return Optional.of(text)
                .filter(pool -> pool.matches("[^/]+/([89]|[12][0-9]|30)")
                        && IpAddress.v4(pool.substring(0, pool.indexOf('/'))) != null);
    }
}
