package io.weir.node.browser.decide;

import io.weir.config.model.Policy;
import java.time.Duration;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** A policy that controls cross-origin access from browsers. */
public sealed interface BrowserPolicy extends Policy {
    /** The wildcard in a list of origins, methods or headers. */
    List<String> ANY = List.of("*");

    /**
     * CORS (Fetch standard). The gateway responds to preflights itself.
     *
     * @param origins serialized origins, {@code null}, {@code https://*.example.com} (one label), {@code https://**.example.com} (one or more), or {@link #ANY}
     * @param methods allowed methods, or {@link #ANY}
     * @param headers allowed request headers, or {@link #ANY}
     * @param exposed response headers that pages may read, or {@link #ANY}
     * @param maxAge how long browsers cache a preflight response
     * @param credentials whether browsers may send cookies, certificates and passwords
     * @param privateNetwork whether public pages may access a private network
     * @param refusesQuietly whether a refused preflight gets 204 without CORS headers in place of 403
     */
    record Cors(
            String name,
            List<String> origins,
            List<String> methods,
            List<String> headers,
            List<String> exposed,
            Duration maxAge,
            boolean credentials,
            boolean privateNetwork,
            boolean refusesQuietly)
            implements BrowserPolicy {
        /** The CORS-safelisted methods, which need no preflight (Fetch standard). */
        public static final List<String> METHODS = List.of("GET", "HEAD", "POST");

        public static final Duration MAX_AGE = Duration.ofMinutes(10);

        public Cors {
            origins = List.copyOf(origins);
            methods = List.copyOf(methods);
            headers = List.copyOf(headers);
            exposed = List.copyOf(exposed);
        }
    }

    /**
     * Allows unsafe methods only from the same origin and the listed ones.
     *
     * @param origins serialized origins or {@code https://*.example.com} (one label)
     * @param require rejects requests without origin information
     */
    record Csrf(String name, List<String> origins, boolean require) implements BrowserPolicy {
        public Csrf {
            origins = List.copyOf(origins);
        }
    }

    /**
     * Adds security headers to responses.
     *
     * @param values the headers to send; {@code frames} adds {@code frame-ancestors} to the content security policy
     * @param frames pages that may frame the response: {@code off} (no header), {@code deny}, or {@code same-origin}
     *     and origins
     * @param override replaces the backend's headers; otherwise only missing ones are added
     * @param remove headers to strip from backend responses
     */
    record SecurityHeaders(
            String name, Map<SecurityHeader, String> values, List<String> frames, boolean override, List<String> remove)
            implements BrowserPolicy {
        public static final List<String> REMOVED = List.of("Server", "X-Powered-By");

        public SecurityHeaders {
            Map<SecurityHeader, String> inOrder = new EnumMap<>(SecurityHeader.class);
            inOrder.putAll(values);
            values = Collections.unmodifiableMap(inOrder);
            frames = List.copyOf(frames);
            remove = List.copyOf(remove);
        }
    }

    /** Single-valued security headers of responses. */
    enum SecurityHeader {
        X_CONTENT_TYPE_OPTIONS("content-type-options", "nosniff"),
        REFERRER_POLICY("referrer-policy", "strict-origin-when-cross-origin"),
        PERMISSIONS_POLICY("permissions-policy", "camera=(), geolocation=(), microphone=()"),
        CROSS_ORIGIN_OPENER_POLICY("cross-origin-opener-policy", "same-origin"),
        CROSS_ORIGIN_RESOURCE_POLICY("cross-origin-resource-policy", "same-origin"),
        CROSS_ORIGIN_EMBEDDER_POLICY("cross-origin-embedder-policy", ""),
        CONTENT_SECURITY_POLICY("content-security-policy", "");

        private final String word;
        private final String defaultValue;

        SecurityHeader(String word, String normal) {
            this.word = word;
            this.defaultValue = normal;
        }

        /** The configuration key. */
        public String word() {
            return word;
        }

        /** The default value; empty omits the header. */
        public String defaultValue() {
            return defaultValue;
        }

        /** The header name. */
        public String header() {
            StringBuilder header = new StringBuilder();
            for (String part : name().split("_", -1)) {
                header.append(header.isEmpty() ? "" : "-")
                        .append(part.charAt(0))
                        .append(part.substring(1).toLowerCase(Locale.ROOT));
            }
            return header.toString();
        }
    }
}
