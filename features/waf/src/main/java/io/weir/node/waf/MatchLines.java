package io.weir.node.waf;

import io.weir.node.state.RuleMatches;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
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
 * leave a {@linkplain #withMarks mark} for each variable, and a last rule logs the marks. The first rule of a chain also matches
 * variables that the others do not, so the rule that raises the score confirms the marks, where it can.
 */
final class MatchLines {
    private static final int MARKS = 2_100_000_021;
    static final String LOG_MARKS = "SecRule TX:/^weir-match-/ \"@unconditionalMatch\" \"id:" + MARKS
            + ",phase:5,t:none,pass,log,noauditlog,multiMatch,msg:'mark'\"\n";

    private static final int MAX_MATCHES = 256;
    private static final Pattern FIRST_ACTION = Pattern.compile("\"id:([0-9]{1,9}),");
    private static final Pattern BEFORE_ACTIONS = Pattern.compile("(?=" + FIRST_ACTION + ")");
    private static final Pattern SCORE = Pattern.compile("setvar:'tx\\.[a-z_]*anomaly_score");

    /** Such a chain judges only the last variable that its first rule has matched, and logs that. */
    private static final Pattern READS_CAPTURE = Pattern.compile("SecRule TX:[0-9] ");

    /**
     * Some operators name no variable. Then the Core Rule Set has it in the rule's data. A name with other characters is left out,
     * because it is likely to be data. The engine writes bytes beyond ASCII as {@code \xHH}.
     */
    private static final Pattern VARIABLE = Pattern.compile("(?:against variable `(?:TX:weir-match-(?<rule>[0-9]{1,9})-"
            + "(?<confirms>last-(?:MATCHED_VARS:|TX:rfi_parameter_)+)?)?|found within )"
            + "(?<collection>(?:ARGS(?:_GET|_POST)?|FILES|REQUEST_COOKIES|REQUEST_HEADERS|RESPONSE_HEADERS)(?<names>_NAMES)?"
            + "|XML|QUERY_STRING|RESPONSE_BODY|REQUEST_(?:URI_RAW|URI|BODY|FILENAME|BASENAME|LINE|METHOD))"
            + "(?<name>:(?:[\\w.\\[\\]@$:-]|(?<!:) |\\\\x[89a-f][0-9a-f]){1,80}?(?=' |: ))?[:']");

    /** In a collection of names, the key is the data that matched. So it is only shown if it is made of words and indexes. */
    private static final Pattern WORDS = Pattern.compile(":(?:array_[0-9]{1,6}|\\[[0-9]{1,6}]|[A-Za-z_.$\\[\\]-])+");

    private static final Pattern BYTE = Pattern.compile("\\\\x(..)");

    private final Pattern rule;

    /** The first of each rule. */
    private final Map<Integer, String> logged = new LinkedHashMap<>();

    private final Set<RuleMatches.Match> marked = new HashSet<>();
    private final Set<RuleMatches.Match> confirmed = new HashSet<>();

    /** @param folder where the engine has read the rules. Its name is random, so that no client can imitate a rule's place and id */
    MatchLines(String folder) {
        rule = Pattern.compile(
                "\\[file \"" + Pattern.quote(folder) + "[^\"]*\"] \\[line \"[0-9]+\"] \\[id \"(-?[0-9]{1,10})\"]");
    }

    static RuleSet.Part withMarks(RuleSet.Part part) {
        if (!part.isOfCoreRuleSet()) {
            return part;
        }
        Map<String, RuleSet.Rule> byId = part.rules().stream()
                .filter(rule -> rule.readsFields() && !rule.message().isEmpty())
                .collect(Collectors.toMap(rule -> String.valueOf(rule.id()), rule -> rule, (first, _) -> first));
        String text = BEFORE_ACTIONS
                .splitAsStream(part.text())
                .map(piece -> {
                    Matcher id = FIRST_ACTION.matcher(piece);
                    RuleSet.Rule rule = id.lookingAt() ? byId.get(id.group(1)) : null;
                    return rule == null ? piece : withMarks(rule, piece);
                })
                .collect(Collectors.joining());
        return RuleSet.Part.of(part.name(), text, part.data());
    }

    /** @param text from the rule's actions to those of the next rule with an id */
    private static String withMarks(RuleSet.Rule rule, String text) {
        String mark = "setvar:'tx.weir-match-" + rule.id() + "-%s%%{MATCHED_VAR_NAME}=1',";
        String first = FIRST_ACTION.matcher(text).replaceFirst("$0" + mark.formatted(""));
        if (!rule.chained()) {
            return first;
        }
        return READS_CAPTURE.matcher(text).find()
                ? text
                : SCORE.matcher(first).replaceFirst(mark.formatted("last-") + "$0");
    }

    void clear() {
        logged.clear();
        marked.clear();
        confirmed.clear();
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
            } else if (id == MARKS && found && variable.group("rule") != null) {
                Set<RuleMatches.Match> marks = variable.group("confirms") == null ? marked : confirmed;
                if (marks.size() < MAX_MATCHES) {
                    marks.add(new RuleMatches.Match(Integer.parseInt(variable.group("rule")), name(variable), ""));
                }
            }
        });
    }

    void remove(int id) {
        logged.remove(id);
    }

    private static String name(Matcher variable) {
        if (variable.group("name") == null
                || variable.group("names") != null
                        && !WORDS.matcher(variable.group("name")).matches()) {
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
            List<RuleMatches.Match> marks =
                    marked.stream().filter(mark -> mark.rule() == id).toList();
            boolean anyConfirmed = marks.stream().anyMatch(confirmed::contains);
            List<String> variables = marks.stream()
                    .filter(mark -> !anyConfirmed || confirmed.contains(mark))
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
