package io.weir.config.parse;

import io.weir.config.model.Consumer;
import io.weir.config.model.SecretRef;
import io.weir.config.model.SignatureAlgorithm;
import io.weir.config.parse.ConfigLocation.ConfigPath;
import io.weir.config.parse.ParseResult.InvalidTextException;
import io.weir.protocol.json.DataFormat;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** One consumer as JSON, with the fields of the configuration. Its row in the log is what {@link #write} returns, {@link #withId}. */
public final class ConsumerJson {
    private static final TypeReference<Map<String, Object>> METADATA = new TypeReference<>() {};

    /** The id is the first field of a row, so that it is added and removed without parsing. */
    private static final byte[] ID_START = "{\"id\":\"".getBytes(StandardCharsets.US_ASCII);

    /** Where the comma after the id is. */
    private static final int ID_END = ID_START.length + Consumer.ID_LENGTH + 1;

    private ConsumerJson() {}

    /** The row for this JSON. */
    public static byte[] withId(byte[] json, String id) {
        return id.isEmpty()
                ? json
                : ByteBuffer.allocate(ID_END + json.length)
                        .put(ID_START)
                        .put((id + "\",").getBytes(StandardCharsets.US_ASCII))
                        .put(json, 1, json.length - 1)
                        .array();
    }

    /** The JSON of a row, as the admin API shows it. */
    public static byte[] withoutId(byte[] row) {
        if (!hasId(row)) {
            return row;
        }
        byte[] json = Arrays.copyOfRange(row, ID_END, row.length);
        json[0] = '{';
        return json;
    }

    /** Empty if the row has none. */
    public static String id(byte[] row) {
        return hasId(row) ? new String(row, ID_START.length, Consumer.ID_LENGTH, StandardCharsets.US_ASCII) : "";
    }

    private static boolean hasId(byte[] row) {
        return row.length > ID_END && Arrays.equals(row, 0, ID_START.length, ID_START, 0, ID_START.length);
    }

    /** @throws InvalidTextException if it is no JSON */
    public static SyntaxNode syntax(String text) {
        Mistakes mistakes = new Mistakes("consumer");
        try {
            SyntaxNode tree = JsonTree.read(text, mistakes);
            if (mistakes.isEmpty()) {
                return tree;
            }
        } catch (SyntaxNode.SyntaxException e) {
            // The parser's message quotes the text, which may be a key.
            mistakes.add(e.at(), "", "is not valid JSON", "one JSON object");
        }
        throw new InvalidTextException(mistakes.sorted());
    }

    /** @throws InvalidTextException with all that the configuration would reject */
    public static Consumer check(SyntaxNode tree) {
        ReadContext reading = ReadContext.of("consumer");
        Consumer consumer = ConsumerReader.read(
                MappingReader.of(reading, tree, ConfigPath.ROOT, "{ name: NAME, api-keys: [{ sha256: HEX }] }"));
        if (!reading.mistakes().isEmpty()) {
            throw new InvalidTextException(reading.mistakes().sorted());
        }
        return consumer;
    }

    static Map<String, Object> metadata(String json) {
        return DataFormat.JSON.mapper().readValue(json, METADATA);
    }

    /** Without its id and the fields that have their default. Equal consumers have equal bytes. */
    public static byte[] write(Consumer consumer) {
        ObjectNode json = JsonNodeFactory.instance.objectNode().put("name", consumer.name());
        consumer.externalId().ifPresent(id -> json.put("external-id", id));
        if (consumer.disabled()) {
            json.put("disabled", true);
        }
        consumer.plan().ifPresent(plan -> json.put("plan", plan));
        consumer.groups().forEach(group -> json.withArrayProperty("groups").add(group));
        for (Consumer.ApiKey key : consumer.apiKeys()) {
            ObjectNode item = json.withArrayProperty("api-keys").addObject().put("sha256", key.sha256());
            key.name().ifPresent(name -> item.put("name", name));
            writeTerms(item, key.notBefore(), key.expires(), key.scopes());
        }
        consumer.basic()
                .ifPresent(basic -> json.putObject("basic")
                        .put("username", basic.username())
                        .put("password", basic.password()));
        consumer.tokens()
                .forEach(token -> json.withArrayProperty("jwt")
                        .addObject()
                        .put("issuer", token.issuer())
                        .put("subject", token.subject()));
        consumer.certificates()
                .forEach(name -> json.withArrayProperty("certificates").add(name));
        for (Consumer.SignatureKey key : consumer.signatureKeys()) {
            ObjectNode item = json.withArrayProperty("signature-keys")
                    .addObject()
                    .put("id", key.id())
                    .put("algorithm", key.algorithm().word())
                    .put("public-key", key.material().name());
            writeTerms(item, key.notBefore(), key.expires(), key.scopes());
        }
        if (!consumer.metadata().isEmpty()) {
            json.putPOJO("metadata", consumer.metadata());
        }
        return DataFormat.JSON.text(json).getBytes(StandardCharsets.UTF_8);
    }

    private static void writeTerms(
            ObjectNode key, Optional<Instant> notBefore, Optional<Instant> expires, List<String> scopes) {
        notBefore.ifPresent(time -> key.put("not-before", time.toString()));
        expires.ifPresent(time -> key.put("expires", time.toString()));
        scopes.forEach(scope -> key.withArrayProperty("scopes").add(scope));
    }

    /** Reads a row, or what {@link #write} returns. It checks nothing, because requests wait for it. */
    public static Consumer read(byte[] written) {
        JsonNode json;
        json = DataFormat.JSON.decodeTree(written);
        JsonNode metadata = json.get("metadata");
        return new Consumer(
                json.path("name").asString(""),
                list(json, "groups", each -> each.asString("")),
                text(json, "plan"),
                list(json, "api-keys", ConsumerJson::apiKey),
                Optional.ofNullable(json.get("basic"))
                        .map(basic -> new Consumer.Basic(
                                basic.path("username").asString(""),
                                basic.path("password").asString(""))),
                list(
                        json,
                        "jwt",
                        token -> new Consumer.TokenSubject(
                                token.path("issuer").asString(""),
                                token.path("subject").asString(""))),
                list(json, "certificates", each -> each.asString("")),
                list(json, "signature-keys", ConsumerJson::signatureKey),
                text(json, "external-id"),
                json.path("disabled").asBoolean(false),
                metadata == null ? Map.of() : DataFormat.JSON.mapper().convertValue(metadata, METADATA),
                json.path("id").asString(""));
    }

    private static Consumer.ApiKey apiKey(JsonNode key) {
        return new Consumer.ApiKey(
                key.path("sha256").asString(""),
                text(key, "name"),
                text(key, "not-before").map(Instant::parse),
                text(key, "expires").map(Instant::parse),
                list(key, "scopes", each -> each.asString("")));
    }

    private static Consumer.SignatureKey signatureKey(JsonNode key) {
        return new Consumer.SignatureKey(
                key.path("id").asString(""),
                SignatureAlgorithm.of(key.path("algorithm").asString("")).orElseThrow(),
                new SecretRef(SecretRef.Kind.TEXT, key.path("public-key").asString("")),
                text(key, "not-before").map(Instant::parse),
                text(key, "expires").map(Instant::parse),
                list(key, "scopes", each -> each.asString("")));
    }

    private static Optional<String> text(JsonNode object, String field) {
        return Optional.ofNullable(object.path(field).stringValue(null));
    }

    private static <T> List<T> list(JsonNode object, String field, Function<JsonNode, T> read) {
        JsonNode items = object.path(field);
        if (items.size() <= 1) {
            return items.isEmpty() ? List.of() : List.of(read.apply(items.get(0)));
        }
        List<T> all = new ArrayList<>(items.size());
        items.forEach(item -> all.add(read.apply(item)));
        return all;
    }
}
