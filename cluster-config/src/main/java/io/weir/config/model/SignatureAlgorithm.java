package io.weir.config.model;

import java.util.Arrays;
import java.util.Optional;

/** Request signature algorithms, named as in RFC 9421 §6.2 and draft-cavage. */
public enum SignatureAlgorithm {
    RSA_PSS_SHA512,
    RSA_V1_5_SHA256,
    ECDSA_P256_SHA256,
    ECDSA_P384_SHA384,
    ED25519,
    HMAC_SHA256,
    /** Only for {@code hmac}; not in the RFC 9421 registry. */
    HMAC_SHA384,
    /** Only for {@code hmac}; not in the RFC 9421 registry. */
    HMAC_SHA512;

    private final String word = EnumNames.of(this).replace("v1-5", "v1_5");

    /** The name in configurations and requests, e.g. {@code rsa-pss-sha512}. */
    public String word() {
        return word;
    }

    /** Whether both sides have the same secret. */
    public boolean isShared() {
        return name().startsWith("HMAC");
    }

    public static Optional<SignatureAlgorithm> of(String word) {
        return Arrays.stream(values()).filter(one -> one.word.equals(word)).findFirst();
    }
}
