package io.weir.node.routing;

import io.weir.policy.api.ResponseTranslation.Response;
import io.weir.protocol.http.ResponseHeaderLines;
import io.weir.protocol.http.value.ByteRanges;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Cuts one range out of a whole response (RFC 9110 §14.2). A route that changes bodies cannot ask the backend for a range, which might
 * have what a step removes. Single use.
 */
final class RangeCut {
    private long skipped;
    private long left;

    private RangeCut(long skipped, long left) {
        this.skipped = skipped;
        this.left = left;
    }

    /**
     * Sends the head of the response.
     *
     * @param range the request's header
     * @param length of the whole body
     * @return null if the body needs no cutting
     */
    static @Nullable RangeCut begin(String range, long length, ResponseHeaderLines lines, Response to) {
        ByteRanges ranges = ByteRanges.parse(range, length);
        if (ranges.kind() == ByteRanges.Kind.WHOLE || ranges.parts().size() > 1) {
            to.passThrough(200, lines.bytes());
            return null;
        }
        lines.drop("content-digest", "content-md5");
        if (ranges.kind() == ByteRanges.Kind.UNSATISFIABLE) {
            lines.drop("content-type", "content-encoding", "cache-control", "expires");
            to.head(
                    416,
                    lines.set("Content-Range", "bytes */" + length)
                            .set("Content-Length", "0")
                            .bytes());
            to.end();
            return null;
        }
        ByteRanges.Part part = ranges.parts().getFirst();
        lines.set("Content-Range", "bytes " + part.start() + "-" + (part.end() - 1) + "/" + length);
        to.head(206, lines.set("Content-Length", String.valueOf(part.length())).bytes());
        return new RangeCut(part.start(), part.length());
    }

    /** Ends the response with the last byte of the range. */
    void onData(byte[] data, Response to) {
        int start = (int) Math.min(skipped, data.length);
        int length = (int) Math.min(left, data.length - start);
        skipped -= start;
        left -= length;
        if (length > 0) {
            to.body(length == data.length ? data : Arrays.copyOfRange(data, start, start + length));
            if (left == 0) {
                to.end();
            }
        }
    }
}
