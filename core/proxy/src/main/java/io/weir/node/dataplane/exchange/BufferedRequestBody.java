package io.weir.node.dataplane.exchange;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.weir.config.model.Route.Action;
import io.weir.node.dataplane.body.BodyReader;
import io.weir.policy.api.Filter;
import io.weir.policy.api.RequestBody;
import io.weir.policy.api.RequestTranslation;
import io.weir.policy.api.support.HeapBudget;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.HeaderTable;
import io.weir.protocol.http.Problem;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A request body that filters need in full: buffered up to a limit and translated if required. Most exchanges never use
 * it. One exchange at a time; confined to its loop.
 */
final class BufferedRequestBody implements RequestBody {
    private static final HeaderName CONTENT_LENGTH = HeaderName.of("content-length");

    /** Not applied yet; the first one is nearest to the client. */
    final List<Supplier<RequestTranslation>> translations = new ArrayList<>(0);
    /** Forwarded in place of the client's body. */
    byte @Nullable [] replacement;

    private final Exchange exchange;
    private final BodyCollector collector = new BodyCollector();
    private @Nullable WholeBody translated;
    private long limit;
    /** Limits a body that is collected before it is translated. */
    private int maxUntranslated;

    BufferedRequestBody(Exchange exchange) {
        this.exchange = exchange;
    }

    /** Whether more of it is awaited from the client. */
    boolean isAwaited() {
        return collector.isActive();
    }

    @Override
    public byte @Nullable [] bytes() {
        byte[] own = replacement;
        return own == null ? collector.body() : own;
    }

    /** The raw bytes; null if not requested or there is no body. */
    @Nullable
    ByteBuf wire() {
        return collector.wire();
    }

    void begin() {
        translations.clear();
        replacement = null;
        limit = Long.MAX_VALUE;
    }

    @Override
    public long length() {
        if (replacement != null) {
            return replacement.length;
        }
        HeaderTable headers = exchange.request.headers();
        BodyReader reader = exchange.bodyReader();
        if (!translations.isEmpty()) {
            return -1;
        } else if (headers.contentLength() >= 0
                || !headers.chunked() && reader.framing() != BodyReader.Framing.FRAMES) {
            return Math.max(0, headers.contentLength());
        }
        return reader.ended() ? reader.data() : -1;
    }

    /** Whether only more input can show if there is a body. */
    boolean mayBeEmpty() {
        return length() < 0
                && exchange.request.headers().contentLength() <= 0
                && exchange.bodyReader().data() == 0;
    }

    @Override
    public void limit(long maxBytes) {
        limit = Math.min(limit, maxBytes);
    }

    /** The lower one of the limits of the listener and of the filters. */
    long maxBytes() {
        long ofListener = exchange.client().settings().bodyBytes();
        return ofListener == 0 ? limit : Math.min(ofListener, limit);
    }

    @Override
    public void replace(byte[] body) {
        collector.replaced(body.length);
        replacement = body;
        exchange.changes.setHeader(CONTENT_LENGTH, String.valueOf(body.length));
    }

    @Override
    public void translate(int maxBytes, Supplier<RequestTranslation> translation) {
        if (translations.isEmpty()) {
            maxUntranslated = Math.max(maxBytes, TranslatedRequestBody.PART);
        }
        translations.add(translation);
        exchange.changes.removeHeader(CONTENT_LENGTH);
        exchange.changes.dropTrailers();
    }

    /** Whether a body to translate is already buffered, or short enough to buffer and send with a length. */
    boolean isDue() {
        if (translations.isEmpty() || !(exchange.route().action() instanceof Action.Forward)) {
            return false;
        }
        long declared = exchange.request.headers().contentLength();
        return bytes() != null || wire() != null || declared >= 0 && declared <= TranslatedRequestBody.PART;
    }

    @Override
    public Filter.Outcome collect(int maxBytes, Runnable then) {
        if (translations.isEmpty()) {
            return collectAsItIs(maxBytes, then);
        }
        Filter.Outcome collected = collectAsItIs(maxUntranslated, () -> resume(translateWhole(maxBytes, then), then));
        return collected == Filter.Outcome.CONTINUE ? translateWhole(maxBytes, then) : collected;
    }

