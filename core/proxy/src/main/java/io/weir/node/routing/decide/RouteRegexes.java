package io.weir.node.routing.decide;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import io.weir.config.model.Route.Match;
import io.weir.protocol.http.RequestHead;
import io.weir.protocol.http.value.PercentEncoding;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/** Tests the regular expressions of one route and collects their groups, numbered as in {@link Match#groups}. Immutable. */
final class RouteRegexes {
    /** In place of a {@link PathInterpretation}: the path expression matches no other spellings. */
    static final int AS_WRITTEN = -1;

    /** Alternatives with the same groups; empty without a path expression. */
    private final List<Pattern> paths;

    private final boolean ignoresTrailingSlash;
    private final @Nullable Pattern host;
    private final List<Field> fields = new ArrayList<>();

    /** @param values of a request, one byte per character; one must match */
    private record Field(Pattern regex, Function<RequestHead, List<String>> values) {}

    private RouteRegexes(Match match, int reading) {
        paths = match.pathRegex()
                .map(regex -> reading == AS_WRITTEN ? List.of(regex) : List.of(regex, lenient(regex, reading)))
                .orElse(List.of());
        ignoresTrailingSlash = reading != AS_WRITTEN && (reading & PathInterpretation.TRAILING_SLASH) != 0;
        host = match.hostRegex().filter(regex -> regex.groupCount() > 0).orElse(null);
        add(match.headers(), FieldValues::header);
        add(match.query(), FieldValues::parameter);
        add(match.cookies(), FieldValues::cookie);
    }

    /**
     * Null if there is nothing to test or collect.
     *
     * @param reading the {@link PathInterpretation} whose spellings match too, or {@link #AS_WRITTEN}
     */
    static @Nullable RouteRegexes of(Match match, int reading) {
        if (match.pathRegex().isEmpty() && match.hosts().isEmpty() && match.fieldCount() == 0) {
            return null;
        }
        RouteRegexes all = new RouteRegexes(match, reading);
        return all.hasPath() || all.host != null || all.fieldCount() > 0 ? all : null;
    }

    private static Pattern lenient(Pattern regex, int reading) {
        int flags = (reading & PathInterpretation.CASE) == 0 ? 0 : Pattern.CASE_INSENSITIVE;
        try {
            return Pattern.compile(PathInterpretation.normalizeEscapes(regex.pattern(), reading), flags);
        } catch (PatternSyntaxException partOfACharacterClass) {
            return Pattern.compile(regex.pattern(), flags);
        }
    }

    private void add(
            List<Match.FieldMatch> matches, Function<Match.FieldMatch, Function<RequestHead, List<String>>> source) {
        matches.forEach(match -> match.regex().ifPresent(regex -> fields.add(new Field(regex, source.apply(match)))));
    }

    boolean hasPath() {
        return !paths.isEmpty();
    }

    int fieldCount() {
        return fields.size();
    }

    /** The groups, or null if an expression does not match. {@link HostTable} has tested the host. */
    @Nullable
    Map<String, String> match(byte[] path, int end, RequestHead head) {
        Matcher ofPath = hasPath() ? findPath(PathInterpretation.encoded(path, head.pathStart(), end)) : null;
        if (hasPath() && ofPath == null) {
            return null;
        }
        Map<String, String> groups = new TreeMap<>();
        int count = 0;
        if (ofPath != null) {
            // A route takes only spellings with the same offsets, except for a trailing slash.
            int start = head.pathStart();
            collect(
                    ofPath,
                    count,
                    groups,
                    group -> head.forwardedPath(
                            Math.min(start + ofPath.start(group), head.pathEnd()),
                            Math.min(start + ofPath.end(group), head.pathEnd())));
            count += ofPath.groupCount();
        }
        if (host != null) {
            find(host, List.of(head.text(head.hostStart(), head.hostEnd())), count, groups);
            count += host.groupCount();
        }
        for (Field field : fields) {
            if (!find(field.regex, field.values.apply(head), count, groups)) {
                return null;
            }
            count += field.regex.groupCount();
        }
        return groups;
    }

    private @Nullable Matcher findPath(String path) {
        for (Pattern regex : paths) {
            Matcher matcher = regex.matcher(path);
            if (matcher.find()
                    || ignoresTrailingSlash
                            && !path.endsWith("/")
                            && matcher.reset(path + "/").find()) {
                return matcher;
            }
        }
        return null;
    }

    private static boolean find(Pattern regex, List<String> values, int before, Map<String, String> groups) {
        for (String value : values) {
            Matcher matcher =
                    regex.matcher(new String(value.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8));
            if (matcher.find()) {
                collect(matcher, before, groups, group -> encoded(Objects.requireNonNull(matcher.group(group))));
                return true;
            }
        }
        return false;
    }

    private static String encoded(String text) {
        StringBuilder out = new StringBuilder();
        PercentEncoding.encodeBytes(
                out,
                new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1),
                PercentEncoding.UNRESERVED);
        return out.toString();
    }

    private static void collect(Matcher matcher, int before, Map<String, String> groups, IntFunction<String> value) {
        for (int group = 1; group <= matcher.groupCount(); group++) {
            if (matcher.start(group) >= 0) {
                groups.put(String.valueOf(before + group), value.apply(group));
            }
        }
        matcher.pattern().namedGroups().forEach((name, group) -> {
            if (matcher.start(group) >= 0) {
                groups.put(name, value.apply(group));
            }
        });
    }
}
