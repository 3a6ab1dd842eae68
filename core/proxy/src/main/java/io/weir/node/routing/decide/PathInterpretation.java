package io.weir.node.routing.decide;

import io.weir.config.model.PathHandling.Aspect;
import io.weir.config.model.Route.Match;
import io.weir.protocol.http.Octets;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.text.Normalizer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Models how backends normalize paths. An interpretation is a bit set of what a backend ignores or decodes. Escaped
 * non-separators ({@code %40} for {@code @}) are always decoded, as every server does. Paths that a backend treats as
 * equal have the same normal form.
 */
final class PathInterpretation {
    /** Letters are compared without regard to case. */
    static final int CASE = 1;

    static final int TRAILING_SLASH = 1 << 1;
    /** {@code %2F} separates segments. */
    static final int SLASH = 1 << 2;
    /** {@code %5C} separates segments, as on Windows. */
    static final int BACKSLASH = 1 << 3;
    /** {@code ;x=1} is cut off each segment, before escapes are decoded. */
    static final int PARAMETERS = 1 << 4;
    /** Parameters are stripped after decoding, so that {@code %3B} starts them and {@code %2F} ends them. */
    static final int DECODED_PARAMETERS = 1 << 5;

    /** The number of interpretations. */
    static final int COUNT = 1 << 6;

    /** In {@link #cues}: the path has an escape, so every interpretation changes it. */
    static final int ESCAPE = 1 << 6;

    private static final byte OPEN = 1;
    private static final byte CLOSE = 2;
    private static final byte STAR = 3;
    private static final String PARAMETER = "\u0004";
    private static final Pattern NAME = Pattern.compile("\\{[^/}]*}");

    private static final Pattern ESCAPES = Pattern.compile("(?:%[0-9A-F]{2})+");
    private static final HexFormat HEX = HexFormat.of().withUpperCase();
    private static final byte[] CUES = new byte[256];

    static {
        Arrays.fill(CUES, 'A', 'Z' + 1, (byte) CASE);
        CUES['%'] = ESCAPE;
        CUES[';'] = PARAMETERS | DECODED_PARAMETERS;
    }

    private PathInterpretation() {}

    static int of(Set<Aspect> ignored) {
        return ignored.stream().mapToInt(PathInterpretation::of).reduce(0, (one, other) -> one | other);
    }

    static int of(Aspect aspect) {
        return switch (aspect) {
            case CASE -> CASE;
            case TRAILING_SLASH -> TRAILING_SLASH;
            case ENCODED_SLASH -> SLASH | BACKSLASH;
            case PARAMETERS -> PARAMETERS | DECODED_PARAMETERS;
        };
    }

    /** The bits that would change the path, plus {@link #ESCAPE}. Usually zero, meaning that all backends agree. */
    static int cues(byte[] path, int start, int end) {
        int cues = 0;
        for (int i = start; i < end; i++) {
            cues |= CUES[path[i] & 0xff];
        }
        if (end - start > 1 && path[end - 1] == '/') {
            cues |= TRAILING_SLASH;
        }
        return (cues & ~CASE) == 0 ? cues : cues | hidden(path, start, end);
    }

    /** The cues hidden by escapes and parameters. */
    private static int hidden(byte[] path, int start, int end) {
        int cues = 0;
        for (int i = start; i < end; i++) {
            int value = path[i] == '%' ? escaped(path, i) : 0;
            cues |= value == '/' ? SLASH | TRAILING_SLASH : 0;
            cues |= value == '\\' ? BACKSLASH | TRAILING_SLASH : 0;
            cues |= value == ';' ? DECODED_PARAMETERS | TRAILING_SLASH : 0;
            cues |= path[i] == ';' ? TRAILING_SLASH : 0;
            cues |= value >= 0x80 ? CASE : 0;
            // These begin the characters that folding turns into a slash or a dot, such as U+FF0F and U+2024.
            cues |= value == 0xe2 || value == 0xef ? TRAILING_SLASH : 0;
        }
        return cues;
    }

