package io.weir.config.model;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Adds headers with variables to every response of a route. They are not stored with cached responses, so their
 * variables are not among {@link #variables}.
 */
public record AddHeadersPolicy(String name, Map<String, Template> response) implements Policy {
    public AddHeadersPolicy {
        response = Collections.unmodifiableMap(new LinkedHashMap<>(response));
    }
}