    /** Whether it is that of a gRPC call, has no declared length, and has not been read. */
    boolean isMessageStream() {
        BodyReader reader = exchange.bodyReader();
        return exchange.call.isActive()
                && reader.framing() == BodyReader.Framing.FRAMES
                && !reader.ended()
                && exchange.request.headers().contentLength() < 0
                && translations.isEmpty()
                && bytes() == null;
    }

    /** Requires {@link #isMessageStream}. What has been read is forwarded before the rest. */
    Filter.Outcome collectFirstMessage(int maxBytes, Function<byte[], Filter.Outcome> then) {
        if (collector.hasMessage(maxBytes)) {
            return then.apply(collector.firstMessage());
        }
        Filter.Outcome outcome = collectAsItIs(maxBytes, () -> {
            byte[] whole = bytes();
            exchange.resume(then.apply(whole == null ? collector.firstMessage() : whole));
        });
        collector.stopsAtMessage = true;
        return outcome;
    }

    /** See {@code CoreContext.readStart}. What has been read is forwarded before the rest. */
    Filter.Outcome collectStart(int length, Function<byte[], Filter.Outcome> then) {
        Supplier<Filter.Outcome> next = () -> {
            byte[] whole = bytes();
            return then.apply(whole == null ? collector.start() : whole);
        };
        Runnable later = () -> exchange.resume(next.get());
        boolean streams = translations.isEmpty();
        Filter.Outcome outcome = streams ? collectAsItIs(Long.MAX_VALUE, later) : collect(maxUntranslated, later);
        if (streams) {
            collector.stopsAfter = length;
        }
        return outcome == Filter.Outcome.CONTINUE ? next.get() : outcome;
    }

    private Filter.Outcome collectAsItIs(long maxBytes, Runnable then) {
        byte[] known = bytes();
        if (known == null && exchange.bodyReader().ended()) {
            collector.nothing();
            return Filter.Outcome.CONTINUE;
        }
        if (replacement != null && known != null && known.length <= maxBytes) {
            return Filter.Outcome.CONTINUE; // a body set by a filter is exempt from the client's limits
        }
        long max = Math.min(maxBytes, maxBytes());
        long soFar = Math.max(
                exchange.request.headers().contentLength(),
                exchange.bodyReader().data());
        if (known == null ? soFar > max : known.length > max) {
            return exchange.context.deny(DataPlaneProblems.BODY_TOO_LARGE);
        }
        if (known != null) {
            return Filter.Outcome.CONTINUE;
        }
        collector.begin((int) Math.min(max, Integer.MAX_VALUE), then);
        if (exchange.phase() == Phase.AWAIT) {
            exchange.waiting.onBodyRequested();
            exchange.loop.events().execute(() -> {
                if (exchange.phase() == Phase.AWAIT && collector.isActive()) {
                    exchange.waiting.forFilter();
                }
            });
        }
        return Filter.Outcome.WAIT;
    }

    /** Translates the complete body. */
    private Filter.Outcome translateWhole(int maxBytes, Runnable then) {
        byte[] known = bytes();
        if (known == null) {
            throw new IllegalStateException("the body was collected");
        }
        WholeBody whole = new WholeBody(exchange.loop.events(), List.copyOf(translations), maxBytes);
        translated = whole;
        translations.clear();
        boolean done = whole.translate(known, () -> resume(take(whole), then));
        return done ? take(whole) : Filter.Outcome.WAIT;
    }

    private Filter.Outcome take(WholeBody whole) {
        Problem problem = whole.problem();
        if (problem != null) {
            return exchange.context.deny(problem);
        }
        replace(whole.bytes());
        return Filter.Outcome.CONTINUE;
    }

    private void resume(Filter.Outcome outcome, Runnable then) {
        if (outcome == Filter.Outcome.CONTINUE) {
            exchange.continueWith(then);
        } else if (outcome == Filter.Outcome.RESPONDED) {
            exchange.resume(outcome);
        }
    }

