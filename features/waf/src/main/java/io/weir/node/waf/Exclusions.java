package io.weir.node.waf;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Turns the field {@code exclude} into directives.
 *
 * <p>A rule can see the same bytes in several views: as a field, and within the raw target, the raw body or the header {@code Cookie}.
 * So a rule that skips a field also loses those views. It gets their other content in parsed form: the path, and the names and values of
 * all other fields.
 */
final class Exclusions {
    private static final int SCORE_REACHED = 949_110;
    private static final List<String> WITH_QUERY =
            List.of("REQUEST_URI", "REQUEST_URI_RAW", "REQUEST_LINE", "QUERY_STRING");
    private static final String BODY = "REQUEST_BODY";
    private static final String COOKIES = "REQUEST_COOKIES";
    private static final String COOKIE_HEADER = "REQUEST_HEADERS:Cookie";
    private static final String RAW_PATH = "TX:weir-path";

    /** What the engine takes as it is. */
    private static final Pattern PLAIN = Pattern.compile("[A-Z_]+(:[A-Za-z0-9_./*+?^$\\[\\]-]+)?");

    private static final Pattern HEADER = Pattern.compile("[A-Z]+_HEADERS:[^/].*");

    /** What would end a pattern or a directive, with a backslash that escapes it; or any other escape. */
    private static final Pattern IN_PATTERN = Pattern.compile("\\\\?([\\s\"',=/|]|[^!-~])|\\\\.");

    private static final Pattern INDEX = Pattern.compile("(?<=\\.array_|\\.)[0-9]+(?=\\.|$)|(?<=\\[)[0-9]+(?=])");

    private final Set<String> directives = new LinkedHashSet<>();
    private final Set<Integer> withoutBody = new LinkedHashSet<>();
    private boolean needsRawPath;

    Exclusions(List<WafPolicy.Exclusion> exclusions, List<RuleSet.Part> parts) {
        for (WafPolicy.Exclusion exclusion : exclusions) {
            if (exclusion.targets().isEmpty()) {
                exclusion.rules().forEach(ids -> directives.add("SecRuleRemoveById " + ids.first() + "-" + ids.last()));
                exclusion.tags().forEach(tag -> directives.add("SecRuleRemoveByTag \"" + tag + "\""));
            }
            parts.stream()
                    .flatMap(part -> part.rules().stream())
                    .filter(rule -> exclusion.selects(rule.id(), rule.tags()))
                    .forEach(rule -> exclusion.targets().forEach(target -> hide(rule, forEngine(target))));
        }
    }

    /** The engine goes through all updates for each rule and request, so only the rules that read the variable get one. */
    private void hide(RuleSet.Rule rule, String target) {
        String collection = target.split(":", 2)[0];
        String name = target.substring(collection.length());
        List<String> views = switch (collection) {
            case "ARGS" -> List.of("ARGS", "ARGS_GET", "ARGS_POST");
            case "ARGS_NAMES" -> List.of("ARGS_NAMES", "ARGS_GET_NAMES", "ARGS_POST_NAMES");
            default -> List.of(collection);
        };
        for (String view : views) {
            if (rule.variables().stream()
                    .anyMatch(variable ->
                            variable.replace("&", "").split(":", 2)[0].equals(view))) {
                update(rule, "!" + view + name);
            }
        }
        if (collection.equals("ARGS") && rule.variables().contains("ARGS")) {
            hideRawArguments(rule);
        } else if (collection.equals(COOKIES) && rule.variables().contains("REQUEST_HEADERS")) {
            update(rule, "!" + COOKIE_HEADER);
            update(rule, "!" + target);
            add(rule, COOKIES);
            add(rule, COOKIES + "_NAMES");
        }
    }

    private void hideRawArguments(RuleSet.Rule rule) {
        for (String view : rule.variables()) {
            if (view.equals(BODY)) {
                withoutBody.add(rule.id());
                add(rule, "ARGS_NAMES");
            } else if (WITH_QUERY.contains(view)) {
                update(rule, "!" + view);
                add(rule, "ARGS_NAMES");
                if (view.equals("REQUEST_URI")) {
                    add(rule, "REQUEST_FILENAME");
                } else if (!view.equals("QUERY_STRING")) {
                    needsRawPath = true;
                    add(rule, RAW_PATH);
                }
            }
        }
    }

    private void add(RuleSet.Rule rule, String variable) {
        if (!rule.variables().contains(variable)) {
            update(rule, variable);
        }
    }

    private void update(RuleSet.Rule rule, String variable) {
        directives.add("SecRuleUpdateTargetById " + rule.id() + " \"" + variable + "\"");
    }

