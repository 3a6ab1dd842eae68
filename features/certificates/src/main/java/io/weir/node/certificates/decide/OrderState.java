package io.weir.node.certificates.decide;

import io.weir.config.model.Certificate.Source.Acme;
import io.weir.config.model.EnumNames;
import io.weir.protocol.hash.Sha256;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/**
 * The replicated order state of one certificate. An attempt counts as failed from its start: if its node dies, the next
 * one backs off, so an order that crashes nodes cannot crash them all at once.
 *
 * @param terms {@link OrderFingerprint#all} of the last attempt; empty if none
 * @param heldTerms {@link OrderFingerprint#result} of the last success; empty if none
 * @param failures attempts since the last success, including the current one
 * @param since when the last attempt began
 * @param ordering whether it is presumed to be running
 * @param notBefore the earliest retry with the same terms
 * @param problem why the last attempt failed; empty if it did not
 * @param suggested when the server wants the current certificate renewed (RFC 9773)
 */
public record OrderState(
        String terms,
        String heldTerms,
        int failures,
        Instant since,
        boolean ordering,
        Instant notBefore,
        String problem,
        Optional<Instant> suggested) {
    /** Nothing was ever ordered. */
    public static final OrderState NEW =
            new OrderState("", "", 0, Instant.EPOCH, false, Instant.EPOCH, "", Optional.empty());

    /** Matches no real terms, which forces a new order. */
    private static final String ASKED = "asked";

    private static final Duration FIRST_WAIT = Duration.ofMinutes(1);
    private static final Duration MAX_WAIT = Duration.ofHours(6);
    private static final int FACTOR = 3;
    private static final Duration MAX_ASKED_LENGTH = Duration.ofDays(1);
    private static final Duration REMEMBERED = Duration.ofDays(30);
    private static final Duration MIN_REST = Duration.ofHours(1);

    /**
     * When the next order is due; a past instant means now.
     *
     * @param held the current certificate's validity, if any
     * @param covers whether it covers all hosts
     */
    public Instant due(OrderFingerprint wanted, Optional<ValidityPeriod> held, boolean covers) {
        boolean fits = covers && (heldTerms.isEmpty() || heldTerms.equals(wanted.result()));
        Instant needed = fits && held.isPresent() ? held.get().renewal() : Instant.EPOCH;
        needed = suggested.filter(needed::isAfter).orElse(needed);
        Instant allowed = terms.equals(wanted.all()) ? notBefore : Instant.EPOCH;
        return needed.isAfter(allowed) ? needed : allowed;
    }

    /** Records the server's renewal time. It counts only if it is earlier than the usual one. */
    public OrderState withSuggestion(Instant renewal) {
        return new OrderState(terms, heldTerms, failures, since, ordering, notBefore, problem, Optional.of(renewal));
    }

    /** Forces an immediate order, regardless of the current certificate and backoff. */
    public OrderState renewalRequested() {
        return new OrderState(terms, ASKED, failures, since, ordering, Instant.EPOCH, problem, suggested);
    }

    /** Whether the state of an unconfigured certificate can be deleted. Until then it may be configured again. */
    public boolean isObsolete(Optional<ValidityPeriod> held, Instant now) {
        return now.isAfter(since.plus(REMEMBERED))
                && held.map(ValidityPeriod::until).orElse(Instant.EPOCH).isBefore(now);
    }

    /** @param jitter from 0 to 1, so that clusters that failed together do not retry together */
    public OrderState begin(OrderFingerprint wanted, Instant now, double jitter) {
        int attempt = terms.equals(wanted.all()) ? Math.min(failures, Integer.MAX_VALUE - 1) + 1 : 1;
        return new OrderState(
                wanted.all(), heldTerms, attempt, now, true, now.plus(backoff(attempt, jitter)), problem, suggested);
    }

    /** The backoff: one minute, tripling up to six hours, plus up to 25% jitter. */
    static Duration backoff(int failures, double jitter) {
        Duration wait = FIRST_WAIT;
        for (int i = 1; i < failures && wait.compareTo(MAX_WAIT) < 0; i++) {
            wait = wait.multipliedBy(FACTOR);
        }
        wait = wait.compareTo(MAX_WAIT) < 0 ? wait : MAX_WAIT;
        return wait.plusMillis((long) (wait.toMillis() * Math.clamp(jitter, 0, 1) / 4));
    }

    /**
     * Records a failure.
     *
     * @param retryAfter the server's retry time, capped at one day
     */
    public OrderState failed(Instant now, String why, Optional<Instant> retryAfter, double jitter) {
        Instant next = now.plus(backoff(failures, jitter));
        Instant max = now.plus(MAX_ASKED_LENGTH);
        if (retryAfter.isPresent() && retryAfter.get().isAfter(next)) {
            next = retryAfter.get().isBefore(max) ? retryAfter.get() : max;
        }
        return new OrderState(terms, heldTerms, failures, since, false, next, why, suggested);
    }

    /** Records a success. Delays the next order, in case the server issues certificates that are already due. */
    public OrderState succeeded(OrderFingerprint wanted, Instant now, ValidityPeriod issued) {
        Duration half = issued.lifetime().dividedBy(2);
        Duration rest = half.compareTo(MIN_REST) < 0 ? half : MIN_REST;
        return new OrderState(terms, wanted.result(), 0, since, false, now.plus(rest), "", Optional.empty());
    }

    /** The status of an ACME certificate. */
    public enum OrderPhase {
        /** The first attempt is about to start. */
        WAITING,
        ORDERING,
        /** Issued, and the last attempt succeeded. */
        HELD,
        /** The last attempt failed; an earlier certificate may exist. */
        FAILED;

        /** An attempt that takes longer has died with its node. */
        private static final Duration MAX_DURATION = Duration.ofMinutes(20);

        public static OrderPhase of(OrderState course, boolean held, Instant now) {
            if (course.ordering() && now.isBefore(course.since().plus(MAX_DURATION))) {
                return ORDERING;
            }
            if (course.failures() > 0) {
                return FAILED;
            }
            return held ? HELD : WAITING;
        }

        /** The display name. */
        public String word() {
            return EnumNames.of(this);
        }
    }

    /**
     * Digests of an order's settings, stable across nodes and releases.
     *
     * @param all covers all settings; a change allows an immediate retry
     * @param result covers those that affect the certificate; a change replaces it
     */
    public record OrderFingerprint(String all, String result) {
        private static final int LENGTH = 32;

        public static OrderFingerprint of(Acme acme) {
            List<Object> result = new ArrayList<>(List.of(acme.directory(), new TreeSet<>(acme.hosts()), acme.key()));
            acme.profile().ifPresent(result::add);
            List<Object> all =
                    new ArrayList<>(List.of(result, acme.contact(), acme.challenge(), acme.trust(), acme.account()));
            acme.dns().ifPresent(all::add);
            return new OrderFingerprint(digest(all), digest(result));
        }

        /** The account id. Orders with the same directory, contact and external account share one. */
        public static String account(Acme acme) {
            return digest(
                    List.of(acme.directory(), acme.contact(), acme.account().map(one -> one.keyId())));
        }

        private static String digest(List<Object> parts) {
            return Sha256.hex(parts.toString()).substring(0, LENGTH);
        }
    }
}
