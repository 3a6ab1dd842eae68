package io.weir.node.models;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.io.JsonStringEncoder;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The JSON body of a request to a model API. Changes replace single members, and keep all other bytes. Immutable.
 */
public final class ModelRequest {
    private static final Pattern POSITIVE = Pattern.compile("[1-9]\\d{0,7}");

    private static final JsonFactory JSON = JsonFactory.builder()
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .disable(JsonFactory.Feature.CHARSET_DETECTION)
            .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
            .build();

    private static final Pattern MODEL = Pattern.compile("[!-~]{1,200}");
    private static final int MAX_MEMBERS = 200;
    private static final int MAX_SCALAR = 200;
    private static final int MAX_KINDS = 100;

    /** Some servers ignore the case of names, so another spelling could replace these, even with null. */
    private static final Set<String> DECISIVE = Set.of(
            "model",
            "max_tokens",
            "max_completion_tokens",
            "max_output_tokens",
            "n",
            "best_of",
            "stream",
            "stream_options");

    /** The members that hold messages, their parts, or tools. Others, such as a tool's schema, may have any {@code type}. */
    private static final Set<String> LISTS =
            Set.of("messages", "input", "system", "instructions", "tools", "context_management");

    private static final Set<String> PARTS = Set.of("content", "output", "edits", "tools");

    /** Objects, with the one member that matters. */
    private static final Map<String, String> SWITCHES = Map.of("stream_options", "include_usage", "thread", "type");

    private final byte[] bytes;
    private final Map<String, Member> members;
    private final Set<String> parts;
    private final Set<String> tools;

    /** @param text of a short scalar; of an object among {@link #SWITCHES}, that member; of {@code modalities}, {@code text} if that is all */
    private record Member(int start, int end, JsonToken token, String text) {}

    /** The body is no such request. The message is for the client. */
    public static final class InvalidException extends Exception {
        private static final long serialVersionUID = 1L;

        public InvalidException(String message) {
            super(message, null, false, false);
        }
    }

    private ModelRequest(byte[] bytes, Map<String, Member> members, Set<String> parts, Set<String> tools) {
        this.bytes = bytes;
        this.members = members;
        this.parts = parts;
        this.tools = tools;
    }

    public static ModelRequest parse(byte[] body) throws InvalidException {
        ModelRequest request =
                new ModelRequest(body, new LinkedHashMap<>(), new LinkedHashSet<>(), new LinkedHashSet<>());
        try (JsonParser parser = JSON.createParser(body)) {
            boolean isObject = parser.nextToken() == JsonToken.START_OBJECT;
            while (isObject && parser.nextToken() == JsonToken.FIELD_NAME) {
                request.readMember(parser);
            }
            if (!isObject || parser.nextToken() != null) {
                throw new InvalidException("The body must be one JSON object.");
            }
        } catch (IOException e) {
            throw new InvalidException("The body must be JSON in UTF-8, with each name once.");
        }
        Member model = request.members.get("model");
        if (model == null
                || model.token != JsonToken.VALUE_STRING
                || !MODEL.matcher(model.text).matches()) {
            throw new InvalidException("The body must have the name of a model in \"model\".");
        }
        return request;
    }

    private void readMember(JsonParser parser) throws IOException, InvalidException {
        String name = parser.currentName();
        if (members.size() == MAX_MEMBERS) {
            throw new InvalidException("The body has more than " + MAX_MEMBERS + " fields.");
        }
        String folded = name.toUpperCase(Locale.ROOT).toLowerCase(Locale.ROOT);
        if (!folded.equals(name) && DECISIVE.contains(folded)) {
            throw new InvalidException("\"" + folded + "\" must be written in lower case.");
        }
        JsonToken token = parser.nextToken();
        int start = (int) parser.currentTokenLocation().getByteOffset();
        String text = "";
        if (token.isScalarValue()) {
            text = parser.getTextLength() <= MAX_SCALAR ? parser.getText() : "";
        } else if (LISTS.contains(name)) {
            readItems(parser, name.equals("tools") || name.equals("context_management") ? tools : parts);
        } else if (SWITCHES.containsKey(name) && token == JsonToken.START_OBJECT) {
            while (parser.nextToken() == JsonToken.FIELD_NAME) {
                boolean wanted = parser.currentName().equals(SWITCHES.get(name));
                text = parser.nextToken().isScalarValue() && wanted ? parser.getText() : text;
                parser.skipChildren();
            }
        } else if (name.equals("modalities") && token == JsonToken.START_ARRAY) {
            for (JsonToken item = parser.nextToken(); item != JsonToken.END_ARRAY; item = parser.nextToken()) {
                text = parser.getText().equals("text") && !text.equals("other") ? "text" : "other";
                parser.skipChildren();
            }
        } else {
            parser.skipChildren();
        }
        members.put(name, new Member(start, (int) parser.currentLocation().getByteOffset(), token, text));
    }

