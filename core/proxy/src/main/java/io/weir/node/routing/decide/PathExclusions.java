package io.weir.node.routing.decide;

import io.weir.config.model.Route.Match;
import io.weir.node.routing.decide.PathGuards.NoCaptures;
import io.weir.node.routing.decide.RouteTable.RouteSpec;
import io.weir.protocol.http.RequestHead;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Finds the other spellings of the paths that a route excludes with {@code match.not}. Immutable. */
final class PathExclusions {
    private final int reading;
    private final int patternCues;
    /** Of the normalized patterns, by the bits of an interpretation that change them. */
    private final Map<Integer, RouteTable> forms = new HashMap<>();

    /** @param reading how the route's backends may normalize a path */
    PathExclusions(List<Match> excluded, int reading) {
        this.reading = reading;
        List<Match> paths = excluded.stream()
                .filter(match -> testsPath(match) && !PathGuards.isAboutSpelling(match))
                .toList();
        patternCues = cues(paths);
        int bits = patternCues & reading;
        for (int some = 0; some <= bits; some++) {
            int own = some;
            if ((own & ~bits) == 0) {
                forms.put(
                        own,
                        RouteTable.of(
                                paths.stream()
                                        .map(match -> RouteSpec.of(normalized(match, own), 0))
                                        .toList(),
                                own));
            }
        }
    }

    static boolean applyTo(Match match) {
        return !match.extras().not().isEmpty() && match.extras().not().stream().anyMatch(PathExclusions::testsPath);
    }

    private static boolean testsPath(Match match) {
        return !match.path().equals("/**")
                || match.pathRegex().isPresent()
                || match.extras().uri().isPresent()
                || applyTo(match);
    }

    private static int cues(List<Match> matches) {
        return matches.stream()
                .mapToInt(match ->
                        PathInterpretation.cues(match) | cues(match.extras().not()))
                .reduce(0, (one, other) -> one | other);
    }

    private static Match normalized(Match match, int reading) {
        Match.Extras extras = match.extras();
        return new Match(
                match.hosts(),
                PathInterpretation.normalize(match.path(), reading),
                match.methods(),
                match.headers(),
                match.query(),
                match.listeners(),
                match.cookies(),
                match.pathRegex(),
                match.priority(),
                new Match.Extras(
                        extras.rank(),
                        extras.strictMethods(),
                        extras.sites(),
                        extras.addresses(),
                        extras.scheme(),
                        extras.uri(),
                        extras.not().stream()
                                .map(inner -> normalized(inner, reading))
                                .toList(),
                        extras.internal()));
    }

    /** Whether a backend could read the path as an excluded one. */
    boolean mayInclude(RequestHead head) {
        int start = head.pathStart();
        int cues = PathInterpretation.cues(head.buffer(), start, head.pathEnd()) | patternCues;
        int bits = cues & reading;
        if (PathGuards.isTooMuchWork(head, bits)) {
            return true;
        }
        for (int some = bits; some > 0 || (cues & PathInterpretation.ESCAPE) != 0; some = (some - 1) & bits) {
            byte[] path = PathInterpretation.normalize(head.buffer(), start, head.pathEnd(), some);
            if (Objects.requireNonNull(forms.get(some & patternCues))
                            .match(path, start, path.length, head, NoCaptures.NOTED)
                    != RouteTable.NONE) {
                return true;
            }
            if (some == 0) {
                break;
            }
        }
        return false;
    }
}
