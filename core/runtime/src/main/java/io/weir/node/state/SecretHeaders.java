package io.weir.node.state;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;

/** The values of headers that come from secrets. Not a record, so that printing a plan does not print them. Immutable. */
public final class SecretHeaders {
    public static final SecretHeaders NONE = new SecretHeaders(Map.of());

    private final Map<String, String> byName = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);

    public SecretHeaders(Map<String, String> values) {
        byName.putAll(values);
    }

    /** The headers with the secret values in place of their placeholders. Only for sending them to a backend. */
    public Map<String, String> fill(Map<String, String> headers) {
        Map<String, String> filled = new LinkedHashMap<>(headers);
        filled.replaceAll(byName::getOrDefault);
        return filled;
    }
}
