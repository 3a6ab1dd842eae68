package io.weir.config.model;

import io.weir.config.model.Use.Part;
import io.weir.config.model.Use.Role;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Collects what a policy reads and writes. Its kind declares that once, and no kind needs to know another:
 *
 * <pre>{@code
 * kind.uses((policy, uses) -> uses.at(Stage.RATE_LIMIT).judges(policy.keys()))
 * }</pre>
 */
public final class Uses {
    /** How the names of headers with credentials usually end. */
    public static final List<String> CREDENTIAL_ENDINGS = List.of(
            "authorization",
            "api-key",
            "apikey",
            "auth-key",
            "subscription-key",
            "token",
            "access-key",
            "functions-key",
            "jwt",
            "jwt-assertion",
            "oidc-data",
            "session",
            "sessionid",
            "session-id",
            "password",
            "secret",
            "-auth");

    private final String owner;
    private final Step step;
    private final List<Use> all;

    public Uses(String owner) {
        this(owner, Step.Fixed.FORWARD, new ArrayList<>());
    }

    private Uses(String owner, Step step, List<Use> all) {
        this.owner = owner;
        this.step = step;
        this.all = all;
    }

    /** Collects into the same list, for another step. */
    public Uses at(Step other) {
        return new Uses(owner, other, all);
    }

    public Uses add(Role role, Part part, String name) {
        all.add(new Use(owner, step, role, part, name));
        return this;
    }

    public Uses judges(Part part) {
        return add(Role.JUDGES, part, "");
    }

    public Uses judgesHeader(String name) {
        return add(Role.JUDGES, Part.HEADER, name);
    }

    /** Sets these headers to values that a backend may trust. */
    public Uses vouchesFor(Collection<String> headers) {
        headers.forEach(name -> add(Role.JUDGES, Part.HEADER_ORIGIN, name));
        return writes(Part.HEADER, headers);
    }

    /** As {@link #vouchesFor}, if only another server knows their names. So a conflict is only a warning. */
    public Uses vouchesForUnknownHeaders() {
        return add(Role.CHOOSES_BY, Part.HEADER_ORIGIN, "");
    }

    /** Counts by these keys. */
    public Uses judges(List<RequestKey> keys) {
        keys.forEach(key -> key(Role.JUDGES, key));
        return this;
    }

    public Uses choosesBy(RequestKey key) {
        return key(Role.CHOOSES_BY, key);
    }

    private Uses key(Role role, RequestKey key) {
        return switch (key.kind()) {
            case HEADER -> add(role, Part.HEADER, key.name());
            case QUERY -> add(role, Part.QUERY, key.name());
            default -> this;
        };
    }

    public Uses writes(Part part) {
        return add(Role.WRITES, part, "");
    }

    /** Sets or adds these headers or parameters. Removing one is no write: it can still serve as a key. */
    public Uses writes(Part part, Collection<String> names) {
        names.forEach(name -> add(Role.WRITES, part, name));
        return this;
    }

    /**
     * Makes these edits of the request's headers. A credential for the backend is no write either, because it only takes the place of
     * the client's. It is meant for the upstreams of the route, and so is a judgement on them.
     */
    public Uses writes(FieldEdits edits) {
        for (Map<String, String> values : List.of(edits.set(), edits.add())) {
            for (String name : values.keySet()) {
                if (edits.secrets().containsKey(name)) {
                    at(Step.Fixed.MATCH).judges(Part.UPSTREAM);
                } else if (isCredential(name)) {
                    at(Step.Fixed.MATCH).add(Role.CHOOSES_BY, Part.UPSTREAM, "");
                } else {
                    add(Role.WRITES, Part.HEADER, name);
                }
            }
        }
        return this;
    }

    /** Whether the name of this header suggests a credential. */
    public static boolean isCredential(String header) {
        String name = header.toLowerCase(Locale.ROOT).replace('_', '-');
        return name.equals("cookie") || CREDENTIAL_ENDINGS.stream().anyMatch(name::endsWith);
    }

    public List<Use> list() {
        return List.copyOf(all);
    }
}
