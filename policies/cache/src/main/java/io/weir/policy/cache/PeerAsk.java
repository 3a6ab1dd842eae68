package io.weir.policy.cache;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/**
 * The metadata of a peer cache request, sent in one header.
 *
 * @param from the requesting member
 * @param flight the sender's fetch id or, for a pull, the receiver's
 * @param print the policy fingerprint; nodes share entries only if it matches
 */
record PeerAsk(
        Kind kind,
        String from,
        long flight,
        boolean secure,
        String policy,
        String print,
        String route,
        String discriminator) {
    private static final int PARTS = 8;

    enum Kind {
        /** Asks the owner for a stored or pending response. */
        ASK,
        /** The owner requests the response that a peer has started to fetch. */
        PULL
    }

    String text() {
        return String.join(
                ".",
                kind == Kind.ASK ? "ask" : "pull",
                coded(from),
                Long.toString(flight),
                secure ? "s" : "p",
                coded(policy),
                print,
                coded(route),
                coded(discriminator));
    }

    /** Null if malformed. */
    static @Nullable PeerAsk parse(String text) {
        String[] parts = text.split("\\.", -1);
        if (parts.length != PARTS) {
            return null;
        }
        try {
            return new PeerAsk(
                    parts[0].equals("pull") ? Kind.PULL : Kind.ASK,
                    plain(parts[1]),
                    Long.parseLong(parts[2]),
                    parts[3].equals("s"),
                    plain(parts[4]),
                    parts[5],
                    plain(parts[6]),
                    plain(parts[7]));
        } catch (IllegalArgumentException malformed) {
            return null;
        }
    }

    private static String coded(String text) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }

    private static String plain(String coded) {
        return new String(Base64.getUrlDecoder().decode(coded), StandardCharsets.UTF_8);
    }
}
