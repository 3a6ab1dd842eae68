package io.weir.node.files.decide;

import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.Octets;
import io.weir.protocol.http.RequestHead;
import io.weir.protocol.http.value.ByteRanges;
import io.weir.protocol.http.value.ConditionalRequests;
import io.weir.protocol.http.value.EntityTags;
import io.weir.protocol.http.value.HttpDate;
import java.time.Instant;
import java.util.List;

/** The responses for one version of a file in one coding: whole, a range, or the result of a condition (RFC 9110 §13.2.2). */
public final class FileHead {
    private static final HeaderName IF_MATCH = HeaderName.of("if-match");
    private static final HeaderName IF_UNMODIFIED_SINCE = HeaderName.of("if-unmodified-since");
    private static final HeaderName IF_NONE_MATCH = HeaderName.of("if-none-match");
    private static final HeaderName IF_MODIFIED_SINCE = HeaderName.of("if-modified-since");
    private static final HeaderName IF_RANGE = HeaderName.of("if-range");
    private static final HeaderName RANGE = HeaderName.of("range");
    private static final Response FAILED =
            new Response(Octets.ascii("HTTP/1.1 412 Precondition Failed\r\nContent-Length: 0\r\n\r\n"), 0, 0);

    /** A 412 would tell the client that the file has changed, and it would discard the parts that it has. */
    private static final Response UNDECIDED = new Response(
            Octets.ascii("HTTP/1.1 503 Service Unavailable\r\nRetry-After: 1\r\nContent-Length: 0\r\n\r\n"), 0, 0);
    /** Reproducible builds give all versions of a file one date of 1970 or 1980. */
    private static final long FIRST_REAL_MILLIS =
            Instant.parse("1981-01-01T00:00:00Z").toEpochMilli();

    private final ConditionalRequests.Validators validators;
    private final List<String> otherPaths;
    private final String lines;
    private final Response whole;
    private final Response notModified;

    /** A head, and the bytes of the file that follow it. */
    public record Response(byte[] head, long start, long length) {}

    /**
     * @param coding empty for none
     * @param varies whether other requests may get another coding
     * @param cacheControl empty for none
     * @param otherPaths below the root, under which clients can ask for the same content
     */
    public record Description(
            String type, String coding, boolean varies, String cacheControl, List<String> otherPaths) {}

    /** @param digest of the content; empty while it is not known, and then there is no entity tag */
    public FileHead(Description file, long length, String digest, long modifiedMillis, long nowSeconds) {
        otherPaths = file.otherPaths;
        String etag = digest.isEmpty() ? "" : '"' + digest + (file.coding.isEmpty() ? "" : "-" + file.coding) + '"';
        // RFC 9110 §8.8.2.1: never in the future.
        long modified = modifiedMillis < FIRST_REAL_MILLIS
                ? HttpDate.NONE
                : Math.min(Math.floorDiv(modifiedMillis, 1000), nowSeconds);
        validators = new ConditionalRequests.Validators(etag, modified, nowSeconds);
        String cached = line("ETag", etag)
                + line("Last-Modified", modified == HttpDate.NONE ? "" : HttpDate.format(modified))
                + line("Cache-Control", file.cacheControl)
                + line("Vary", file.varies ? "Accept-Encoding" : "");
        lines = line("Content-Type", file.type)
                + line("Content-Encoding", file.coding)
                + cached
                + line("Accept-Ranges", "bytes");
        whole = response("200 OK", lines, 0, length);
        notModified = new Response(Octets.ascii("HTTP/1.1 304 Not Modified\r\n" + cached + "\r\n"), 0, 0);
    }

    /** See {@link Description}. */
    public List<String> otherPaths() {
        return otherPaths;
    }

    private static String line(String name, String value) {
        return value.isEmpty() ? "" : name + ": " + value + "\r\n";
    }

    private static Response response(String status, String lines, long start, long length) {
        return new Response(
                Octets.ascii("HTTP/1.1 " + status + "\r\n" + lines + "Content-Length: " + length + "\r\n\r\n"),
                start,
                length);
    }

    /** @param isGet ranges do not apply to HEAD */
    public Response respond(RequestHead request, boolean isGet) {
        if (isChanged(request)) {
            return validators.etag().isEmpty() && request.header(IF_MATCH) != null ? UNDECIDED : FAILED;
        }
        String known = request.joined(IF_NONE_MATCH, ",");
        // Only an equal date counts, as in nginx: a rollback brings back a file with an earlier one.
        long since = date(request, IF_MODIFIED_SINCE);
        if (ConditionalRequests.isUnchanged(
                known == null ? "" : known, since == validators.lastModified() ? since : HttpDate.NONE, validators)) {
            return notModified;
        }
        String range = isGet ? request.header(RANGE) : null;
        return range != null && isSame(request) ? range(ByteRanges.parse(range, whole.length)) : whole;
    }

    private boolean isChanged(RequestHead request) {
        String tags = request.joined(IF_MATCH, ",");
        if (tags != null) {
            return EntityTags.split(tags).stream().noneMatch(tag -> tag.equals("*") || tag.equals(validators.etag()));
        }
        long since = date(request, IF_UNMODIFIED_SINCE);
        return since != HttpDate.NONE && validators.lastModified() > since;
    }

    private boolean isSame(RequestHead request) {
        String condition = request.header(IF_RANGE);
        return condition == null || ConditionalRequests.matchesIfRange(condition, date(request, IF_RANGE), validators);
    }

    /** Several ranges get the whole file, which RFC 9110 §14.2 allows. */
    private Response range(ByteRanges ranges) {
        if (ranges.kind() == ByteRanges.Kind.UNSATISFIABLE) {
            return response("416 Range Not Satisfiable", line("Content-Range", "bytes */" + whole.length), 0, 0);
        }
        if (ranges.parts().size() != 1) {
            return whole;
        }
        ByteRanges.Part part = ranges.parts().getFirst();
        String range = "bytes " + part.start() + "-" + (part.end() - 1) + "/" + whole.length;
        return response("206 Partial Content", lines + line("Content-Range", range), part.start(), part.length());
    }

    private long date(RequestHead request, HeaderName name) {
        String text = request.header(name);
        return text == null ? HttpDate.NONE : HttpDate.parse(text, validators.date());
    }
}