    private static int escaped(byte[] path, int at) {
        return Octets.hex(path[at + 1]) << 4 | Octets.hex(path[at + 2]);
    }

    /**
     * The path's normal form under this interpretation, from {@code start} to the end of the returned array. Byte
     * offsets are preserved if only case and a trailing slash change.
     *
     * @param path {@code [start, end)} must have complete escapes and no {@code ..} segment
     */
    static byte[] normalize(byte[] path, int start, int end, int reading) {
        byte[] form = new byte[end];
        int length = decode(path, start, end, reading, form);
        if ((reading & DECODED_PARAMETERS) != 0) {
            length = withoutParameters(form, start, length);
        }
        boolean foreign = false;
        for (int i = start; i < length; i++) {
            foreign |= form[i] < 0;
            form[i] = (reading & CASE) == 0 ? form[i] : (byte) ByteSlices.lower(form[i]);
        }
        if (foreign) {
            form = asText(form, start, length, (reading & CASE) != 0);
            length = form.length;
        }
        length = withoutEmptySegments(form, start, length);
        if ((reading & TRAILING_SLASH) != 0 && length - start > 1 && form[length - 1] == '/') {
            length--;
        }
        return length == form.length ? form : Arrays.copyOf(form, length);
    }

    private static int decode(byte[] path, int start, int end, int reading, byte[] form) {
        int out = start;
        for (int in = start; in < end; in++) {
            byte b = path[in];
            if (b == ';' && (reading & PARAMETERS) != 0) {
                in = Octets.indexOf(path, '/', in, end) - 1;
            } else if (b != '%') {
                form[out++] = distinct(b);
            } else {
                int value = escaped(path, in);
                boolean slash = value == '/' && (reading & SLASH) != 0 || value == '\\' && (reading & BACKSLASH) != 0;
                if (slash) {
                    form[out++] = '/';
                } else if (staysEscaped(value)) {
                    System.arraycopy(path, in, form, out, 3);
                    out += 3;
                } else {
                    form[out++] = distinct((byte) value);
                }
                in += 2;
            }
        }
        return out;
    }

    /** Separators, the percent sign, and control characters, which {@link #distinct} uses. */
    private static boolean staysEscaped(int value) {
        return value < ' ' || value == '/' || value == '\\' || value == '%';
    }

    /** Substitutes braces and stars, because normalized patterns are parsed as patterns again. */
    private static byte distinct(byte character) {
        return switch (character) {
            case '{' -> OPEN;
            case '}' -> CLOSE;
            case '*' -> STAR;
            default -> character;
        };
    }

    private static int withoutParameters(byte[] form, int start, int end) {
        int out = start;
        for (int in = start; in < end; in++) {
            if (form[in] == ';') {
                in = Octets.indexOf(form, '/', in, end) - 1;
            } else {
                form[out++] = form[in];
            }
        }
        return out;
    }

    /**
     * Converts to UTF-8, also from ISO 8859-1. Folds case like the most lenient common comparison: Java and .NET use
     * upper case, and file systems also ignore Unicode composition.
     */
    private static byte[] asText(byte[] form, int start, int end, boolean foldsCase) {
        String text = decoded(form, start, end);
        if (foldsCase) {
            text = Normalizer.normalize(text, Normalizer.Form.NFKC)
                    .toUpperCase(Locale.ROOT)
                    .codePoints()
                    .map(Character::toLowerCase)
                    .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
                    .toString();
        }
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        byte[] moved = new byte[start + bytes.length];
        System.arraycopy(bytes, 0, moved, start, bytes.length);
        return moved;
    }

