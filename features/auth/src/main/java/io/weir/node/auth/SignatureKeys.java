package io.weir.node.auth;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.weir.config.model.Consumer;
import io.weir.config.model.Consumer.SignatureKey;
import io.weir.config.model.SignatureAlgorithm;
import io.weir.node.auth.Authenticator.AuthenticatorContext;
import io.weir.node.auth.signature.VerificationKey;
import io.weir.node.consumers.UniqueValue;
import io.weir.node.state.Secrets;
import io.weir.policy.api.Identity;
import io.weir.policy.api.Identity.CredentialLifetime;
import io.weir.policy.api.StagingException;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The keys of all consumers that one policy accepts, by their ids. Those of the configuration are read when a revision is staged. Thread-safe.
 */
final class SignatureKeys {
    private static final int MAX_PARSED = 5_000;

    private final Map<String, List<Key>> byId = new HashMap<>();
    private final List<Key> all = new ArrayList<>();
    private final Revocations revocations;
    private final ConsumerIndex consumers;
    private final Set<SignatureAlgorithm> accepted;
    private final String method;
    private final Secrets secrets;
    private final Cache<SignatureKey, VerificationKey> parsed =
            Caffeine.newBuilder().maximumSize(MAX_PARSED).build();

    /** The last keys of a stored consumer, in case there are no others. */
    private volatile List<Key> storedDecoy = List.of();

    /** @param known the result that identifies its owner */
    private record Key(String id, VerificationKey key, long notBefore, long expires, Authenticator.Result known) {
        boolean isTimely(long nowMillis) {
            return nowMillis >= notBefore && nowMillis < expires;
        }
    }

    /**
     * Does blocking file I/O.
     *
     * @param method the authentication method recorded in identities
     * @throws StagingException if a key is unusable
     */
    SignatureKeys(AuthenticatorContext parts, Set<SignatureAlgorithm> accepted, String method) {
        consumers = parts.consumers();
        secrets = parts.ports().secrets();
        this.accepted = accepted;
        this.method = method;
        revocations = parts.ports().revocations();
        for (Consumer consumer : consumers.all()) {

            for (SignatureKey key : consumer.signatureKeys()) {
                if (accepted.contains(key.algorithm())) {
                    Key added = key(key, read(consumer, key, secrets), consumer);
                    byId.computeIfAbsent(key.id(), _ -> new ArrayList<>(1)).add(added);
                    all.add(added);
                }
            }
        }
    }

    private CredentialLifetime lifetime(SignatureKey key) {
        return revocations
                .lifetime(Revocations.Kind.SIGNATURE_KEY, key.id())
                .until(millis(key.expires(), Long.MAX_VALUE));
    }

    private static VerificationKey read(Consumer consumer, SignatureKey key, Secrets secrets) {
        try {
            return VerificationKey.read(key, secrets);
        } catch (IOException e) {
            throw new StagingException("consumer " + consumer.name() + ": the signature key " + key.id() + " ("
                    + key.material() + ") cannot be used: " + e.getMessage());
        }
    }

    private Key key(SignatureKey key, VerificationKey verified, Consumer consumer) {
        Identity owner = consumers.identity(
                consumer,
                method,
                holder -> holder.signatureKeys().stream()
                        .anyMatch(own ->
                                own.id().equals(key.id()) && own.material().equals(key.material())));
        return new Key(
                key.id(),
                verified,
                millis(key.notBefore(), Long.MIN_VALUE),
                millis(key.expires(), Long.MAX_VALUE),
                new Authenticator.Result.ValidCredential(
                        owner.withScopes(key.scopes()).limitedTo(lifetime(key))));
    }

    private List<Key> find(String id) {
        UniqueValue value = new UniqueValue(UniqueValue.Kind.SIGNATURE_KEY, id);
        Consumer stored = consumers.stored().find(value).orElse(null);
        if (stored == null) {
            List<Key> configured = byId.getOrDefault(id, List.of());
            return configured.isEmpty() || consumers.isReplaced(configured.getFirst().known) ? List.of() : configured;
        }

        List<Key> keys = stored.signatureKeys().stream()
                .filter(key -> key.id().equals(id) && accepted.contains(key.algorithm()))
                .map(key -> key(key, parsed.get(key, _ -> read(stored, key, secrets)), stored))
                .toList();
        storedDecoy = keys.isEmpty() ? storedDecoy : keys;
        return keys;
    }

    private static long millis(Optional<Instant> time, long otherwise) {
        return time.map(Instant::toEpochMilli).orElse(otherwise);
    }

    /** Whether there is a key of that id. */
    boolean contains(String id) {
        return !find(id).isEmpty();
    }

    /**
     * The keys that may have signed with {@code algorithm} (empty for any). An unknown id maps to fixed decoy keys to
     * equalize timing; their result is discarded.
     */
    Candidates candidates(String id, String algorithm) {
        List<Key> keys = find(id);
        List<Key> taken = keys.isEmpty() ? decoy(id) : keys;
        Predicate<Key> suits =
                key -> algorithm.isEmpty() || key.key().algorithm().word().equals(algorithm);
        return new Candidates(taken.stream().filter(suits).toList(), !keys.isEmpty(), revocations);
    }

    private List<Key> decoy(String id) {
        return all.isEmpty() ? storedDecoy : List.of(all.get(Math.floorMod(id.hashCode(), all.size())));
    }

    /** The keys that may have made a signature. */
    static final class Candidates {
        private final List<Key> keys;
        private final boolean real;
        private final Revocations revocations;

        private Candidates(List<Key> keys, boolean real, Revocations revocations) {
            this.keys = keys;
            this.real = real;
            this.revocations = revocations;
        }

        /** Whether verification is fast enough for the event loop. */
        boolean isQuick() {
            return keys.stream().allMatch(key -> key.key().isQuick());
        }

        /**
         * Returns the signer, an invalid result if the key is not currently valid, or null if no key matches. Always
         * tries every key.
         */
        Authenticator.@Nullable Result verify(byte[] base, byte[] signature, long nowMillis) {
            Authenticator.Result found = null;
            for (Key key : keys) {
                if (key.key().verify(base, signature) && real) {
                    found = isGood(key, nowMillis) ? key.known() : found == null ? Authenticator.Result.WRONG : found;
                }
            }
            return found;
        }

        private boolean isGood(Key key, long nowMillis) {
            return key.isTimely(nowMillis) && !revocations.isRevoked(Revocations.Kind.SIGNATURE_KEY, key.id());
        }
    }
}
