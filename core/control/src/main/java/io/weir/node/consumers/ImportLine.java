package io.weir.node.consumers;

import io.weir.config.model.Consumer;
import io.weir.config.parse.ConfigText;
import io.weir.config.parse.ConsumerJson;
import io.weir.config.parse.SyntaxNode;
import io.weir.config.parse.SyntaxNode.Scalar;
import io.weir.config.parse.SyntaxNodes;
import io.weir.node.consumers.UniqueValue.Kind;
import io.weir.protocol.hash.Sha256;
import io.weir.protocol.http.value.Unicode;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** What one line of an import states. Pure. */
record ImportLine(SyntaxNode tree) {
    private static final SyntaxNode EMPTY = SyntaxNodes.mapping(Map.of());
    private static final Pattern SHA256 = Pattern.compile("\\b\\p{XDigit}{64}\\b");
    private static final Pattern NUMBER = Pattern.compile("-?(0|[1-9]\\d{0,17})(\\.\\d{1,17})?");

    enum Mode {
        /** The line is the whole consumer. */
        REPLACE,
        /** A merge patch (RFC 7396). Unlike there, a key in a list is a patch of that key too. */
        MERGE,
        /** The same from a file without types: a text does not replace a number or a boolean of the metadata that it can spell. */
        MERGE_TEXT
    }

    /** @throws io.weir.config.parse.ParseResult.InvalidTextException if it is no JSON */
    static ImportLine of(byte[] utf8) {
        return new ImportLine(ConsumerJson.syntax(ConfigText.stripBom(new String(utf8, StandardCharsets.UTF_8))));
    }

    /** Not checked. */
    String name() {
        return Unicode.normalize(text(tree, "name"));
    }

    String plan() {
        return text(tree, "plan");
    }

    private static String text(SyntaxNode object, String field) {
        return SyntaxNodes.text(SyntaxNodes.field(object, field));
    }

    private static List<SyntaxNode> items(SyntaxNode object, String field) {
        return SyntaxNodes.items(SyntaxNodes.field(object, field));
    }

    /**
     * The consumer after this line; not checked.
     *
     * @param json the consumer before it; empty if there is none
     * @param owners finds the consumer from which a key moves, with its name, scopes and times
     */
    SyntaxNode applyTo(byte[] json, Mode mode, Function<UniqueValue, Optional<Consumer>> owners) {
        if (mode == Mode.REPLACE || !(tree instanceof SyntaxNode.Mapping)) {
            return tree;
        }
        SyntaxNode before = json.length == 0 ? EMPTY : of(json).tree;
        Map<String, SyntaxNode> patch = SyntaxNodes.fields(tree);
        for (KeyList list : KeyList.values()) {
            if (patch.get(list.field) instanceof SyntaxNode.Sequence keys) {
                patch.put(
                        list.field,
                        SyntaxNodes.list(keys.items().stream()
                                .map(key -> SyntaxNodes.merge(list.known(key, before, owners), key))
                                .toList()));
            }
        }
        if (mode == Mode.MERGE_TEXT && patch.get("metadata") instanceof SyntaxNode.Mapping metadata) {
            Map<String, SyntaxNode> entries = SyntaxNodes.fields(metadata);
            entries.replaceAll(
                    (name, value) -> typedLike(SyntaxNodes.field(SyntaxNodes.field(before, "metadata"), name), value));
            patch.put("metadata", SyntaxNodes.mapping(entries));
        }
        return SyntaxNodes.merge(before, SyntaxNodes.mapping(patch));
    }

    private static SyntaxNode typedLike(SyntaxNode before, SyntaxNode value) {
        if (before instanceof Scalar old && value instanceof Scalar cell && cell.form() == Scalar.Form.TEXT) {
            String text = cell.text().toLowerCase(Locale.ROOT);
            if (old.form() == Scalar.Form.NUMBER && NUMBER.matcher(text).matches()
                    || old.form() == Scalar.Form.TRUTH && (text.equals("true") || text.equals("false"))) {
                return new Scalar(cell.at(), text, old.form());
            }
        }
        return value;
    }

    /** The lists whose items have fields besides those that identify them. */
    private enum KeyList {
        API_KEYS("api-keys"),
        SIGNATURE_KEYS("signature-keys");

        final String field;

