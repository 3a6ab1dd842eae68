package io.weir.kubernetes.translate;

import static io.weir.kubernetes.translate.Json.items;
import static io.weir.kubernetes.translate.Json.mapping;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * A translated BackendTLSPolicy.
 *
 * @param fields of an upstream's {@code tls}
 * @param refused why it is not accepted
 * @param unresolved its first invalid reference
 */
record BackendTls(ObjectNode fields, Fragment fragment, Optional<Problem> refused, Optional<Problem> unresolved) {
    /** The {@code tls} of the upstream for a port, if a policy requires it. */
    static Optional<ObjectNode> settings(Inputs inputs, Backends.Port port, Gateways.Parent parent, Fragment target) {
        if (inputs.isUnreadable(Kind.BACKEND_TLS_POLICY)) {
            throw Problem.failure(
                    "InvalidBackendTLSPolicy",
                    "BackendTLSPolicies cannot be read, and one may require TLS; see weir status");
        }
        return policyFor(inputs, port).map(policy -> {
            BackendTls tls = of(inputs, policy);
            if (tls.refused.isPresent()) {
                throw Problem.failure("InvalidBackendTLSPolicy", policy + " is invalid; see its status");
            }
            if (parent.unresolved().isPresent()) {
                throw Problem.failure(
                        "InvalidClientCertificateRef", "the Gateway's certificate for backends is invalid");
            }
            target.addAll(tls.fragment);
            return Json.with(
                    tls.fields.deepCopy(),
                    "certificate",
                    parent.clientCertificate().map(one -> one.addTo(target)));
        });
    }

    /** The policy for a port. One that names the port wins over one for the whole Service. */
    private static Optional<ObjectKey> policyFor(Inputs inputs, Backends.Port port) {
        return Stream.of(port.name(), "")
                .flatMap(section -> new PolicyTarget(port.service().key(), section)
                        .policies(inputs, Kind.BACKEND_TLS_POLICY).stream())
                .findFirst();
    }

    static BackendTls of(Inputs inputs, ObjectKey policy) {
        return inputs.derived(policy, () -> read(inputs, policy));
    }

    private static BackendTls read(Inputs inputs, ObjectKey policy) {
        JsonNode validation =
                inputs.find(policy).map(one -> one.spec().path("validation")).orElse(MissingNode.getInstance());
        Secrets.Authorities authorities =
                Secrets.authorities(inputs, policy, validation.path("caCertificateRefs"), Backends.INVALID_KIND);
        Fragment fragment = new Fragment();
        ObjectNode fields = mapping(
                "server-name", validation.path("hostname").asString(""),
                "trust", authorities.trust().map(trust -> trust.addTo(fragment)),
                "verify-names",
                        Json.unlessEmpty(mapping(
                                "dns",
                                names(validation, "Hostname", "hostname"),
                                "uri",
                                names(validation, "URI", "uri"))));
        Optional<Problem> refused = Optional.empty();
        if (authorities.trust().isEmpty() && authorities.problem().isPresent()) {
            refused = Optional.of(new Problem(
                    Secrets.NO_AUTHORITY, authorities.problem().get().message()));
        } else if (authorities.trust().isEmpty()
                && !validation.path("wellKnownCACertificates").asString("").equals("System")) {
            refused = Optional.of(
                    new Problem("Invalid", "expected caCertificateRefs, or wellKnownCACertificates: System"));
        } else {
            try {
                Fragment trial = new Fragment();
                trial.add(
                        Item.UPSTREAMS,
                        policy.itemName(),
                        policy,
                        mapping("endpoints", List.of("192.0.2.1:443"), "tls", fields));
                trial.check(inputs);
            } catch (Problem.Failure e) {
                refused = Optional.of(new Problem("Invalid", e.problem().message()));
            }
        }
        return new BackendTls(fields, fragment, refused, authorities.problem());
    }

    private static List<String> names(JsonNode validation, String type, String field) {
        return items(validation.path("subjectAltNames")).stream()
                .filter(name -> name.path("type").asString("").equals(type))
                .map(name -> name.path(field).asString(""))
                .toList();
    }

    /** @param gateways those with a route to each Service */
    static Optional<JsonNode> status(Inputs inputs, Resource policy, Map<ObjectKey, Set<ObjectKey>> gateways) {
        BackendTls tls = of(inputs, policy.key());
        Map<JsonNode, List<Statuses.Condition>> ancestors = new LinkedHashMap<>();
        for (PolicyTarget target : PolicyTarget.all(policy)) {
            ObjectKey winner = target.policies(inputs, Kind.BACKEND_TLS_POLICY).getFirst();
            Optional<Problem> refused = winner.equals(policy.key())
                    ? tls.refused.or(() -> target.missing(inputs))
                    : Optional.of(
                            new Problem(Statuses.CONFLICTED, winner + " has the same target and takes precedence"));
            for (ObjectKey gateway : new TreeSet<>(gateways.getOrDefault(target.object(), Set.of()))) {
                ancestors.merge(
                        Statuses.reference(gateway),
                        List.of(
                                Statuses.Condition.unless(Statuses.ACCEPTED, refused),
                                Statuses.Condition.unless(Statuses.RESOLVED_REFS, tls.unresolved)),
                        (first, second) -> first.getFirst().holds() ? second : first);
            }
        }
        return new Statuses(policy, inputs.now()).withAncestors(ancestors);
    }
}
