package io.weir.node.auth.token;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.KeyOperation;
import com.nimbusds.jose.jwk.KeyUse;
import com.nimbusds.jose.jwk.OctetKeyPair;
import com.nimbusds.jose.jwk.RSAKey;
import io.weir.config.parse.ConfigText;
import io.weir.node.x509.PemKeys;
import io.weir.protocol.text.Pem;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PublicKey;
import java.security.spec.X509EncodedKeySpec;
import java.text.ParseException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.bouncycastle.asn1.edec.EdECObjectIdentifiers;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.jspecify.annotations.Nullable;

/** The keys of an issuer, as published at one time. Immutable. */
record KeySet(List<JwsKey> keys) {
    /** Limit on the keys tried if the token or the keys have no key id. */
    private static final int MAX_TRIED = 10;

    KeySet {
        keys = List.copyOf(keys);
    }

    /** The keys that may have signed such a token; {@code allowed} are the algorithms of the policy, empty for all. */
    List<JwsKey> candidates(String kid, String algorithm, Set<String> allowed) {
        List<JwsKey> found = new ArrayList<>(2);
        if (!allowed.isEmpty() && !allowed.contains(algorithm)) {
            return found;
        }
        for (JwsKey key : keys) {
            if (found.size() < MAX_TRIED && key.suits(kid, algorithm)) {
                found.add(key);
            }
        }
        return found;
    }

    /** Whether the key id is unknown, so that a refetch may help. */
    boolean misses(String kid) {
        return !kid.isEmpty() && keys.stream().noneMatch(key -> key.isNamed(kid));
    }

    boolean contains(JwsKey key) {
        return keys.contains(key);
    }

    /** Reads public keys: a JWK set (RFC 7517 §5), or PEM with public keys or certificates. */
    static final class PublicKeyParser {
        private static final int MAX_KEYS = 100;

        /** Verification does not use these, but the library rejects the whole key if one of them is malformed. */
        private static final Set<String> UNUSED_MEMBERS = Set.of("x5c", "x5u", "x5t", "x5t#S256", "exp", "nbf", "iat");

        private PublicKeyParser() {}

        /** @throws IOException if the format is unknown or no key is usable; the message never contains the text */
        static KeySet read(String text) throws IOException {
            List<JwsKey> keys = !ConfigText.isJson(text) && Pem.isPem(text)
                    ? pem(text)
                    : jwkSet(text.getBytes(StandardCharsets.UTF_8));
            if (keys.isEmpty()) {
                throw new IOException("it contains no usable key");
            }
            return new KeySet(keys);
        }

        /** Skips weak, private, encryption-only and unknown keys, as §5 requires. */
        private static List<JwsKey> jwkSet(byte[] text) throws IOException {
            Map<String, Object> set = StrictJson.object(text);
            if (set == null || !(set.get("keys") instanceof List<?> list)) {
                throw new IOException("it is neither a JWK set nor PEM");
            }
            List<JwsKey> keys = new ArrayList<>();
            for (Object item : list.subList(0, Math.min(list.size(), MAX_KEYS))) {
                JwsKey key = item instanceof Map<?, ?> map ? jwk(map) : null;
                if (key != null) {
                    keys.add(key);
                }
            }
            return keys;
        }

        @SuppressWarnings("unchecked") // JSON object keys are strings.
        private static @Nullable JwsKey jwk(Map<?, ?> map) {
            try {
                Map<String, Object> members = new HashMap<>((Map<String, Object>) map);
                members.keySet().removeAll(UNUSED_MEMBERS);
                JWK jwk = JWK.parse(members);
                PublicKey key = isForSignatures(jwk) ? publicKey(jwk) : null;
                String kid = jwk.getKeyID() == null ? "" : jwk.getKeyID();
                String only =
                        jwk.getAlgorithm() == null ? null : jwk.getAlgorithm().getName();
                return key == null ? null : JwsKey.of(key, kid, only);
            } catch (ParseException
                    | JOSEException
                    | GeneralSecurityException
                    | IOException
                    | RuntimeException unusable) {
                return null;
            }
        }

        private static boolean isForSignatures(JWK jwk) {
            boolean use = jwk.getKeyUse() == null || jwk.getKeyUse().equals(KeyUse.SIGNATURE);
            return use
                    && (jwk.getKeyOperations() == null || jwk.getKeyOperations().contains(KeyOperation.VERIFY));
        }

        /** Null for symmetric keys too, because a published secret is not secret. */
        private static @Nullable PublicKey publicKey(JWK jwk)
                throws JOSEException, GeneralSecurityException, IOException {
            if (jwk instanceof RSAKey rsa) {
                return rsa.toRSAPublicKey();
            }
            if (jwk instanceof ECKey ec) {
                return ec.toECPublicKey();
            }
            boolean ed25519 = jwk instanceof OctetKeyPair pair
                    && pair.getCurve().getName().equals("Ed25519");
            return ed25519 ? ed25519(((OctetKeyPair) jwk).getX().decode()) : null;
        }

        private static PublicKey ed25519(byte[] point) throws GeneralSecurityException, IOException {
            AlgorithmIdentifier algorithm = new AlgorithmIdentifier(EdECObjectIdentifiers.id_Ed25519);
            byte[] encoded = new SubjectPublicKeyInfo(algorithm, point).getEncoded();
            return KeyFactory.getInstance("Ed25519").generatePublic(new X509EncodedKeySpec(encoded));
        }

        private static List<JwsKey> pem(String text) throws IOException {
            try {
                return PemKeys.publicKeys(text).stream()
                        .flatMap(key -> Stream.ofNullable(JwsKey.of(key, "", null)))
                        .limit(MAX_KEYS)
                        .toList();
            } catch (IOException e) {
                throw new IOException("it " + e.getMessage(), e);
            }
        }
    }
}
