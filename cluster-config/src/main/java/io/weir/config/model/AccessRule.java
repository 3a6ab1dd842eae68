package io.weir.config.model;

import io.weir.config.expression.Variables;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** An authorization rule. An unknown request attribute never makes a condition true, even under {@link Not}. */
public sealed interface AccessRule {
    record AllOf(List<AccessRule> items) implements AccessRule {
        public AllOf {
            items = List.copyOf(items);
        }
    }

    record AnyOf(List<AccessRule> items) implements AccessRule {
        public AnyOf {
            items = List.copyOf(items);
        }
    }

    record Not(AccessRule item) implements AccessRule {}

    /** Any client, authenticated or not. Marks a route as deliberately public. */
    record Anyone() implements AccessRule {}

    /** Any authenticated client. */
    record Authenticated() implements AccessRule {}

    /** The consumer is in the group. */
    record Group(String name) implements AccessRule {}

    /** The credential has the scope (RFC 6749 §3.3). */
    record Scope(String name) implements AccessRule {}

    /**
     * The token's claim equals the value as a string, or is a list that contains it.
     *
     * @param name a claim name or a dotted path such as {@code realm_access.roles}
     */
    record Claim(String name, String value) implements AccessRule {}

    record ConsumerNamed(String name) implements AccessRule {}

    /** The consumer has this subscription plan. */
    record Plan(String name) implements AccessRule {}

    /** One of these methods; GET implies HEAD. */
    record Method(List<String> names) implements AccessRule {
        public Method {
            names = List.copyOf(names);
        }
    }

    /**
     * The verified client certificate matches all given patterns; {@code *} is a wildcard.
     *
     * @param san any alternative name (DNS, address, e-mail or URI)
     * @param subject in RFC 2253 format
     * @param issuer in RFC 2253 format
     */
    record Certificate(Optional<String> san, Optional<String> subject, Optional<String> issuer) implements AccessRule {}

    /**
     * A CEL expression, checked when the configuration was read.
     *
     * @param variables the variables it references
     */
    record Cel(String text, Set<String> variables) implements AccessRule {
        private static final Pattern HEADER = Pattern.compile(
                "request\\.headers\\s*(?:\\[\\??\\s*[\"']([^\"']+)[\"']|\\.\\??(\\w+))|[\"']([^\"']+)[\"']\\s+in\\s+request\\.headers");

        private static final Pattern TEXT =
                Pattern.compile("(request\\.path\\s*(?:\\.\\w+\\(|[!=]=)\\s*r?)?(?:\"([^\"]*)\"|'([^']*)')");

        public Cel {
            variables = Set.copyOf(variables);
        }
    }

    /** Whether any of its conditions matches {@code wanted}. */
    default boolean has(Predicate<AccessRule> wanted) {
        return switch (this) {
            case AllOf all -> all.items().stream().anyMatch(item -> item.has(wanted));
            case AnyOf any -> any.items().stream().anyMatch(item -> item.has(wanted));
            case Not not -> not.item().has(wanted);
            default -> wanted.test(this);
        };
    }

    /** Whether any condition requires an authenticated client. */
    default boolean requiresIdentity() {
        return has(condition -> condition instanceof Cel cel
                ? cel.variables().stream().anyMatch(Variables::isOfConsumer)
                : !(condition instanceof Anyone || condition instanceof Method || condition instanceof Certificate));
    }

    default boolean requiresCertificate() {
        return has(condition -> condition instanceof Certificate
                || condition instanceof Cel cel && cel.variables().stream().anyMatch(Variables::isOfCertificate));
    }

    /** The request headers that its expressions name, as in {@code request.headers["x-team"]} or {@code "x-team" in request.headers}. */
    default Set<String> headers() {
        Set<String> names = new TreeSet<>();
        has(condition -> {
            if (condition instanceof Cel cel) {
                Cel.HEADER
                        .matcher(cel.text())
                        .results()
                        .forEach(found -> IntStream.rangeClosed(1, found.groupCount())
                                .mapToObj(found::group)
                                .filter(Objects::nonNull)
                                .forEach(names::add));
            }
            return false;
        });
        return names;
    }

    /** How its expressions compare {@code request.path} with texts; empty if none reads the path. */
    default Optional<List<PathTest>> pathTests() {
        List<Cel> reading = new ArrayList<>();
        has(condition -> {
            if (condition instanceof Cel cel && cel.variables().contains(Variables.PATH)) {
                reading.add(cel);
            }
            return false;
        });
        return Optional.of(reading)
                .filter(all -> !all.isEmpty())
                .map(all -> all.stream()
                        .flatMap(cel -> Cel.TEXT.matcher(cel.text()).results())
                        .flatMap(found -> Stream.of(Objects.requireNonNullElse(found.group(2), found.group(3)))
                                .filter(text -> found.group(1) != null || text.startsWith("/"))
                                .map(text -> new PathTest(Objects.requireNonNullElse(found.group(1), ""), text)))
                        .toList());
    }

    /** Whether any condition requires the policy {@code mcp}. */
    default boolean requiresMcp() {
        return has(condition ->
                condition instanceof Cel cel && cel.variables().stream().anyMatch(Variables::isOfMcp));
    }

    /** In one of the groups. */
    static AccessRule groups(List<String> names) {
        return new AnyOf(names.stream().<AccessRule>map(Group::new).toList());
    }
}
