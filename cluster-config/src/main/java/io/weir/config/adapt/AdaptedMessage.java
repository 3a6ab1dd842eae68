package io.weir.config.adapt;

import io.weir.config.adapt.AdaptationChain.AdaptationException;
import io.weir.config.adapt.WildcardPointer.JsonSlot;
import io.weir.protocol.http.value.PercentEncoding;
import io.weir.protocol.http.value.QueryParameter;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;

/** A request or response being adapted. Mutable, not thread-safe. */
public final class AdaptedMessage {
    /** Limit on values copied per message. Rules that copy their own copies could exhaust memory. */
    private static final int MAX_COPIED = 1_000_000;

    private final List<VersionOperation> operations;
    private final Function<String, @Nullable String> originalHeaders;
    private final Map<String, Optional<String>> fields = new LinkedHashMap<>();
    private final boolean mayGetBody;
    private final QueryText query;
    private final AdaptedPath path;
    private @Nullable JsonNode body;
    private boolean modified;
    private int status;
    private int copied;
    private boolean unread;
    /** Names of used members by their parent object; null until needed. */
    private @Nullable Map<JsonNode, Set<String>> used;

    private AdaptedMessage(
            List<VersionOperation> operations,
            Function<String, @Nullable String> came,
            boolean mayGetBody,
            QueryText query,
            AdaptedPath path,
            @Nullable JsonNode body,
            int status) {
        this.operations = operations;
        this.originalHeaders = came;
        this.mayGetBody = mayGetBody;
        this.query = query;
        this.path = path;
        this.body = body;
        this.status = status;
    }

    /**
     * @param query the raw query without the question mark; empty if none
     * @param fields looks up a header by lower-case name; returns null if absent
     * @param body null if absent or unusable by rules
     * @param mayGetBody whether moving a parameter may create a body
     */
    public static AdaptedMessage request(
            VersionOperation operation,
            String query,
            Function<String, @Nullable String> fields,
            @Nullable JsonNode body,
            boolean mayGetBody) {
        List<VersionOperation> operations = new ArrayList<>(List.of(operation));
        return new AdaptedMessage(
                operations, fields, mayGetBody, new QueryText(query), new AdaptedPath(operation.path()), body, 0);
    }

    /** A request with a non-JSON body. Only rules that do not need the body can run. */
    public static AdaptedMessage unread(
            VersionOperation operation, String query, Function<String, @Nullable String> fields) {
        AdaptedMessage message = request(operation, query, fields, null, false);
        message.unread = true;
        return message;
    }

    /**
     * A response; see {@link #request}.
     *
     * @param operations {@link #operations} of the request
     */
    public static AdaptedMessage response(
            List<VersionOperation> operations,
            int status,
            Function<String, @Nullable String> fields,
            @Nullable JsonNode body) {
        return new AdaptedMessage(operations, fields, false, new QueryText(""), new AdaptedPath(""), body, status);
    }

    /** The request's operation in each version it has passed, starting with the client's. */
    public List<VersionOperation> operations() {
        return operations;
    }

    /** Null if there is no body. */
    public @Nullable JsonNode body() {
        return body;
    }

    /** Whether the body was modified. */
    public boolean isModified() {
        return modified;
    }

    /** 0 for a request. */
    public int status() {
        return status;
    }

    /** Percent-encoded, as {@link #request} takes it. */
    public String path() {
        return path.text();
    }

    /** The raw query, without the question mark. */
    public String query() {
        return query.text();
    }

    /** Headers that rules have set or removed (empty value), by lower-case name. */
    public Map<String, Optional<String>> fields() {
        return fields;
    }

    /** The operation in the version whose rules are running. */
    VersionOperation operation() {
        return operations.getLast();
    }

    boolean isPartial() {
        return status == 0 && operation().partial();
    }

    boolean isRequest() {
        return status == 0;
    }

    /** Advances to the next version. */
    void next() {
        operations.add(operation().at(path.text()));
    }

    /** Must be called before a rule accesses the body. */
    void checkReadable() throws AdaptationException {
        if (unread) {
            throw new AdaptationException(AdaptationException.Cause.MEDIA_TYPE, "the body is not valid JSON");
        }
    }

    /** Whether the body is a JSON Patch (RFC 6902). */
    boolean isJsonPatch() {
        return isPartial()
                && body instanceof ArrayNode list
                && !list.isEmpty()
                && list.get(0).path("op").isString()
                && list.get(0).path("path").isString();
    }

