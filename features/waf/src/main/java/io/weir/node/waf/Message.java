package io.weir.node.waf;

import io.weir.config.model.ContentCoding;
import io.weir.node.coding.Codings;
import io.weir.node.coding.ContentDecoder;
import io.weir.node.coding.ContentEncodingHeader;
import io.weir.node.coding.Decompressor;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** The headers and the body of a request or response, as the engine gets them. Texts have one character for each byte. */
final class Message {
    static final byte[] NO_BODY = {};

    final List<Header> headers;
    final byte[] body;

    /** Whether {@link #body} is only the start. */
    final boolean cut;

    record Header(String name, String value) {
        boolean is(String other) {
            return name.equalsIgnoreCase(other);
        }
    }

    Message(List<Header> headers, byte[] body, boolean cut) {
        this.headers = headers;
        this.body = body;
        this.cut = cut;
    }

    /** All values, joined by commas; empty if there is none. */
    static String value(List<Header> headers, String name) {
        return headers.stream()
                .filter(header -> header.is(name))
                .map(Header::value)
                .collect(Collectors.joining(","));
    }

    long size() {
        return body.length
                + headers.stream()
                        .mapToLong(header ->
                                header.name().length() + header.value().length())
                        .sum();
    }

    /**
     * With at most so many bytes of the plain body. If that cannot be decompressed, {@code Content-Encoding} stays, and a built-in rule
     * denies the request. Not for event loops.
     */
    Message decoded(int maxBytes) {
        if (body.length == 0) {
            return this;
        }
        String coding = value(headers, "Content-Encoding");
        Optional<byte[]> plain = coding.isEmpty()
                ? Optional.of(body)
                : ContentEncodingHeader.codings(coding, List.of(ContentCoding.values()))
                        .filter(codings -> codings.stream().allMatch(Codings::isAvailable))
                        .flatMap(codings -> codings.isEmpty() ? Optional.of(body) : decompress(codings, maxBytes));
        byte[] bytes = plain.orElse(body);
        return new Message(
                plain.isEmpty()
                        ? headers
                        : headers.stream()
                                .filter(header -> !header.is("Content-Encoding"))
                                .toList(),
                bytes.length > maxBytes ? Arrays.copyOf(bytes, maxBytes) : bytes,
                cut || bytes.length > maxBytes);
    }

    /** With a body that the engine can parse, if it was cut. */
    Message closed() {
        return cut
                ? new Message(
                        headers,
                        CutBodies.close(value(headers, "Content-Type"), new String(body, StandardCharsets.ISO_8859_1))
                                .getBytes(StandardCharsets.ISO_8859_1),
                        true)
                : this;
    }

    /** Stops soon after {@code maxBytes}. */
    private Optional<byte[]> decompress(List<ContentCoding> codings, int maxBytes) {
        ByteArrayOutputStream plain = new ByteArrayOutputStream();
        try (ContentDecoder decoder = new ContentDecoder(codings, maxBytes + 4L * Decompressor.PIECE, 0)) {
            decoder.feed(body);
            byte[] piece;
            do {
                piece = decoder.next();
                plain.writeBytes(piece);
            } while (piece.length > 0 && plain.size() <= maxBytes);
            if (piece.length == 0 && !cut) {
                decoder.finish();
            }
            return Optional.of(plain.toByteArray());
        } catch (Decompressor.ContentCodingException | ContentDecoder.TooLarge e) {
            return Optional.empty();
        }
    }
}
