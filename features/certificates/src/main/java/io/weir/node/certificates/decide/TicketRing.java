package io.weir.node.certificates.decide;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The shared TLS session ticket keys and their rotation. A key issues tickets for {@link #ISSUE_PERIOD} and decrypts them
 * until {@link #LIFETIME}; it lives no longer, because a leaked key exposes the sessions resumed with it. A new key starts
 * issuing after {@link #PROPAGATION_DELAY}, when all nodes have it. Immutable.
 *
 * @param keys newest first
 */
public record TicketRing(List<Key> keys) {
    public static final TicketRing EMPTY = new TicketRing(List.of());

    public static final Duration ISSUE_PERIOD = Duration.ofHours(8);
    public static final Duration LIFETIME = Duration.ofHours(24);

    /** Gossip takes a second or two; the rest allows for clock skew. */
    public static final Duration PROPAGATION_DELAY = Duration.ofSeconds(30);

    private static final int SECRET_BYTES = 48;

    public TicketRing {
        keys = keys.stream()
                .sorted(Comparator.comparingLong(Key::madeMillis).reversed())
                .toList();
    }

    /**
     * One key.
     *
     * @param madeMillis Unix time
     * @param secret name, HMAC key and AES key, 16 bytes each; not to be modified
     */
    public record Key(long madeMillis, byte[] secret) {
        public Key {
            if (secret.length != SECRET_BYTES) {
                throw new IllegalArgumentException("a ticket key has " + SECRET_BYTES + " bytes");
            }
        }

        @Override
        public String toString() {
            return "a ticket key of " + madeMillis;
        }
    }

    /** Whether a new key is due. A key dated in the future by a fast clock cannot block rotation forever. */
    public boolean isDue(long nowMillis) {
        return keys.isEmpty() || Math.abs(nowMillis - keys.getFirst().madeMillis()) >= ISSUE_PERIOD.toMillis();
    }

    /** Adds a new key and drops expired ones. */
    public TicketRing with(byte[] secret, long nowMillis) {
        List<Key> next = new ArrayList<>();
        next.add(new Key(nowMillis, secret));
        for (Key key : keys) {
            if (Math.abs(nowMillis - key.madeMillis()) < LIFETIME.toMillis()) {
                next.add(key);
            }
        }
        return new TicketRing(next);
    }

    /** The keys that still decrypt tickets. */
    public List<Key> decrypting(long nowMillis) {
        return keys.stream()
                .filter(key -> nowMillis - key.madeMillis() < LIFETIME.toMillis())
                .toList();
    }

    /** The issuing key: the newest that has had time to propagate, or else the oldest. */
    public Optional<Key> issuing(long nowMillis) {
        List<Key> opening = decrypting(nowMillis);
        Optional<Key> spread = opening.stream()
                .filter(key -> nowMillis - key.madeMillis() >= PROPAGATION_DELAY.toMillis())
                .findFirst();
        return spread.isPresent() || opening.isEmpty() ? spread : Optional.of(opening.getLast());
    }

    /** As text: {@code MADE:SECRET,…}. */
    public String text() {
        StringBuilder text = new StringBuilder();
        for (Key key : keys) {
            text.append(text.isEmpty() ? "" : ",")
                    .append(key.madeMillis())
                    .append(':')
                    .append(Base64.getEncoder().encodeToString(key.secret()));
        }
        return text.toString();
    }

    /** @throws IllegalArgumentException unless {@link #text} made it */
    public static TicketRing parse(String text) {
        List<Key> keys = new ArrayList<>();
        if (!text.isEmpty()) {
            for (String one : text.split(",", -1)) {
                int colon = one.indexOf(':');
                keys.add(new Key(
                        Long.parseLong(one.substring(0, colon)),
                        Base64.getDecoder().decode(one.substring(colon + 1))));
            }
        }
        return new TicketRing(keys);
    }

    @Override
    public String toString() {
        return keys.size() + " ticket keys";
    }
}
