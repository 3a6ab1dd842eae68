package io.weir.config.convert;

import static io.weir.config.convert.Draft.map;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One alternative of an HAProxy condition, as the match of a route.
 *
 * @param sources the condition holds only for these client networks, if there are any
 * @param except it does not hold for these
 * @param exact false if a part was left out, so that the match covers more requests than the condition
 */
record HaproxyCondition(Map<String, Object> match, List<String> sources, List<String> except, boolean exact) {
    private static final HaproxyCondition ALWAYS = new HaproxyCondition(Map.of(), List.of(), List.of(), true);
    private static final HaproxyCondition UNKNOWN = new HaproxyCondition(Map.of(), List.of(), List.of(), false);
    private static final Pattern FETCH = Pattern.compile(
            "(?:req\\.)?(path|f?hdr|method|src|url_param|urlp|cook)(?:_(beg|end|reg|sub|dom))?(?:\\(([\\w-]+)\\))?");
    /** The parts of a regex that contain {@code ^} or {@code $}: escapes, classes, and the anchors themselves. */
    private static final Pattern ANCHOR = Pattern.compile("\\\\.|\\[\\^?+]?+(?:\\\\.|\\[:\\w+:]|[^]])*+]|[$^]");

    private static final String ITEM_START = "(?:^|,)\\s*";
    private static final String ITEM_END = "\\s*(?:,|$)";

    /** The alternatives of the rule's {@code if} or {@code unless}. */
    static List<HaproxyCondition> of(Statement rule, Statement section) {
        List<String> words = rule.arguments;
        int start = Math.max(words.indexOf("if"), words.indexOf("unless"));
        if (start < 0) {
            return List.of(ALWAYS);
        }
        boolean unless = words.get(start).equals("unless");
        List<HaproxyCondition> alternatives = new ArrayList<>();
        List<HaproxyCondition> current = List.of(ALWAYS);
        int terms = 0;
        for (Iterator<String> rest = words.subList(start + 1, words.size()).iterator(); rest.hasNext(); ) {
            String word = rest.next();
            if (word.matches("(?i)or|\\|\\|")) {
                alternatives.addAll(current);
                current = List.of(ALWAYS);
                continue;
            }
            boolean negated = word.startsWith("!");
            List<HaproxyCondition> term = term(
                    word.equals("!") && rest.hasNext() ? rest.next() : word.replaceFirst("^!", ""),
                    rest,
                    rule,
                    section);
            List<HaproxyCondition> factor = negated == unless ? term : List.of(not(term));
            current = current.stream()
                    .flatMap(one -> factor.stream().map(one::and))
                    .toList();
            terms++;
        }
        alternatives.addAll(current);
        return unless && terms > 1 ? List.of(UNKNOWN) : alternatives;
    }

    private static List<HaproxyCondition> term(String name, Iterator<String> rest, Statement rule, Statement section) {
        if (name.equals("{")) {
            List<String> words = new ArrayList<>();
            while (rest.hasNext() && !words.contains("}")) {
                words.add(rest.next());
            }
            words.remove("}");
            return List.of(acl(words, rule, section));
        }
        List<HaproxyCondition> found = new ArrayList<>();
        for (Statement acl : section.all("acl")) {
            if (acl.value().equals(name)) {
                HaproxyCondition one = acl(acl.arguments.subList(1, acl.arguments.size()), acl, section);
                found.add(one);
                if (one.exact) {
                    acl.taken();
                }
            }
        }
        if (!found.isEmpty()) {
            return found;
        }
        // METH_GET includes HEAD, as in Weir.
        return List.of(name.startsWith("METH_") ? matching(map("methods", List.of(name.substring(5)))) : UNKNOWN);
    }

    private static HaproxyCondition not(List<HaproxyCondition> term) {
        return term.stream().allMatch(one -> !one.sources.isEmpty())
                ? new HaproxyCondition(
                        Map.of(),
                        List.of(),
                        term.stream().flatMap(one -> one.sources.stream()).toList(),
                        true)
                : UNKNOWN;
    }

    private static HaproxyCondition matching(Map<String, Object> match) {
        return new HaproxyCondition(match, List.of(), List.of(), true);
    }

    /** @param origin gets the differences */
    private static HaproxyCondition acl(List<String> words, Statement origin, Statement section) {
        Matcher fetch = FETCH.matcher(words.isEmpty() ? "" : words.get(0));
        if (!fetch.matches()) {
            return UNKNOWN;
        }
        List<String> values = new ArrayList<>(words.subList(1, words.size()));
        boolean anyCase = values.remove("-i");
        String method = Objects.requireNonNullElse(fetch.group(2), "str");
        if (values.size() > 1 && values.get(0).equals("-m")) {
            method = values.get(1);
            values.subList(0, 2).clear();
        }
        if (values.isEmpty() || values.get(0).startsWith("-") || !method.matches("str|beg|end|reg|sub|dom")) {
            return UNKNOWN;
        }
        String source = fetch.group(1);
        String field = Objects.requireNonNullElse(fetch.group(3), "");
        // Routes see the client's header, but HAProxy sees the edited one.
        if (section.children.stream()
                .anyMatch(edit -> edit.name.matches("http-request \\w+-(header|value)")
                        && edit.value().equalsIgnoreCase(source.equals("cook") ? "Cookie" : field))) {
            return UNKNOWN;
        }
        Patterns patterns = new Patterns(method, values, anyCase);
        return switch (source) {
            case "src" -> method.equals("str") ? new HaproxyCondition(Map.of(), values, List.of(), true) : UNKNOWN;
            case "method" -> method.equals("str") ? methods(values, origin) : UNKNOWN;
            case "path" -> path(patterns, origin);
            case "cook" -> cookie(field, patterns, origin);
            case "hdr", "fhdr" ->
                field.equalsIgnoreCase("host")
                        ? host(patterns, origin)
                        : header(field, source.equals("hdr") ? item(patterns, origin) : patterns.whole());
            default -> {
                origin.differs("only the first parameter of that name counts, decoded, and only & separates them;"
                        + " HAProxy also matches later ones, and those after a ;");
                yield matching(map("query", map(field, map("regex", patterns.whole()))));
            }
        };
    }

