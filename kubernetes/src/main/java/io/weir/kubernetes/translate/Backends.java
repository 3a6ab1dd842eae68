package io.weir.kubernetes.translate;

import static io.weir.kubernetes.translate.Json.items;
import static io.weir.kubernetes.translate.Json.mapping;

import java.util.List;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Turns ports of Services into upstreams. */
final class Backends {
    static final String NOT_FOUND = "BackendNotFound";
    static final String INVALID_KIND = "InvalidKind";

    private static final int MAX_WEIGHT = 1_000_000;

    /** @param spec the entry in the Service's {@code ports} */
    record Port(Resource service, JsonNode spec) {
        String name() {
            return spec.path("name").asString("");
        }

        int number() {
            return spec.path("port").asInt(0);
        }
    }

    private Backends() {}

    /** The port that a {@code backendRef} of Gateway API names. */
    static Port resolve(Inputs inputs, ObjectKey route, JsonNode reference) {
        if (!Kind.of(reference, Kind.SERVICE).equals(Optional.of(Kind.SERVICE))) {
            throw Problem.failure(
                    INVALID_KIND,
                    "the backend " + reference.path("name").asString("") + " must be a Service of the core group");
        }
        ObjectKey key = route.resolve(Kind.SERVICE, reference);
        Permissions.require(inputs, route, key);
        Resource service = service(inputs, key);
        if (externalName(service).isEmpty()) {
            return port(service, "port", reference.path("port").asString(""));
        }
        if (!inputs.settings().externalNames()) {
            // It could name a Service of another namespace without a ReferenceGrant (CVE-2021-25740).
            throw Problem.failure(
                    INVALID_KIND,
                    key
                            + " has the type ExternalName, which Gateway API advises against; an admin can set weir.kubernetes.external-names");
        }
        return externalPort(service, reference.path("port"));
    }

    /** A Service of the type ExternalName need not list its ports. */
    static Port externalPort(Resource service, JsonNode number) {
        return new Port(
                service,
                items(service.spec().path("ports")).stream()
                        .filter(port -> port.path("port").equals(number))
                        .findFirst()
                        .orElseGet(() -> mapping("port", number)));
    }

    static Resource service(Inputs inputs, ObjectKey key) {
        return inputs.find(key).orElseThrow(() -> Problem.failure(NOT_FOUND, key + " does not exist"));
    }

    static Optional<String> externalName(Resource service) {
        return service.spec().path("type").asString("").equals("ExternalName")
                ? Optional.of(service.spec().path("externalName").asString("").replaceFirst("\\.$", ""))
                : Optional.empty();
    }

    /** @param field {@code port} or {@code name} */
    static Port port(Resource service, String field, String value) {
        return items(service.spec().path("ports")).stream()
                .filter(port -> port.path(field).asString("").equals(value)
                        && port.path("protocol").asString("TCP").equals("TCP"))
                .findFirst()
                .map(port -> new Port(service, port))
                .orElseThrow(() -> Problem.failure(NOT_FOUND, service.key() + " has no TCP port " + value));
    }

    /** For two references to one backend. */
    static int addWeights(int one, int other) {
        return Math.min(MAX_WEIGHT, one + other);
    }

    /** Marks the settings of an upstream that gets HTTP. The mark is a part of the digest in names, and is not written. */
    static ObjectNode http() {
        return mapping("paths", mapping("case", "sensitive", "trailing-slash", "significant"));
    }

    /**
     * Returns the name. Routes with equal settings share the upstream. A {@link ServicePolicy} does not change the name, so that metrics
     * and the health of endpoints outlast an edit of it.
     *
     * @param settings fields of the upstream; without {@code endpoints}, it has those of the Service
     */
    static String upstream(Inputs inputs, Port port, ObjectNode settings, Fragment target) {
        ObjectKey service = port.service.key();
        externalName(port.service).ifPresent(host -> {
            if (Hosts.isLocal(host)) {
                throw Problem.unsupported(
                        "the externalName of " + service + " is the node itself or a link-local address");
            }
            if (!settings.has("endpoints")) {
                Json.with(settings, "endpoints", List.of(new Addresses.Socket(host, port.number())));
            }
        });
        String name = settings.equals(http())
                ? service.itemName(port.number())
                : service.itemName(port.number(), Json.digest(settings.toString()));
        ObjectNode fields = settings.has("endpoints")
                ? settings.deepCopy()
                : mapping(
                                "endpoints",
                                List.of(target.addEndpoints(
                                        new ServicePort(service.namespace(), service.name(), port.name()))))
                        .setAll(settings);
        boolean isHttp = fields.remove("paths") != null;
        ServicePolicy.of(inputs, port).ifPresent(policy -> policy.applyTo(fields, isHttp, target));
        return target.add(Item.UPSTREAMS, name, service, fields);
    }
}
