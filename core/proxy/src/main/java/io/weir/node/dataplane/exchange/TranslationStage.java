package io.weir.node.dataplane.exchange;

import io.weir.node.dataplane.exchange.ResponseHeadWriter.ReasonPhrases;
import io.weir.policy.api.BodyTranslation;
import io.weir.policy.api.RequestTranslation;
import io.weir.policy.api.ResponseTranslation;
import io.weir.protocol.http.ParsedResponse;
import io.weir.protocol.http.Problem;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** One translation in a chain, with its queued input. One body; confined to its loop. */
final class TranslationStage implements ResponseTranslation.Response, RequestTranslation.Request {
    private final TranslationChain chain;
    private final BodyTranslation<? super TranslationStage> translation;

    /** The downstream stage; null for the outlet. */
    private final @Nullable TranslationStage next;

    private final ArrayDeque<byte[]> data = new ArrayDeque<>(2);
    private byte @Nullable [] trailers;
    private boolean endDelivered;
    private boolean busy;
    private boolean waits;
    private boolean over;
    private boolean passThrough;

    TranslationStage(
            TranslationChain chain,
            BodyTranslation<? super TranslationStage> translation,
            @Nullable TranslationStage next) {
        this.chain = chain;
        this.translation = translation;
        this.next = next;
    }

    /** Delivers the response head immediately, since nothing can be queued before it. */
    void deliverHead(ParsedResponse head) {
        busy = true;
        ((ResponseTranslation) translation).onHead(head, this);
    }

    /** Queues input. */
    void feed(byte[] bytes) {
        if (passThrough) {
            body(bytes);
        } else if (!over) {
            data.add(bytes);
        }
    }

    /** Queues the end of input. */
    void feedEnd(byte[] lines) {
        if (passThrough) {
            end(lines);
        } else {
            trailers = lines;
        }
    }

    /** Whether everything after the head passes through unchanged. */
    boolean isAsIs() {
        return passThrough;
    }

    /** Whether it is waiting for asynchronous work. */
    boolean waits() {
        return waits;
    }

    /** Whether its output has ended. */
    boolean isOver() {
        return over;
    }

    /** Whether {@link #step} has something to do. */
    boolean hasWork() {
        return !over && !passThrough && (busy || waits || !data.isEmpty() || trailers != null && !endDelivered);
    }

    /** Delivers one input or continues the previous one. Returns false if there is nothing to do. */
    boolean step() {
        if (!hasWork() || waits) {
            return false;
        }
        if (busy) {
            busy = translation.processMore(this) && !over;
            if (!busy && !waits && endDelivered && !over) {
                abort(); // the input has ended but the output has not
            }
            return true;
        }
        busy = true;
        byte[] more = data.poll();
        byte[] lines = trailers;
        if (more != null) {
            translation.onData(more, this);
        } else if (lines != null) {
            endDelivered = true;
            translation.onEnd(lines, this);
        }
        return true;
    }

    void close() {
        over = true;
        data.clear();
        translation.onClose();
    }

    @Override
    public void head(int status, byte[] lines) {
        byte[] first =
                ("HTTP/1.1 " + status + " " + ReasonPhrases.of(status) + "\r\n").getBytes(StandardCharsets.US_ASCII);
        byte[] all = new byte[first.length + lines.length + 2];
        System.arraycopy(first, 0, all, 0, first.length);
        System.arraycopy(lines, 0, all, first.length, lines.length);
        all[all.length - 2] = '\r';
        all[all.length - 1] = '\n';
        ParsedResponse outputHead = new ParsedResponse();
        TranslationStage to = next;
        if (outputHead.parse(all, all.length) != all.length) {
            abort();
        } else if (to == null) {
            chain.outlet().head(outputHead);
        } else {
            to.deliverHead(outputHead);
        }
    }

    @Override
    public void passThrough(int status, byte[] lines) {
        head(status, lines);
        passRest();
    }

    /** The outlet keeps its head beyond the call, and so needs a copy. */
    @Override
    public void passThrough(ParsedResponse head) {
        TranslationStage to = next;
        if (to == null) {
            ResponseTranslation.Response.super.passThrough(head);
        } else {
            to.deliverHead(head);
            passRest();
        }
    }

    private void passRest() {
        passThrough = true;
        while (!data.isEmpty()) {
            body(data.remove());
        }
        byte[] last = trailers;
        if (last != null) {
            end(last);
        }
    }

    @Override
    public void body(byte[] bytes) {
        TranslationStage to = next;
        if (over || bytes.length == 0) {
            return;
        }
        if (to == null) {
            chain.outlet().body(bytes);
        } else {
            to.feed(bytes);
        }
    }

    @Override
    public void end(byte[] lines) {
        TranslationStage to = next;
        if (over) {
            return;
        }
        over = true;
        data.clear();
        if (to == null) {
            chain.outlet().end(lines);
        } else {
            to.feedEnd(lines);
        }
    }

    @Override
    public Executor suspend() {
        waits = true;
        return task -> chain.loop().execute(() -> {
            if (waits && !chain.isClosed()) {
                waits = false;
                chain.run(task);
            }
        });
    }

    @Override
    public void abort() {
        over = true;
        data.clear();
        chain.abort(null);
    }

    @Override
    public void reject(Problem problem) {
        over = true;
        data.clear();
        chain.abort(problem);
    }
}
