package io.weir.config.model;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * A key that verifies a consumer's signatures.
 *
 * @param id the name in requests ({@code keyid}, {@code username}); keys of one consumer may share it
 * @param algorithm the only algorithm it may be used with
 * @param material a PEM public key, or the secret of a {@link SignatureAlgorithm#isShared symmetric} algorithm
 * @param notBefore start of validity
 * @param expires end of validity
 * @param scopes the scopes granted, for authorization rules
 */
public record SignatureKey(
        String id,
        SignatureAlgorithm algorithm,
        SecretRef material,
        Optional<Instant> notBefore,
        Optional<Instant> expires,
        List<String> scopes) {
    /** Keys per id: enough for rotation and for several algorithms. */
    public static final int MAX_OF_AN_ID = 4;

    public SignatureKey {
        scopes = List.copyOf(scopes);
    }

    /** A key without expiry or scopes. */
    public static SignatureKey of(String id, SignatureAlgorithm algorithm, SecretRef material) {
        return new SignatureKey(id, algorithm, material, Optional.empty(), Optional.empty(), List.of());
    }
}