    private static String decoded(byte[] form, int start, int end) {
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(form, start, end - start))
                    .toString();
        } catch (CharacterCodingException _) {
            return new String(form, start, end - start, StandardCharsets.ISO_8859_1);
        }
    }

    /** Removes single-dot segments and empty ones produced by decoding or stripping. */
    private static int withoutEmptySegments(byte[] form, int start, int end) {
        int out = start;
        int slash = start;
        while (slash < end) {
            int next = Octets.indexOf(form, '/', slash + 1, end);
            boolean empty = next - slash == 1 || next - slash == 2 && form[slash + 1] == '.';
            if (!empty) {
                System.arraycopy(form, slash, form, out, next - slash);
                out += next - slash;
            } else if (next == end) {
                form[out++] = '/';
            }
            slash = next;
        }
        return out;
    }

    /** {@link #cues} of a route. Any expression may require capitals or a trailing slash. */
    static int cues(Match match) {
        return cues(match.path())
                | match.pathRegex()
                        .map(regex -> ESCAPES.matcher(regex.pattern())
                                .results()
                                .mapToInt(run -> cues(run.group()))
                                .reduce(CASE | TRAILING_SLASH, (a, b) -> a | b))
                        .orElse(0);
    }

    /** Rewrites the percent-escapes in a regular expression, so that it matches {@link #encoded} normal forms. */
    static String normalizeEscapes(String regex, int reading) {
        return ESCAPES.matcher(regex).replaceAll(run -> {
            byte[] path = Octets.ascii("/-" + run.group() + "-");
            byte[] form = normalize(path, 0, path.length, reading & ~DECODED_PARAMETERS);
            return Matcher.quoteReplacement(Pattern.quote(encoded(form, 2, form.length - 1)));
        });
    }

    /** A path or its normal form as a client would send it, which is what regular expressions are written for. */
    static String encoded(byte[] form, int start, int end) {
        StringBuilder text = new StringBuilder(end - start);
        int escapeEnd = start;
        for (int i = start; i < end; i++) {
            byte b = switch (form[i]) {
                case OPEN -> '{';
                case CLOSE -> '}';
                case STAR -> '*';
                default -> form[i];
            };
            escapeEnd = b == '%' ? i + 3 : escapeEnd;
            if (Octets.isPath(b)) {
                text.append(i < escapeEnd ? Character.toUpperCase((char) b) : (char) b);
            } else {
                text.append('%').append(HEX.toHexDigits(b));
            }
        }
        return text.toString();
    }

    /** {@link #cues} of a route's pattern. */
    static int cues(String pattern) {
        if (isPlain(pattern)) {
            return 0;
        }
        byte[] path = literal(pattern);
        // The normal form of a star is not the star, so such a pattern needs tables of normal forms, as one with
        // escapes does.
        boolean star = Octets.indexOf(path, '*', 0, path.length) < path.length;
        return cues(path, 0, path.length) | (star ? ESCAPE : 0);
    }

    /** Recognizes most patterns without cues, and allocates nothing. */
    private static boolean isPlain(String pattern) {
        int end = pattern.length() - (pattern.endsWith("/**") ? 3 : 0);
        for (int i = 0; i < end; i++) {
            char c = pattern.charAt(i);
            if (c >= CUES.length || CUES[c] != 0 || c == '{' || c == '*') {
                return false;
            }
        }
        return end <= 1 || pattern.charAt(end - 1) != '/';
    }

    /** {@link #normalize} of a route's pattern, whose parameters lose their names. */
    static String normalize(String pattern, int reading) {
        byte[] path = literal(pattern);
        String form = new String(normalize(path, 0, path.length, reading), StandardCharsets.UTF_8);
        String named = form.replace(PARAMETER, "{p}");
        return !pattern.endsWith("/**") ? named : (named.equals("/") ? "" : named) + "/**";
    }

    /** Without {@code /**}, and with one character for each parameter. */
    private static byte[] literal(String pattern) {
        String path = pattern.endsWith("/**") ? pattern.substring(0, pattern.length() - 3) : pattern;
        return (path.isEmpty() ? "/" : unnamed(path)).getBytes(StandardCharsets.US_ASCII);
    }

    /** The pattern with one character for each parameter. */
    static String unnamed(String pattern) {
        return pattern.indexOf('{') < 0 ? pattern : NAME.matcher(pattern).replaceAll(PARAMETER);
    }
}
