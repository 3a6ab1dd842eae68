package io.weir.node.dataplane.exchange;

import io.netty.buffer.ByteBuf;
import io.weir.node.dataplane.body.BodyReader;
import io.weir.policy.api.FilterContext;
import io.weir.policy.api.ResponseObserver;
import io.weir.protocol.http.ParsedResponse;
import org.jspecify.annotations.Nullable;

/** Feeds a response to an observer, without transfer framing. One exchange; confined to its loop. */
final class WatchedResponse {
    private final ResponseObserver watch;
    private @Nullable BodyReader chunks;
    private boolean silent;
    private boolean over;

    WatchedResponse(ResponseObserver watch) {
        this.watch = watch;
    }

    void untranslatedHead(ParsedResponse head) {
        watch.onUntranslatedHead(head);
    }

    /** Returns whether another response is sent instead. */
    boolean head(ParsedResponse head, BodyReader.Framing framing, FilterContext exchange) {
        if (framing == BodyReader.Framing.CHUNKED) {
            chunks = BodyReader.unchunking(false);
        }
        silent = watch.onHead(head, exchange);
        return silent;
    }

    boolean problem(int status, FilterContext exchange) {
        if (silent || over) {
            return false;
        }
        silent = watch.onProblem(status, exchange);
        return silent;
    }

    void data(ByteBuf in, int start, int length, boolean ended) {
        if (silent) {
            return;
        }
        if (length > 0 && watch.needsRest()) {
            watch.onData(BodyReader.copyData(chunks, in, start, length));
        }
        if (ended) {
            end();
        }
    }

    void end() {
        if (!silent && !over) {
            watch.onEnd();
        }
    }

    /** The exchange is over. */
    void over() {
        if (!over) {
            over = true;
            watch.onClose();
        }
    }

    boolean wantsRest() {
        return !silent && !over && watch.needsRest();
    }
}