    /** Consumes more of the body. */
    void read(ByteBuf in) {
        if (!collector.isActive()) {
            return;
        }
        switch (collector.read(
                in, exchange.bodyReader(), exchange.request.headers().contentLength())) {
            case MORE -> exchange.waiting.forMoreOfBody();
            case TOO_LARGE -> exchange.responder.sendProblem(DataPlaneProblems.BODY_TOO_LARGE);
            case NO_ROOM -> exchange.responder.rejectBody();
            case MALFORMED -> exchange.responder.sendProblem(DataPlaneProblems.BAD_BODY);
            case WHOLE, MESSAGE -> {
                exchange.waiting.onBodyRead();
                boolean ended = exchange.bodyReader().ended();
                Runnable then = ended ? collector.finish() : collector.pause();
                if (ended && exchange.bodyReader().data() == 0) {
                    replace(BodyCollector.NOTHING); // filters and the backend see the same as with a length of 0
                }
                exchange.continueWith(then);
            }
        }
    }

    /** Continues without a body. What the client still sends is not read. */
    void drop() {
        clear();
        begin();
        replacement = BodyCollector.NOTHING;
    }

    /** Releases all buffers. */
    void clear() {
        collector.clear();
        replacement = null;
        WholeBody known = translated;
        translated = null;
        if (known != null) {
            known.close();
        }
    }

    /** Translates a buffered request body into another complete body. Single use; confined to its loop. */
    private static final class WholeBody implements TranslatedRequestBody.Sink {
        private final int maxBytes;
        private final TranslatedRequestBody translated;
        private final ByteArrayOutputStream all = new ByteArrayOutputStream(1024);
        private @Nullable Runnable then;
        private @Nullable Problem problem;
        private boolean done;

        /** @param maxBytes the output size limit */
        WholeBody(Executor loop, List<Supplier<RequestTranslation>> translations, int maxBytes) {
            this.maxBytes = maxBytes;
            translated = new TranslatedRequestBody(loop, translations, this);
        }

        /** Returns whether it finished synchronously; otherwise {@code newThen} runs on completion. */
        boolean translate(byte[] body, Runnable newThen) {
            int position = 0;
            do {
                int length = Math.min(TranslatedRequestBody.PART, body.length - position);
                boolean last = position + length == body.length;
                translated.feed(Unpooled.wrappedBuffer(body, position, length), last);
                position += length;
            } while (position < body.length && !done);
            then = newThen;
            return done;
        }

        /** The translation error, or null. */
        @Nullable
        Problem problem() {
            return problem;
        }

        byte[] bytes() {
            return all.toByteArray();
        }

        void close() {
            then = null;
            translated.close();
        }

        @Override
        public boolean takesMore() {
            return !done;
        }

        @Override
        public void part(ByteBuf part, boolean last) {
            if (done) {
                return;
            }
            if (all.size() + (long) part.readableBytes() > maxBytes) {
                rejected(DataPlaneProblems.BODY_TOO_LARGE);
                return;
            }
            byte[] bytes = new byte[part.readableBytes()];
            part.readBytes(bytes);
            all.writeBytes(bytes);
            if (last) {
                isDone();
            }
        }

        @Override
        public void wantsMore() {}

        @Override
        public void rejected(Problem newProblem) {
            if (!done) {
                problem = newProblem;
                isDone();
            }
        }

        private void isDone() {
            done = true;
            translated.close();
            Runnable callback = then;
            if (callback != null) {
                callback.run();
            }
        }
    }

    /**
     * Buffers a whole request body for a filter, both decoded and as received; the latter is forwarded unchanged. One
     * exchange at a time; most never use it.
     */
    private static final class BodyCollector {
        private static final byte[] NOTHING = new byte[0];

        /** Chunk overhead allowed for extensions and trailers, on top of two bytes per data byte. */
        private static final int FRAMING = 16 * 1024;

        /** A body is held twice: as received, and as one array once complete. With a declared length, only while it grows. */
        private static final int COPIES = 2;

        /** A declared length is trusted only up to this multiple of what has arrived. */
        private static final int GROWTH = 4;

        /** A flag and the length, before each gRPC message. */
        private static final int PREFIX = 5;

        boolean stopsAtMessage;

        /** Reading pauses when there are more bytes than this. */
        int stopsAfter;

        private int maxBytes;
        private long taken;
        private @Nullable Runnable then;
        private @Nullable ByteBuf wire;
        private @Nullable ByteBuf data;
        private byte @Nullable [] body;

        enum Progress {
            MORE,
            WHOLE,
            /** The first message of a stream, or the start that was asked for, is complete. */
            MESSAGE,
            TOO_LARGE,
            NO_ROOM,
            MALFORMED
        }

        /** Whether the body is awaited. */
        boolean isActive() {
            return then != null;
        }