    /** Notes the types of the objects in the current value. */
    private static void readItems(JsonParser parser, Set<String> kinds) throws IOException, InvalidException {
        if (parser.currentToken() == JsonToken.START_ARRAY) {
            while (parser.nextToken() != JsonToken.END_ARRAY) {
                readItems(parser, kinds);
            }
        } else if (parser.currentToken() == JsonToken.START_OBJECT) {
            readItem(parser, kinds);
        }
    }

    private static void readItem(JsonParser parser, Set<String> kinds) throws IOException, InvalidException {
        boolean known = false;
        while (parser.nextToken() == JsonToken.FIELD_NAME) {
            String name = parser.currentName().toLowerCase(Locale.ROOT);
            boolean present = parser.nextToken() != JsonToken.VALUE_NULL;
            known |= present
                    && (name.equals("type") || name.equals("role") || name.equals("name") || name.equals("edits"));
            if (present && name.equals("type")) {
                note(kinds, parser.getText());
            } else if (present && (name.equals("audio") || name.equals("images") || name.endsWith("_url"))) {
                note(kinds, name);
            }
            if (PARTS.contains(name)) {
                readItems(parser, kinds);
            } else {
                parser.skipChildren();
            }
        }
        if (!known) {
            note(kinds, "item_reference");
        }
    }

    private static void note(Set<String> kinds, String kind) throws InvalidException {
        kinds.add(kind.length() <= MAX_SCALAR ? kind : kind.substring(0, MAX_SCALAR));
        if (kinds.size() > MAX_KINDS) {
            throw new InvalidException("The body has more than " + MAX_KINDS + " types of content.");
        }
    }

    /** Must not be modified. */
    public byte[] bytes() {
        return bytes;
    }

    public String model() {
        return text("model");
    }

    /** The names of the members that are not null. */
    public List<String> fields() {
        return members.keySet().stream().filter(this::has).toList();
    }

    public boolean has(String field) {
        Member member = members.get(field);
        return member != null && member.token != JsonToken.VALUE_NULL;
    }

    /** A short scalar as text; otherwise empty. */
    public String text(String field) {
        Member member = members.get(field);
        return member == null || member.token == JsonToken.VALUE_NULL ? "" : member.text;
    }

    public boolean isList(String field) {
        Member member = members.get(field);
        return member != null && member.token == JsonToken.START_ARRAY;
    }

    /** 0 if the field is missing or null. */
    public long positiveNumber(String field) throws InvalidException {
        Member member = members.get(field);
        if (member == null || member.token == JsonToken.VALUE_NULL) {
            return 0;
        }
        if (member.token != JsonToken.VALUE_NUMBER_INT
                || !POSITIVE.matcher(member.text).matches()) {
            throw new InvalidException("\"" + field + "\" must be a whole number from 1 to 99999999.");
        }
        return Long.parseLong(member.text);
    }

    /** The types of the messages and their parts. */
    public Set<String> parts() {
        return Collections.unmodifiableSet(parts);
    }

    /** The types of the tools, and of the edits of the context. */
    public Set<String> tools() {
        return Collections.unmodifiableSet(tools);
    }

    public boolean asksForUsage() {
        return text("stream_options").equals("true");
    }

    public ModelRequest withModel(String model) {
        String json = '"' + new String(JsonStringEncoder.getInstance().quoteAsString(model)) + '"';
        return model.equals(model()) ? this : with("model", json, JsonToken.VALUE_STRING, model);
    }

    public ModelRequest withNumber(String field, long number) {
        return with(field, Long.toString(number), JsonToken.VALUE_NUMBER_INT, Long.toString(number));
    }

    /** Other options of the stream are dropped. */
    public ModelRequest withUsage() {
        return with("stream_options", "{\"include_usage\":true}", JsonToken.START_OBJECT, "true");
    }

    /** A new member follows {@code model}. */
    private ModelRequest with(String field, String json, JsonToken token, String text) {
        Member old = members.get(field);
        int from = old == null ? Objects.requireNonNull(members.get("model")).end : old.start;
        int to = old == null ? from : old.end;
        String name = old == null ? ",\"" + field + "\":" : "";
        byte[] inserted = (name + json).getBytes(StandardCharsets.UTF_8);
        int shift = inserted.length - (to - from);
        byte[] changed = Arrays.copyOf(bytes, bytes.length + shift);
        System.arraycopy(inserted, 0, changed, from, inserted.length);
        System.arraycopy(bytes, to, changed, to + shift, bytes.length - to);
        Map<String, Member> moved = new LinkedHashMap<>(members);
        moved.replaceAll((any, member) -> member.start < to
                ? member
                : new Member(member.start + shift, member.end + shift, member.token, member.text));
        moved.put(field, new Member(from + name.length(), from + inserted.length, token, text));
        return new ModelRequest(changed, moved, parts, tools);
    }
}
