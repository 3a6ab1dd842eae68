package io.weir.node.auth.signature.decide;

import io.weir.protocol.http.value.StructuredField.Bare;
import io.weir.protocol.http.value.StructuredField.Item;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A signed part of a request (RFC 9421 §2): a derived component or a header.
 *
 * @param name lower case; derived ones start with {@code @}
 * @param form how a header value is serialized
 * @param key the dictionary member ({@link Form#KEY}) or query parameter name; otherwise empty
 * @param identifier as in the signature base
 */
record SignatureComponent(String name, Form form, String key, String identifier) {
    private static final Set<String> DERIVED =
            Set.of("@method", "@target-uri", "@authority", "@scheme", "@request-target", "@path", "@query");

    /** How a header value is serialized (§2.1). */
    enum Form {
        /** Its lines, joined. */
        PLAIN,
        /** {@code sf}: reserialized as a structured field. */
        STRICT,
        /** {@code key}: one member of a dictionary. */
        KEY,
        /** {@code bs}: each line as bytes. */
        BYTES
    }

    /**
     * Null if it cannot be verified here: {@code @status} and {@code req} apply to responses, and {@code tr} to
     * trailers, which arrive after the decision.
     */
    static @Nullable SignatureComponent of(Item item) {
        if (!item.bare().isString()) {
            return null;
        }
        String name = item.bare().string();
        if (name.startsWith("@")) {
            return derived(name, item);
        }
        return isField(name) ? field(name, item) : null;
    }

    private static @Nullable SignatureComponent derived(String name, Item item) {
        Map<String, Bare> parameters = item.parameters();
        if (name.equals("@query-param")) {
            Bare parameter = parameters.get("name");
            return parameters.size() == 1 && parameter != null && parameter.isString()
                    ? new SignatureComponent(name, Form.PLAIN, parameter.string(), item.serialized())
                    : null;
        }
        return DERIVED.contains(name) && parameters.isEmpty()
                ? new SignatureComponent(name, Form.PLAIN, "", item.serialized())
                : null;
    }

    private static boolean isField(String name) {
        for (int i = 0; i < name.length(); i++) {
            char c = name.charAt(i);
            boolean alphanumeric = c >= 'a' && c <= 'z' || c >= '0' && c <= '9';
            if (!alphanumeric && "!#$%&'*+-.^_`|~".indexOf(c) < 0) {
                return false;
            }
        }
        return !name.isEmpty();
    }

    private static @Nullable SignatureComponent field(String name, Item item) {
        Form form = Form.PLAIN;
        String key = "";
        for (Map.Entry<String, Bare> parameter : item.parameters().entrySet()) {
            Form asked = form(parameter.getKey(), parameter.getValue());
            // "sf" is redundant with "key"; "bs" is incompatible with both (§2.1.3).
            boolean together = asked == Form.KEY && form == Form.STRICT || asked == Form.STRICT && form == Form.KEY;
            if (asked == null || form != Form.PLAIN && !together) {
                return null;
            }
            form = form == Form.KEY ? Form.KEY : asked;
            key = asked == Form.KEY ? parameter.getValue().string() : key;
        }
        return new SignatureComponent(name, form, key, item.serialized());
    }

    private static @Nullable Form form(String parameter, Bare value) {
        return switch (parameter) {
            case "sf" -> value.isTrue() ? Form.STRICT : null;
            case "bs" -> value.isTrue() ? Form.BYTES : null;
            case "key" -> value.isString() ? Form.KEY : null;
            default -> null;
        };
    }

    /** Whether the signature protects the whole value. For digests, one supported member suffices. */
    boolean isWhole() {
        return form == Form.KEY
                ? name.equals("content-digest") && ContentDigest.isKnown(key)
                : !name.equals("@query-param");
    }
}
