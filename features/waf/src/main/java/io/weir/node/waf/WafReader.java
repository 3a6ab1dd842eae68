package io.weir.node.waf;

import io.weir.config.parse.MappingReader;
import io.weir.config.parse.SecLang;
import io.weir.config.parse.ValueType;
import io.weir.config.parse.ValueTypes;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Stream;

/** Reads {@code waf}. Tags, methods and types become parts of directives, so their patterns admit no quotes or spaces. */
final class WafReader {
    private static final String SOURCES = "core-rule-set, file:PATH, bundle:PATH or SecLang directives";
    private static final Pattern IDS = Pattern.compile("([1-9][0-9]{0,9})(?:-([1-9][0-9]{0,9}))?");
    private static final ValueType<WafPolicy.IdRange> RANGE = ValueType.text(
            "id or range", WafReader::range, "a rule id such as 942100, or a range such as 920000-920999");
    private static final ValueType<String> TAG =
            ValueType.matching("tag", Pattern.compile("[A-Za-z0-9_./-]+"), "a tag such as attack-sqli");
    private static final int MAX_PLACES = 100;
    private static final ValueType<String> TARGET = ValueType.text(
            "variable",
            WafReader::target,
            "a variable such as ARGS:password or REQUEST_COOKIES, or a valid pattern without | and {n,m}, as in ARGS:/^notes/");

    /** The engine ends a variable at a bar or a comma. Only as characters can they be written in another way. */
    private static final Pattern UNSUPPORTED = Pattern.compile("\\||\\{[0-9]*,[0-9]*}");

    private static final ValueType<String> PATH = ValueType.matching(
            "path",
            Pattern.compile("/[!-~&&[^*?#{}]]*|(?:/[!-~&&[^*?#{}/]]+)*/\\*\\*"),
            "a path such as /upload, or /wiki/** for all below it");
    private static final ValueType<String> METHOD =
            ValueType.matching("method", Pattern.compile("[A-Z][A-Z_-]*"), "a method in capitals, such as PUT");
    private static final ValueType<String> TYPE = ValueType.matching(
            "media type",
            Pattern.compile("[a-z0-9_.+-]+/[a-z0-9_.+-]+"),
            "a media type in lower case, such as application/json");

    private WafReader() {}

    static WafPolicy read(String name, MappingReader fields) {
        WafPolicy policy = new WafPolicy(
                name,
                rules(fields),
                fields.about(
                                "The folder of an unpacked release of the Core Rule Set, for which `core-rule-set` then stands.",
                                "the installed package")
                        .value("rule-set-folder", ValueTypes.FILE.orBundledFolder())
                        .map(Object::toString),
                fields.about(
                                "With `detect`, matches are only logged, and no request is rejected. It overrides `SecRuleEngine`.")
                        .valueOr("mode", ValueType.either("block", "detect"), true),
                tuning(fields),
                fields.about("Rules that do not apply, or do not apply to some parts of a request.")
                        .items(
                                "exclude",
                                "exclusions",
                                (item, at) ->
                                        exclusion(fields.item(item, at, "a mapping such as { rules: [942100] }"))),
                (int) fields.about(
                                "The most bytes of a request body that are checked, after decompression. With 0, bodies pass unread.")
                        .size("max-body", 128 << 10, 0, 16 << 20),
                fields.about(
                                "A larger body gets 413 with `deny`. With `partial`, its start is checked and the rest passes.")
                        .valueOr("oversize", ValueType.either("partial", "deny"), false),
                fields.about("Also runs the rules for responses, which are those of phases 3 and 4.")
                        .flag("responses", false),
                (int) fields.about(
                                "The most bytes of a response body that are checked. The rest passes. With 0, only headers are checked.")
                        .size("max-response-body", 128 << 10, 0, 16 << 20),
                fields.about("How long a check may wait for a worker, and how long it may then run.")
                        .valueOr(
                                "timeout",
                                ValueType.duration(Duration.ofMillis(10), Duration.ofMinutes(1)),
                                Duration.ofSeconds(10)),
                fields.about(
                                "If the queue is full, the time is over or the engine crashes, `deny` returns 503, and `allow` passes the"
                                        + " request unchecked.")
                        .valueOr("on-failure", ValueType.either("allow", "deny"), false),
                capacity(fields));
        if (policy.ruleSetFolder().isPresent() && !policy.rules().contains(WafPolicy.CORE_RULE_SET)) {
            fields.mistake("rule-set-folder", "has no effect", "core-rule-set in rules");
        }
        if (policy.places().size() > MAX_PLACES) {
            fields.mistake(
                    "exclude", "has too many different routes and paths", "at most " + MAX_PLACES + " combinations");
        }
        fields.end();
        return policy;
    }

