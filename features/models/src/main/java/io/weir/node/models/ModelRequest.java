package io.weir.node.models;

import io.weir.protocol.http.value.MediaType;
import io.weir.protocol.http.value.Multipart;
import io.weir.protocol.json.DataFormat;
import io.weir.protocol.json.JsonFactories;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The body of a request to a model API: JSON, or a form with files. Changes replace single members, and keep all other bytes. Immutable.
 */
public final class ModelRequest {
    private static final int MAX_DIGITS = 8;

    private static final JsonFactory JSON = JsonFactories.builder()
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .disable(JsonFactory.Feature.CHARSET_DETECTION)
            .build();

    private static final Pattern MODEL = Pattern.compile("[!-~]{1,200}");
    private static final int MAX_MEMBERS = 200;
    private static final int MAX_SCALAR = 200;
    private static final int MAX_KINDS = 100;
    private static final int MAX_TREE_BYTES = 256 * 1024;

    /** Some servers ignore the case of names, so another spelling could replace these, even with null. */
    private static final Set<String> DECISIVE = Set.of(
            "model",
            "max_tokens",
            "max_completion_tokens",
            "max_output_tokens",
            "n",
            "best_of",
            "stream",
            "stream_options",
            "size",
            "quality");

    /** The members that hold messages, their parts, or tools. Others, such as a tool's schema, may have any {@code type}. */
    private static final Set<String> LISTS =
            Set.of("messages", "input", "system", "instructions", "tools", "context_management");

    private static final Set<String> PARTS = Set.of("content", "output", "edits", "tools", "environment");

    /** Members that tell an item from a reference to a stored one. */
    private static final Set<String> OF_ITEM = Set.of("type", "role", "name", "edits", "stdout");

    private static final Set<String> GEMINI_CONTENT = Set.of("contents", "systemInstruction", "system_instruction");

    /** Objects, with the one member that matters. */
    private static final Map<String, String> SWITCHES =
            Map.of("stream_options", "include_usage", "thread", "type", "reasoning", "mode");

    private final ModelApi api;
    private final boolean isForm;
    private final String model;
    private final byte[] bytes;
    private final Map<String, Member> members;
    private final Set<String> parts;
    private final Set<String> tools;
    private final Set<String> otherModels;

    /** @param text of a short scalar; of an object among {@link #SWITCHES}, that member; of {@code modalities}, {@code text} if that is all */
    private record Member(int start, int end, JsonToken token, String text) {}

    /** The body is no such request. The message is for the client. */
    public static final class InvalidException extends Exception {
        private static final long serialVersionUID = 1L;

        public InvalidException(String message) {
            super(message, null, false, false);
        }
    }

    private ModelRequest(
            ModelApi api,
            boolean isForm,
            String model,
            byte[] bytes,
            Map<String, Member> members,
            Set<String> parts,
            Set<String> tools,
            Set<String> otherModels) {
        this.api = api;
        this.isForm = isForm;
        this.model = model;
        this.bytes = bytes;
        this.members = members;
        this.parts = parts;
        this.tools = tools;
        this.otherModels = otherModels;
    }

    public static ModelRequest parse(ModelApi api, String path, String contentType, byte[] body)
            throws InvalidException {
        boolean takesFiles = api == ModelApi.IMAGE_EDIT || api == ModelApi.TRANSCRIPTION || api == ModelApi.TRANSLATION;
        Optional<String> boundary = takesFiles ? Multipart.boundary(contentType) : Optional.empty();
        ModelRequest read = new ModelRequest(
                api,
                boundary.isPresent(),
                "",
                body,
                new LinkedHashMap<>(),
                new LinkedHashSet<>(),
                new LinkedHashSet<>(),
                new LinkedHashSet<>());
        if (boundary.isPresent()) {
            read.readForm(boundary.get());
        } else if (takesFiles && MediaType.essence(contentType).startsWith("multipart/")) {
            throw new InvalidException("Content-Type must be multipart/form-data with one plain boundary.");
        } else {
            read.readJson();
        }
        Member member = read.members.get("model");
        String model = api.isGemini()
                ? api.modelIn(path)
                : member == null || member.token != JsonToken.VALUE_STRING ? "" : member.text;
        if (!isModel(model)) {
            throw new InvalidException("The body must have the name of a model in \"model\".");
        }
        return read.with(model, body, read.members);
    }

