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
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The headers and the body of a request or response, as the engine gets them. Texts have one character for each byte. */
final class Message {
    static final byte[] NO_BODY = {};

    private static final String CHARSET = "(?:;\\s*charset=(?:utf-8|\"utf-8\"|us-ascii|iso-8859-1)\\s*)?";
    private static final Pattern MULTIPART = Pattern.compile("(?i)multipart/form-data\\s*" + CHARSET
            + ";\\s*boundary=(?:\"([\\w()+./:=?-]+)\"|([\\w()+./:=?-]+))\\s*" + CHARSET);

    /** ModSecurity 3.0.9 keeps the line break in the header of a part, after which the Core Rule Set takes each charset for illegal. */
    private static final Pattern PART_CHARSET = Pattern.compile(
            "(?i)(\nContent-Type: *[\\w.+-]++/[\\w.+-]++) *; *charset=(?:utf-8|\"utf-8\"|iso-8859-1)(?=\r\n)");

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

    /**
     * Writes a valid multipart body in the one form that the engine does not take for malformed. Whatever a backend could read in another
     * way, such as a second boundary or another charset, stays as it is.
     */
    Message withPlainBoundary() {
        Matcher type = MULTIPART.matcher(value(headers, "Content-Type"));
        if (!type.matches()) {
            return this;
        }
        String boundary = type.group(type.group(1) == null ? 2 : 1);
        String text = new String(body, StandardCharsets.ISO_8859_1);
        int start = 0;
        while (text.startsWith("\r\n", start)) {
            start += 2;
        }
        int end = text.length();
        while (!cut && end - start > 4 && text.startsWith("\r\n\r\n", end - 4)) {
            end -= 2;
        }
        return new Message(
                headers.stream()
                        .map(header -> header.is("Content-Type")
                                ? new Header(header.name(), "multipart/form-data; boundary=" + boundary)
                                : header)
                        .toList(),
                Pattern.compile("--" + Pattern.quote(boundary) + "\r\n(?:[^\r\n]++\r\n){1,8}+")
                        .matcher(text.substring(start, end))
                        .replaceAll(head -> Matcher.quoteReplacement(
                                PART_CHARSET.matcher(head.group()).replaceAll("$1")))
                        .getBytes(StandardCharsets.ISO_8859_1),
                cut);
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
        } catch (Decompressor.ContentCodingException | ContentDecoder.TooLarge _) {
            return Optional.empty();
        }
    }
}
