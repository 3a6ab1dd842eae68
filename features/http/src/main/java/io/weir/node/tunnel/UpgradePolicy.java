package io.weir.node.tunnel;

import io.weir.config.model.Policy;
import io.weir.config.parse.MappingReader;
import io.weir.config.parse.ValueType;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Allows upgrades to these protocols.
 *
 * @param idle time without a byte in either direction
 * @param lifetime counted from the 101 response; {@link Duration#ZERO} for unlimited
 */
public record UpgradePolicy(String name, List<String> protocols, Duration idle, Duration lifetime) implements Policy {
    /** RFC 9110 §7.8. */
    private static final Pattern PROTOCOL = Pattern.compile("[\\w!#$%&'+.^`|~-]+(/[\\w!#$%&'+.^`|~-]+)?");

    /** The connection would carry further requests, which no route and no policy sees. */
    private static final Pattern CARRIES_REQUESTS = Pattern.compile("(?i)(h2c?(-\\d+)?|HTTP|TLS)(/.*)?");

    private static final ValueType<String> NAME =
            ValueType.matching("protocol", PROTOCOL, "the name of a protocol, such as tcp or SPDY/3.1");

    static UpgradePolicy read(String name, MappingReader fields) {
        List<String> protocols = fields.about(
                        "The protocols that clients may name in `Upgrade`, in any letter case.", "required")
                .oneOrMore("protocols", NAME);
        if (!fields.has("protocols") || fields.isEmptyList("protocols")) {
            fields.mistake("protocols", "is missing", "at least one protocol, such as tcp");
        }
        for (String protocol : protocols) {
            if (CARRIES_REQUESTS.matcher(protocol).matches()) {
                fields.mistake(
                        "protocols",
                        protocol + " would let clients send requests past the routes and their policies",
                        "another protocol; for HTTP/2, set `protocols` of the listener and `protocol` of the upstream");
            } else if (protocol.equalsIgnoreCase("websocket")) {
                fields.mistake("protocols", "WebSockets are always allowed", "the policy websocket to limit them");
            }
        }
        UpgradePolicy policy = new UpgradePolicy(
                name,
                protocols,
                fields.about("The connection is reset after this time without data from either side.")
                        .duration("idle", Duration.ofHours(1), Duration.ofMillis(100)),
                fields.about("The connection is reset after this time. With `0`, there is no limit.")
                        .duration("lifetime", Duration.ZERO, Duration.ZERO));
        fields.end();
        return policy;
    }
}
