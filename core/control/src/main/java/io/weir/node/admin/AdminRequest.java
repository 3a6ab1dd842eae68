package io.weir.node.admin;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.japi.Pair;

/**
 * A routed and authorized admin request.
 *
 * @param path the decoded path parameters
 */
public record AdminRequest(
        HttpRequest request, Map<String, String> path, AdminCaller caller, AuditEventBuilder attempt) {
    /** The named path parameter, which is always present. */
    public String segment(String name) {
        return path.getOrDefault(name, "");
    }

    /** Rejects unknown query parameters. */
    public void allowQuery(String... names) {
        List<String> known = List.of(names);
        for (Pair<String, String> parameter : parameters()) {
            if (!known.contains(parameter.first())) {
                String expected = known.isEmpty() ? "no query" : String.join(", ", known);
                throw AdminException.badRequest(parameter.first(), "There is no such query parameter.", expected);
            }
        }
    }

    /** For filters, where a second value would be taken for an alternative. */
    public void rejectRepeatedQuery() {
        Set<String> seen = new HashSet<>();
        for (Pair<String, String> parameter : parameters()) {
            if (!seen.add(parameter.first())) {
                throw AdminException.badRequest(parameter.first(), "The query parameter is repeated.", "one value");
            }
        }
    }

    /** The first value. */
    public Optional<String> query(String name) {
        return parameters().stream()
                .filter(parameter -> parameter.first().equals(name))
                .map(Pair::second)
                .findFirst();
    }

    /** The values of a parameter that may be repeated. */
    public List<String> queries(String name) {
        return parameters().stream()
                .filter(parameter -> parameter.first().equals(name))
                .map(Pair::second)
                .toList();
    }

    public String requiredQuery(String name, String expected) {
        return query(name)
                .filter(value -> !value.isEmpty())
                .orElseThrow(() -> AdminException.badRequest(name, "The query parameter is missing.", expected));
    }

    public boolean flag(String name) {
        String value = query(name).orElse("false");
        if (!value.equals("true") && !value.equals("false")) {
            throw AdminException.badRequest(name, "\"" + value + "\" is not a boolean.", "true or false");
        }
        if (parameters().stream()
                .anyMatch(other -> other.first().equals(name) && !other.second().equals(value))) {
            throw AdminException.badRequest(name, "The query parameter is repeated with another value.", "one value");
        }
        return value.equals("true");
    }

    public int number(String name, int from, int to, int standard) {
        Optional<String> value = query(name);
        if (value.isEmpty()) {
            return standard;
        }
        String expected = "a whole number from " + from + " to " + to;
        try {
            int number = Integer.parseInt(value.get());
            if (number >= from && number <= to) {
                return number;
            }
        } catch (NumberFormatException _) {
            // Reported below.
        }
        throw AdminException.invalidValue(name, value.get(), expected);
    }

    public Optional<String> header(String name) {
        return request.getHeader(name).map(HttpHeader::value);
    }

    private List<Pair<String, String>> parameters() {
        try {
            return request.getUri().query().toList();
        } catch (RuntimeException _) {
            throw AdminException.badRequest("query", "The query cannot be decoded.", "NAME=VALUE&…, percent-encoded");
        }
    }

    /**
     * The authenticated client.
     *
     * @param name of the token, certificate or subject; recorded in the history and the audit log
     * @param address the client address, without port
     * @param part the only part that the caller may change, whose role is then viewer; empty if the role alone decides
     * @param hasOwnToken whether it has the token of this node's file, which the cluster cannot revoke
     */
    public record AdminCaller(String name, AdminRole role, String address, String part, boolean hasOwnToken) {
        /** The caller of endpoints that need no authentication. */
        static final AdminCaller ANONYMOUS = new AdminCaller("", AdminRole.VIEWER, "");

        AdminCaller(String name, AdminRole role, String address) {
            this(name, role, address, "");
        }

        public AdminCaller(String name, AdminRole role, String address, String part) {
            this(name, role, address, part, false);
        }

        public boolean isLimited() {
            return !part.isEmpty();
        }

        /** Whether the caller may change that part and see its secrets. */
        public boolean owns(String other) {
            return role.includes(AdminRole.ADMIN) || isLimited() && part.equals(other);
        }

        /** The role as it was granted. */
        public String roleWord() {
            return (isLimited() ? AdminRole.ADMIN : role).word();
        }
    }
}
