package io.weir.node.auth.signature.decide;

import io.weir.protocol.http.value.StructuredField;
import io.weir.protocol.http.value.StructuredField.Bare;
import io.weir.protocol.http.value.StructuredField.InnerList;
import io.weir.protocol.http.value.StructuredField.Item;
import io.weir.protocol.http.value.StructuredField.Kind;
import io.weir.protocol.http.value.StructuredField.Member;
import io.weir.protocol.http.value.StructuredField.Rules;
import java.nio.charset.StandardCharsets;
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
        List<SignatureComponent> components,
        long created,
        long expires,
        String nonce,
        String algorithm,
        String keyId,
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
    public sealed interface ParseOutcome {
        /** No signature matches the policy. */
        record None() implements ParseOutcome {}

        record Malformed() implements ParseOutcome {}

        /** @param found in their order, at least one */
        record Some(List<SignatureInput> found) implements ParseOutcome {}
    }

    /**
     * Parses the matching signatures.
     *
     * @param inputs the {@code Signature-Input} value
     * @param signatures the {@code Signature} value
     * @param label the required label; empty for any
     * @param tag the required tag; empty for any
     */
    public static ParseOutcome read(String inputs, String signatures, String label, String tag) {
        if (inputs.length() > MAX_LENGTH || signatures.length() > MAX_LENGTH) {
            return new ParseOutcome.Malformed();
        }
        Map<String, Member> said = StructuredField.dictionary(inputs, Rules.UNIQUE_KEYS);
        Map<String, Member> made = StructuredField.dictionary(signatures, Rules.UNIQUE_KEYS);
        if (said == null || made == null || said.size() > MAX_SIGNATURES || made.size() > MAX_SIGNATURES) {
            return new ParseOutcome.Malformed();
        }
        List<SignatureInput> found = new ArrayList<>(1);
        for (Map.Entry<String, Member> entry : said.entrySet()) {
            if (isMeant(entry.getKey(), entry.getValue(), label, tag)) {
                SignatureInput one = of(entry.getKey(), entry.getValue(), made.get(entry.getKey()));
                if (one == null) {
                    return new ParseOutcome.Malformed();
                }
                found.add(one);
            }
        }
        return found.isEmpty() ? new ParseOutcome.None() : new ParseOutcome.Some(found);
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
        List<SignatureComponent> components = components(list);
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
                list.serialized(),
                made.bare().bytes());
    }

    /** Null if a component is duplicated (§2) or cannot be verified. */
    private static @Nullable List<SignatureComponent> components(InnerList list) {
        List<SignatureComponent> components = new ArrayList<>(list.items().size());
        Set<String> seen = new HashSet<>();
        for (Item item : list.items()) {
            SignatureComponent component = SignatureComponent.of(item);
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
        for (SignatureComponent component : components) {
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

    /** Builds the signature base (RFC 9421 §2.5). */
    public static final class SignatureBase {
        private SignatureBase() {}

        /** The signature base (RFC 9421 §2.5); null if the request lacks a covered component. */
        public static byte @Nullable [] of(SignatureInput input, SignedRequest request) {
            StringBuilder base = new StringBuilder(512);
            for (SignatureComponent component : input.components()) {
                String value = request.value(component);
                if (value == null) {
                    return null;
                }
                base.append(component.identifier()).append(": ").append(value).append('\n');
            }
            base.append("\"@signature-params\": ").append(input.parameters());
            return base.toString().getBytes(StandardCharsets.ISO_8859_1);
        }
    }

    /**
     * Coverage and time requirements for signatures.
     *
     * @param components required components; {@code content-digest} only with a body
     * @param maxAgeSeconds since {@code created}
     */
    public record SignatureRequirements(
            List<String> components, long maxAgeSeconds, long leewaySeconds, boolean needsNonce) {

        /** Checks the requirements without verifying the signature. */
        public boolean accept(SignatureInput input, SignedRequest request, long nowSeconds) {
            return isTimely(input, nowSeconds)
                    && !(needsNonce && input.nonce().isEmpty())
                    && components.stream().allMatch(component -> isCovered(component, input, request));
        }

        private boolean isTimely(SignatureInput input, long nowSeconds) {
            return input.created() >= 0
                    && input.created() <= nowSeconds + leewaySeconds
                    && nowSeconds <= input.created() + maxAgeSeconds + leewaySeconds
                    && (input.expires() == SignatureInput.NEVER || nowSeconds < input.expires() + leewaySeconds);
        }

        /** Equivalent coverage counts: the whole target covers its parts, and all parts cover the whole. */
        private static boolean isCovered(String component, SignatureInput input, SignedRequest request) {
            if (input.covers(component)) {
                return true;
            }
            return switch (component) {
                case "content-digest" -> !request.hasBody();
                case "@target-uri" ->
                    input.covers("@authority")
                            && isCovered("@path", input, request)
                            && isCovered("@query", input, request);
                case "@path" -> input.covers("@request-target") || input.covers("@target-uri");
                case "@query" ->
                    input.covers("@request-target")
                            || input.covers("@target-uri")
                            || !request.head().hasQuery();
                case "@request-target" ->
                    input.covers("@target-uri") || input.covers("@path") && isCovered("@query", input, request);
                case "@authority", "@scheme" -> input.covers("@target-uri");
                default -> false;
            };
        }
    }
}
