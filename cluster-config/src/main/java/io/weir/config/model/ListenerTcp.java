package io.weir.config.model;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * A TCP proxy listener.
 *
 * @param byName upstreams by lower-case SNI name, exact or {@code *.example.com}; empty disables SNI routing
 * @param to the default upstream; empty rejects unmatched connections
 */
public record ListenerTcp(Map<String, String> byName, Optional<String> to) {
    public ListenerTcp {
        byName = Collections.unmodifiableMap(new LinkedHashMap<>(byName));
    }
}