        KeyList(String field) {
            this.field = field;
        }

        /** The stored key that this one stands for, or an empty mapping. */
        SyntaxNode known(SyntaxNode key, SyntaxNode before, Function<UniqueValue, Optional<Consumer>> owners) {
            return find(key, before)
                    .or(() ->
                            value(key).flatMap(owners).flatMap(owner -> find(key, of(ConsumerJson.write(owner)).tree)))
                    .orElse(EMPTY);
        }

        private Optional<SyntaxNode> find(SyntaxNode key, SyntaxNode consumer) {
            List<SyntaxNode> same = new ArrayList<>(items(consumer, field));
            same.removeIf(stored -> !isSame(key, stored));
            return same.size() == 1 ? Optional.of(same.getFirst()) : Optional.empty();
        }

        /** During a rotation, two signature keys have the same id. */
        private boolean isSame(SyntaxNode key, SyntaxNode stored) {
            if (this == API_KEYS) {
                return text(key, "sha256").equalsIgnoreCase(text(stored, "sha256"));
            }
            String pem = text(key, "public-key").replaceAll("\\s", "");
            return text(key, "id").equals(text(stored, "id"))
                    && (pem.isEmpty() || pem.equals(text(stored, "public-key").replaceAll("\\s", "")));
        }

        private Optional<UniqueValue> value(SyntaxNode key) {
            return this == API_KEYS
                    ? Optional.of(text(key, "sha256"))
                            .filter(hash -> hash.length() == 2 * Sha256.LENGTH
                                    && hash.chars().allMatch(HexFormat::isHexDigit))
                            .map(ImportLine::apiKey)
                    : Optional.of(new UniqueValue(Kind.SIGNATURE_KEY, text(key, "id")));
        }
    }

    private static UniqueValue apiKey(String sha256) {
        return new UniqueValue(Kind.API_KEY, sha256.toLowerCase(Locale.ROOT));
    }

    /** The API keys in a line that need not be JSON. */
    static Stream<UniqueValue> hashes(byte[] line) {
        return SHA256.matcher(new String(line, StandardCharsets.ISO_8859_1))
                .results()
                .map(found -> apiKey(found.group()));
    }

    /** Whether the consumer has no value of this kind afterwards, except those in {@link #values}. */
    boolean replaces(Kind kind, Mode mode) {
        if (mode == Mode.REPLACE) {
            return true;
        }
        SyntaxNode basic = SyntaxNodes.field(tree, "basic");
        return switch (kind) {
            case API_KEY -> has(tree, "api-keys");
            case USER -> has(tree, "basic") && (SyntaxNodes.isNull(basic) || has(basic, "username"));
            case SUBJECT -> has(tree, "jwt");
            case CERTIFICATE -> has(tree, "certificates");
            case SIGNATURE_KEY -> has(tree, "signature-keys");
            case EXTERNAL_ID -> has(tree, "external-id");
        };
    }

    private static boolean has(SyntaxNode object, String field) {
        return object instanceof SyntaxNode.Mapping mapping && mapping.entries().containsKey(field);
    }

    /** The unique values that it states. It need not be valid. */
    Set<UniqueValue> values() {
        Set<UniqueValue> all = new HashSet<>();
        items(tree, "api-keys").forEach(key -> KeyList.API_KEYS.value(key).ifPresent(all::add));
        all.add(new UniqueValue(Kind.EXTERNAL_ID, Unicode.normalize(text(tree, "external-id"))));
        if (SyntaxNodes.field(tree, "basic") instanceof SyntaxNode.Mapping basic) {
            String user = Unicode.normalize(text(basic, "username"));
            all.add(new UniqueValue(Kind.USER, user.isEmpty() ? name() : user));
        }
        items(tree, "jwt")
                .forEach(one ->
                        all.add(UniqueValue.subject(text(one, "issuer"), Unicode.normalize(text(one, "subject")))));
        items(tree, "certificates")
                .forEach(one -> all.add(UniqueValue.certificate(Unicode.normalize(SyntaxNodes.text(one)))));
        items(tree, "signature-keys").forEach(one -> all.add(new UniqueValue(Kind.SIGNATURE_KEY, text(one, "id"))));
        all.removeIf(value -> value.value().isEmpty());
        return all;
    }
}
