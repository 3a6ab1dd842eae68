package io.weir.kubernetes.translate;

import static io.weir.kubernetes.translate.Json.mapping;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Writes one listener of the configuration for all Kubernetes listeners that share an address and a port. */
final class Sockets {
    /** An upstream without endpoints, which rejects connections. */
    private static final String REJECT = "kubernetes_reject";

    /**
     * Where connections for a host go without being read.
     *
     * @param site the listener that they arrive at
     * @param to an upstream, or upstreams with weights
     */
    record Relay(String site, String host, JsonNode to) {}

    private Sockets() {}

    static String reject(ObjectKey origin, Fragment target) {
        return target.add(Item.UPSTREAMS, REJECT, origin, mapping("endpoints", Json.node(List.of())));
    }

    /** @param relays of two for one host, the first is used */
    static void write(Settings settings, List<Listener> listeners, List<Relay> relays, Fragment part) {
        Map<String, List<Relay>> bySite = relays.stream().collect(Collectors.groupingBy(Relay::site));
        listeners.stream()
                .filter(Listener::serves)
                .collect(Collectors.groupingBy(
                        one -> one.socket().orElseThrow(), LinkedHashMap::new, Collectors.toList()))
                .forEach((socket, sharing) -> {
                    Listener first = sharing.getFirst();
                    ObjectNode fields = mapping("address", socket);
                    if (settings.proxyProtocol()) {
                        fields.put("proxy-protocol", "accept");
                    }
                    Map<String, JsonNode> targets = targets(sharing, bySite, part);
                    Optional<JsonNode> others = Optional.ofNullable(targets.remove(Hosts.ANY));
                    List<Listener> sites = sharing.stream()
                            .filter(one -> one.protocol().isHttp())
                            .toList();
                    if (sites.isEmpty()) {
                        fields.set("tcp", mapping("to", others, "sni", targets));
                        if (first.protocol().needsCertificate()) {
                            fields.setAll(sites(sharing, part));
                        }
                    } else {
                        Json.with(fields.setAll(sites(sites, part)), "passthrough", targets);
                    }
                    if (settings.proxyProtocol() || !sites.isEmpty()) {
                        Json.with(fields, "trusted", settings.trusted());
                    }
                    part.add(Item.LISTENERS, first.socketName(settings), first.gateway(), fields);
                });
    }

    private static Map<String, JsonNode> targets(
            List<Listener> sharing, Map<String, List<Relay>> bySite, Fragment part) {
        Hosts hostnames = new Hosts();
        sharing.forEach(one -> hostnames.add(one.hostname()));
        Map<String, JsonNode> targets = new TreeMap<>();
        for (Listener listener : sharing) {
            if (!listener.protocol().isHttp()) {
                for (Relay relay : bySite.getOrDefault(listener.site(), List.of())) {
                    // A host belongs to the most specific listener alone.
                    if (hostnames.mostSpecificFor(relay.host).equals(Optional.of(listener.hostname()))) {
                        targets.putIfAbsent(relay.host, relay.to);
                    }
                }
                targets.computeIfAbsent(listener.hostname(), _ -> Json.node(reject(listener.owner(), part)));
            }
        }
        return targets;
    }

    private static ObjectNode sites(List<Listener> listeners, Fragment part) {
        Set<String> all = new LinkedHashSet<>();
        List<ObjectNode> sites = new ArrayList<>();
        for (Listener listener : listeners) {
            List<String> certificates = listener.tls().certificates().stream()
                    .map(one -> one.addTo(part))
                    .distinct()
                    .toList();
            all.addAll(certificates);
            sites.add(mapping(
                    "name",
                    listener.site(),
                    "hosts",
                    listener.hostname().equals(Hosts.ANY) ? List.of() : List.of(listener.hostname()),
                    "certificates",
                    certificates,
                    "client",
                    listener.tls().ofSite().map(client -> client.addTo(part))));
        }
        Listener first = listeners.getFirst();
        if (first.protocol() == Listener.Protocol.HTTP) {
            return mapping("protocols", List.of("http/1.1", "h2c"), "sites", sites);
        }
        Optional<ObjectNode> client = first.tls()
                .clientTrust()
                .map(trust -> mapping(
                        "trust",
                        trust.addTo(part),
                        "mode",
                        first.tls().insecureFallback() ? "optional-unverified" : "required",
                        "forward",
                        true));
        return mapping("tls", mapping("certificates", all, "client", client), "sites", sites);
    }
}
