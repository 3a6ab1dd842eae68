package io.weir.kubernetes.translate;

import static io.weir.kubernetes.translate.Json.mapping;

import io.weir.config.model.Upstream;
import io.weir.config.parse.ConfigReader;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * A translated WeirPolicy with the fields of an upstream, for the Services that it targets. These fields restrict no access, so a Service
 * whose policy is invalid keeps serving without it.
 *
 * @param fields of an upstream
 * @param secrets those that the headers of probes refer to
 */
record ServicePolicy(ObjectNode fields, Fragment secrets, Optional<Problem> problem) {
    private static final String INVALID = "Invalid";

    // All namespaces share the nodes, which send the probes, open the connections and hold the requests that wait.
    private static final Duration MIN_INTERVAL = Duration.ofSeconds(1);
    private static final int MAX_PROBERS = 5;
    private static final int MAX_WAITING = 10_000;
    private static final int MAX_CHARACTERS = 4096;

    /** Checked here, because a node would reject the upstream for it, and with that its routes. */
    private static final Pattern HEADER_SECRET = Pattern.compile("[ -~]{1," + MAX_CHARACTERS + "}");

    /** Routes of any namespace may use the Service, so the key must not need a policy or a parameter of theirs. */
    private static final Pattern HASH = Pattern.compile("address|(header|cookie|query):.+");

    /** Identifies a translation, as the key of the policy identifies that of {@link WeirPolicy}. */
    private record Key(ObjectKey policy) {}

    private record PortKey(ObjectKey service, String port) {}

    /** Whether the policy has fields of an upstream and no others. Any other policy may be meant to restrict its targets. */
    static boolean isOne(Resource policy) {
        List<String> names = WeirPolicy.fieldNames(policy);
        return !names.isEmpty() && PolicyFields.OF_SERVICES.containsAll(names);
    }

    /** The one in force for a port. One that names the port replaces one for the whole Service. */
    static Optional<ServicePolicy> of(Inputs inputs, Backends.Port port) {
        PortKey key = new PortKey(port.service().key(), port.name());
        return inputs.derived(
                key,
                () -> Stream.of(key.port, "")
                        .distinct()
                        .flatMap(section -> new PolicyTarget(key.service, section)
                                .policies(inputs, Kind.WEIR_POLICY).stream().limit(1))
                        .map(policy -> of(inputs, policy))
                        .filter(policy -> policy.problemAt(inputs, key.service).isEmpty())
                        .findFirst());
    }

    private static ServicePolicy of(Inputs inputs, ObjectKey policy) {
        return inputs.derived(new Key(policy), () -> {
            try {
                return read(inputs, inputs.find(policy).orElseThrow());
            } catch (Problem.Failure e) {
                return new ServicePolicy(
                        mapping(),
                        new Fragment(),
                        Optional.of(new Problem(INVALID, e.problem().message())));
            }
        });
    }

    private static ServicePolicy read(Inputs inputs, Resource policy) {
        PolicyTarget.requireKnownFields(policy);
        if (policy.spec().at("/health/active/tls").isObject()) {
            // It could name the certificate of another namespace.
            throw Problem.unsupported(
                    "health.active.tls is a mapping; expected true or false, and a BackendTLSPolicy for the rest");
        }
        Fragment secrets = new Fragment();
        StringBuilder contents = new StringBuilder();
        ObjectNode fields = mapping();
        for (String name : WeirPolicy.fieldNames(policy)) {
            fields.set(name, WeirPolicy.confined(policy.spec().path(name), name, (field, reference) -> {
                ObjectKey secret = policy.key().sibling(Kind.SECRET, reference.group(1));
                String content =
                        Secrets.value(inputs, secret, reference.group(2)).strip();
                if (!HEADER_SECRET.matcher(content).matches()) {
                    throw Problem.unsupported(field + ": " + reference.group(2) + " of " + secret
                            + " is not a header value; expected one line of up to " + MAX_CHARACTERS
                            + " printable ASCII characters");
                }
                contents.append(content);
                return Secrets.reference(inputs, secret, reference.group(2), secrets);
            }));
        }
        require(
                fields.toString().length() + contents.length() <= MAX_CHARACTERS,
                "spec is too large; expected at most " + MAX_CHARACTERS
                        + " characters, with the secrets that it names");
        // With HTTP/2, which gRPC probes need.
        ObjectNode upstream =
                mapping("endpoints", List.of("192.0.2.1:80"), "protocol", "h2").setAll(fields);
        Fragment trial = new Fragment();
        trial.add(Item.UPSTREAMS, policy.key().itemName(), policy.key(), upstream);
        trial.check(inputs);
        String text = mapping("weir", 1, Item.UPSTREAMS, List.of(upstream.put("name", "trial")))
                .toString();
        JsonNode hash = fields.at("/balance/hash");
        require(
                hash.isMissingNode() || HASH.matcher(hash.asString("")).matches(),
                "balance.hash is not available on every route; expected address, header:NAME, cookie:NAME or query:NAME");
        checkBounds(ConfigReader.read(text, "part.json").orThrow().upstreams().getFirst());
        return new ServicePolicy(fields, secrets, Optional.empty());
    }