    /** Whether the text can be the name of a model. It appears in headers and logs. */
    static boolean isModel(String text) {
        return MODEL.matcher(text).matches();
    }

    private ModelRequest with(String otherModel, byte[] otherBytes, Map<String, Member> otherMembers) {
        return new ModelRequest(api, isForm, otherModel, otherBytes, otherMembers, parts, tools, otherModels);
    }

    private void readJson() throws InvalidException {
        try (JsonParser parser = JSON.createParser(ObjectReadContext.empty(), bytes)) {
            boolean isObject = parser.nextToken() == JsonToken.START_OBJECT;
            while (isObject && parser.nextToken() == JsonToken.PROPERTY_NAME) {
                readMember(parser);
            }
            if (!isObject || parser.nextToken() != null) {
                throw new InvalidException("The body must be one JSON object.");
            }
        } catch (JacksonException _) {
            throw new InvalidException("The body must be JSON in UTF-8, with each name once.");
        }
    }

    private void readForm(String boundary) throws InvalidException {
        for (FormFields.Field field : FormFields.read(bytes, boundary)) {
            String name = field.name();
            checkSpelling(name);
            if (DECISIVE.contains(name) && (field.isFile() || members.containsKey(name))) {
                throw new InvalidException("The form must have \"" + name + "\" once, as text.");
            }
            String text = field.isFile() || field.end() - field.start() > MAX_SCALAR
                    ? ""
                    : FormFields.text(bytes, field.start(), field.end());
            JsonToken token = text.matches("\\d+") ? JsonToken.VALUE_NUMBER_INT : JsonToken.VALUE_STRING;
            members.put(name, new Member(field.start(), field.end(), token, text));
        }
    }

    private static void checkSpelling(String name) throws InvalidException {
        if (DECISIVE.contains(name)) {
            return;
        }
        String folded = name.toUpperCase(Locale.ROOT).toLowerCase(Locale.ROOT);
        if (DECISIVE.contains(folded)) {
            throw new InvalidException("\"" + folded + "\" must be written in lower case.");
        }
    }

    private void readMember(JsonParser parser) throws InvalidException {
        String name = parser.currentName();
        if (members.size() == MAX_MEMBERS) {
            throw new InvalidException("The body has more than " + MAX_MEMBERS + " fields.");
        }
        checkSpelling(name);
        JsonToken token = parser.nextToken();
        int start = (int) parser.currentTokenLocation().getByteOffset();
        String text = "";
        if (token.isScalarValue()) {
            text = parser.getStringLength() <= MAX_SCALAR ? parser.getString() : "";
        } else if (api.isGemini() && (GEMINI_CONTENT.contains(name) || name.equals("tools"))) {
            readGeminiParts(parser, name.equals("tools") ? tools : parts, name.equals("tools"));
        } else if (name.equalsIgnoreCase("models") || name.equalsIgnoreCase("fallbacks")) {
            readFallbacks(parser);
        } else if (LISTS.contains(name)) {
            readItems(parser, name.equals("tools") || name.equals("context_management") ? tools : parts);
        } else if (SWITCHES.containsKey(name) && token == JsonToken.START_OBJECT) {
            while (parser.nextToken() == JsonToken.PROPERTY_NAME) {
                boolean wanted = parser.currentName().equals(SWITCHES.get(name));
                text = parser.nextToken().isScalarValue() && wanted ? parser.getString() : text;
                parser.skipChildren();
            }
        } else if (name.equals("modalities") && token == JsonToken.START_ARRAY) {
            for (JsonToken item = parser.nextToken(); item != JsonToken.END_ARRAY; item = parser.nextToken()) {
                text = parser.getString().equals("text") && !text.equals("other") ? "text" : "other";
                parser.skipChildren();
            }
        } else {
            parser.skipChildren();
        }
        members.put(name, new Member(start, (int) parser.currentLocation().getByteOffset(), token, text));
    }

