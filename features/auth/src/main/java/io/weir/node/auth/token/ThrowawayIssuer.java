package io.weir.node.auth.token;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Provider;
import java.security.Signature;
import java.security.interfaces.RSAPublicKey;
import java.time.Instant;
import java.util.Arrays;
import java.util.Base64;
import java.util.Optional;
import java.util.UUID;

/** Signs tokens for the warm-up with RS256, with a key that is only in memory. For one thread. */
public final class ThrowawayIssuer {
    public static final String ISSUER = "https://warm-up.invalid";
    public static final String AUDIENCE = "warm-up";

    private static final int KEY_BITS = 2048;
    private static final long LIFE_SECONDS = 3600;
    private static final String HEADER = encode("{\"alg\":\"RS256\",\"typ\":\"JWT\",\"kid\":\"warm-up\"}");

    private final RSAPublicKey key;
    private final Signature signer;

    public ThrowawayIssuer() throws GeneralSecurityException {
        Optional<Provider> provider = SignatureProvider.provider();
        KeyPairGenerator generator = provider.isPresent()
                ? KeyPairGenerator.getInstance("RSA", provider.get())
                : KeyPairGenerator.getInstance("RSA");
        generator.initialize(KEY_BITS);
        KeyPair pair = generator.generateKeyPair();
        key = (RSAPublicKey) pair.getPublic();
        signer = new SignatureProvider.PreparedKey(key, provider).signature("SHA256withRSA");
        signer.initSign(pair.getPrivate());
    }

    /** RFC 7517 §5. */
    public String keySet() {
        return "{\"keys\":[{\"kty\":\"RSA\",\"kid\":\"warm-up\",\"n\":\"%s\",\"e\":\"%s\"}]}"
                .formatted(encode(key.getModulus()), encode(key.getPublicExponent()));
    }

    public String token(String subject, Instant now) throws GeneralSecurityException {
        String claims = "{\"iss\":\"%s\",\"sub\":\"%s\",\"aud\":\"%s\",\"iat\":%s,\"exp\":%s%s}"
                .formatted(
                        ISSUER,
                        subject,
                        AUDIENCE,
                        now.getEpochSecond(),
                        now.getEpochSecond() + LIFE_SECONDS,
                        // Issuers differ in the claims that they add.
                        subject.hashCode() % 2 == 0
                                ? ""
                                : ",\"scope\":\"read write\",\"groups\":[\"staff\"],\"jti\":\"" + UUID.randomUUID()
                                        + "\"");
        String signed = HEADER + "." + encode(claims);
        signer.update(signed.getBytes(US_ASCII));
        return signed + "." + encode(signer.sign());
    }

    private static String encode(BigInteger number) {
        byte[] bytes = number.toByteArray();
        return encode(bytes[0] == 0 ? Arrays.copyOfRange(bytes, 1, bytes.length) : bytes);
    }

    private static String encode(String text) {
        return encode(text.getBytes(US_ASCII));
    }

    private static String encode(byte[] bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }
}