    private static List<String> rules(MappingReader fields) {
        List<String> rules = fields.about(
                        "The rules, in order. Each item is `core-rule-set`, `file:PATH` or `bundle:PATH` with an optional `*` in the"
                                + " file's name, or SecLang.")
                .wordsOr(
                        "rules",
                        ValueType.text("text", Optional::of, SOURCES).orBundledFileWithFolder(),
                        List.of(WafPolicy.CORE_RULE_SET));
        if (fields.isEmptyList("rules")) {
            fields.mistake("rules", "is empty", SOURCES);
        }
        for (int i = 0; i < rules.size(); i++) {
            String source = rules.get(i);
            String item = "item " + (i + 1) + " ";
            if (!source.equals(WafPolicy.CORE_RULE_SET)
                    && ValueTypes.FILE.apply(source).isEmpty()) {
                SecLang.notInline(source)
                        .ifPresent(
                                why -> fields.mistake(
                                        "rules",
                                        item + why,
                                        "core-rule-set, file:PATH, or directives that only examine the request; others belong in a file"));
            }
        }
        return rules;
    }

    private static WafPolicy.Tuning tuning(MappingReader fields) {
        WafPolicy.Tuning tuning = new WafPolicy.Tuning(
                fields.about(
                                "The paranoia level of the Core Rule Set. Higher levels find more attacks and have more false positives.",
                                "that of the rules, usually 1")
                        .value("paranoia", ValueType.integer(1, 4)),
                fields.about(
                                "The anomaly score at which the Core Rule Set denies a request. A critical match adds 5.",
                                "that of the rules, usually 5")
                        .value("threshold", ValueType.integer(1, 1_000_000)),
                fields.about("The methods that the Core Rule Set allows.", "those of a REST API")
                        .words("methods", METHOD),
                fields.about("The types of request bodies that the Core Rule Set allows.", "forms, JSON and XML")
                        .words("content-types", TYPE));
        for (String field : List.of("methods", "content-types")) {
            if (fields.isEmptyList(field)) {
                fields.mistake(field, "is empty", "at least one item, or omit the field");
            }
        }
        return tuning;
    }

    private static WafPolicy.Capacity capacity(MappingReader fields) {
        String shared = " All policies share them, and the highest value applies.";
        return new WafPolicy.Capacity(
                fields.about(
                                "The engine processes of each node." + shared,
                                "half of the cores, from 2 to 8; fewer if the memory that the node leaves is short")
                        .value("workers", ValueType.integer(1, 64))
                        .orElse(0),
                fields.about("The places for checks that wait on each node." + shared)
                        .integer("max-queue", 512, 1, 10_000),
                fields.about("The bytes that waiting checks may have on each node." + shared)
                        .size("max-queue-size", 32 << 20, 1024, 1 << 30));
    }

    private static WafPolicy.Exclusion exclusion(MappingReader fields) {
        WafPolicy.Exclusion exclusion = new WafPolicy.Exclusion(
                fields.about("The ids of the rules, or ranges such as `920000-920999`.")
                        .words("rules", RANGE),
                fields.about("Selects the rules that have one of these tags, in addition to `rules`.")
                        .words("tags", TAG),
                fields.about(
                                "The selected rules stay, and skip these variables. Without `rules` and `tags`, all rules skip them.")
                        .words("targets", TARGET),
                fields.about("The exclusion applies only on these routes. A version of an API is `API/VERSION`.", "all")
                        .words("routes", ValueType.text("name", Optional::of, "the name of a route")),
                fields.about(
                                "It applies only to this path of the client's request, or with `/**` at the end to all below it.")
                        .valueOr("path", PATH, WafPolicy.ALL_PATHS));
        if (Stream.of("rules", "tags", "targets").allMatch(field -> !fields.has(field) || fields.isEmptyList(field))) {
            fields.mistake("rules", "excludes nothing", "rules, tags or targets");
        }
        fields.end();
        return exclusion;
    }

    private static Optional<String> target(String text) {
        if (!text.matches("[A-Z_]+(:\\P{Cc}+)?")) {
            return Optional.empty();
        }
        String name = text.substring(text.indexOf(':') + 1);
        try {
            // The engine takes a plain target as it is, as it has in all releases.
            if (Exclusions.isPattern(name) && !Exclusions.forEngine(text).equals(text)) {
                Pattern.compile(name.substring(1, name.length() - 1));
                if (UNSUPPORTED.matcher(name.replaceAll("\\\\.", "x")).find()) {
                    return Optional.empty();
                }
            }
            return Optional.of(text);
        } catch (PatternSyntaxException _) {
            return Optional.empty();
        }
    }

    private static Optional<WafPolicy.IdRange> range(String text) {
        Matcher ids = IDS.matcher(text);
        if (!ids.matches()) {
            return Optional.empty();
        }
        long first = Long.parseLong(ids.group(1));
        long last = ids.group(2) == null ? first : Long.parseLong(ids.group(2));
        return first <= last && last <= Integer.MAX_VALUE
                ? Optional.of(new WafPolicy.IdRange((int) first, (int) last))
                : Optional.empty();
    }
}
