package io.weir.config.adapt;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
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
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A request or an answer while rules work on it. Mutable, for one thread. */
public final class Message {
    /** Values that rules may copy, in one message: rules that copy their own copies would otherwise fill the memory. */
    private static final int MAX_COPIED = 1_000_000;

    private final List<Operation> operations;
    private final Function<String, @Nullable String> came;
    private final Map<String, Optional<String>> fields = new LinkedHashMap<>();
    private final boolean mayGetBody;
    private final QueryText query;
    private final PathText path;
    private @Nullable JsonNode body;
    private boolean touched;
    private int status;
    private int copied;
    private boolean unread;
    /** Names by the object that has them; most messages need none. */
    private @Nullable Map<JsonNode, Set<String>> used;

    private Message(
            List<Operation> operations,
            Function<String, @Nullable String> came,
            boolean mayGetBody,
            QueryText query,
            PathText path,
            @Nullable JsonNode body,
            int status) {
        this.operations = operations;
        this.came = came;
        this.mayGetBody = mayGetBody;
        this.query = query;
        this.path = path;
        this.body = body;
        this.status = status;
    }

    /**
     * @param query as it came, without its question mark; empty: none
     * @param fields the value of a field by its name in lower case, or null
     * @param body null: there is none, or nothing that rules can work on
     * @param mayGetBody whether a parameter may become the first value of a body
     */
    public static Message request(
            Operation operation,
            String query,
            Function<String, @Nullable String> fields,
            @Nullable JsonNode body,
            boolean mayGetBody) {
        List<Operation> operations = new ArrayList<>(List.of(operation));
        return new Message(
                operations, fields, mayGetBody, new QueryText(query), new PathText(operation.path()), body, 0);
    }

    /** A request with a body that is no JSON: rules may do what they do without it. */
    public static Message unread(Operation operation, String query, Function<String, @Nullable String> fields) {
        Message message = request(operation, query, fields, null, false);
        message.unread = true;
        return message;
    }

    /**
     * An answer; see {@link #request}.
     *
     * @param operations {@link #operations} of the request
     */
    public static Message answer(
            List<Operation> operations,
            int status,
            Function<String, @Nullable String> fields,
            @Nullable JsonNode body) {
        return new Message(operations, fields, false, new QueryText(""), new PathText(""), body, status);
    }

    /** What the request is to each version that it has gone through, from the client's on. */
    public List<Operation> operations() {
        return operations;
    }

    /** Null: none. */
    public @Nullable JsonNode body() {
        return body;
    }

    /** Whether the body is no more what it was. */
    public boolean isTouched() {
        return touched;
    }

    /** 0 for a request. */
    public int status() {
        return status;
    }

    /** Percent-encoded, as {@link #request} takes it. */
    public String path() {
        return path.text();
    }

    /** As {@link #request} takes it. */
    public String query() {
        return query.text();
    }

    /** Fields that rules have set, or dropped (empty); by their names in lower case. */
    public Map<String, Optional<String>> fields() {
        return fields;
    }

    /** What it is to the version whose rules are at work. */
    Operation operation() {
        return operations.get(operations.size() - 1);
    }

    boolean isPartial() {
        return status == 0 && operation().partial();
    }

    boolean isRequest() {
        return status == 0;
    }

    /** The next version's rules are at work now. */
    void next() {
        operations.add(operation().at(path.text()));
    }

    /** Before a rule that speaks of the body. */
    void checkReadable() throws NotAdaptable {
        if (unread) {
            throw new NotAdaptable(NotAdaptable.Cause.MEDIA_TYPE, "the body is not valid JSON");
        }
    }

    /** Whether it is a list of operations (RFC 6902) in place of what they make. */
    boolean isJsonPatch() {
        return isPartial()
                && body instanceof ArrayNode list
                && !list.isEmpty()
                && list.get(0).path("op").isTextual()
                && list.get(0).path("path").isTextual();
    }

    /** The value is somewhere else now, too. */
    void use(Slot slot) {
        if (isRequest() && slot instanceof Slot.Member member) {
            Map<JsonNode, Set<String>> all = used == null ? new IdentityHashMap<>() : used;
            used = all;
            all.computeIfAbsent(member.object(), object -> new HashSet<>()).add(member.name());
        }
    }

    boolean isUsed(Slot slot) {
        Map<JsonNode, Set<String>> all = used;
        return !(slot instanceof Slot.Member member)
                || all != null && all.getOrDefault(member.object(), Set.of()).contains(member.name());
    }

    PathText pathText() {
        return path;
    }

    QueryText queryText() {
        return query;
    }

    @Nullable
    String field(String name) {
        String lower = name.toLowerCase(Locale.ROOT);
        Optional<String> own = fields.get(lower);
        return own == null ? came.apply(lower) : own.orElse(null);
    }

    void field(String name, Optional<String> value) {
        fields.put(name.toLowerCase(Locale.ROOT), value);
    }

    void status(int newStatus) {
        status = newStatus;
    }

    void replace(JsonNode newBody) {
        body = newBody;
        touched = true;
    }

    /** There is a body, and nothing in it. */
    void empty() {
        replace(JsonNodeFactory.instance.objectNode());
    }

    void touch() {
        touched = true;
    }

    /** Whether a value that is no part of a body can be put into one. */
    boolean takesIntoBody() {
        return body != null || mayGetBody || unread;
    }

    /** One of its own for each place. */
    JsonNode copy(JsonNode value) throws NotAdaptable {
        if (!value.isContainerNode()) {
            return value;
        }
        copied += count(value, MAX_COPIED);
        if (copied > MAX_COPIED) {
            throw new NotAdaptable("its values are copied too often");
        }
        return value.deepCopy();
    }

    private static int count(JsonNode value, int most) {
        int count = 1;
        for (JsonNode child : value) {
            count += child.isContainerNode() ? count(child, most - count) : 1;
            if (count > most) {
                return count;
            }
        }
        return count;
    }

    /** A query as parameters; what no rule touches stays as it came. Mutable. */
    static final class QueryText {
        private record Parameter(String raw, String name, String value) {}

        private final List<Parameter> parameters = new ArrayList<>();

        QueryText(String text) {
            if (!text.isEmpty()) {
                for (QueryParameter one : QueryParameter.in(text)) {
                    parameters.add(new Parameter(one.raw(), decoded(one.name()), one.value()));
                }
            }
        }

        /** What is no encoding stands for itself, as with most backends. */
        private static String decoded(String text) {
            String decoded = PercentEncoding.decode(text, true);
            return decoded == null ? text : decoded;
        }

        /** In their order; empty: there is none. */
        List<String> values(String name) {
            List<String> values = new ArrayList<>(1);
            for (Parameter parameter : parameters) {
                if (parameter.name.equals(name)) {
                    values.add(decoded(parameter.value));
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
                String encoded = PercentEncoding.encode(value, PercentEncoding.UNRESERVED);
                parameters.add(new Parameter(
                        PercentEncoding.encode(name, PercentEncoding.UNRESERVED) + "=" + encoded, name, encoded));
            }
        }

        String text() {
            StringBuilder out = new StringBuilder();
            for (Parameter parameter : parameters) {
                out.append(out.isEmpty() ? "" : "&").append(parameter.raw);
            }
            return out.toString();
        }
    }
}
