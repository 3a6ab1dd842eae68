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
 * @param id tells a stored consumer from earlier ones of its name. Empty if it is known by its name alone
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
        Map<String, Object> metadata,
        String id) {
    /** Begins the names of the consumers that a portal makes. Digits of a hash of the login follow. */
    public static final String SIGNED_UP_PREFIX = "portal-";

    /** The group that a consumer gets when it signs up. */
    public static final String SIGNED_UP_GROUP = "portal";

    public static final int SIGNED_UP_DIGITS = 24;

    /** Separates name and id in a {@link #key}. No consumer's name has it. */
    public static final char ID_SEPARATOR = '\u001f';

    /** In hex digits. An id must differ only from those of the same name. Part of the stored format. */
    public static final int ID_LENGTH = 12;

    /** Whether the consumer of this name has signed up itself. No change of a consumer can alter that, since its name is fixed. */
    public static boolean hasSignedUp(String name) {
        if (name.length() != SIGNED_UP_PREFIX.length() + SIGNED_UP_DIGITS || !name.startsWith(SIGNED_UP_PREFIX)) {
            return false;
        }
        for (int i = SIGNED_UP_PREFIX.length(); i < name.length(); i++) {
            if ("0123456789abcdef".indexOf(name.charAt(i)) < 0) {
                return false;
            }
        }
        return true;
    }

    /** What all its counts, balances, stored responses and usage are kept under. Part of the stored format. */
    public String key() {
        return key(name, id);
    }

    public static String key(String name, String id) {
        return id.isEmpty() ? name : name + ID_SEPARATOR + id;
    }

    /** The id in a {@link #key}; empty if it has none. */
    public static String idOf(String key) {
        int at = key.indexOf(ID_SEPARATOR);
        return at > 0 && at == key.length() - ID_LENGTH - 1 && at == key.lastIndexOf(ID_SEPARATOR)
                ? key.substring(at + 1)
                : "";
    }

    /** The name in a {@link #key}. */
    public static String nameOf(String key) {
        return idOf(key).isEmpty()
                ? key.replace("" + ID_SEPARATOR + ID_SEPARATOR, "" + ID_SEPARATOR)
                : key.substring(0, key.length() - ID_LENGTH - 1);
    }

    /** The {@link #key} of a caller that is no consumer, such as the subject of a token. It is never that of a consumer with an id. */
    public static String keyOfUndeclared(String name) {
        return name.indexOf(ID_SEPARATOR) < 0
                ? name
                : name.replace("" + ID_SEPARATOR, "" + ID_SEPARATOR + ID_SEPARATOR);
    }

    public Consumer(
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
        this(
                name,
                groups,
                plan,
                apiKeys,
                basic,
                tokens,
                certificates,
                signatureKeys,
                externalId,
                disabled,
                metadata,
                "");
    }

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
                name,
                groups,
                plan,
                keys,
                basic,
                tokens,
                certificates,
                signatureKeys,
                externalId,
                disabled,
                metadata,
                id);
    }

    public Consumer withSignatureKeys(List<SignatureKey> keys) {
        return new Consumer(
                name, groups, plan, apiKeys, basic, tokens, certificates, keys, externalId, disabled, metadata, id);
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
