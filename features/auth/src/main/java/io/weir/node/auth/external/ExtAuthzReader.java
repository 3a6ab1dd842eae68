package io.weir.node.auth.external;

import io.weir.config.parse.MappingReader;
import io.weir.config.parse.ValueType;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/** Reads the policy {@code ext-authz}. */
final class ExtAuthzReader {
    private ExtAuthzReader() {}

    static ExtAuthzPolicy read(String name, MappingReader fields) {
        String upstream = fields.about("The servers that decide. The [upstream](reference/upstreams.md) needs"
                        + " `protocol: h2`, and has TLS, balancing and health checks like any other.")
                .upstream("upstream");
        Map<String, String> context = new HashMap<>();
        fields.about("Values that the server gets as `context_extensions`.")
                .pairs("context", "a mapping such as { team: shop }", (key, value, _) -> context.put(key, value));
        ExtAuthzPolicy policy = new ExtAuthzPolicy(
                name,
                upstream,
                fields.about("How long the server may take for its reply, once there is a connection.")
                        .duration("timeout", Duration.ofSeconds(2), Duration.ofMillis(10)),
                fields.about("What happens if the server gives no decision: the client gets 503"
                                + " `authorization-unavailable`, or the request is accepted.")
                        .valueOr("when-down", ValueType.either("allow", "deny"), false),
                (int) fields.about("The server also gets request bodies of up to this size, and a larger one"
                                + " gets 413. With `0`, it gets no bodies. A compressed body gets 415 unless"
                                + " the route has [decompress](reference/policies/decompress.md). Of a gRPC"
                                + " call, the first message is sent, which must not be compressed.")
                        .size("body", 0, 0, 3 * 1024 * 1024),
                context);
        fields.end();
        return policy;
    }
}
