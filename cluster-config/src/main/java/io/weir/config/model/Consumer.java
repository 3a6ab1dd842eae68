package io.weir.config.model;

import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * An API client, identified by its credentials.
 *
 * @param plan the subscription plan, passed to backends
 * @param certificates names, distinguished names or fingerprints of its client certificates
 * @param signatureKeys keys that verify its signed requests
 * @param externalId its id in another system
 * @param metadata JSON values
 */
public record Consumer(
        String name,
        List<String> groups,
        Optional<String> plan,
        List<ApiKey> apiKeys,
        Optional<Basic> basic,
        List<TokenSubject> tokens,
        List<String> certificates,
        List<SignatureKey> signatureKeys,
        Optional<String> externalId,
        boolean disabled,
        Map<String, Object> metadata) {
    public Consumer(
            String name,
            List<String> groups,
            Optional<String> plan,
            List<ApiKey> apiKeys,
            Optional<Basic> basic,
            List<TokenSubject> tokens,
            List<String> certificates,
            List<SignatureKey> signatureKeys) {
        this(
                name,
                groups,
                plan,
                apiKeys,
                basic,
                tokens,
                certificates,
                signatureKeys,
                Optional.empty(),
                false,
                Map.of());
    }

    public Consumer withApiKeys(List<ApiKey> keys) {
        return new Consumer(
                name, groups, plan, keys, basic, tokens, certificates, signatureKeys, externalId, disabled, metadata);
    }

    public Consumer {
        metadata = metadata.isEmpty() ? Map.of() : Collections.unmodifiableMap(new LinkedHashMap<>(metadata));
        groups = List.copyOf(groups);
        apiKeys = List.copyOf(apiKeys);
        tokens = List.copyOf(tokens);
        certificates = List.copyOf(certificates);
        signatureKeys = List.copyOf(signatureKeys);
    }

    /**
     * @param sha256 lower-case hex of the key's SHA-256; the key itself is never stored
     * @param name a display name
     * @param notBefore start of validity
     * @param expires end of validity
     * @param scopes the scopes granted, for authorization rules
     */
    public record ApiKey(
            String sha256,
            Optional<String> name,
            Optional<Instant> notBefore,
            Optional<Instant> expires,
            List<String> scopes) {
        public ApiKey {
            scopes = List.copyOf(scopes);
        }

        /** In logs and usage: the name, or else the start of the hash. */
        public String id() {
            return name.orElseGet(() -> sha256.substring(0, 8));
        }

        /** For messages: the name in quotes, or else the start of the hash. */
        public String label() {
            return name.map(text -> '"' + text + '"').orElseGet(() -> sha256.substring(0, 8));
        }
    }

    /** The consumer's identifier in an issuer's tokens, in the claim that the policy selects. */
    public record TokenSubject(String issuer, String subject) {}

    /**
     * A user name and a password.
     *
     * @param password a bcrypt, argon2id or PBKDF2 hash as text; the password itself is never stored
     */
    public record Basic(String username, String password) {}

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
        public static final int MAX_PER_ID = 4;

        public SignatureKey {
            scopes = List.copyOf(scopes);
        }
    }
}
