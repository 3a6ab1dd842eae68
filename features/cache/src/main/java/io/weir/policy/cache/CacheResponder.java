package io.weir.policy.cache;

import io.weir.policy.api.FilterContext;
import io.weir.policy.api.ServedResponse;
import io.weir.policy.api.StoredBody;
import io.weir.policy.cache.StoredHead.Line;
import io.weir.policy.cache.decide.CacheReuse;
import io.weir.protocol.http.Method;
import io.weir.protocol.http.RequestHead;
import io.weir.protocol.http.value.ByteRanges;
import io.weir.protocol.http.value.ConditionalRequests;
import io.weir.protocol.http.value.EntityTags;
import io.weir.protocol.http.value.HttpDate;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/** Serves a stored response in full, without a body, as a range or as a 304. */
final class CacheResponder {
    /** RFC 9110 §15.4.5. A cookie is never stored: it comes from the revalidation for this client. */
    private static final Set<String> KEPT_IN_304 = Set.of(
            "cache-control",
            "content-location",
            "date",
            "etag",
            "expires",
            "vary",
            "set-cookie",
            "cdn-cache-control",
            "last-modified");

    private CacheResponder() {}

    /** Adds the {@code Age} header and returns the remaining freshness. */
    static long age(FilterContext exchange, CachedResponse stored) {
        long age = stored.age(System.nanoTime());
        exchange.response().addHeader("Age", Long.toString(age));
        return stored.lifetime() - age;
    }

    /**
     * Returns false if the entry was removed concurrently.
     *
     * @param why the forward reason of a coalesced request; empty if it did not wait
     */
    static boolean serve(FilterContext exchange, CacheRequest asked, CachedResponse stored, boolean fresh, String why) {
        if (!send(exchange, asked, stored)) {
            return false;
        }
        addCacheHeaders(exchange, stored, why);
        exchange.log().cache(fresh ? "hit" : "stale");
        return true;
    }

    /** Returns false if the entry was removed concurrently, which cannot happen if the caller retains it. */
    @SuppressWarnings("ReferenceEquality")
    static boolean send(FilterContext exchange, CacheRequest asked, CachedResponse stored) {
        if (!stored.body().retain()) {
            return false;
        }
        ServedResponse response = response(exchange.head(), asked, stored);
        if (response.body() == StoredBody.NONE) {
            stored.body().release(); // all other bodies are views that keep the reference
        }
        exchange.response().serve(response);
        return true;
    }

    /**
     * Serves the stored response after a failure of the backend, if it may be (RFC 5861 §4).
     *
     * @param status the backend's; 0 if there was no response
     */
    static boolean serveOnError(
            CacheStore store,
            FilterContext exchange,
            CacheRequest asked,
            CachedResponse stored,
            String why,
            int status) {
        if (store.isPurged(stored)
                || !CacheReuse.mayServeOnError(asked.control(), stored.at(System.nanoTime()))
                || !send(exchange, asked, stored)) {
            return false;
        }
        store.stats.stale.increment();
        CacheStatus.staleOnError(exchange, why, status, age(exchange, stored));
        exchange.log().cache("stale");
        return true;
    }

    /** Serves a response that is still arriving. */
    static void serve(FilterContext exchange, ArrivingResponse arriving, String why) {
        addCacheHeaders(exchange, arriving.entry(), why);
        exchange.log().cache("hit");
        exchange.response().serve(arriving.forClient());
    }

    private static void addCacheHeaders(FilterContext exchange, CachedResponse entry, String why) {
        long ttl = age(exchange, entry);
        if (why.isEmpty()) {
            CacheStatus.hit(exchange, ttl);
        } else {
            CacheStatus.collapsed(exchange, why, ttl);
        }
    }

    /** Serves a response that is arriving from a peer. */
    static void fromPeer(FilterContext exchange, ArrivingResponse arriving, String why, String word) {
        age(exchange, arriving.entry());
        CacheStatus.peer(exchange, why, arriving.entry().head().status(), word);
        exchange.log().cache("peer");
        exchange.response().serve(arriving.forClient());
    }

    private static ServedResponse response(RequestHead head, CacheRequest asked, CachedResponse stored) {
        StoredHead of = stored.head();
        if (asked.conditional() && of.status() == 200 && isUnchanged(head, of)) {
            return new ServedResponse(notModified(of));
        }
        if (head.method() == Method.HEAD) {
            return new ServedResponse(stored.headBytes());
        }
        if (asked.ranged() && of.status() == 200 && isSame(head, of)) {
            ServedResponse parts = RangedResponses.of(stored, CacheRequest.text(head, CacheRequest.RANGE));
            if (parts != null) {
                return parts;
            }
        }
        return new ServedResponse(
                stored.headBytes(), stored.body(), 0, stored.body().length());
    }

