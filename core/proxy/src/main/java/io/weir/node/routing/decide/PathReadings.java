package io.weir.node.routing.decide;

import io.weir.config.model.PathHandling;
import io.weir.config.model.PathTest;
import io.weir.protocol.http.RequestHead;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The other paths that a backend could take that of a request for, which a rule on the path has to admit too. Letters and a trailing slash
 * are written as the rule has them, so that a rule for {@code /API/} admits its own paths, and one against {@code /Admin/} also
 * finds {@code /admin}.
 *
 * @param reading how the backends may normalize a path
 * @param texts of the rule, in lower case and without the {@code $} of a regex
 * @param capitals the words that the rule writes only with capitals, by their lower case
 * @param pieces a segment has another case only if it has one of these, with its slashes. Others, such as names and ids, stay as they are
 * @param slashed they find the paths whose trailing slash the rule asks for, whatever the last segment is
 */
public record PathReadings(
        int reading,
        List<String> texts,
        Map<String, String> capitals,
        List<String> pieces,
        List<com.google.re2j.Pattern> slashed)
        implements Function<RequestHead, List<String>> {
    private static final Pattern PIECE = Pattern.compile("[a-z0-9]+");
    private static final Pattern WORD = Pattern.compile("%[0-9A-F]{2}|[A-Za-z0-9]{2,}");

    public static PathReadings of(Set<PathHandling.Aspect> ignored, List<PathTest> tests) {
        List<String> texts = tests.stream().map(PathTest::text).toList();

        Map<String, String> capitals = new HashMap<>();
        texts.forEach(text -> WORD.matcher(text).results().forEach(word -> {
            String lower = lower(word.group());
            capitals.merge(lower, word.group(), (one, other) -> other.equals(lower) ? other : one);
        }));
        capitals.entrySet().removeIf(word -> word.getKey().equals(word.getValue()));
        return new PathReadings(
                PathInterpretation.of(ignored),
                texts.stream().map(text -> lower(text).replaceFirst("\\$$", "")).toList(),
                Map.copyOf(capitals),
                texts.stream().flatMap(PathReadings::pieces).distinct().toList(),
                tests.stream()
                        .map(PathTest::regex)
                        .filter(regex -> regex.pattern().endsWith("/$"))
                        .toList());
    }

    /** A class of only small letters concerns all segments. */
    private static Stream<String> pieces(String text) {
        if (text.contains("a-z") && !text.contains("A-Z")) {
            return Stream.of("");
        }
        String lower = lower(text);
        return PIECE.matcher(lower)
                .results()
                .map(word -> (lower.startsWith("/", word.start() - 1) ? "/" : "")
                        + word.group()
                        + (lower.startsWith("/", word.end()) ? "/" : ""))
                .filter(piece -> piece.length() > 1);
    }

    /** @param kept the same path in the case that it has */
    private String inRulesCase(String folded, String kept) {
        String[] segments = folded.split("/", -1);
        String[] own = kept.split("/", -1);
        for (int i = 0; i < segments.length; i++) {
            String framed = '/' + lower(segments[i]) + '/';
            segments[i] = own.length == segments.length && pieces.stream().noneMatch(framed::contains)
                    ? own[i]
                    : WORD.matcher(segments[i])
                            .replaceAll(word ->
                                    Matcher.quoteReplacement(capitals.getOrDefault(word.group(), word.group())));
        }
        return String.join("/", segments);
    }

    private static String read(RequestHead head, int aspects) {
        byte[] form = PathInterpretation.normalize(head.buffer(), head.pathStart(), head.pathEnd(), aspects);
        return PathInterpretation.encoded(form, head.pathStart(), form.length);
    }

    private static String lower(String text) {
        return text.toLowerCase(Locale.ROOT);
    }

    @Override
    public List<String> apply(RequestHead head) {
        int start = head.pathStart();
        int cues = PathInterpretation.cues(head.buffer(), start, head.pathEnd())
                | (capitals.isEmpty() ? 0 : PathInterpretation.CASE);
        int bits = cues & reading & ~PathInterpretation.TRAILING_SLASH;
        String written = head.text(start, head.pathEnd());
        List<String> paths = new ArrayList<>(0);
        addOtherSlash(written, paths);
        for (int some = bits; some > 0 || (cues & PathInterpretation.ESCAPE) != 0; some = (some - 1) & bits) {
            String path = read(head, some);
            if ((some & PathInterpretation.CASE) != 0) {
                path = inRulesCase(path, read(head, some & ~PathInterpretation.CASE));
            }
            if (!path.equals(written) && !paths.contains(path)) {
                paths.add(path);
                addOtherSlash(path, paths);
            }
            if (some == 0) {
                break;
            }
        }
        return paths;
    }

    /** A trailing slash is removed, unless the rule has the last segment only with a slash. Then it is added. */
    private void addOtherSlash(String path, List<String> paths) {
        if ((reading & PathInterpretation.TRAILING_SLASH) == 0 || path.length() == 1) {
            return;
        }
        boolean hasSlash = path.endsWith("/");
        String bare = hasSlash ? path.substring(0, path.length() - 1) : path;
        String last = lower(bare.substring(bare.lastIndexOf('/')));
        boolean needsSlash = hasSlash
                && !slashed.isEmpty()
                && slashed.stream().anyMatch(regex -> regex.matcher(path).find());

        for (String text : texts) {
            if (text.endsWith(last)) {
                needsSlash = false;
                break;
            }
            needsSlash |= text.contains(last + "/");
        }
        if (hasSlash != needsSlash) {
            paths.add(hasSlash ? bare : path + "/");
        }
    }
}
