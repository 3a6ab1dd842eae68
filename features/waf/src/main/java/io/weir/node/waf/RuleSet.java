package io.weir.node.waf;

import io.weir.config.parse.SecLang;
import io.weir.protocol.hash.Sha256;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * All that an engine needs to load the rules of a policy. It has the contents of their files, so an engine that starts later gets the
 * same rules, even if a file is broken by then.
 *
 * @param id a digest of the parts
 */
record RuleSet(String id, List<Part> parts) {
    static RuleSet of(List<Part> parts) {
        return new RuleSet(Sha256.hex(parts.stream().map(Part::id).collect(Collectors.joining())), List.copyOf(parts));
    }

    Stream<Rule> rules() {
        return parts.stream().flatMap(part -> part.rules().stream());
    }

    /** False after {@code SecRequestBodyAccess Off}. The engine must not get that setting: it would skip all rules of phase 2. */
    boolean readsRequestBodies() {
        return parts.stream()
                .flatMap(part -> part.settings().stream())
                .filter(RuleSet::isRequestBodyAccess)
                .reduce((_, later) -> later)
                .filter(setting -> setting.toLowerCase(Locale.ROOT).contains("off"))
                .isEmpty();
    }

    static boolean isRequestBodyAccess(String setting) {
        return setting.strip().toLowerCase(Locale.ROOT).startsWith("secrequestbodyaccess");
    }

    /**
     * @param message without macros, which would have data of the request
     * @param variables those that it reads, in capitals, such as {@code ARGS} and {@code REQUEST_HEADERS:HOST}
     */
    record Rule(int id, String message, List<String> variables, List<String> tags, boolean chained) {
        private static final Pattern OF_FIELDS =
                Pattern.compile("(ARGS(_GET|_POST)?|REQUEST_COOKIES)(_NAMES)?|REQUEST_HEADERS|FILES");

        /** Whether it reads all fields of a kind or several headers, so that it goes on working if one of them is excluded. */
        boolean readsFields() {
            return variables.stream().anyMatch(OF_FIELDS.asMatchPredicate())
                    || variables.stream()
                                    .filter(variable -> variable.startsWith("REQUEST_HEADERS:"))
                                    .count()
                            > 1;
        }

        /** Such a rule adds up what others have found. */
        boolean readsScores() {
            return variables.stream().allMatch(variable -> variable.startsWith("TX:"));
        }
    }

    /**
     * Directives that an engine parses once for all sets that have them. Texts have one character for each byte.
     *
     * @param name for errors, such as the path of a file
     * @param data the files that the text names as {@code lists/0} and so on
     * @param settings the directives of the text that set a single value for bodies
     * @param initializes whether the Core Rule Set reads its variables here
     */
    record Part(
            String id,
            String name,
            String text,
            List<String> data,
            List<Rule> rules,
            List<String> settings,
            boolean initializes) {
        private static final Pattern ID = Pattern.compile("[\"\\s,]id:'?([0-9]{1,10})");
        private static final Pattern MESSAGE = Pattern.compile("[\"\\s,]msg:'([^']*)'");
        private static final Pattern MACRO = Pattern.compile("\\s*(\\([^(]*)?%\\{.*");
        private static final Pattern TAG = Pattern.compile("[\"\\s,]tag:'?([^',\"]+)");
        private static final Pattern CHAIN = Pattern.compile("[\"\\s,]chain\\s*[\",]");
        private static final Pattern SETTING =
                Pattern.compile("(?i)Sec(Request|Response)Body[a-z]*(Access|Limit|LimitAction)");

        boolean isOfCoreRuleSet() {
            return text.contains("ver:'OWASP_CRS/");
        }

        static Part of(String name, String text, List<String> data) {
            List<Rule> rules = new ArrayList<>();
            List<String> settings = new ArrayList<>();
            for (SecLang.Directive directive : SecLang.directives(text)) {
                Matcher id = ID.matcher(directive.text());
                if (directive.name().equalsIgnoreCase("SecRule") && id.find()) {
                    Matcher message = MESSAGE.matcher(directive.text());
                    rules.add(new Rule(
                            (int) Long.parseLong(id.group(1)),
                            message.find() ? MACRO.matcher(message.group(1)).replaceFirst("") : "",
                            Stream.of(directive
                                            .text()
                                            .split("\\s+", 3)[1]
                                            .toUpperCase(Locale.ROOT)
                                            .split("[|\"]"))
                                    .filter(variable -> !variable.isEmpty() && !variable.startsWith("!"))
                                    .toList(),
                            TAG.matcher(directive.text())
                                    .results()
                                    .map(tag -> tag.group(1))
                                    .toList(),
                            CHAIN.matcher(directive.text()).find()));
                } else if (SETTING.matcher(directive.name()).matches()) {
                    settings.add(directive.text());
                }
            }
            String digest =
                    Sha256.hex(Sha256.hex(text) + data.stream().map(Sha256::hex).toList());
            return new Part(
                    digest, name, text, data, rules, settings, text.contains("SecComponentSignature \"OWASP_CRS"));
        }
    }
}
