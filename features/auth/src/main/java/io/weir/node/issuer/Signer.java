package io.weir.node.issuer;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSObject;
import com.nimbusds.jose.Payload;
import com.nimbusds.jose.crypto.RSASSASigner;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.KeyUse;
import com.nimbusds.jose.jwk.RSAKey;
import io.weir.config.model.Consumer;
import io.weir.node.issuer.decide.KeyRing;
import io.weir.policy.api.support.Claims;
import io.weir.protocol.hash.Sha256;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPairGenerator;
import java.security.MessageDigest;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.interfaces.RSAPrivateCrtKey;
import java.security.interfaces.RSAPublicKey;
import java.security.spec.PKCS8EncodedKeySpec;
import java.security.spec.RSAPublicKeySpec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiPredicate;
import javax.crypto.Mac;

/** One version of an issuer's keys, ready to sign access tokens (RFC 9068) with RS256. Immutable. */
final class Signer {
    /**
     * Ties a token to its API key: a MAC over the token's id, the key's hash and the id of the key's consumer. Without the secret of the ring, nobody can test a guess
     * of the key against it, or see that two tokens are for the same key.
     */
    private static final String BINDING = "weir_key";

    private static final int ID_BYTES = 16;
    private static final int RSA_BITS = 2048;
    private static final SecureRandom RANDOM = new SecureRandom();

    final KeyRing ring;
    final Map<String, PublicKey> publicKeys;
    private final Map<String, PrivateKey> privateKeys = new HashMap<>();
    private final byte[] bindingSecret;
    private final byte[] published;

    /**
     * What a token is for.
     *
     * @param consumer its {@link Consumer#key}
     * @param keyEndSeconds when the API key expires
     */
    record Subject(String consumer, String keySha256, long keyEndSeconds, String scope, List<String> audience) {}

    /** @param seconds how long it is valid; not positive if its API key has expired meanwhile */
    record Token(String text, long seconds) {
        @Override
        public String toString() {
            return "a token";
        }
    }

    Signer(KeyRing ring) throws GeneralSecurityException {
        this.ring = ring;
        bindingSecret = Base64.getUrlDecoder().decode(ring.bindingSecret());
        KeyFactory rsa = KeyFactory.getInstance("RSA");
        Map<String, PublicKey> all = new HashMap<>();
        List<JWK> set = new ArrayList<>();
        for (KeyRing.Key key : ring.keys()) {
            RSAPrivateCrtKey secret = (RSAPrivateCrtKey) rsa.generatePrivate(
                    new PKCS8EncodedKeySpec(Base64.getUrlDecoder().decode(key.privateKey())));
            RSAPublicKey open = (RSAPublicKey)
                    rsa.generatePublic(new RSAPublicKeySpec(secret.getModulus(), secret.getPublicExponent()));
            privateKeys.put(key.id(), secret);
            all.put(key.id(), open);
            set.add(new RSAKey.Builder(open)
                    .keyID(key.id())
                    .keyUse(KeyUse.SIGNATURE)
                    .algorithm(JWSAlgorithm.RS256)
                    .build());
        }
        publicKeys = Map.copyOf(all);
        published = new JWKSet(set).toString().getBytes(StandardCharsets.UTF_8);
    }

    /** Takes up to a second. */
    static String newPrivateKey() {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
            generator.initialize(RSA_BITS, RANDOM);
            return base64(generator.generateKeyPair().getPrivate().getEncoded());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this Java runtime lacks RSA", e);
        }
    }

    static String newId() {
        return random(ID_BYTES);
    }

    static String newBindingSecret() {
        return random(Sha256.LENGTH);
    }

    /** The JWK set. Must not be modified. */
    byte[] published() {
        return published;
    }

    /** Takes milliseconds. */
    Token sign(TokenEndpoint endpoint, Subject subject, long now) {
        KeyRing.Key key = ring.signing(now);
        long end = Math.min(
                subject.keyEndSeconds,
                now + Math.min(key.tokenSeconds(), endpoint.lifetime().toSeconds()));
        String id = newId();
        Map<String, Object> claims = new LinkedHashMap<>();
        claims.put("iss", endpoint.issuer());
        claims.put("sub", Consumer.nameOf(subject.consumer));
        claims.put("client_id", Consumer.nameOf(subject.consumer));
        claims.put("aud", subject.audience.size() == 1 ? subject.audience.getFirst() : subject.audience);
        claims.put("iat", now);
        claims.put("exp", end);
        claims.put("jti", id);
        if (!subject.scope.isEmpty()) {
            claims.put("scope", subject.scope);
        }
        claims.put(BINDING, binding(id, Consumer.idOf(subject.consumer), subject.keySha256));
        JWSHeader header = new JWSHeader.Builder(JWSAlgorithm.RS256)
                .type(new JOSEObjectType("at+jwt"))
                .keyID(key.id())
                .build();
        JWSObject token = new JWSObject(header, new Payload(claims));
        try {
            token.sign(new RSASSASigner(Objects.requireNonNull(privateKeys.get(key.id()))));
        } catch (JOSEException e) {
            throw new IllegalStateException(key + " cannot sign", e);
        }
        return new Token(token.serialize(), end - now);
    }

    BiPredicate<String, String> issuedFor(Map<String, Object> claims) {
        String id = Claims.text(claims, "jti");
        byte[] claimed = Claims.text(claims, BINDING).getBytes(StandardCharsets.UTF_8);
        return (consumerId, sha256) ->
                MessageDigest.isEqual(binding(id, consumerId, sha256).getBytes(StandardCharsets.UTF_8), claimed);
    }

    /** Without the id of a consumer, it is that of release 0.4.0. */
    private String binding(String tokenId, String consumerId, String keySha256) {
        Mac mac = Sha256.hmac(bindingSecret);
        return base64(Arrays.copyOf(
                mac.doFinal((keySha256 + tokenId + consumerId).getBytes(StandardCharsets.UTF_8)), ID_BYTES));
    }

    private static String random(int length) {
        byte[] bytes = new byte[length];
        RANDOM.nextBytes(bytes);
        return base64(bytes);
    }

    private static String base64(byte[] bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }
}