    /** Rules that run before all others. A body that has not been parsed stays in view. */
    String before() {
        String path =
                "SecRule REQUEST_URI_RAW \"@rx ^[^?]*\" \"id:2100000016,phase:1,t:none,nolog,pass,capture,setvar:'tx.weir-path=%{TX.0}'\"\n";
        String body = withoutBody.stream()
                .map(id -> ",ctl:ruleRemoveTargetById=" + id + ";" + BODY)
                .collect(Collectors.joining(
                        "",
                        "SecRule REQBODY_PROCESSOR \"@rx ^(?:URLENCODED|MULTIPART|JSON)$\" \"id:2100000017,phase:2,t:none,nolog,pass,chain\"\n"
                                + "SecRule REQBODY_ERROR \"!@eq 1\" \"t:none",
                        "\"\n"));
        return (needsRawPath ? path : "") + (withoutBody.isEmpty() ? "" : body);
    }

    /** Directives that follow all rules. */
    String after() {
        return String.join("\n", directives);
    }

    /** Whether a match in this variable may only be another view of the match in that field. */
    static boolean isViewOf(String variable, String field) {
        return field.startsWith("ARGS:")
                ? variable.equals(BODY) || WITH_QUERY.contains(variable)
                : field.startsWith(COOKIES + ":") && variable.equalsIgnoreCase(COOKIE_HEADER);
    }

    /** @param proposed by {@link #targetOf}. One of its names stands for all */
    static boolean covers(String target, String proposed) {
        String[] own = target.split(":", 2);
        String[] other = proposed.split(":", 2);
        if (own.length == 1 || other.length == 1 || !own[0].equals(other[0])) {
            return target.equals(other[0]);
        }
        if (!isPattern(own[1])) {
            return HEADER.matcher(target).matches() ? target.equalsIgnoreCase(proposed) : target.equals(proposed);
        }
        String name = isPattern(other[1])
                ? other[1].substring(2, other[1].length() - 2)
                        .replace("\\d+", "4711")
                        .replace("\\", "")
                : other[1];
        try {
            // The engine ignores the case too. RE2 takes linear time with any pattern.
            return com.google.re2j.Pattern.compile("(?i)" + own[1].substring(1, own[1].length() - 1))
                    .matcher(name)
                    .find();
        } catch (com.google.re2j.PatternSyntaxException _) {
            return false;
        }
    }

    static boolean isPattern(String name) {
        return name.length() > 2 && name.startsWith("/") && name.endsWith("/");
    }

    /**
     * Any other name becomes a pattern, in which no character can end the directive. So does that of a header, because the engine ignores
     * the case only in patterns.
     */
    static String forEngine(String target) {
        if (PLAIN.matcher(target).matches() && !HEADER.matcher(target).matches()) {
            return target;
        }
        String name = target.substring(target.indexOf(':') + 1);
        String pattern = isPattern(name) ? name.substring(1, name.length() - 1) : "^" + literal(name) + "\\z";
        return target.substring(0, target.indexOf(':')) + ":/"
                + IN_PATTERN
                        .matcher(pattern)
                        .replaceAll(found -> found.group(1) == null
                                ? "$0"
                                : HexFormat.of()
                                        .withPrefix("\\\\x")
                                        .formatHex(found.group(1).getBytes(StandardCharsets.UTF_8)))
                + "/";
    }

    private static String literal(String name) {
        return name.replaceAll("[\\\\.\\[\\]{}()*+?^$|]", "\\\\$0");
    }

    /** The target for a field that has matched. It also covers the names with other numbers, such as the other items of a list. */
    static String targetOf(String field) {
        String[] parts =
                field.replaceFirst("^ARGS_(?:GET|POST)(?=:|_NAMES:)", "ARGS").split(":", 2);
        return INDEX.matcher(parts[1]).find()
                ? Stream.of(INDEX.split(parts[1], -1))
                        .map(Exclusions::literal)
                        .collect(Collectors.joining("\\d+", parts[0] + ":/^", "$/"))
                : parts[0] + ":" + parts[1];
    }

    /** Exclusions that have no effect, or switch the Core Rule Set off. */
    static List<String> doubtful(WafPolicy policy, RuleSet rules) {
        List<String> texts = new ArrayList<>();
        for (WafPolicy.Exclusion exclusion : policy.exclusions()) {
            for (WafPolicy.IdRange ids : exclusion.rules()) {
                if (rules.rules().noneMatch(rule -> ids.has(rule.id()))) {
                    texts.add("exclude: no SecRule has the id " + ids.first()
                            + (ids.last() > ids.first() ? " to " + ids.last() : ""));
                } else if (ids.has(SCORE_REACHED) && exclusion.targets().isEmpty()) {
                    texts.add("exclude: without the rule " + SCORE_REACHED + ", the Core Rule Set denies no request");
                }
            }
            exclusion.tags().stream()
                    .filter(tag -> rules.rules().noneMatch(rule -> rule.tags().contains(tag)))
                    .forEach(tag -> texts.add("exclude: no rule has the tag " + tag));
        }
        return texts;
    }
}
