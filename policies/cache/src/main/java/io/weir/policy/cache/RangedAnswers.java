package io.weir.policy.cache;

import io.weir.policy.api.ServedAnswer;
import io.weir.policy.api.StoredBody;
import io.weir.policy.cache.StoredHead.Line;
import io.weir.policy.cache.decide.ByteRanges;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/** Serves ranges of a stored response (RFC 9110 §14, §15.3.7, §15.5.17), several as {@code multipart/byteranges}. */
final class RangedAnswers {
    /** The headers kept in a 416. Others describe the full response or could get the 416 cached in its place. */
    private static final Set<String> OF_A_416 = Set.of("date", "vary");

    private RangedAnswers() {}

    /** Null if the full response should be sent. */
    static @Nullable ServedAnswer of(Stored stored, String asked) {
        long whole = stored.body().length();
        ByteRanges ranges = ByteRanges.parse(asked, whole);
        return switch (ranges.kind()) {
            case WHOLE -> null;
            case UNSATISFIABLE -> nowhere(stored, whole);
            case PARTS ->
                ranges.parts().size() == 1
                        ? one(stored, ranges.parts().get(0), whole)
                        : several(stored, ranges.parts(), whole);
        };
    }

    private static ServedAnswer nowhere(Stored stored, long whole) {
        List<Line> lines = new ArrayList<>();
        for (Line line : stored.head().lines()) {
            if (OF_A_416.stream().anyMatch(line::is)) {
                lines.add(line);
            }
        }
        lines.add(new Line("Content-Range", "bytes */" + whole));
        lines.add(new Line("Content-Length", "0"));
        return new ServedAnswer(StoredHead.bytes(416, "Range Not Satisfiable", lines));
    }

    private static List<Line> without(Stored stored, String... names) {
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

    private static ServedAnswer one(Stored stored, ByteRanges.Part part, long whole) {
        List<Line> lines = without(stored, "content-length");
        lines.add(new Line("Content-Range", contentRange(part, whole)));
        lines.add(new Line("Content-Length", Long.toString(part.length())));
        return new ServedAnswer(
                StoredHead.bytes(206, "Partial Content", lines), stored.body(), part.start(), part.length());
    }

    /** Overlapping ranges are already merged, so the total barely exceeds the full body. */
    private static ServedAnswer several(Stored stored, List<ByteRanges.Part> parts, long whole) {
        ThreadLocalRandom random = ThreadLocalRandom.current();
        String boundary = "weir-%016x%016x".formatted(random.nextLong(), random.nextLong());
        String type = stored.head().field("content-type");
        List<PartsBody.Piece> pieces = new ArrayList<>();
        for (ByteRanges.Part part : parts) {
            pieces.add(text("\r\n--" + boundary + "\r\n"
                    + (type.isEmpty() ? "" : "Content-Type: " + type + "\r\n")
                    + "Content-Range: " + contentRange(part, whole) + "\r\n\r\n"));
            pieces.add(new PartsBody.Span(part.start(), part.length()));
        }
        pieces.add(text("\r\n--" + boundary + "--\r\n"));
        PartsBody body = new PartsBody(stored.body(), pieces);
        List<Line> lines = without(stored, "content-length", "content-type");
        lines.add(new Line("Content-Type", "multipart/byteranges; boundary=" + boundary));
        lines.add(new Line("Content-Length", Long.toString(body.length())));
        return new ServedAnswer(StoredHead.bytes(206, "Partial Content", lines), body, 0, body.length());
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
        public ByteBuffer from(long position, int most) {
            long before = 0;
            for (Piece piece : pieces) {
                long within = position - before;
                if (within < piece.length()) {
                    int count = (int) Math.min(most, piece.length() - within);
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
