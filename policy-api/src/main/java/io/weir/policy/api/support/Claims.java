package io.weir.policy.api.support;

import io.weir.protocol.http.value.Unicode;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Reads token claims (RFC 7519 §4) as JSON values: strings, numbers, booleans, lists and maps. */
public final class Claims {
    /** See {@link #verified}. */
    public static final String UNVERIFIED_EMAIL = "unverified_email";

    private static final String EMAIL = "email";
    private static final double LATEST = 1e15;
    /** Beyond this an exponent is kept: 1e999999999 would fill the heap. */
    private static final int MAX_PLAIN_SCALE = 40;

    private static final String ELSEWHERE = "_claim_names";

    private Claims() {}

    /**
     * The claim by name or nested path, such as {@code realm_access.roles}; null if absent. The names in a path may have
     * dots themselves, as in {@code kubernetes.io.namespace}. The whole name is tried first, then the shortest outer name.
     */
    public static @Nullable Object at(Map<String, Object> claims, String name) {
        Object value = claims.get(name);
        for (int dot = name.indexOf('.'); value == null && dot >= 0; dot = name.indexOf('.', dot + 1)) {
            if (claims.get(name.substring(0, dot)) instanceof Map<?, ?> nested) {
                value = at(asClaims(nested), name.substring(dot + 1));
            }
        }
        return value;
    }

    @SuppressWarnings("unchecked") // JSON object keys are strings
    private static Map<String, Object> asClaims(Map<?, ?> nested) {
        return (Map<String, Object>) nested;
    }

    /** The claim as a string; empty if absent or not a scalar. */
    public static String text(Map<String, Object> claims, String name) {
        return scalar(at(claims, name));
    }

    /**
     * The claims in which each {@code email} that the issuer has not verified is named {@link #UNVERIFIED_EMAIL}, also in nested objects.
     * Users can often type any address (OpenID Connect Core §5.7). Identities from the tokens of other issuers have such claims.
     *
     * @param trustUnflagged whether an address counts if the issuer does not say whether it is verified
     */
    public static Map<String, Object> verified(Map<String, Object> claims, boolean trustUnflagged) {
        Map<String, Object> result = claims;
        for (Map.Entry<String, Object> claim : claims.entrySet()) {
            String name = claim.getKey();
            Object flag = name.endsWith(EMAIL) ? claims.get(name + "_verified") : null;
            boolean unverified = flag == null
                    ? !trustUnflagged && (name.equals(EMAIL) || name.endsWith("." + EMAIL))
                    : !scalar(flag).equals("true");
            Object value = inner(claim.getValue(), trustUnflagged);
            if (unverified || !Objects.equals(value, claim.getValue())) {
                result = new LinkedHashMap<>(result);
                result.remove(name);
                result.put(
                        unverified ? name.substring(0, name.length() - EMAIL.length()) + UNVERIFIED_EMAIL : name,
                        value);
            }
        }
        return result;
    }

    private static Object inner(Object value, boolean trustUnflagged) {
        if (value instanceof List<?> items && items.stream().anyMatch(Map.class::isInstance)) {
            return items.stream().map(item -> inner(item, trustUnflagged)).toList();
        }
        return value instanceof Map<?, ?> nested ? verified(asClaims(nested), trustUnflagged) : value;
    }

    /** A string, boolean or number with the digits that it has in the token; empty for other values. */
    public static String scalar(@Nullable Object value) {
        if (value instanceof BigDecimal number
                && number.scale() >= -MAX_PLAIN_SCALE
                && number.scale() <= MAX_PLAIN_SCALE) {
            return number.toPlainString();
        }
        return value instanceof String || value instanceof Number || value instanceof Boolean ? value.toString() : "";
    }

