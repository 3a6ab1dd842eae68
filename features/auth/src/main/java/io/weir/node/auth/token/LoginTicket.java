package io.weir.node.auth.token;

import io.weir.node.secrets.Sealer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Binds the issuer's response to the browser that started the login. Stored in a sealed cookie, so that any node can
 * finish the flow.
 *
 * @param state returned in the callback (RFC 6749 §10.12)
 * @param nonce returned in the ID token (OpenID Connect Core §15.5.2)
 * @param verifier the PKCE code verifier (RFC 7636)
 * @param callback the redirect URI
 * @param returnTo the original path and query on this host
 * @param startedSeconds Unix time
 */
record LoginTicket(String state, String nonce, String verifier, String callback, String returnTo, long startedSeconds) {
    /** Every release recognizes a state by this length. */
    static final int STATE_LENGTH = 22;

    private static final String PURPOSE = "oidc-login";

    static LoginTicket make(String state, String callback, String returnTo, long nowSeconds) {
        return new LoginTicket(state, Sessions.randomText(16), Sessions.randomText(32), callback, returnTo, nowSeconds);
    }

    String sealed(Sealer sealing, String name) {
        byte[] content = StrictJson.bytes(Map.of(
                "state",
                state,
                "nonce",
                nonce,
                "verifier",
                verifier,
                "callback",
                callback,
                "to",
                returnTo,
                "at",
                startedSeconds));
        return Base64.getUrlEncoder().withoutPadding().encodeToString(sealing.seal(PURPOSE, name, content));
    }

    /** Null if it was not sealed by this cluster or has another {@code state}. */
    static @Nullable LoginTicket open(Sealer sealing, String name, String state, String value) {
        byte[] opened;
        try {
            opened = sealing.open(
                    PURPOSE, name, Base64.getUrlDecoder().decode(value.getBytes(StandardCharsets.ISO_8859_1)));
        } catch (IllegalArgumentException malformed) {
            return null;
        }
        Map<String, Object> content = opened == null ? null : StrictJson.object(opened);
        if (content == null
                || !(content.get("at") instanceof Number at)
                || !text(content, "state").equals(state)) {
            return null;
        }
        return new LoginTicket(
                state,
                text(content, "nonce"),
                text(content, "verifier"),
                text(content, "callback"),
                text(content, "to"),
                at.longValue());
    }

    boolean isLate(long nowSeconds) {
        return nowSeconds - startedSeconds >= LoginFlow.LOGIN_TIMEOUT_SECONDS;
    }

    private static String text(Map<String, Object> content, String name) {
        return String.valueOf(content.get(name));
    }

    /** Omits the secrets. */
    @Override
    public String toString() {
        return "a login";
    }

    /**
     * Generates the {@code state} of logins (RFC 6749 §10.12). Its prefix names the login cookie and comes from a small
     * rotating set, because all login cookies reach the callback together and must fit a request head even with a hundred
     * tabs. The oldest is overwritten. Thread-safe.
     */
    static final class LoginStates {
        static final int NAME_LENGTH = 8;
        /** 84 random bits follow the name. */
        private static final int RANDOM_LENGTH = LoginTicket.STATE_LENGTH - NAME_LENGTH;

        /** Cookie size classes by return URL length: about 0.5 KB, 1 KB and up to 4 KB. */
        private enum Size {
            SHORT(0, 20, 120),
            LONG(20, 4, 400),
            MAX_LENGTH(24, 2, Integer.MAX_VALUE);

            private final int first;
            private final int count;
            private final int max;

            Size(int first, int count, int max) {
                this.first = first;
                this.count = count;
                this.max = max;
            }
        }

        private final AtomicInteger next = new AtomicInteger((int) System.nanoTime());

        /** @param returnTo the page to return to */
        String next(String returnTo) {
            for (Size size : Size.values()) {
                if (returnTo.length() <= size.max) {
                    int slot = size.first + Math.floorMod(next.getAndIncrement(), size.count);
                    return "login-" + (char) ('0' + slot / 10) + (char) ('0' + slot % 10)
                            + Sessions.randomText(RANDOM_LENGTH).substring(0, RANDOM_LENGTH);
                }
            }
            throw new IllegalStateException("no size fits this length");
        }
    }
}