    /** Each is a name, or an object with a {@code model}. Any other form gets the empty name, which only {@code *} allows. */
    private void readFallbacks(JsonParser parser) throws InvalidException {
        if (parser.currentToken() == JsonToken.START_ARRAY) {
            while (parser.nextToken() != JsonToken.END_ARRAY) {
                readFallbacks(parser);
            }
        } else if (parser.currentToken() == JsonToken.START_OBJECT) {
            boolean named = false;
            while (parser.nextToken() == JsonToken.PROPERTY_NAME) {
                boolean isModel = parser.currentName().equalsIgnoreCase("model");
                parser.nextToken();
                if (isModel) {
                    named = true;
                    note(otherModels, parser.getValueAsString(""));
                }
                parser.skipChildren();
            }
            if (!named) {
                note(otherModels, "");
            }
        } else {
            note(otherModels, parser.getValueAsString(""));
        }
    }

    /** Notes the types of the objects in the current value. */
    private void readItems(JsonParser parser, Set<String> kinds) throws InvalidException {
        if (parser.currentToken() == JsonToken.START_ARRAY) {
            while (parser.nextToken() != JsonToken.END_ARRAY) {
                readItems(parser, kinds);
            }
        } else if (parser.currentToken() == JsonToken.START_OBJECT) {
            readItem(parser, kinds);
        }
    }

    @SuppressWarnings("ReferenceEquality") // the set tells tools from messages
    private void readItem(JsonParser parser, Set<String> kinds) throws InvalidException {
        boolean known = false;
        while (parser.nextToken() == JsonToken.PROPERTY_NAME) {
            String name = parser.currentName().toLowerCase(Locale.ROOT);
            boolean present = parser.nextToken() != JsonToken.VALUE_NULL;
            known |= present && OF_ITEM.contains(name);
            if (present && name.equals("type")) {
                note(kinds, parser.getString());
            } else if (present && name.equals("model") && kinds == tools) {
                note(otherModels, parser.getValueAsString(""));
            } else if (name.equals("images") && parser.isExpectedStartArrayToken()) {
                while (parser.nextToken() != JsonToken.END_ARRAY) {
                    note(kinds, name);
                    parser.skipChildren();
                }
            } else if (present && (name.equals("audio") || name.equals("images") || name.endsWith("_url"))) {
                note(kinds, name);
            }
            if (PARTS.contains(name)) {
                readItems(parser, kinds);
            } else if (name.equals("tool") && api == ModelApi.MESSAGES) {
                // A block that adds a tool names one of the request's, or defines another.
                readItems(parser, tools);
            } else {
                parser.skipChildren();
            }
        }
        if (!known) {
            note(kinds, "item_reference");
        }
    }