        /** The data, or null until complete. */
        byte @Nullable [] body() {
            return body;
        }

        /** The raw bytes, or null if none were collected. Ownership stays with this object. */
        @Nullable
        ByteBuf wire() {
            return wire;
        }

        /** Starts collecting; {@link #finish} returns {@code newThen}. */
        void begin(int max, Runnable newThen) {
            maxBytes = max;
            then = newThen;
            stopsAtMessage = false;
            stopsAfter = Integer.MAX_VALUE;
        }

        /** The request has no body. */
        void nothing() {
            body = NOTHING;
        }

        /**
         * Consumes the available bytes.
         *
         * @param declared the length of the body; negative if unknown
         */
        Progress read(ByteBuf in, BodyReader reader, long declared) {
            ByteBuf all = wire == null ? Unpooled.buffer(0) : wire;
            wire = all;
            ByteBuf plain = data;
            if (plain == null && reader.framing() == BodyReader.Framing.CHUNKED) {
                plain = Unpooled.buffer(256);
                data = plain;
            }
            int start = in.readerIndex();
            reader.read(in, plain);
            int length = in.readerIndex() - start;
            if (reader.isMalformed()) {
                return Progress.MALFORMED;
            }
            boolean padded = all.readableBytes() + (long) length
                    > 3L * Math.min(maxBytes, Math.max(stopsAfter, reader.data())) + FRAMING;
            // Further messages may have come with the first.
            if (!stopsAtMessage && (reader.data() > maxBytes || padded)) {
                return Progress.TOO_LARGE;
            }
            long size = all.readableBytes() + (long) length;
            long capacity = size <= all.capacity() ? all.capacity() : Math.min(declared, GROWTH * size);
            long needed = Math.max(0, Math.max(COPIES * size, capacity) - taken);
            if (!HeapBudget.COLLECTED_BODIES.tryReserve(needed)) {
                return Progress.NO_ROOM;
            }
            taken += needed;
            if (capacity > all.capacity()) {
                all.capacity((int) capacity);
            }
            all.writeBytes(in, start, length);
            if (stopsAtMessage && messageLength() > maxBytes) {
                return Progress.TOO_LARGE;
            }
            return reader.ended()
                    ? Progress.WHOLE
                    : reader.data() > stopsAfter || stopsAtMessage && hasMessage(maxBytes)
                            ? Progress.MESSAGE
                            : Progress.MORE;
        }

        /** Of the first message with its prefix, as far as it is known. */
        private long messageLength() {
            return wire == null || wire.readableBytes() < PREFIX
                    ? PREFIX
                    : PREFIX + wire.getUnsignedInt(wire.readerIndex() + 1);
        }

        boolean hasMessage(int max) {
            return wire != null && messageLength() <= Math.min(max, wire.readableBytes());
        }

        byte[] start() {
            return ByteBufUtil.getBytes(Objects.requireNonNull(data == null ? wire : data));
        }

        byte[] firstMessage() {
            ByteBuf all = Objects.requireNonNull(wire);
            return ByteBufUtil.getBytes(all, all.readerIndex(), (int) messageLength());
        }

        /** Stops reading before the end, and returns the callback to run. */
        Runnable pause() {
            Runnable callback = Objects.requireNonNull(then);
            then = null;
            return callback;
        }

        /** Accounts for a replacement body of this size. The collected one is also retained. */
        void replaced(long bytes) {
            HeapBudget.COLLECTED_BODIES.add(bytes);
            taken += bytes;
        }

        /** Completes the body and returns the callback to run. */
        Runnable finish() {
            Runnable callback = then;
            ByteBuf all = data == null ? wire : data;
            if (callback == null || all == null) {
                throw new IllegalStateException("nothing was collected");
            }
            then = null;
            // An array that the body fills exactly is not copied.
            body = ByteBufUtil.getBytes(all, all.readerIndex(), all.readableBytes(), false);
            if (data != null) {
                data.release();
                data = null;
            }
            return callback;
        }

        /** Releases all buffers. */
        void clear() {
            then = null;
            body = null;
            HeapBudget.COLLECTED_BODIES.release(taken);
            taken = 0;
            if (wire != null) {
                wire.release();
                wire = null;
            }
            if (data != null) {
                data.release();
                data = null;
            }
        }
    }
}
