package io.weir.node.waf;

import io.weir.node.state.RuleMatches;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Takes the rules and variables of one check from the log lines of the engine. The rest has data of the request, and stays in the engine's
 * process.
 *
 * <p>The engine logs only the last variable that a rule has matched, which is often the raw body. So the rules of the Core Rule Set also
 * leave a {@linkplain #withMarks mark} for each variable, and a last rule logs the marks.
 */
final class MatchLines {
    private static final int MARKS = 2_100_000_021;
    static final String LOG_MARKS = "SecRule TX:/^weir-match-/ \"@unconditionalMatch\" \"id:" + MARKS
            + ",phase:5,t:none,pass,log,noauditlog,multiMatch,msg:'mark'\"\n";

    private static final int MAX_MATCHES = 256;
    private static final Pattern FIRST_ACTION = Pattern.compile("\"id:([0-9]{1,9}),");

    /**
     * Some operators name no variable. Then the Core Rule Set has it in the rule's data. A name with other characters is left out,
     * because it is likely to be data. The engine writes bytes beyond ASCII as {@code \xHH}.
     */
    private static final Pattern VARIABLE =
            Pattern.compile("(?:against variable `(?:TX:weir-match-(?<rule>[0-9]{1,9})-)?|found within )"
                    + "(?<collection>(?:ARGS(?:_GET|_POST)?|FILES|REQUEST_COOKIES|REQUEST_HEADERS|RESPONSE_HEADERS)(?<names>_NAMES)?"
                    + "|XML|QUERY_STRING|RESPONSE_BODY|REQUEST_(?:URI_RAW|URI|BODY|FILENAME|BASENAME|LINE|METHOD))"
                    + "(?<name>:(?:[\\w.\\[\\]@$:-]|(?<!:) |\\\\x[89a-f][0-9a-f]){1,80}?(?=' |: ))?[:']");

    private static final Pattern BYTE = Pattern.compile("\\\\x(..)");

    private final Pattern rule;

    /** The first of each rule. */
    private final Map<Integer, String> logged = new LinkedHashMap<>();

    private final Set<RuleMatches.Match> marked = new LinkedHashSet<>();

    /** @param folder where the engine has read the rules. Its name is random, so that no client can imitate a rule's place and id */
    MatchLines(String folder) {
        rule = Pattern.compile(
                "\\[file \"" + Pattern.quote(folder) + "[^\"]*\"] \\[line \"[0-9]+\"] \\[id \"(-?[0-9]{1,10})\"]");
    }

    /** The first rule of a chain also matches what the others do not. So it gets marks only if the engine would log the raw body. */
    static RuleSet.Part withMarks(RuleSet.Part part) {
        if (!part.isOfCoreRuleSet()) {
            return part;
        }
        Set<String> ids = part.rules().stream()
                .filter(rule -> rule.readsFields() && !rule.message().isEmpty())
                .filter(rule -> !rule.chained() || rule.variables().contains("REQUEST_BODY"))
                .map(rule -> String.valueOf(rule.id()))
                .collect(Collectors.toSet());
        String text = FIRST_ACTION
                .matcher(part.text())
                .replaceAll(
                        id -> ids.contains(id.group(1)) ? "$0setvar:'tx.weir-match-$1-%{MATCHED_VAR_NAME}=1'," : "$0");
        return RuleSet.Part.of(part.name(), text, part.data());
    }

    void clear() {
        logged.clear();
        marked.clear();
    }

    Optional<Integer> ruleOf(String line) {
        Matcher id = rule.matcher(line);
        return id.find() ? Optional.of((int) Long.parseLong(id.group(1))) : Optional.empty();
    }

    void add(String line) {
        ruleOf(line).ifPresent(id -> {
            Matcher variable = VARIABLE.matcher(line);
            boolean found = variable.find();
            if (id != MARKS && logged.size() < MAX_MATCHES) {
                logged.putIfAbsent(id, found ? name(variable) : "");
            } else if (id == MARKS && found && variable.group("rule") != null && marked.size() < MAX_MATCHES) {
                marked.add(new RuleMatches.Match(Integer.parseInt(variable.group("rule")), name(variable), ""));
            }
        });
    }

    void remove(int id) {
        logged.remove(id);
    }

    private static String name(Matcher variable) {
        // In a collection of names, the key is the data that matched.
        if (variable.group("names") != null || variable.group("name") == null) {
            return variable.group("collection");
        }
        String bytes = BYTE.matcher(variable.group("name"))
                .replaceAll(one -> String.valueOf((char) Integer.parseInt(one.group(1), 16)));
        return variable.group("collection") + bytes;
    }

    /** By rule. Names have one character for each byte. */
    List<RuleMatches.Match> matches() {
        List<RuleMatches.Match> all = new ArrayList<>();
        logged.forEach((id, last) -> {
            List<String> variables = marked.stream()
                    .filter(mark -> mark.rule() == id)
                    .map(RuleMatches.Match::variable)
                    .sorted()
                    .toList();
            (variables.isEmpty() ? List.of(last) : variables)
                    .stream()
                            .filter(variable ->
                                    variables.stream().noneMatch(field -> Exclusions.isViewOf(variable, field)))
                            .forEach(variable -> all.add(new RuleMatches.Match(id, variable, "")));
        });
        return all;
    }
}
