package io.weir.node.issuer.decide;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * The signing keys of an issuer, oldest first. A key is published, then signs, and stays until its last token has expired. Times are
 * Unix seconds. The components are the stored format.
 *
 * @param bindingSecret keys the MAC that ties a token to its API key; base64
 * @param keys not empty
 */
public record KeyRing(String bindingSecret, List<Key> keys) {
    /** The largest leeway of {@code jwt}, and as much again for clocks that differ. */
    static final long SLACK = 600;

    /** They fit in a record of the vault. The shortest rotation needs 13. */
    static final int MAX_KEYS = 20;

    private static final long OPEN = Long.MAX_VALUE;

    /**
     * @param privateKey PKCS #8 in base64
     * @param signsUntil {@link Long#MAX_VALUE} until it has a successor
     * @param tokenSeconds no token that it signs is valid for longer
     */
    public record Key(String id, String privateKey, long signsFrom, long signsUntil, long tokenSeconds) {
        public boolean hasSuccessor() {
            return signsUntil != OPEN;
        }

        @Override
        public String toString() {
            return "the signing key " + id;
        }
    }

    /** The settings of the endpoint. */
    public record Terms(long tokenSeconds, long rotationSeconds) {
        /** How long a key is published before it signs. */
        public long leadSeconds() {
            return Math.min(3_600, rotationSeconds / 2);
        }

        /** How long others may cache the key set. */
        public long cacheSeconds() {
            return Math.min(300, leadSeconds() / 2);
        }

        /** How long a key is needed after its successor was added. */
        public long overlapSeconds(Key key) {
            return leadSeconds() + key.tokenSeconds + SLACK;
        }
    }

    public KeyRing {
        keys = List.copyOf(keys);
    }

    /** The first key signs at once, since nobody can have an earlier key set. */
    public static KeyRing first(String bindingSecret, String id, String privateKey, long now, Terms terms) {
        return new KeyRing(bindingSecret, List.of(new Key(id, privateKey, now, OPEN, terms.tokenSeconds)));
    }

    /** There is one at any time. */
    public Key signing(long now) {
        return keys.stream().filter(key -> now < key.signsUntil).findFirst().orElse(newest());
    }

    public boolean needsSuccessor(long now, Terms terms) {
        return keys.size() < MAX_KEYS && now >= newest().signsFrom + terms.rotationSeconds - terms.leadSeconds();
    }

    public KeyRing withSuccessor(String id, String privateKey, long now, Terms terms) {
        long change = now + terms.leadSeconds();
        Key last = newest();
        List<Key> next = new ArrayList<>(keys.subList(0, keys.size() - 1));
        next.add(new Key(last.id, last.privateKey, last.signsFrom, change, last.tokenSeconds));
        next.add(new Key(id, privateKey, change, OPEN, terms.tokenSeconds));
        return new KeyRing(bindingSecret, next);
    }

    /**
     * Removes the keys whose tokens have expired, and allows longer tokens if the terms do. Also corrects times from a clock that was
     * ahead, which would stop the rotation.
     *
     * @param overlapHasPassed by a monotonic clock, so that a step of the wall clock removes no key that is in use
     */
    public KeyRing tidied(long now, Terms terms, Predicate<Key> overlapHasPassed) {
        List<Key> next = new ArrayList<>();
        for (Key key : keys) {
            if (key.hasSuccessor() && now >= key.signsUntil + key.tokenSeconds + SLACK && overlapHasPassed.test(key)) {
                continue;
            }
            next.add(new Key(
                    key.id,
                    key.privateKey,
                    plausible(key.signsFrom, now, terms),
                    key.hasSuccessor() ? plausible(key.signsUntil, now, terms) : OPEN,
                    now < key.signsUntil ? Math.max(key.tokenSeconds, terms.tokenSeconds) : key.tokenSeconds));
        }
        return new KeyRing(bindingSecret, next);
    }

    private static long plausible(long time, long now, Terms terms) {
        long latest = now + terms.leadSeconds();
        return time > latest + SLACK ? latest : time;
    }

    private Key newest() {
        return keys.getLast();
    }

    @Override
    public String toString() {
        return keys.toString();
    }
}
