package io.weir.node.waf;

import io.weir.node.state.RuleMatches;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Takes the rule and the variable from a log line of the engine. The rest has data of the request, and stays in the engine's process. */
final class MatchLines {
    /** Some operators name no variable. Then the Core Rule Set has it in the rule's data. */
    private static final Pattern VARIABLE = Pattern.compile(
            "(?:against variable `|found within )((?:ARGS(?:_GET|_POST)?|FILES|REQUEST_COOKIES|REQUEST_HEADERS|RESPONSE_HEADERS)(_NAMES)?"
                    + "|XML|QUERY_STRING|RESPONSE_BODY|REQUEST_(?:URI_RAW|URI|BODY|FILENAME|BASENAME|LINE|METHOD))"
                    + "(:[\\w.\\[\\]-]{1,64}(?=' |: ))?[:']");

    private final Pattern rule;

    /** @param folder where the engine has read the rules. Its name is random, so that no client can imitate a rule's place and id */
    MatchLines(String folder) {
        rule = Pattern.compile(
                "\\[file \"" + Pattern.quote(folder) + "[^\"]*\"] \\[line \"[0-9]+\"] \\[id \"(-?[0-9]{1,10})\"]");
    }

    Optional<RuleMatches.Match> read(String line) {
        Matcher id = rule.matcher(line);
        if (!id.find()) {
            return Optional.empty();
        }
        Matcher variable = VARIABLE.matcher(line);
        String name = "";
        if (variable.find()) {
            // In a collection of names, the key is the data that matched.
            name = variable.group(1)
                    + (variable.group(2) != null || variable.group(3) == null ? "" : variable.group(3));
        }
        return Optional.of(new RuleMatches.Match((int) Long.parseLong(id.group(1)), name));
    }
}
