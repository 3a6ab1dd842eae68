package io.weir.policy.cache;

import io.weir.policy.api.PeerDirectory.CachePeer;
import io.weir.policy.cache.decide.CacheControl;
import io.weir.protocol.hash.Sha256;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.ParsedRequest;
import io.weir.protocol.http.RequestHead;
import io.weir.protocol.http.RequestParser;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The peer cache protocol: a GET with the client's headers, so that the peer selects the right variant. */
final class PeerCacheProtocol {
    /** In a request, the access token. In a reply, the status word and the purges that predate the entry. */
    static final HeaderName PEER = HeaderName.of("weir-peer");

    static final HeaderName ASK = HeaderName.of("weir-peer-ask");

    /** The requester must fetch the response, and the owner will pull it. */
    static final String FILL = "fill";

    /** The requester must fetch the response, and the owner will not wait for it. */
    static final String ALONE = "alone";

    /** The response is not cacheable. */
    static final String PASS = "pass";

    /** A liveness probe. */
    static final String ALIVE = "alive";

    /** The response is stored; purge ids follow. */
    static final String HIT = "hit";

    /** The response is streamed while it is being fetched. */
    static final String LIVE = "live";

    private static final int MAX_FIELDS = 400;
    private static final int MAX_BYTES = 64 * 1024;
    private static final String SECRETS = " authorization cookie proxy-authorization ";
    private static final Set<String> WISHES = Set.of("cache-control", "pragma");
    private static final Set<String> LEFT_OUT = Set.of(
            "host",
            "connection",
            "keep-alive",
            "te",
            "trailer",
            "transfer-encoding",
            "upgrade",
            "content-length",
            "expect",
            "range",
            "if-range",
            "if-match",
            "if-none-match",
            "if-modified-since",
            "if-unmodified-since",
            "weir-peer",
            "weir-peer-ask");

    private PeerCacheProtocol() {}

    /** Clients may send larger heads than peers accept. */
    static boolean isTooLarge(RequestHead head) {
        int fields = head.headerCount();
        int bytes = fields == 0 ? 0 : head.valueEnd(fields - 1) - head.pathStart();
        return fields > MAX_FIELDS || bytes > MAX_BYTES;
    }

    /** A copy of the variant-selecting parts of a request that can outlive its exchange. */
    static RequestHead copy(RequestHead head, CacheRequest asked) {
        byte[] lines = bytes(lines(head, asked, null).append("\r\n"));
        ParsedRequest copy = new ParsedRequest(lines.length);
        RequestParser parser = RequestParser.acceptingHiddenParents(copy);
        if (!parser.parseWhole(lines)) {
            throw new IllegalStateException("a request that was read cannot be read again: " + parser.fault());
        }
        return copy;
    }

    /** @param conditions conditional header lines; may be empty */
    static byte[] request(
            RequestHead head, CacheRequest asked, PeerCacheRequest ask, CachePeer peer, String conditions) {
        StringBuilder lines = lines(head, asked, peer.token())
                .append("weir-peer: ")
                .append(peer.token())
                .append("\r\nweir-peer-ask: ")
                .append(ask.text())
                .append("\r\n")
                .append(conditions)
                .append("\r\n");
        return bytes(lines);
    }

    /** A liveness probe, which any node replies to immediately. */
    static byte[] alive(CachePeer peer) {
        return bytes(new StringBuilder("GET / HTTP/1.1\r\nhost: weir\r\nweir-peer: ")
                .append(peer.token())
                .append("\r\nweir-peer-ask: " + ALIVE + "\r\n\r\n"));
    }

    private static StringBuilder lines(
            RequestHead head, CacheRequest asked, @org.jspecify.annotations.Nullable String salt) {
        StringBuilder lines = new StringBuilder(512)
                .append("GET ")
                .append(asked.target())
                .append(" HTTP/1.1\r\nhost: ")
                .append(asked.authority())
                .append("\r\n");
        for (int field = 0; field < head.headerCount(); field++) {
            String name = head.text(head.nameStart(field), head.nameEnd(field)).toLowerCase(java.util.Locale.ROOT);
            boolean wish = asked.control().equals(CacheControl.NONE) && WISHES.contains(name);
            if (!LEFT_OUT.contains(name) && !wish) {
                String value = head.text(head.valueStart(field), head.valueEnd(field));
                boolean veiled = salt != null && SECRETS.contains(' ' + name + ' ');
                lines.append(name)
                        .append(": ")
                        .append(veiled ? hashed(salt + value) : value)
                        .append("\r\n");
            }
        }
        return lines;
    }

    /** Hashes a credential, since peers only need to compare it. */
    private static String hashed(String secret) {
        return Sha256.hex(secret.getBytes(StandardCharsets.ISO_8859_1));
    }

    private static byte[] bytes(StringBuilder lines) {
        return lines.toString().getBytes(StandardCharsets.ISO_8859_1);
    }

    /**
     * The metadata of a peer cache request, sent in one header.
     *
     * @param from the requesting member
     * @param flight the sender's fetch id or, for a pull, the receiver's
     * @param print the policy fingerprint; nodes share entries only if it matches
     */
    record PeerCacheRequest(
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
        static @Nullable PeerCacheRequest parse(String text) {
            String[] parts = text.split("\\.", -1);
            if (parts.length != PARTS) {
                return null;
            }
            try {
                return new PeerCacheRequest(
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
}