    private static void checkBounds(Upstream upstream) {
        upstream.health().active().ifPresent(active -> {
            require(
                    active.interval().compareTo(MIN_INTERVAL) >= 0,
                    "health.active.interval is too short for a WeirPolicy; expected at least 1s");
            require(
                    active.probers() <= MAX_PROBERS,
                    "health.active.probers is too high for a WeirPolicy; expected at most " + MAX_PROBERS);
        });
        Duration maxAge = upstream.timeouts().maxAge();
        require(
                maxAge.isZero() || maxAge.compareTo(MIN_INTERVAL) >= 0,
                "max-connection-age is too short for a WeirPolicy; expected at least 1s");
        Upstream.UpstreamLimits limits = upstream.limits();
        require(
                limits.pending() <= MAX_WAITING,
                "limits.pending is too high for a WeirPolicy; expected at most " + MAX_WAITING);
        require(
                Stream.concat(limits.concurrency().stream(), limits.endpointConcurrency().stream())
                        .allMatch(limit -> limit.queue() <= MAX_WAITING),
                "limits.queue is too high for a WeirPolicy; expected at most " + MAX_WAITING);
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw Problem.unsupported(message);
        }
    }

    /** Probes may only reach the pods of the namespace, and the ports to which requests go anyway. */
    private Optional<Problem> problemAt(Inputs inputs, ObjectKey key) {
        JsonNode probe = fields.at("/health/active");
        Optional<Resource> service = probe.isMissingNode() ? Optional.empty() : inputs.find(key);
        if (service.flatMap(Backends::externalName).isPresent()) {
            return Optional.of(new Problem(
                    INVALID,
                    key + " has the type ExternalName, so probes would leave the namespace; remove health.active"));
        }
        if (probe.has("port")
                && service.filter(one -> one.spec().path("selector").isEmpty()).isPresent()) {
            return Optional.of(
                    new Problem(
                            INVALID,
                            key
                                    + " has no selector, so its endpoints may be outside of the namespace; remove health.active.port"));
        }
        return problem;
    }

    /** Why the policy has a mistake, whatever it targets. */
    static Optional<Problem> problem(Inputs inputs, ObjectKey policy) {
        return of(inputs, policy).problem;
    }

    /** Why the policy is not in force at one of its targets. */
    static Optional<Problem> problem(Inputs inputs, ObjectKey policy, PolicyTarget service) {
        ObjectKey oldest = service.policies(inputs, Kind.WEIR_POLICY).getFirst();
        if (!oldest.equals(policy)) {
            return Optional.of(new Problem(Statuses.CONFLICTED, oldest + " has the same target and takes precedence"));
        }
        return service.missing(inputs).or(() -> of(inputs, policy).problemAt(inputs, service.object()));
    }

    /**
     * Adds the fields to an upstream, in place of those that it has. Each timeout is replaced on its own. What needs another protocol than
     * that of the upstream is left out, since other routes may use the same port with that protocol.
     *
     * @param http false for connections that are relayed
     */
    void applyTo(ObjectNode upstream, boolean http, Fragment target) {
        ObjectNode own = fields.deepCopy();
        if (!http) {
            own.remove("max-connection-age");
            if (own.path("limits") instanceof ObjectNode limits) {
                limits.retain("connections", "pending");
            }
            if (!own.at("/balance/hash").asString("address").equals("address")) {
                own.remove("balance");
            }
        }
        if (own.path("health") instanceof ObjectNode health && !canProbe(health.path("active"), upstream)) {
            health.remove(List.of("active", "close-connections"));
        }
        if (upstream.path("timeouts") instanceof ObjectNode timeouts && own.get("timeouts") instanceof ObjectNode set) {
            own.set("timeouts", timeouts.deepCopy().setAll(set));
        }
        upstream.setAll(own);
        target.addAll(secrets);
    }

    /** With {@code service-upstream}, the endpoint is the address of the Service, which lacks the other ports of its pods. */
    private static boolean canProbe(JsonNode probe, ObjectNode upstream) {
        return probe.has("port")
                ? upstream.at("/endpoints/0").asString("").startsWith("service:")
                : !probe.has("grpc") || upstream.path("protocol").asString("").equals("h2");
    }
}
