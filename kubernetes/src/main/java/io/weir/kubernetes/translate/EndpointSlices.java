package io.weir.kubernetes.translate;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import tools.jackson.databind.JsonNode;

/** Reads the endpoints of a Service from its EndpointSlices. */
public final class EndpointSlices {
    private EndpointSlices() {}

    /** @param draining it keeps its sessions, but gets no new ones */
    public record Endpoint(String host, int port, Optional<String> zone, boolean draining) {}

    /** The Service that a slice belongs to. */
    public static Optional<ObjectKey> service(JsonNode slice) {
        return Json.text(slice.path("metadata").path("labels").path("kubernetes.io/service-name"))
                .map(name -> ObjectKey.of(Kind.ENDPOINT_SLICE, slice).sibling(Kind.SERVICE, name));
    }

    /**
     * The endpoints that are ready, and those that terminate but still serve. The latter are draining unless none is
     * ready. Sorted by address.
     */
    public static List<Endpoint> endpoints(Collection<JsonNode> slices, String portName) {
        Map<String, Endpoint> byAddress = new TreeMap<>();
        for (JsonNode slice : slices) {
            for (JsonNode port : slice.path("ports")) {
                if (port.path("name").asString("").equals(portName)
                        && port.path("protocol").asString("TCP").equals("TCP")
                        && port.path("port").isNumber()
                        && !slice.path("addressType").asString("").equals("FQDN")) {
                    slice.path("endpoints")
                            .forEach(one -> add(one, port.path("port").asInt(0), byAddress));
                }
            }
        }
        boolean anyReady = byAddress.values().stream().anyMatch(one -> !one.draining);
        return byAddress.values().stream()
                .map(one -> anyReady ? one : new Endpoint(one.host, one.port, one.zone, false))
                .toList();
    }

    private static void add(JsonNode endpoint, int port, Map<String, Endpoint> byAddress) {
        JsonNode conditions = endpoint.path("conditions");
        boolean ready = conditions.path("ready").asBoolean(true);
        boolean draining = conditions.path("serving").asBoolean(true)
                && conditions.path("terminating").asBoolean(false);
        // Further addresses of an endpoint have no defined meaning.
        String host = endpoint.path("addresses").path(0).asString("");
        if (!host.isEmpty() && (ready || draining)) {
            // An endpoint is in two slices while it moves between them.
            byAddress.merge(
                    host + " " + port,
                    new Endpoint(host, port, Json.text(endpoint.path("zone")), !ready),
                    (first, second) -> first.draining ? second : first);
        }
    }
}