    /** The values of an ACL, with the way in which they are compared. */
    private record Patterns(String method, List<String> values, boolean anyCase) {
        String whole() {
            return between("^", "$");
        }

        /** A regex in which these stand for the two ends of the tested text. */
        String between(String start, String end) {
            String any = values.stream()
                    .map(value -> method.equals("reg") ? anchored(value, start, end) : Draft.quoted(value))
                    .collect(Collectors.joining("|", anyCase ? "(?i:" : "(?:", ")"));
            return switch (method) {
                case "str" -> start + any + end;
                case "beg" -> start + any;
                case "end" -> any + end;
                case "dom" -> "(?:" + start + "|[./?:])" + any + "(?:" + end + "|[./?:])";
                default -> any;
            };
        }

        private static String anchored(String regex, String start, String end) {
            return ANCHOR.matcher(regex)
                    .replaceAll(part -> Matcher.quoteReplacement(
                            switch (part.group()) {
                                case "^", "\\A" -> start;
                                case "$", "\\z", "\\Z" -> end;
                                default -> part.group();
                            }));
        }
    }

    private static HaproxyCondition methods(List<String> values, Statement origin) {
        List<String> methods =
                values.stream().map(value -> value.toUpperCase(Locale.ROOT)).toList();
        if (methods.contains("GET") && !methods.contains("HEAD")) {
            origin.differs("GET also matches HEAD");
        }
        return matching(map("methods", methods));
    }

    private static HaproxyCondition path(Patterns patterns, Statement origin) {
        if (patterns.values.stream().anyMatch(value -> value.matches(".*(//|%|/\\./|\\\\?\\.\\\\?\\.).*"))) {
            origin.differs(
                    "paths are matched in normal form: without dot segments, doubled slashes and needless escapes");
        }
        return matching(map("path", map("regex", patterns.whole())));
    }

    private static HaproxyCondition header(String name, String regex) {
        return matching(map("headers", map(name, map("regex", regex))));
    }

    /** HAProxy tests each item of a comma-separated list. */
    private static String item(Patterns patterns, Statement origin) {
        if (patterns.method.equals("reg")) {
            origin.differs("the regex can also match across the commas of a list");
        }
        return patterns.between(ITEM_START, ITEM_END);
    }

    /** HAProxy tests the port too, which {@code hosts} ignores. */
    private static HaproxyCondition host(Patterns patterns, Statement origin) {
        if (!patterns.anyCase) {
            origin.differs("the case of the host is ignored");
        }
        HaproxyCondition header = header("Host", new Patterns(patterns.method, patterns.values, true).whole());
        List<String> hosts = patterns.values.stream()
                .map(host -> host.replaceFirst(":\\d+$", "").toLowerCase(Locale.ROOT))
                .distinct()
                .toList();
        return patterns.method.equals("str") ? matching(map("hosts", hosts)).and(header) : header;
    }

    /** HAProxy tests every cookie of that name, while {@code cookies} tests the first. */
    private static HaproxyCondition cookie(String name, Patterns patterns, Statement origin) {
        if (name.isEmpty()) {
            return UNKNOWN;
        }
        String before = "(?:^|[;,])\\s*" + Draft.quoted(name) + "\\s*=\\s*";
        String end = "\\s*(?:[;,]|$)";
        if (patterns.method.equals("reg")) {
            origin.differs("the regex can also match beyond the end of the cookie");
        }
        String any = patterns.between("", end);
        boolean anchored = patterns.method.matches("str|beg")
                || patterns.method.equals("reg")
                        && patterns.values.stream().allMatch(value -> value.matches("\\^(\\([^()]*\\)|[^|()])*"));
        if (!anchored && !any.equals(patterns.between("^", end))) {
            return UNKNOWN; // only some alternatives begin at the start of the value
        }
        return header("Cookie", before + (anchored ? "" : "[^;]*") + any);
    }

    private HaproxyCondition and(HaproxyCondition other) {
        Map<String, Object> both = new LinkedHashMap<>(match);
        boolean kept = sources.isEmpty() || other.sources.isEmpty();
        for (Map.Entry<String, Object> part : other.match.entrySet()) {
            Object own = both.putIfAbsent(part.getKey(), part.getValue());
            if (part.getKey().matches("headers|query")
                    && own instanceof Map<?, ?> first
                    && part.getValue() instanceof Map<?, ?> second) {
                Map<Object, Object> fields = new LinkedHashMap<>(first);
                second.forEach(fields::putIfAbsent);
                both.put(part.getKey(), fields);
                kept &= fields.size() == first.size() + second.size();
            } else {
                kept &= own == null;
            }
        }
        return new HaproxyCondition(
                both,
                sources.isEmpty() ? other.sources : sources,
                Stream.concat(except.stream(), other.except.stream()).toList(),
                exact && other.exact && kept);
    }

    boolean isMatch() {
        return exact && sources.isEmpty() && except.isEmpty();
    }

    boolean isOnlyAddresses() {
        return exact && match.isEmpty() && sources.isEmpty() != except.isEmpty();
    }
}
