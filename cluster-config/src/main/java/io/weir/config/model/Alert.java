package io.weir.config.model;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** An alert rule.
 *
 * @param minRequests with fewer requests in the window, a share or percentile does not meet the condition */
public record Alert(String name, Condition when, String description, int minRequests, List<Receiver> to) {
    public Alert {
        to = List.copyOf(to);
    }

    public enum Signal {
        ERRORS,
        CLIENT_ERRORS,
        REQUESTS,
        P50,
        P90,
        P95,
        P99,
        BURN,
        BUDGET,
        LIMITED,
        UNHEALTHY,
        EXPIRY,
        SPEND,
        TOKENS,
        STORAGE
    }

    /** What the name in a condition refers to. */
    public enum Scope {
        ALL,
        API,
        ROUTE,
        UPSTREAM,
        CONSUMER,
        POLICY,
        CERTIFICATE,
        MODEL
    }

    /** @param value a count, a factor, a percentage or milliseconds */
    public record Threshold(boolean above, boolean inclusive, double value, boolean percent) {
        public boolean isMetBy(double measured) {
            return measured == value ? inclusive : (measured > value) == above;
        }
    }

    /**
     * @param text as written
     * @param allowedPercent the share of errors that the objective of a budget allows
     * @param hold how long the condition must be met before the alert fires */
    public record Condition(
            String text,
            Signal signal,
            Scope scope,
            String subject,
            double allowedPercent,
            Threshold threshold,
            Duration window,
            Duration hold) {}

    public sealed interface Receiver {
        /** The only trusted CAs; empty for the system's. */
        Optional<SecretRef> trust();

        default String kind() {
            return this instanceof Webhook ? "webhook" : "email";
        }
    }

    public record Webhook(SecretRef url, Optional<SecretRef> trust) implements Receiver {}

    public record Email(List<String> addresses, Smtp smtp, Optional<SecretRef> trust) implements Receiver {}

    /** @param helo the name in {@code EHLO}; empty for one made from the node's host name */
    public record Smtp(
            HostPort server, SmtpTls tls, String from, String username, Optional<SecretRef> password, String helo) {}

    public enum SmtpTls {
        STARTTLS,
        IMPLICIT,
        NONE
    }
}