    /** Records that the value was used to produce another. */
    void markUsed(JsonSlot slot) {
        if (isRequest() && slot instanceof JsonSlot.Member member) {
            Map<JsonNode, Set<String>> all = used == null ? new IdentityHashMap<>() : used;
            used = all;
            all.computeIfAbsent(member.object(), _ -> new HashSet<>()).add(member.name());
        }
    }

    boolean isUsed(JsonSlot slot) {
        Map<JsonNode, Set<String>> all = used;
        return !(slot instanceof JsonSlot.Member member)
                || all != null && all.getOrDefault(member.object(), Set.of()).contains(member.name());
    }

    AdaptedPath pathText() {
        return path;
    }

    QueryText queryText() {
        return query;
    }

    @Nullable
    String field(String name) {
        String lower = name.toLowerCase(Locale.ROOT);
        Optional<String> own = fields.get(lower);
        return own == null ? originalHeaders.apply(lower) : own.orElse(null);
    }

    void field(String name, Optional<String> value) {
        fields.put(name.toLowerCase(Locale.ROOT), value);
    }

    void status(int newStatus) {
        status = newStatus;
    }

    void replace(JsonNode newBody) {
        body = newBody;
        modified = true;
    }

    /** Replaces the body with an empty object. */
    void empty() {
        replace(JsonNodeFactory.instance.objectNode());
    }

    void markModified() {
        modified = true;
    }

    /** Whether a parameter can be moved into the body. */
    boolean acceptsBodyValue() {
        return body != null || mayGetBody || unread;
    }

    /** A deep copy, so that locations never share a node. */
    JsonNode copy(JsonNode value) throws AdaptationException {
        if (!value.isContainer()) {
            return value;
        }
        copied += count(value, MAX_COPIED);
        if (copied > MAX_COPIED) {
            throw new AdaptationException("its values are copied too often");
        }
        return value.deepCopy();
    }

    private static int count(JsonNode value, int max) {
        int count = 1;
        for (JsonNode child : value) {
            count += child.isContainer() ? count(child, max - count) : 1;
            if (count > max) {
                return count;
            }
        }
        return count;
    }

    /** A parsed query. Untouched parameters keep their original encoding. Mutable. */
    static final class QueryText {
        private record Parameter(String raw, String name, String value) {}

        private final List<Parameter> parameters = new ArrayList<>();

        /** Values that are no UTF-8. They are read literally, and keep their spelling under another name. */
        private final List<String> undecodable = new ArrayList<>();

        QueryText(String text) {
            if (!text.isEmpty()) {
                for (QueryParameter one : QueryParameter.in(text)) {
                    parameters.add(new Parameter(one.raw(), decoded(one.name()), one.value()));
                }
            }
        }

        /** Invalid percent-encoding is taken literally, as most backends do. */
        private static String decoded(String text) {
            String decoded = PercentEncoding.decode(text, true);
            return decoded == null ? text : decoded;
        }

        /** The values in order; empty if absent. */
        List<String> values(String name) {
            List<String> values = new ArrayList<>(1);
            for (Parameter parameter : parameters) {
                if (parameter.name.equals(name)) {
                    String decoded = PercentEncoding.decode(parameter.value, true);
                    if (decoded == null) {
                        undecodable.add(parameter.value);
                    }
                    values.add(decoded == null ? parameter.value : decoded);
                }
            }
            return values;
        }

        void remove(String name) {
            parameters.removeIf(parameter -> parameter.name.equals(name));
        }

        void set(String name, List<String> values) {
            remove(name);
            for (String value : values) {
                String encoded =
                        undecodable.contains(value) ? value : PercentEncoding.encode(value, PercentEncoding.UNRESERVED);
                parameters.add(new Parameter(
                        PercentEncoding.encode(name, PercentEncoding.UNRESERVED) + "=" + encoded, name, encoded));
            }
        }

        String text() {
            StringJoiner out = new StringJoiner("&");
            for (Parameter parameter : parameters) {
                out.add(parameter.raw);
            }
            return out.toString();
        }
    }

    /**
     * The method and path of a request in one API version.
     *
     * @param path percent-encoded, after the version prefix; empty or starting with a slash
     * @param partial whether the body is a partial update (RFC 7396)
     */
    public record VersionOperation(String method, String path, boolean partial) {
        private static final String PATCH = "PATCH";

        public static VersionOperation of(String method, String path) {
            return new VersionOperation(method, path, method.equals(PATCH));
        }

        public VersionOperation asPartial() {
            return new VersionOperation(method, path, true);
        }

        VersionOperation at(String otherPath) {
            return new VersionOperation(method, otherPath, partial);
        }
    }
}
