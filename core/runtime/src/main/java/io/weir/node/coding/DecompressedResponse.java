package io.weir.node.coding;

import io.weir.config.model.ContentCoding;
import io.weir.node.coding.Decompressor.ContentCodingException;
import io.weir.policy.api.ResponseTranslation;
import io.weir.protocol.http.ParsedResponse;
import io.weir.protocol.http.ResponseHeaderLines;
import io.weir.protocol.http.value.PartialContent;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Decompresses a backend response for translations that read it. Malformed or oversized content aborts the response,
 * with a 502 if nothing has been sent yet.
 */
public final class DecompressedResponse implements ResponseTranslation {

    private final long maxBytes;
    private final boolean isHead;
    private final Predicate<ParsedResponse> isRead;
    private final @Nullable String held;
    private @Nullable ContentDecoder decoding;

    /**
     * @param maxBytes of the decoded body
     * @param isRead other responses pass as they are
     * @param held the request's {@code If-None-Match}, before its tags were restored
     */
    public DecompressedResponse(
            long maxBytes, boolean isHead, Predicate<ParsedResponse> isRead, @Nullable String held) {
        this.isRead = isRead;
        this.held = held;
        this.maxBytes = maxBytes;
        this.isHead = isHead;
    }

    @Override
    public void onHead(ParsedResponse head, Response to) {
        ResponseHeaderLines lines = ResponseHeaderLines.of(head);
        int status = head.status();
        if (status == 304) {
            lines.confirmHeldTag(held);
            to.passThrough(status, lines.bytes());
            return;
        }
        PartialContent part = status == 206
                ? PartialContent.of(status, lines.value("content-type"), lines.joined("content-range"))
                : PartialContent.DOCUMENT;
        String coded = status == 204 || !part.isWhole() ? null : lines.joined("content-encoding");
        List<ContentCoding> codings = coded == null ? List.of() : decodable(coded);
        if (codings.isEmpty() || !isRead.test(head)) {
            to.passThrough(head);
            return;
        }
        if (!isHead) {
            decoding = new ContentDecoder(codings, maxBytes, 0);
        }
        // A byte range needs the decoded length, which is not known yet.
        to.head(
                part == PartialContent.ALL_BYTES ? 200 : status,
                lines.onBodyReplaced().drop("content-encoding").bytes());
    }

    /** Empty if one of them is unknown or unavailable. */
    private static List<ContentCoding> decodable(String coded) {
        List<ContentCoding> able = Arrays.stream(ContentCoding.values())
                .filter(Codings::isAvailable)
                .toList();
        return ContentEncodingHeader.codings(coded, able).orElse(List.of());
    }

    @Override
    public void onData(byte[] data, Response to) {
        ContentDecoder known = decoding;
        if (known != null) {
            known.feed(data);
        }
    }

    @Override
    public boolean processMore(Response to) {
        ContentDecoder known = decoding;
        if (known == null) {
            return false;
        }
        try {
            byte[] piece = known.next();
            to.body(piece);
            return piece.length > 0;
        } catch (ContentCodingException | ContentDecoder.TooLarge _) {
            to.abort();
            return false;
        }
    }

    @Override
    public void onEnd(byte[] trailers, Response to) {
        ContentDecoder known = decoding;
        try {
            if (known != null) {
                known.finish();
            }
            to.end(trailers);
        } catch (ContentCodingException _) {
            to.abort();
        }
    }

    @Override
    public void onClose() {
        ContentDecoder known = decoding;
        decoding = null;
        if (known != null) {
            known.close();
        }
    }
}