    /** Whether the client continues a copy of the backend's bytes, while the entry has their compressed form. */
    static boolean lacksRange(RequestHead head, CacheRequest asked, CachedResponse stored) {
        if (!asked.ranged()) {
            return false;
        }
        String held = CacheRequest.text(head, CacheRequest.IF_RANGE);
        return EntityTags.isStrong(held)
                && EntityTags.weaken(held).equals(stored.head().etag());
    }

    private static boolean isUnchanged(RequestHead head, StoredHead of) {
        // RFC 9110 §13.1.3: If-None-Match, even if empty, overrides the date.
        long since = CacheRequest.has(head, CacheRequest.IF_NONE_MATCH)
                ? HttpDate.NONE
                : CacheRequest.date(head, CacheRequest.IF_MODIFIED_SINCE, of.nowSeconds());
        return ConditionalRequests.isUnchanged(
                CacheRequest.text(head, CacheRequest.IF_NONE_MATCH), since, of.validators());
    }

    private static boolean isSame(RequestHead head, StoredHead of) {
        return ConditionalRequests.matchesIfRange(
                CacheRequest.text(head, CacheRequest.IF_RANGE),
                CacheRequest.date(head, CacheRequest.IF_RANGE, of.nowSeconds()),
                of.validators());
    }

    private static byte[] notModified(StoredHead of) {
        List<Line> lines = of.lines().stream()
                .filter(line -> KEPT_IN_304.stream().anyMatch(line::is))
                .toList();
        return StoredHead.bytes(304, "Not Modified", lines);
    }

    /** Writes {@code Cache-Status} (RFC 9211): either {@code hit}, or the forward reason and its result. */
    static final class CacheStatus {
        static final String NAME = "Cache-Status";
        private static final String CACHE = "weir";

        private CacheStatus() {}

        private static void add(FilterContext exchange, String parameters) {
            exchange.response().addHeader(NAME, CACHE + parameters);
        }

        /** Served from the store. {@code ttl} is the remaining freshness in seconds, negative if stale. */
        static void hit(FilterContext exchange, long ttl) {
            add(exchange, "; hit; ttl=" + ttl);
        }

        /** Served from another request's fetch. */
        static void collapsed(FilterContext exchange, String why, long ttl) {
            add(exchange, "; fwd=" + why + "; collapsed; ttl=" + ttl);
        }

        /** The backend revalidated the entry. */
        static void revalidated(FilterContext exchange, String why, long ttl, String detail) {
            add(exchange, "; fwd=" + why + "; fwd-status=304; ttl=" + ttl + detail(detail));
        }

        /** Served stale after a backend failure. {@code status} is 0 if there was no response. */
        static void staleOnError(FilterContext exchange, String why, int status, long ttl) {
            add(
                    exchange,
                    "; fwd=" + why + (status == 0 ? "" : "; fwd-status=" + status) + "; ttl=" + ttl
                            + detail("stale-if-error"));
        }

        static void stored(FilterContext exchange, String why, int status) {
            add(exchange, "; fwd=" + why + "; fwd-status=" + status + "; stored");
        }

        /** A peer had the response stored ({@code hit}) or was receiving it ({@code live}). */
        static void peer(FilterContext exchange, String why, int status, String word) {
            add(exchange, "; fwd=" + why + "; fwd-status=" + status + "; stored; detail=peer-" + word);
        }

        /** An empty {@code detail} is omitted. */
        static void forwarded(FilterContext exchange, String why, int status, String detail) {
            add(exchange, "; fwd=" + why + "; fwd-status=" + status + detail(detail));
        }

        /** The response bypasses the cache. */
        static void passed(FilterContext exchange, String why, String detail) {
            add(exchange, "; fwd=" + why + detail(detail));
        }

        private static String detail(String word) {
            return word.isEmpty() ? "" : "; detail=" + word;
        }
    }

    /** Serves ranges of a stored response (RFC 9110 §14, §15.3.7, §15.5.17), several as {@code multipart/byteranges}. */
    private static final class RangedResponses {
        /** The headers kept in a 416. Others describe the full response or could get the 416 cached in its place. */
        private static final Set<String> KEPT_IN_416 = Set.of("date", "vary");

        private RangedResponses() {}

        /** Null if the full response should be sent. */
        static @Nullable ServedResponse of(CachedResponse stored, String asked) {
            long whole = stored.body().length();
            ByteRanges ranges = ByteRanges.parse(asked, whole);
            return switch (ranges.kind()) {
                case WHOLE -> null;
                case UNSATISFIABLE -> unsatisfiable(stored, whole);
                case PARTS ->
                    ranges.parts().size() == 1
                            ? one(stored, ranges.parts().getFirst(), whole)
                            : several(stored, ranges.parts(), whole);
            };
        }

