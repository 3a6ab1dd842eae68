package io.weir.node.routing.decide;

import static io.weir.policy.api.testkit.Fuzzing.allocatingAtMost;
import static io.weir.policy.api.testkit.Fuzzing.check;
import static io.weir.policy.api.testkit.Fuzzing.checkEqual;
import static io.weir.policy.api.testkit.Fuzzing.latin1;

import io.weir.node.files.decide.FilePaths;
import io.weir.policy.api.testkit.Fuzzing;
import io.weir.protocol.http.ParsedRequest;
import io.weir.protocol.http.RequestParser;
import io.weir.protocol.http.value.PercentEncoding;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Paths: normalization is idempotent, agrees with the JDK, and leaves no parent segment for any kind of backend. */
public final class PathFuzzTest {
    private static final Pattern ESCAPE = Pattern.compile("%\\p{XDigit}{2}");
    private static final Pattern SLASHES = Pattern.compile("//+");
    private static final Pattern NOT_IN_URI = Pattern.compile("[\\[\\]{}|^`\"<>\\x80-\\xff]");
    private static final Pattern PARENT = Pattern.compile("[/\\\\]\\.\\.([/\\\\;]|\\z)");

    @Test
    void replaysTheCorpus() {
        Fuzzing.replay("path", PathFuzzTest::fuzzerTestOneInput);
    }

    public static void fuzzerTestOneInput(byte[] input) {
        String sent = "/" + latin1(Fuzzing.rest(input));
        checkPercentEncoding(sent);
        if (sent.contains("?") || sent.contains("\n")) {
            return;
        }
        Optional<ParsedRequest> strict = allocatingAtMost(16_384 + 32L * input.length, () -> parse(sent, false));
        Optional<ParsedRequest> lenient = parse(sent, true);
        checkEqual(
                strict.map(PathFuzzTest::path),
                lenient.filter(head -> !head.hidesParent()).map(PathFuzzTest::path),
                "the parser that accepts hidden parents");
        if (lenient.isEmpty()) {
            return;
        }
        ParsedRequest head = lenient.get();
        String path = path(head);
        checkEqual(sent, head.sentPath(), "the sent path");
        checkEqual(Optional.of(path), parse(path, true).map(PathFuzzTest::path), "normalized twice");
        checkEqual(Optional.of(path), parse(head.forwardedPath(), true).map(PathFuzzTest::path), "the forwarded path");
        check(!head.forwardedPath().startsWith("//"), "no backend takes the first segment for a host");
        checkEqual(normalizedByJdk(sent), withUriCharacters(path), "the JDK's path");
        for (String name : FilePaths.segments(path).orElse(List.of())) {
            check(!name.equals("..") && !name.contains("/") && !name.contains("\0"), "a file lies below its root");
        }
        if (!head.hidesParent()) {
            check(!PARENT.matcher(PercentEncoding.decodeBytes(path, false)).find(), "decoding reveals no parent");
            checkInterpretation(latin1(path), Fuzzing.choice(input, PathInterpretation.COUNT));
        }
    }

    private static Optional<ParsedRequest> parse(String path, boolean acceptsHiddenParents) {
        ParsedRequest head = new ParsedRequest(64);
        RequestParser parser =
                acceptsHiddenParents ? RequestParser.acceptingHiddenParents(head) : new RequestParser(head);
        return parser.parseWhole(latin1("GET " + path + " HTTP/1.0\r\n\r\n")) ? Optional.of(head) : Optional.empty();
    }

    private static String path(ParsedRequest head) {
        return head.text(head.pathStart(), head.pathEnd());
    }

    /** The JDK removes dot segments. Escapes are normalized here, as in RFC 3986 §6.2.2. */
    private static String normalizedByJdk(String sent) {
        String decoded = ESCAPE.matcher(sent).replaceAll(escape -> {
            char c = (char) HexFormat.fromHexDigits(escape.group(), 1, 3);
            boolean unreserved = c < 0x80 && Character.isLetterOrDigit(c) || "-._~".indexOf(c) >= 0;
            return unreserved ? String.valueOf(c) : escape.group().toUpperCase(Locale.ROOT);
        });
        return URI.create(withUriCharacters(SLASHES.matcher(decoded).replaceAll("/")))
                .normalize()
                .getRawPath();
    }

    /** Browsers send characters that the JDK rejects. */
    private static String withUriCharacters(String path) {
        return NOT_IN_URI.matcher(path).replaceAll("_");
    }

    private static void checkInterpretation(byte[] path, int interpretation) {
        byte[] form = PathInterpretation.normalize(path, 0, path.length, interpretation);
        check(form.length > 0 && form[0] == '/', "a normal form is an absolute path");
        int cues = PathInterpretation.cues(path, 0, path.length);
        checkEqual(
                form,
                PathInterpretation.normalize(path, 0, path.length, interpretation & cues),
                "without the bits that have no cue");
        byte[] shifted = latin1("GET " + latin1(path) + " /%");
        byte[] shiftedForm = PathInterpretation.normalize(shifted, 4, 4 + path.length, interpretation);
        checkEqual(form, Arrays.copyOfRange(shiftedForm, 4, shiftedForm.length), "within a buffer");
    }

    private static void checkPercentEncoding(String text) {
        checkEqual(
                text,
                PercentEncoding.decode(PercentEncoding.encode(text, PercentEncoding.SEGMENT), false),
                "encoded and decoded");
        String decoded = PercentEncoding.decode(text, true);
        if (decoded != null && text.chars().allMatch(c -> c < 0x80)) {
            checkEqual(URLDecoder.decode(text, StandardCharsets.UTF_8), decoded, "the JDK's decoding");
        }
    }
}
