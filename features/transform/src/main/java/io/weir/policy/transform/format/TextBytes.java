package io.weir.policy.transform.format;

import io.weir.protocol.http.value.Utf8;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Map;

/** Decodes UTF-8 bodies. */
public final class TextBytes {
    private TextBytes() {}

    /** @param charset empty if unspecified */
    public static boolean isUtf8(String charset) {
        return charset.isEmpty() || charset.equals("utf-8") || charset.equals("us-ascii");
    }

    /** @throws BodyFault if another charset is declared */
    static void checkUtf8(String charset) throws BodyFault {
        if (!isUtf8(charset)) {
            throw BodyFault.charset(
                    charset.length() < 40 && charset.chars().allMatch(c -> c > ' ' && c < 127) ? charset : "");
        }
    }

    static String utf8(byte[] body, String charset) throws BodyFault {
        checkUtf8(charset);
        if (!Utf8.isValid(body)) {
            throw BodyFault.malformed("The body is not UTF-8");
        }
        return new String(body, StandardCharsets.UTF_8);
    }

    /**
     * Decodes an XML document. The encoding comes from the BOM, then {@code Content-Type}, then the XML declaration, and
     * defaults to UTF-8 (RFC 7303 §3).
     */
    static final class XmlCharsets {
        private static final int MAX_DECLARATION_LENGTH = 200;
        private static final Map<String, Charset> KNOWN = Map.of(
                "utf-8", StandardCharsets.UTF_8,
                "utf8", StandardCharsets.UTF_8,
                "us-ascii", StandardCharsets.US_ASCII,
                "iso-8859-1", StandardCharsets.ISO_8859_1,
                "latin1", StandardCharsets.ISO_8859_1,
                "windows-1252", Charset.forName("windows-1252"),
                "utf-16", StandardCharsets.UTF_16BE,
                "utf-16be", StandardCharsets.UTF_16BE,
                "utf-16le", StandardCharsets.UTF_16LE);

        private XmlCharsets() {}

        static String decode(byte[] body, String charset) throws BodyFault {
            if (begins(body, 0xef, 0xbb, 0xbf)) {
                return decode(body, 3, StandardCharsets.UTF_8);
            } else if (begins(body, 0xfe, 0xff)) {
                return decode(body, 2, StandardCharsets.UTF_16BE);
            } else if (begins(body, 0xff, 0xfe)) {
                return decode(body, 2, StandardCharsets.UTF_16LE);
            } else if (!charset.isEmpty()) {
                return decode(body, 0, known(charset));
            } else if (begins(body, 0, '<', 0, '?')) {
                return decode(body, 0, StandardCharsets.UTF_16BE);
            } else if (begins(body, '<', 0, '?', 0)) {
                return decode(body, 0, StandardCharsets.UTF_16LE);
            }
            return decode(body, 0, declared(body));
        }

        private static Charset known(String name) throws BodyFault {
            Charset charset = KNOWN.get(name.toLowerCase(Locale.ROOT));
            if (charset == null) {
                throw BodyFault.charset(
                        name.length() < 40 && name.chars().allMatch(c -> c > ' ' && c < 127) ? name : "of the body");
            }
            return charset;
        }

        /** Reads the declaration of a document that starts in ASCII, whatever encoding it declares. */
        private static Charset declared(byte[] body) throws BodyFault {
            String begin =
                    new String(body, 0, Math.min(body.length, MAX_DECLARATION_LENGTH), StandardCharsets.ISO_8859_1);
            int end = begin.indexOf("?>");
            int at = begin.startsWith("<?xml") && end > 0
                    ? begin.substring(0, end).indexOf("encoding")
                    : -1;
            if (at < 0) {
                return StandardCharsets.UTF_8;
            }
            String rest = begin.substring(at + "encoding".length(), end).strip();
            String quoted = rest.startsWith("=") ? rest.substring(1).strip() : "";
            int close = quoted.isEmpty() ? -1 : quoted.indexOf(quoted.charAt(0), 1);
            Charset charset = known(close < 0 ? "" : quoted.substring(1, close));
            if (charset.equals(StandardCharsets.UTF_16BE) || charset.equals(StandardCharsets.UTF_16LE)) {
                throw BodyFault.malformed("The body is declared as UTF-16 but has another encoding");
            }
            return charset;
        }

        private static boolean begins(byte[] body, int... bytes) {
            if (body.length < bytes.length) {
                return false;
            }
            for (int i = 0; i < bytes.length; i++) {
                if ((body[i] & 0xff) != bytes[i]) {
                    return false;
                }
            }
            return true;
        }

        private static String decode(byte[] body, int start, Charset charset) throws BodyFault {
            try {
                return charset.newDecoder()
                        .decode(ByteBuffer.wrap(body, start, body.length - start))
                        .toString();
            } catch (CharacterCodingException e) {
                throw BodyFault.malformed("The body is not " + charset.name());
            }
        }
    }
}
