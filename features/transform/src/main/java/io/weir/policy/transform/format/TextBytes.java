package io.weir.policy.transform.format;

import io.weir.protocol.http.value.Charsets;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Locale;

/** Decodes bodies by their charset, which is empty if unspecified. */
final class TextBytes {
    private TextBytes() {}

    /** The same text in UTF-8. A body that is declared as UTF-8 is not checked. */
    static byte[] toUtf8(byte[] body, String charset) throws BodyFault {
        Charset known = known(charset);
        byte[] text = Charsets.toUtf8(body, charset);
        if (text == null) {
            throw malformed(known);
        }
        return text;
    }

    static String text(byte[] body, String charset) throws BodyFault {
        return decode(body, 0, known(charset));
    }

    private static Charset known(String name) throws BodyFault {
        Charset charset = Charsets.of(name);
        if (charset == null) {
            throw BodyFault.charset(name);
        }
        return charset;
    }

    private static String decode(byte[] body, int start, Charset charset) throws BodyFault {
        String text = Charsets.decode(body, start, charset);
        if (text == null) {
            throw malformed(charset);
        }
        return text;
    }

    private static BodyFault malformed(Charset charset) {
        return BodyFault.malformed("The body is not " + charset.name());
    }

    /**
     * Decodes an XML document. The encoding comes from the BOM, then {@code Content-Type}, then the XML declaration, and
     * defaults to UTF-8 (RFC 7303 §3).
     */
    static final class XmlCharsets {
        private static final int MAX_DECLARATION_LENGTH = 200;

        private XmlCharsets() {}

        static String decode(byte[] body, String charset) throws BodyFault {
            if (begins(body, 0xef, 0xbb, 0xbf)) {
                return TextBytes.decode(body, 3, StandardCharsets.UTF_8);
            } else if (begins(body, 0xfe, 0xff)) {
                return TextBytes.decode(body, 2, StandardCharsets.UTF_16BE);
            } else if (begins(body, 0xff, 0xfe)) {
                return TextBytes.decode(body, 2, StandardCharsets.UTF_16LE);
            } else if (!charset.isEmpty()) {
                return TextBytes.decode(body, 0, known(charset));
            } else if (begins(body, 0, '<', 0, '?')) {
                return TextBytes.decode(body, 0, StandardCharsets.UTF_16BE);
            } else if (begins(body, '<', 0, '?', 0)) {
                return TextBytes.decode(body, 0, StandardCharsets.UTF_16LE);
            }
            return TextBytes.decode(body, 0, declared(body));
        }

        static boolean hasByteOrderMark(byte[] body) {
            return begins(body, 0xef, 0xbb, 0xbf) || begins(body, 0xfe, 0xff) || begins(body, 0xff, 0xfe);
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
            if (close <= 1) {
                throw BodyFault.charset("");
            }
            Charset charset = known(quoted.substring(1, close).toLowerCase(Locale.ROOT));
            if (Charsets.isUtf16(charset)) {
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
    }
}
