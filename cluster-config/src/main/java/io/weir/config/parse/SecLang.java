package io.weir.config.parse;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Splits ModSecurity's rule language into directives, and decides which of them a configuration may have inline. */
public final class SecLang {
    private static final Pattern INLINE = Pattern.compile(
            "(?i)Sec(Rule|Action|Marker|DefaultAction|ComponentSignature|WebAppId|RuleEngine|RuleRemoveBy(Id|Tag|Msg)"
                    + "|RuleUpdateTargetBy(Id|Tag|Msg)|RuleUpdateActionById|(Request|Response)Body(Access|Limit|LimitAction)"
                    + "|RequestBody(NoFiles|JsonDepth)Limit|ResponseBodyMimeType(sClear)?|ArgumentsLimit|ArgumentSeparator"
                    + "|CookieFormat|CollectionTimeout|PcreMatchLimit(Recursion)?)");

    /**
     * The engine accepts several directives on a line, and has its own rules for quotes. So these are rejected wherever they stand, even
     * in a message.
     */
    private static final Pattern OUTSIDE = Pattern.compile(
            "(?i)Sec(Audit|Debug|Remote|RuleScript|Upload|Tmp|DataDir|Geo|Gsb|Guardian|Chroot|Unicode|XmlExternal|HttpBl|StatusEngine)"
                    + "[a-z]*|Include(?=[\\s\"]++[\\w.:-]*+[/*$~`])"
                    + "|@(inspectFile|pmF|ipMatchF|fuzzyHash|validateDTD|validateSchema|rbl|gsbLookup)[a-z]*"
                    + "|exec(?=[\\s\\\\]*+:)|setenv(?=[\\s\\\\]*+[:'\"\\w])|ctl:audit[a-z]*(?<!LogParts)(?==(?!Off))");

    private SecLang() {}

    /**
     * @param line where it begins, from 1
     * @param text on one line
     */
    public record Directive(int line, String text) {
        public String name() {
            return text.split("\\s", 2)[0];
        }
    }

    /** Joins continued lines, and drops comments. */
    public static List<Directive> directives(String rules) {
        List<Directive> all = new ArrayList<>();
        List<String> lines = rules.lines().toList();
        int next = 0;
        while (next < lines.size()) {
            int first = next + 1;
            String line = lines.get(next++).strip();
            if (line.isEmpty() || line.startsWith("#")) {
                continue;
            }
            StringBuilder text = new StringBuilder();
            while (line.endsWith("\\")) {
                text.append(line, 0, line.length() - 1);
                line = next < lines.size() ? lines.get(next++).stripTrailing() : "";
            }
            all.add(new Directive(first, text.append(line).toString()));
        }
        return all;
    }

    /**
     * Why these rules may only stand in a file of the operator: they could use files, programs or the network. Empty if they may be inline.
     * The result holds for the {@link #directives}, so only those may be given to the engine. Their syntax is not checked.
     */
    public static Optional<String> notInline(String rules) {
        for (Directive directive : directives(rules)) {
            Matcher outside = OUTSIDE.matcher(directive.text());
            if (outside.find()) {
                return Optional.of("has " + outside.group() + " in line " + directive.line()
                        + ", which can use files, programs or the network");
            }
            if (!INLINE.matcher(directive.name()).matches()) {
                return Optional.of("has \"" + directive.name() + "\" in line " + directive.line()
                        + ", which is not a directive for inline rules");
            }
        }
        return Optional.empty();
    }
}
