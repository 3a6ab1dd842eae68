package io.weir.config.parse;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Collects rules that were written for ModSecurity in nginx, and derives the fields of a policy {@code waf} from their settings. */
public final class ModSecurityConversion {
    private static final long MAX_BODY = 16 << 20;
    private static final Pattern WORD = Pattern.compile("\"((?:[^\"\\\\]++|\\\\.)*+)\"|\\S+");
    private static final Pattern INCLUDE = Pattern.compile("(?i)Include\\s+\"?([^\\s\"]+)\"?");
    private static final Pattern SETTING =
            Pattern.compile("sec(ruleengine|(request|response)body(access|limit|limitaction))");
    private static final Pattern RESPONSE_PHASE = Pattern.compile("(?i)phase:'?([34]|response)");
    private static final Pattern STARTS_BLOCKING = Pattern.compile("(?i)ctl:'?ruleEngine=On");
    private static final Pattern EXEMPTS = Pattern.compile("(?i)ctl:'?ruleEngine=(Off|DetectionOnly)");

    /** With one argument only, because a rule can follow on the same line. */
    private static final Pattern LOGGING =
            Pattern.compile("(?i)Sec(Audit\\w+|DebugLog\\w*|StatusEngine|TmpDir|DataDir)\\s+(\"[^\"]*\"|\\S+)");

    private final List<String> sources = new ArrayList<>();
    private final Map<String, String> settings = new HashMap<>();
    private final Map<String, String> unitSettings = new HashMap<>();
    private boolean hasRules;
    private boolean hasResponseRules;
    private boolean startsBlocking;
    private boolean exemptsRequests;

    /**
     * Adds directives to the policy.
     *
     * @param include gets the path of each {@code Include}, in its place
     * @return the names of the directives for logs and temporary files, which are left out
     * @throws IllegalArgumentException if a directive may not be inline
     */
    public Set<String> addInline(String rules, Consumer<String> include) {
        Set<String> dropped = new LinkedHashSet<>();
        List<String> pending = new ArrayList<>();
        for (SecLang.Directive directive : SecLang.directives(rules)) {
            Matcher included = INCLUDE.matcher(directive.text());
            if (included.matches()) {
                flush(pending);
                include.accept(included.group(1));
            } else if (LOGGING.matcher(directive.text()).matches()) {
                dropped.add(directive.name());
            } else {
                if (SecLang.notInline(directive.text()).isPresent()) {
                    // The empty lines give the message the right line number.
                    throw new IllegalArgumentException(
                            SecLang.notInline("\n".repeat(directive.line() - 1) + directive.text())
                                    .orElseThrow());
                }
                examine(directive);
                pending.add(directive.text());
            }
        }
        flush(pending);
        return dropped;
    }

    private void flush(List<String> pending) {
        if (!pending.isEmpty()) {
            sources.add(String.join("\n", pending));
            pending.clear();
        }
    }

    /** Adds {@code core-rule-set} or {@code file:PATH}, once: the engine rejects repeated ids. */
    public void addReference(String source) {
        hasRules = true;
        if (!sources.contains(source)) {
            sources.add(source);
        }
    }

    /** Takes the settings from the text of a file that the policy refers to. */
    public void examine(String rules, Consumer<String> include) {
        for (SecLang.Directive directive : SecLang.directives(rules)) {
            Matcher included = INCLUDE.matcher(directive.text());
            if (included.matches()) {
                include.accept(included.group(1));
            } else {
                examine(directive);
            }
        }
    }

    private void examine(SecLang.Directive directive) {
        String previous = "";
        Matcher words = WORD.matcher(directive.text().toLowerCase(Locale.ROOT));
        while (words.find()) {
            if (SETTING.matcher(previous).matches()) {
                unitSettings.put(previous, Objects.requireNonNullElse(words.group(1), words.group()));
            }
            previous = words.group();
            hasRules |= previous.equals("secrule") || previous.equals("secaction");
        }
        hasResponseRules |= RESPONSE_PHASE.matcher(directive.text()).find();
        exemptsRequests |= EXEMPTS.matcher(directive.text()).find();
        startsBlocking |= STARTS_BLOCKING.matcher(directive.text()).find();
    }

    /** Ends what one directive of nginx loads. Within such a unit the last value of a setting wins, and among units the first. */
    public void endUnit() {
        unitSettings.forEach(settings::putIfAbsent);
        unitSettings.clear();
    }

    private String setting(String name) {
        return settings.getOrDefault(name.toLowerCase(Locale.ROOT), "");
    }

    public boolean hasRules() {
        return hasRules;
    }

    public boolean isOff() {
        return setting("SecRuleEngine").equals("off");
    }

    /** Without {@code SecRuleEngine}, ModSecurity only logs. */
    public boolean blocks() {
        return !setting("SecRuleEngine").matches("|detectiononly|off");
    }

    /** Whether rules exempt some requests from blocking. The policy limits their bodies all the same. */
    public boolean exemptsRequests() {
        return exemptsRequests && blocks();
    }

    /** Whether a limit for bodies is higher than the policy allows. */
    public boolean lowersLimit() {
        return limit("SecRequestBodyLimit") > MAX_BODY || limit("SecResponseBodyLimit") > MAX_BODY;
    }

    private long limit(String name) {
        return setting(name).matches("[1-9]\\d{0,17}") ? Long.parseLong(setting(name)) : MAX_BODY;
    }

    private String size(String limit, boolean isRead) {
        long bytes = isRead ? Math.min(MAX_BODY, limit(limit)) : 0;
        return bytes > 0 && bytes % 1024 == 0 ? bytes / 1024 + "KiB" : bytes + "B";
    }

    /** @throws IllegalArgumentException if the policy would pass requests that ModSecurity denies */
    public Map<String, Object> fields() {
        if (startsBlocking && !blocks()) {
            throw new IllegalArgumentException(
                    "has ctl:ruleEngine=On without SecRuleEngine On, but the mode detect never denies a request");
        }
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("rules", List.copyOf(sources));
        fields.put("mode", blocks() ? "block" : "detect");
        fields.put(
                "max-body",
                size("SecRequestBodyLimit", !setting("SecRequestBodyAccess").equals("off")));
        if (setting("SecRequestBodyLimitAction").equals("processpartial")) {
            fields.put("oversize", "partial");
        }
        boolean readsResponses = setting("SecResponseBodyAccess").equals("on");
        if (readsResponses || hasResponseRules) {
            fields.put("responses", true);
            fields.put("max-response-body", size("SecResponseBodyLimit", readsResponses));
        }
        return fields;
    }
}