    /** Gemini's parts and tools have no {@code type}. The names of their members say what they are. */
    private static void readGeminiParts(JsonParser parser, Set<String> kinds, boolean isPart) throws InvalidException {
        if (parser.currentToken() == JsonToken.START_ARRAY) {
            while (parser.nextToken() != JsonToken.END_ARRAY) {
                readGeminiParts(parser, kinds, isPart);
            }
        } else if (parser.currentToken() == JsonToken.START_OBJECT) {
            while (parser.nextToken() == JsonToken.PROPERTY_NAME) {
                String name = parser.currentName();
                if (parser.nextToken() != JsonToken.VALUE_NULL && isPart) {
                    note(kinds, name);
                }
                if (name.equals("parts") || name.equals("functionResponse") || name.equals("function_response")) {
                    readGeminiParts(parser, kinds, name.equals("parts"));
                } else {
                    parser.skipChildren();
                }
            }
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

    public ModelApi api() {
        return api;
    }

    public String model() {
        return model;
    }

    public boolean isStream() {
        return api == ModelApi.GEMINI_STREAM
                || text("stream").equals("true")
                || text("stream_format").equals("sse");
    }

    /** The value of a member of a JSON body; missing if it is null. */
    public JsonNode json(String field) throws InvalidException {
        Member member = members.get(field);
        if (member == null || member.token == JsonToken.VALUE_NULL || isForm) {
            return MissingNode.getInstance();
        }
        if (member.end - member.start > MAX_TREE_BYTES) {
            throw new InvalidException("\"" + field + "\" must have at most 256 KiB.");
        }
        try {
            return DataFormat.JSON.mapper().readTree(bytes, member.start, member.end - member.start);
        } catch (JacksonException _) {
            throw new InvalidException("\"" + field + "\" is not valid JSON.");
        }
    }

    /** The names of the members that are not null. */
    public List<String> fields() {
        List<String> fields = new ArrayList<>(members.keySet());
        fields.removeIf(field -> !has(field));
        return fields;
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
                || member.text.isEmpty()
                || member.text.length() > MAX_DIGITS
                || member.text.charAt(0) < '1') {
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

    /** The further models that the provider may run: fallbacks, and those of tools such as an advisor. */
    Set<String> otherModels() {
        return Collections.unmodifiableSet(otherModels);
    }

    public boolean asksForUsage() {
        return text("stream_options").equals("true");
    }

    public ModelRequest withModel(String other) {
        if (other.equals(model) || api.isGemini()) {
            return with(other, bytes, members);
        }
        String written = isForm ? other : DataFormat.JSON.text(other);
        ModelRequest changed = with("model", written, JsonToken.VALUE_STRING, other);
        return with(other, changed.bytes, changed.members);
    }

    public ModelRequest withObject(String field, JsonNode value) {
        return with(field, value.toString(), JsonToken.START_OBJECT, "");
    }

    public ModelRequest withNumber(String field, long number) {
        return with(field, Long.toString(number), JsonToken.VALUE_NUMBER_INT, Long.toString(number));
    }

    /** Keeps the other options of the stream, except spellings that a lenient server could take for this one. */
    public ModelRequest withUsage() throws InvalidException {
        ObjectNode options = JsonNodeFactory.instance.objectNode();
        for (Map.Entry<String, JsonNode> option : json("stream_options").properties()) {
            if (!option.getKey().equalsIgnoreCase("include_usage")) {
                options.set(option.getKey(), option.getValue());
            }
        }
        return with("stream_options", options.put("include_usage", true).toString(), JsonToken.START_OBJECT, "true");
    }

    /** Writes spaces over a member and its comma, so that the others keep their positions. The field must not be the only one. */
    public ModelRequest without(String field) {
        Member old = members.get(field);
        if (old == null) {
            return this;
        }
        int previousEnd = 0;
        for (Member member : members.values()) {
            previousEnd = member.end <= old.start ? Math.max(previousEnd, member.end) : previousEnd;
        }
        boolean isFirst = previousEnd == 0;
        byte[] changed = bytes.clone();
        Arrays.fill(
                changed, isFirst ? after('{', 0) : previousEnd, isFirst ? after(',', old.end) : old.end, (byte) ' ');
        Map<String, Member> kept = new LinkedHashMap<>(members);
        kept.remove(field);
        return with(model, changed, kept);
    }

    private int after(char wanted, int from) {
        int at = from;
        while (bytes[at] != wanted) {
            at++;
        }
        return at + 1;
    }

    /** A new member follows {@code model}, or else the first one. */
    private ModelRequest with(String field, String json, JsonToken token, String text) {
        Member old = members.get(field);
        Member before =
                members.getOrDefault("model", members.values().iterator().next());
        int from = old == null ? before.end : old.start;
        int to = old == null ? from : old.end;
        String name = old == null ? ",\"" + field + "\":" : "";
        byte[] inserted = (name + json).getBytes(StandardCharsets.UTF_8);
        int shift = inserted.length - (to - from);
        byte[] changed = Arrays.copyOf(bytes, bytes.length + shift);
        System.arraycopy(inserted, 0, changed, from, inserted.length);
        System.arraycopy(bytes, to, changed, to + shift, bytes.length - to);
        Map<String, Member> moved = new LinkedHashMap<>(members);
        moved.replaceAll((_, member) -> member.start < to
                ? member
                : new Member(member.start + shift, member.end + shift, member.token, member.text));
        moved.put(field, new Member(from + name.length(), from + inserted.length, token, text));
        return with(model, changed, moved);
    }
}
