package io.weir.node.idempotency;

import io.weir.node.idempotency.KeyState.Kind;
import io.weir.node.state.CoreContext;
import io.weir.policy.api.ClusterRecords;
import io.weir.policy.api.ResponseTranslation;
import io.weir.protocol.http.ParsedResponse;
import io.weir.protocol.http.ResponseHeaderLines;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The request that has claimed a key. It renews the claim, and ends it with the response or without one. Confined to its loop. */
final class FirstRequest {
    static final Duration RENEWAL = Duration.ofSeconds(5);

    /** A cookie may be a credential, and must be neither on disk nor set again. */
    private static final Set<String> NOT_STORED =
            Set.of("set-cookie", "content-length", "date", IdempotencyFilter.REPLAYED.toLowerCase(Locale.ROOT));

    private final byte[] fingerprint;
    private final int maxBytes;
    private int status;
    private boolean tooLarge;

    /** Null once the claim has ended. The context then serves other requests, and the timer must not keep the claim on the heap. */
    private @Nullable Running running;

    private record Running(CoreContext exchange, ClusterRecords.Claim claim) {}

    private FirstRequest(CoreContext exchange, ClusterRecords.Claim claim, byte[] fingerprint, int maxBytes) {
        running = new Running(exchange, claim);
        this.fingerprint = fingerprint;
        this.maxBytes = maxBytes;
    }

    static void begin(CoreContext exchange, ClusterRecords.Claim claim, byte[] fingerprint, int maxBytes) {
        FirstRequest first = new FirstRequest(exchange, claim, fingerprint, maxBytes);
        exchange.onEnd(first::onEnd);
        exchange.sendOnce();
        exchange.recordResponse(() -> first.new Recorder());
        exchange.background().schedule(RENEWAL, first::renew);
    }

    private void renew() {
        Running now = running;
        if (now != null) {
            now.claim.renew();
            now.exchange.background().schedule(RENEWAL, this::renew);
        }
    }

    private void onEnd() {
        Running now = running;
        if (now != null && now.exchange.timesSent() == 0) {
            running = null;
            now.claim.release();
        } else {
            complete(KeyState.withoutResponse(tooLarge ? Kind.TOO_LARGE : Kind.UNKNOWN, fingerprint, status));
        }
    }

    private void complete(KeyState state) {
        Running now = running;
        if (now != null) {
            running = null;
            now.claim.complete(state.encode());
        }
    }

    /**
     * Copies the response. One of known length that fits is held until it is complete, so that it is also stored if the client is
     * slow, or if an error page replaces it.
     */
    private final class Recorder implements ResponseTranslation {
        private final ByteArrayOutputStream body = new ByteArrayOutputStream(0);
        private byte[] headers = {};
        private byte @Nullable [] heldHead;

        @Override
        public void onHead(ParsedResponse head, Response to) {
            StringBuilder stored = new StringBuilder(256);
            ResponseHeaderLines.forEachEndToEnd(head, (name, value) -> {
                if (!NOT_STORED.contains(name.toLowerCase(Locale.ROOT))) {
                    stored.append(name).append(": ").append(value).append("\r\n");
                }
            });
            headers = stored.toString().getBytes(StandardCharsets.ISO_8859_1);
            status = head.status();
            long length = status == 204 || status == 304 ? 0 : head.headers().contentLength();
            tooLarge = Math.max(0, length) > maxBytes - headers.length;
            byte[] lines =
                    ResponseHeaderLines.of(head).drop("transfer-encoding").bytes();
            if (length >= 0 && !tooLarge) {
                heldHead = lines;
            } else {
                to.head(status, lines);
            }
        }

        @Override
        public void onData(byte[] data, Response to) {
            tooLarge |= !fits(data);
            if (!tooLarge) {
                body.writeBytes(data);
            }
            if (heldHead == null) {
                to.body(data);
            }
        }

        @Override
        public void onEnd(byte[] trailers, Response to) {
            tooLarge |= !fits(trailers);
            byte[] whole = body.toByteArray();
            if (!tooLarge) {
                complete(new KeyState(Kind.RESPONSE, fingerprint, status, headers, whole, trailers));
            }
            if (heldHead != null) {
                to.head(status, heldHead);
                to.body(whole);
            }
            to.end(trailers);
        }

        private boolean fits(byte[] more) {
            return more.length <= maxBytes - headers.length - body.size();
        }
    }
}
