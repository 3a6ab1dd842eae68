package io.weir.node.auth.external;

import io.weir.config.parse.MappingReader;
import io.weir.config.parse.ValueParsers;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/** Reads the policy {@code ext-authz}. */
final class ExtAuthzReader {
    private ExtAuthzReader() {}

    static ExtAuthzPolicy read(String name, MappingReader fields) {
        String upstream = fields.upstream("upstream");
        Map<String, String> context = new HashMap<>();
        fields.pairs("context", "a mapping such as { team: shop }", (key, value, place) -> context.put(key, value));
        ExtAuthzPolicy policy = new ExtAuthzPolicy(
                name,
                upstream,
                fields.duration("timeout", Duration.ofSeconds(2), Duration.ofMillis(10)),
                fields.value("when-down", ValueParsers.either("allow", "deny"), "deny or allow")
                        .orElse(false),
                (int) fields.size("body", 0, 0, 3 * 1024 * 1024),
                context);
        fields.end();
        return policy;
    }
}