        private static ServedResponse unsatisfiable(CachedResponse stored, long whole) {
            List<Line> lines = new ArrayList<>();
            for (Line line : stored.head().lines()) {
                if (KEPT_IN_416.stream().anyMatch(line::is)) {
                    lines.add(line);
                }
            }
            lines.add(new Line("Content-Range", "bytes */" + whole));
            lines.add(new Line("Content-Length", "0"));
            return new ServedResponse(StoredHead.bytes(416, "Range Not Satisfiable", lines));
        }

        private static List<Line> without(CachedResponse stored, String... names) {
            List<Line> lines = new ArrayList<>();
            for (Line line : stored.head().lines()) {
                boolean left = false;
                for (String name : names) {
                    left |= line.is(name);
                }
                if (!left) {
                    lines.add(line);
                }
            }
            return lines;
        }

        private static String contentRange(ByteRanges.Part part, long whole) {
            return "bytes " + part.start() + "-" + (part.end() - 1) + "/" + whole;
        }

        private static ServedResponse one(CachedResponse stored, ByteRanges.Part part, long whole) {
            List<Line> lines = without(stored, "content-length", "content-range");
            lines.add(new Line("Content-Range", contentRange(part, whole)));
            lines.add(new Line("Content-Length", Long.toString(part.length())));
            return new ServedResponse(
                    StoredHead.bytes(206, "Partial Content", lines), stored.body(), part.start(), part.length());
        }

        /** Overlapping ranges are already merged, so the total barely exceeds the full body. */
        private static ServedResponse several(CachedResponse stored, List<ByteRanges.Part> parts, long whole) {
            ThreadLocalRandom random = ThreadLocalRandom.current();
            String boundary = "weir-%016x%016x".formatted(random.nextLong(), random.nextLong());
            String type = stored.head().header("content-type");
            List<PartsBody.Piece> pieces = new ArrayList<>();
            for (ByteRanges.Part part : parts) {
                pieces.add(text("\r\n--" + boundary + "\r\n"
                        + (type.isEmpty() ? "" : "Content-Type: " + type + "\r\n")
                        + "Content-Range: " + contentRange(part, whole) + "\r\n\r\n"));
                pieces.add(new PartsBody.Span(part.start(), part.length()));
            }
            pieces.add(text("\r\n--" + boundary + "--\r\n"));
            PartsBody body = new PartsBody(stored.body(), pieces);
            List<Line> lines = without(stored, "content-length", "content-range", "content-type");
            lines.add(new Line("Content-Type", "multipart/byteranges; boundary=" + boundary));
            lines.add(new Line("Content-Length", Long.toString(body.length())));
            return new ServedResponse(StoredHead.bytes(206, "Partial Content", lines), body, 0, body.length());
        }

        private static PartsBody.Lines text(String text) {
            return new PartsBody.Lines(text.getBytes(StandardCharsets.ISO_8859_1));
        }

        /**
         * A zero-copy multipart view of a stored body, so that slow multi-range clients cost no more than others. Retaining
         * it retains the whole body. Thread-safe.
         */
        private static final class PartsBody implements StoredBody {
            private final StoredBody whole;
            private final List<Piece> pieces;
            private final long length;

            /** A segment of the multipart body. */
            sealed interface Piece {
                long length();
            }

            /** @param bytes boundaries and part headers */
            record Lines(byte[] bytes) implements Piece {
                @Override
                public long length() {
                    return bytes.length;
                }
            }

            /** @param start the offset in the full body */
            record Span(long start, long length) implements Piece {}

            PartsBody(StoredBody whole, List<Piece> pieces) {
                this.whole = whole;
                this.pieces = List.copyOf(pieces);
                this.length = pieces.stream().mapToLong(Piece::length).sum();
            }

            @Override
            public long length() {
                return length;
            }

            @Override
            public ByteBuffer from(long position, int max) {
                long before = 0;
                for (Piece piece : pieces) {
                    long within = position - before;
                    if (within < piece.length()) {
                        int count = (int) Math.min(max, piece.length() - within);
                        return bytes(piece, within, count);
                    }
                    before += piece.length();
                }
                return ByteBuffer.allocate(0);
            }

            private ByteBuffer bytes(Piece piece, long within, int count) {
                if (piece instanceof Lines lines) {
                    return ByteBuffer.wrap(lines.bytes(), (int) within, count).slice();
                }
                return whole.from(((Span) piece).start() + within, count);
            }

            @Override
            public boolean retain() {
                return whole.retain();
            }

            @Override
            public void release() {
                whole.release();
            }
        }
    }
}
