package io.weir.node.sessions;

import io.weir.config.model.RequestKey;
import io.weir.node.state.CoreContext;
import io.weir.node.state.EndpointPlan;
import io.weir.policy.api.ResponseTranslation;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.HeaderTable;
import io.weir.protocol.http.Octets;
import io.weir.protocol.http.ParsedResponse;
import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Assigns a session key that a response issues to the endpoint that sent it. The response waits for the key's owner, so that the
 * client's next request finds the session on any node. One for each request; it keeps nothing between attempts.
 */
final class SessionLearner implements ResponseTranslation, Supplier<ResponseTranslation> {
    private static final Pattern DELETION = Pattern.compile("(?i);\\s*max-age\\s*=\\s*(0+|-\\d+)\\s*(;|$)");

    private final SessionService sessions;
    private final CoreContext exchange;
    private final IssuedKey issued;
    private final @Nullable String presented;

    /** Finds a key in responses. Immutable. */
    static final class IssuedKey {
        private final HeaderName header;

        /** Null if the whole header is the key. */
        private final @Nullable String cookie;

        private IssuedKey(String header, @Nullable String cookie) {
            this.header = HeaderName.of(header);
            this.cookie = cookie;
        }

        /** Null for kinds of keys that responses cannot issue. */
        static @Nullable IssuedKey of(RequestKey key) {
            return switch (key.kind()) {
                case HEADER -> new IssuedKey(key.name(), null);
                case COOKIE -> new IssuedKey("Set-Cookie", key.name());
                case CONSUMER,
                        ADDRESS,
                        COUNTRY,
                        ASN,
                        QUERY,
                        PATH,
                        CLAIM,
                        GROUP,
                        METADATA,
                        ROUTE,
                        ALL,
                        MCP_METHOD,
                        MCP_TOOL -> null;
            };
        }

        /** The last one counts, as in a browser. Null if there is none. */
        @Nullable
        String in(ParsedResponse head) {
            byte[] buffer = head.buffer();
            HeaderTable headers = head.headers();
            for (int i = headers.count() - 1; i >= 0; i--) {
                if (!header.matches(buffer, headers.nameStart(i), headers.nameEnd(i))) {
                    continue;
                }
                int start = headers.valueStart(i);
                int end = headers.valueEnd(i);
                if (cookie != null) {
                    // RFC 6265 §5.2
                    int attributes = Octets.indexOf(buffer, ';', start, end);
                    int equals = Octets.indexOf(buffer, '=', start, attributes);
                    if (equals == attributes
                            || !Octets.latin1(buffer, start, equals).strip().equals(cookie)
                            || DELETION.matcher(Octets.latin1(buffer, attributes, end))
                                    .find()) {
                        continue;
                    }
                    start = Octets.skipSpaces(buffer, equals + 1, attributes);
                    end = Octets.trimEnd(buffer, start, attributes);
                }
                if (start < end) {
                    return StickyFilter.text(buffer, start, end);
                }
            }
            return null;
        }
    }

    /** @param presented the key of the request */
    SessionLearner(SessionService sessions, CoreContext exchange, IssuedKey issued, @Nullable String presented) {
        this.sessions = sessions;
        this.exchange = exchange;
        this.issued = issued;
        this.presented = presented;
    }

    void watch() {
        if (exchange.isUpgrade()) {
            exchange.onUpstreamHead(this::onHandshake);
        }
        exchange.response().translate(this);
    }

    @Override
    public ResponseTranslation get() {
        return this;
    }

    /** The start of a tunnel cannot wait, so its key is only on the way to the owner when the client gets it. */
    private void onHandshake(ParsedResponse head) {
        String key = head.status() == 101 ? newKey(head) : null;
        if (key != null) {
            learn(key, () -> {});
        }
    }

    @Override
    public void onHead(ParsedResponse head, Response to) {
        HeaderTable headers = head.headers();
        int status = head.status();
        byte[] lines = Arrays.copyOfRange(
                head.buffer(), headers.count() == 0 ? headers.end() : headers.lineStart(0), headers.end());
        String key = newKey(head);
        if (key == null) {
            to.passThrough(status, lines);
        } else {
            Executor resume = to.suspend();
            learn(key, () -> resume.execute(() -> to.passThrough(status, lines)));
        }
    }

    /** The request's own key is not new, so that a retry on another endpoint does not move its session. */
    private @Nullable String newKey(ParsedResponse head) {
        String key = issued.in(head);
        return key == null || key.equals(presented) ? null : key;
    }

    private void learn(String key, Runnable then) {
        EndpointPlan endpoint = Objects.requireNonNull(exchange.endpoint());
        // Some clients send a quoted cookie back without its quotes.
        String bare = issued.cookie == null ? key : StickyFilter.unquoted(key);
        sessions.learn(
                endpoint.upstream(),
                key,
                endpoint.id(),
                exchange.loop(),
                bare.equals(key)
                        ? then
                        : () -> sessions.learn(endpoint.upstream(), bare, endpoint.id(), exchange.loop(), then));
    }

    @Override
    public void onData(byte[] data, Response to) {
        to.body(data);
    }

    @Override
    public void onEnd(byte[] trailers, Response to) {
        to.end(trailers);
    }
}
