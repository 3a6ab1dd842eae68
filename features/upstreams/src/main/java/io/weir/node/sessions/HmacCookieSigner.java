package io.weir.node.sessions;

import io.weir.node.state.CookieSigner;
import io.weir.protocol.hash.Sha256;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * Cookies of the form {@code key.mac.endpoint}. The HMAC-SHA-256 of upstream and endpoint is also the initial counter with which
 * AES encrypts the endpoint (the SIV construction, RFC 5297).
 * Stateless: any node that has the key reads any node's cookie. Thread-safe.
 */
final class HmacCookieSigner implements CookieSigner {
    private static final String ALGORITHM = "HmacSHA256";
    private static final Base64.Encoder ENCODER = Base64.getUrlEncoder().withoutPadding();

    private static final int MAC_BYTES = 16;
    /** Endpoints are padded, so that their length does not show. */
    private static final int PADDED_TO = 32;

    private static final int MAX_VERIFIED = 10_000;

    private volatile Keys keys;

    HmacCookieSigner(Collection<CookieKey> keys) {
        this.keys = Keys.of(keys);
    }

    /** Replaces the keys. The newest signs; cookies of keys that are no longer known stop being valid. */
    void use(Collection<CookieKey> newKeys) {
        keys = Keys.of(newKeys);
    }

    @Override
    public String sign(String upstream, String endpoint) {
        Key key = keys.newest();
        String padded = endpoint + " ".repeat(PADDED_TO - 1 - (endpoint.length() - 1) % PADDED_TO);
        byte[] mac = sealedMac(key, upstream, padded);
        return key.id()
                + '.'
                + ENCODER.encodeToString(mac)
                + '.'
                + ENCODER.encodeToString(crypt(key, mac, padded.getBytes(StandardCharsets.ISO_8859_1)));
    }

    @Override
    public @Nullable String verify(String upstream, String value) {
        int first = value.indexOf('.');
        int last = value.lastIndexOf('.');
        return first > 0 && value.indexOf('.', first + 1) == last ? decrypt(upstream, value, first, last) : null;
    }

    /** An endpoint has one cookie for each key, so a few entries save nearly all of the work. */
    private @Nullable String decrypt(String upstream, String value, int first, int last) {
        Keys known = keys;
        Verified verified = known.verified().get(value);
        if (verified != null) {
            return verified.upstream().equals(upstream) ? verified.endpoint() : null;
        }
        Key key = known.byId().get(value.substring(0, first));
        byte[] mac = decode(value.substring(first + 1, last));
        byte[] encrypted = decode(value.substring(last + 1));
        if (key == null
                || mac == null
                || mac.length != MAC_BYTES
                || encrypted == null
                || !value.startsWith(ENCODER.encodeToString(mac) + '.', first + 1)) {
            return null;
        }
        String padded = new String(crypt(key, mac, encrypted), StandardCharsets.ISO_8859_1);
        if (!MessageDigest.isEqual(mac, sealedMac(key, upstream, padded))) {
            return null;
        }
        if (known.verified().size() < MAX_VERIFIED) {
            known.verified().put(value, new Verified(upstream, padded.strip()));
        }
        return padded.strip();
    }

    private static byte[] sealedMac(Key key, String upstream, String padded) {
        return Arrays.copyOf(mac(key, upstream, "\n" + padded), MAC_BYTES);
    }

    /** Encrypts or decrypts. No upstream has an empty name, so the derived key is the MAC of no cookie. */
    private static byte[] crypt(Key key, byte[] counter, byte[] bytes) {
        try {
            Cipher cipher = Cipher.getInstance("AES/CTR/NoPadding");
            cipher.init(
                    Cipher.ENCRYPT_MODE,
                    new SecretKeySpec(mac(key, "", "encryption"), "AES"),
                    new IvParameterSpec(counter));
            return cipher.doFinal(bytes);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this Java runtime lacks AES", e);
        }
    }

    private record Verified(String upstream, String endpoint) {}

    private static byte @Nullable [] decode(String text) {
        try {
            return Base64.getUrlDecoder().decode(text);
        } catch (IllegalArgumentException malformed) {
            return null;
        }
    }

    private static byte[] mac(Key key, String upstream, String named) {
        Mac mac = Sha256.hmac(key.secret());
        mac.update(upstream.getBytes(StandardCharsets.UTF_8));
        mac.update((byte) '\n');
        return mac.doFinal(named.getBytes(StandardCharsets.ISO_8859_1));
    }

    private record Key(String id, SecretKeySpec secret) {}

    private record Keys(Key newest, Map<String, Key> byId, Map<String, Verified> verified) {
        static Keys of(Collection<CookieKey> all) {
            List<CookieKey> sorted = all.stream().sorted(CookieKey.NEWEST_LAST).toList();
            Map<String, Key> byId = new LinkedHashMap<>();
            Key newest = null;
            for (CookieKey key : sorted) {
                newest = new Key(key.id(), new SecretKeySpec(key.secretBytes(), ALGORITHM));
                byId.put(key.id(), newest);
            }
            if (newest == null) {
                throw new IllegalArgumentException("a signer needs at least one key");
            }
            return new Keys(newest, Collections.unmodifiableMap(byId), new ConcurrentHashMap<>());
        }
    }

    /**
     * A secret that signs session cookies.
     *
     * @param id names the key in a cookie; token characters
     * @param issuedSeconds Unix time; the newest key signs, every known key verifies
     * @param secret base64url
     */
    record CookieKey(String id, long issuedSeconds, String secret) {
        /** A total order, so that nodes with the same keys sign with the same one. */
        static final Comparator<CookieKey> NEWEST_LAST =
                Comparator.comparingLong(CookieKey::issuedSeconds).thenComparing(CookieKey::id);

        static CookieKey parse(String text) {
            String[] parts = text.split(":", 3);
            return new CookieKey(parts[0], Long.parseLong(parts[1]), parts[2]);
        }

        /** The form kept in distributed data. */
        String text() {
            return id + ':' + issuedSeconds + ':' + secret;
        }

        byte[] secretBytes() {
            return Base64.getUrlDecoder().decode(secret);
        }

        /** Keeps the secret out of logs. */
        @Override
        public String toString() {
            return "CookieKey[" + id + "]";
        }
    }
}
