package io.weir.node.decide.signature;

import io.weir.protocol.http.value.StructuredField;
import io.weir.protocol.http.value.StructuredField.Bare;
import io.weir.protocol.http.value.StructuredField.InnerList;
import io.weir.protocol.http.value.StructuredField.Item;
import io.weir.protocol.http.value.StructuredField.Kind;
import io.weir.protocol.http.value.StructuredField.Member;
import io.weir.protocol.http.value.StructuredField.Rules;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A parsed, unverified signature and its parameters (RFC 9421 §4).
 *
 * @param created Unix seconds
 * @param expires Unix seconds; {@link #NEVER} if absent
 * @param nonce empty if absent
 * @param algorithm {@code alg}; empty if absent
 * @param parameters {@code @signature-params} as in the signature base
 */
public record SignatureInput(
        String label,
        List<Component> components,
        long created,
        long expires,
        String nonce,
        String algorithm,
        String keyId,
        String tag,
        String parameters,
        byte[] signature) {
    /** The size limit for {@code Signature-Input} and {@code Signature}, in bytes. */
    public static final int MAX_LENGTH = 8 * 1024;

    public static final long NEVER = Long.MAX_VALUE;

    private static final int MAX_SIGNATURES = 8;
    private static final int MAX_COMPONENTS = 64;

    public SignatureInput {
        components = List.copyOf(components);
    }

    /** The result of parsing the two headers. */
    public sealed interface Reading {
        /** No signature matches the policy. */
        record None() implements Reading {}

        record Malformed() implements Reading {}

        /** @param found in their order, at least one */
        record Some(List<SignatureInput> found) implements Reading {}
    }

    /**
     * Parses the matching signatures.
     *
     * @param inputs the {@code Signature-Input} value
     * @param signatures the {@code Signature} value
     * @param label the required label; empty for any
     * @param tag the required tag; empty for any
     */
    public static Reading read(String inputs, String signatures, String label, String tag) {
        if (inputs.length() > MAX_LENGTH || signatures.length() > MAX_LENGTH) {
            return new Reading.Malformed();
        }
        Map<String, Member> said = StructuredField.dictionary(inputs, Rules.UNIQUE_KEYS);
        Map<String, Member> made = StructuredField.dictionary(signatures, Rules.UNIQUE_KEYS);
        if (said == null || made == null || said.size() > MAX_SIGNATURES || made.size() > MAX_SIGNATURES) {
            return new Reading.Malformed();
        }
        List<SignatureInput> found = new ArrayList<>(1);
        for (Map.Entry<String, Member> entry : said.entrySet()) {
            if (isMeant(entry.getKey(), entry.getValue(), label, tag)) {
                SignatureInput one = of(entry.getKey(), entry.getValue(), made.get(entry.getKey()));
                if (one == null) {
                    return new Reading.Malformed();
                }
                found.add(one);
            }
        }
        return found.isEmpty() ? new Reading.None() : new Reading.Some(found);
    }

    private static boolean isMeant(String found, Member member, String label, String tag) {
        Bare said = member.parameters().get("tag");
        boolean tagged = tag.isEmpty()
                || said != null && said.isString() && said.string().equals(tag);
        return tagged && (label.isEmpty() || label.equals(found));
    }

    private static @Nullable SignatureInput of(String label, Member input, @Nullable Member signature) {
        if (!(input instanceof InnerList list)
                || !(signature instanceof Item made)
                || !made.bare().isBytes()
                || !made.parameters().isEmpty()
                || list.items().size() > MAX_COMPONENTS) {
            return null;
        }
        List<Component> components = components(list);
        Map<String, Bare> parameters = list.parameters();
        Bare created = parameters.get("created");
        Bare expires = parameters.get("expires");
        if (components == null
                || created == null
                || created.kind() != Kind.INTEGER
                || expires != null && expires.kind() != Kind.INTEGER
                || !areStrings(parameters, "nonce", "alg", "keyid", "tag")) {
            return null;
        }
        return new SignatureInput(
                label,
                components,
                created.integer(),
                expires == null ? NEVER : expires.integer(),
                string(parameters, "nonce"),
                string(parameters, "alg"),
                string(parameters, "keyid"),
                string(parameters, "tag"),
                list.written(),
                made.bare().bytes());
    }

    /** Null if a component is duplicated (§2) or cannot be verified. */
    private static @Nullable List<Component> components(InnerList list) {
        List<Component> components = new ArrayList<>(list.items().size());
        Set<String> seen = new HashSet<>();
        for (Item item : list.items()) {
            Component component = Component.of(item);
            if (component == null || !seen.add(component.identifier())) {
                return null;
            }
            components.add(component);
        }
        return components;
    }

    private static boolean areStrings(Map<String, Bare> parameters, String... names) {
        for (String name : names) {
            Bare value = parameters.get(name);
            if (value != null && !value.isString()) {
                return false;
            }
        }
        return true;
    }

    private static String string(Map<String, Bare> parameters, String name) {
        Bare value = parameters.get(name);
        return value == null ? "" : value.string();
    }

    /** Whether any part of {@code name} is covered. */
    public boolean mentions(String name) {
        return components.stream().anyMatch(component -> component.name().equals(name));
    }

    /** Whether {@code name} is covered as a whole. */
    public boolean covers(String name) {
        for (Component component : components) {
            if (component.name().equals(name) && component.isWhole()) {
                return true;
            }
        }
        return false;
    }

    /** Omits the signature. */
    @Override
    public String toString() {
        return "the signature " + label;
    }
}
