package io.weir.node.certificates.acme;

import java.time.Instant;
import java.util.Optional;
import org.shredzone.acme4j.Problem;
import org.shredzone.acme4j.exception.AcmeException;
import org.shredzone.acme4j.exception.AcmeNetworkException;
import org.shredzone.acme4j.exception.AcmeRateLimitedException;
import org.shredzone.acme4j.exception.AcmeServerException;

/** A failed order. The message is shown after the certificate's name; it is one short line without secrets. */
final class OrderFailure extends Exception {
    private static final long serialVersionUID = 1L;
    private static final int MAX = 500;

    private final transient Optional<Instant> retryAfter;

    OrderFailure(String reason) {
        this(reason, Optional.empty());
    }

    private OrderFailure(String reason, Optional<Instant> retryAfter) {
        super(sanitize(reason));
        this.retryAfter = retryAfter;
    }

    static OrderFailure of(AcmeException e) {
        if (e instanceof AcmeNetworkException) {
            Throwable cause = e.getCause() == null ? e : e.getCause();
            String what = cause.getMessage() == null ? cause.getClass().getSimpleName() : cause.getMessage();
            return new OrderFailure("the server cannot be reached: " + what);
        }
        if (e instanceof AcmeServerException refused) {
            Optional<Instant> after =
                    e instanceof AcmeRateLimitedException limited ? limited.getRetryAfter() : Optional.empty();
            return new OrderFailure("the server rejected the request: " + text(refused.getProblem()), after);
        }
        return invalidResponse(e);
    }

    /** The server's response violates the protocol. */
    static OrderFailure invalidResponse(Exception e) {
        return new OrderFailure("the server's response is invalid: " + e.getMessage());
    }

    /** Describes the problem and its subproblems. */
    static String text(Problem problem) {
        StringBuilder text = new StringBuilder();
        problem.getIdentifier().ifPresent(about -> text.append(about).append(": "));
        text.append(problem.getDetail().or(problem::getTitle).orElse("no reason given"));
        text.append(" (").append(problem.getType()).append(')');
        problem.getSubProblems().forEach(part -> text.append("; ").append(text(part)));
        return text.toString();
    }

    /** Sanitizes untrusted text. */
    private static String sanitize(String text) {
        StringBuilder plain = new StringBuilder();
        text.codePoints()
                .limit(MAX)
                .forEach(c -> plain.appendCodePoint(Character.isISOControl(c) || c == 0x2028 || c == 0x2029 ? ' ' : c));
        return plain.toString();
    }

    String reason() {
        return String.valueOf(getMessage());
    }

    /** The retry time given by the server. */
    Optional<Instant> retryAfter() {
        return retryAfter;
    }
}
