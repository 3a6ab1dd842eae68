package io.weir.node.state;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What the policy {@code waf} has found in an exchange. It never has the data that matched.
 *
 * @param attack whether the rules denied the request, or would have in the mode {@code block}. A denied response is no attack
 * @param outcome as in the access log, such as {@code denied} or {@code timeout}
 */
public record RuleMatches(boolean attack, String outcome, List<Match> matches) {
    /**
     * @param variable such as {@code ARGS:name}; empty if it is unknown or no part of the message
     * @param message that of the rule, without data of the request
     */
    public record Match(int rule, String variable, String message) {}

    /** The ids of the rules, joined by commas; null if none matched. */
    public @Nullable String rules() {
        return joined(matches.stream().map(match -> String.valueOf(match.rule())));
    }

    /** The variables, joined by commas; null if none is known. */
    public @Nullable String targets() {
        return joined(matches.stream().map(Match::variable).filter(name -> !name.isEmpty()));
    }

    private static @Nullable String joined(Stream<String> words) {
        String all = words.distinct().collect(Collectors.joining(","));
        return all.isEmpty() ? null : all;
    }
}
