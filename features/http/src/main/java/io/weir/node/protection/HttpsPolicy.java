package io.weir.node.protection;

import io.weir.config.model.Policy;
import java.time.Duration;

/** A policy that keeps clients on HTTPS. */
public sealed interface HttpsPolicy extends Policy {
    /**
     * HTTP Strict Transport Security (RFC 6797).
     *
     * @param maxAge zero clears the browser's entry
     */
    record Hsts(String name, Duration maxAge, boolean includeSubdomains, boolean preload) implements HttpsPolicy {}

    /**
     * Redirects plaintext requests to HTTPS.
     *
     * @param status 301, 302, 307 or 308
     * @param port the external HTTPS port
     */
    record Redirect(String name, int status, int port) implements HttpsPolicy {}
}