    /** A value in the types of CEL, with normalized strings. Integers beyond 64 bits become strings, since different ones would be equal as doubles. Only what changes is copied. */
    public static @Nullable Object forExpression(@Nullable Object value) {
        return switch (value) {
            case Map<?, ?> map -> {
                Map<Object, @Nullable Object> copy = null;
                for (Map.Entry<?, ?> entry : map.entrySet()) {
                    Object converted = forExpression(entry.getValue());
                    if (!Objects.equals(converted, entry.getValue())) {
                        copy = copy == null ? new LinkedHashMap<>(map) : copy;
                        copy.put(entry.getKey(), converted);
                    }
                }
                yield copy == null ? map : copy;
            }
            case List<?> list -> {
                List<@Nullable Object> copy = null;
                for (int i = 0; i < list.size(); i++) {
                    Object converted = forExpression(list.get(i));
                    if (!Objects.equals(converted, list.get(i))) {
                        copy = copy == null ? new ArrayList<>(list) : copy;
                        copy.set(i, converted);
                    }
                }
                yield copy == null ? list : copy;
            }
            case Integer number -> number.longValue();
            case BigDecimal number -> number.doubleValue();
            case String text -> Unicode.normalize(text);
            case BigInteger number -> number.toString();
            case null, default -> value;
        };
    }

    /** The values of a list or string claim. Only {@code scope} and {@code scp} are split at spaces (RFC 8693 §4.2). */
    public static List<String> values(Map<String, Object> claims, String name) {
        Object value = at(claims, name);
        if (value instanceof String text && !name.equals("scope") && !name.equals("scp")) {
            return text.isEmpty() ? List.of() : List.of(Unicode.normalize(text));
        }
        return words(claims, name);
    }

    /**
     * Whether the claim may have more values than {@link #values} returns: it is a distributed claim (OpenID Connect
     * Core §5.6.2), is only flagged as existing (Microsoft Entra groups), or contains non-strings.
     */
    public static boolean isIncomplete(Map<String, Object> claims, String name) {
        Object value = at(claims, name);
        if (value != null) {
            return !isReadable(value) || isElsewhere(claims, name);
        }
        return isElsewhere(claims, name)
                || name.equals("groups") && text(claims, "hasgroups").equals("true")
                || isBelowValue(claims, name);
    }

    private static boolean isReadable(Object value) {
        return value instanceof String
                || value instanceof List<?> list && list.stream().allMatch(String.class::isInstance);
    }

    private static boolean isElsewhere(Map<String, Object> claims, String name) {
        return claims.get(ELSEWHERE) instanceof Map<?, ?> names
                && names.keySet().stream().anyMatch(outer -> name.equals(outer) || name.startsWith(outer + "."));
    }

    /** Whether an intermediate claim on the path is not an object. */
    private static boolean isBelowValue(Map<String, Object> claims, String name) {
        for (int dot = name.indexOf('.'); dot >= 0; dot = name.indexOf('.', dot + 1)) {
            Object outer = claims.get(name.substring(0, dot));
            if (outer instanceof Map<?, ?> nested
                    ? isBelowValue(asClaims(nested), name.substring(dot + 1))
                    : outer != null) {
                return true;
            }
        }
        return false;
    }

    /** Claims for which {@link #isIncomplete} is true. */
    public static Map<String, Object> incomplete(String name) {
        return Map.of(ELSEWHERE, Map.of(name, ""));
    }

    /** The words of a list or space-separated string claim (RFC 8693 §4.2). Other values are skipped. */
    public static List<String> words(Map<String, Object> claims, String name) {
        Object value = at(claims, name);
        List<String> words = new ArrayList<>();
        if (value instanceof String text) {
            for (String word : text.split(" ")) {
                addWord(words, word);
            }
        } else if (value instanceof List<?> list) {
            for (Object item : list) {
                addWord(words, item);
            }
        }
        return words;
    }

    private static void addWord(List<String> words, @Nullable Object item) {
        if (item instanceof String word && !word.isEmpty()) {
            words.add(Unicode.normalize(word));
        }
    }

    /** Whether the claim equals {@code expected} or is a list containing it. */
    public static boolean has(Map<String, Object> claims, String name, String expected) {
        return at(claims, name) instanceof List<?> list
                ? list.stream()
                        .anyMatch(item -> item instanceof String text
                                && Unicode.normalize(text).equals(expected))
                : Unicode.normalize(text(claims, name)).equals(expected);
    }

    /** Unix seconds, clamped so that sums cannot overflow; null if the value is not a number. */
    public static @Nullable Long seconds(@Nullable Object value) {
        if (!(value instanceof Number number)) {
            return null;
        }
        double seconds = number.doubleValue();
        return Double.isNaN(seconds) ? null : (long) Math.floor(Math.max(-LATEST, Math.min(LATEST, seconds)));
    }
}
