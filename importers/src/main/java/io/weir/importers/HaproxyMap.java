package io.weir.importers;

import java.io.IOException;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A text that HAProxy looks up in a map, such as {@code be_%[path,map_beg(FILE,other)]}.
 *
 * @param entries in the order in which they win
 * @param otherwise the text for requests without an entry
 */
record HaproxyMap(List<Entry> entries, String otherwise) {
    /** These samples have one value. Of other headers, a map sees only the last value, but an ACL sees all. */
    private static final Pattern LOOKUP = Pattern.compile(
            "(?<before>[^%]*)%\\[(?<sample>(?:path|base|src|method|ssl_fc_sni|(?:req\\.)?f?hdr\\((?i:host)\\))(?:,.*)?)"
                    + ",map(?:_(?<method>str|beg|end|sub|dir|dom|reg|ip))?\\((?<file>[^,()]+)(?:,(?<default>[^,()]*))?\\)](?<after>[^%]*)");

    /** @param acl the words of an ACL that holds for the requests that get the text */
    record Entry(List<String> acl, String text) {}

    /** Empty for any other text, or if the file cannot be read. */
    static Optional<HaproxyMap> of(String format) {
        Matcher lookup = LOOKUP.matcher(format);
        if (!lookup.matches()) {
            return Optional.empty();
        }
        String sample = lookup.group("sample");
        String method = Objects.requireNonNullElse(lookup.group("method"), "str");
        Map<String, String> values = new LinkedHashMap<>();
        try {
            HaproxyParser.entries(lookup.group("file")).stream()
                    .map(line -> line.split("[ \t]+", 2))
                    .filter(pair -> method.equals("reg") || !sample.contains(",lower") || isLowerCase(pair[0]))
                    .forEach(pair -> values.putIfAbsent(pair[0], pair.length > 1 ? pair[1] : ""));
        } catch (IOException unreadable) {
            return Optional.empty();
        }
        // Whole texts with one value share a route. Regexes stay apart, because their groups may have equal names.
        Map<String, List<String>> groups = values.keySet().stream()
                .sorted(Comparator.comparingInt(key -> -specificity(method, key)))
                .collect(Collectors.groupingBy(
                        key -> method.equals("str") ? values.getOrDefault(key, "") : key,
                        LinkedHashMap::new,
                        Collectors.toList()));
        List<Entry> entries = groups.values().stream()
                .map(keys -> new Entry(
                        Stream.concat(Stream.of(sample, "-m", method, "--"), keys.stream())
                                .toList(),
                        lookup.group("before") + values.get(keys.getFirst()) + lookup.group("after")))
                .toList();
        return Optional.of(new HaproxyMap(
                entries,
                lookup.group("before")
                        + Objects.requireNonNullElse(lookup.group("default"), "")
                        + lookup.group("after")));
    }

    private static boolean isLowerCase(String key) {
        return key.equals(key.toLowerCase(Locale.ROOT));
    }

    /** The longest prefix or network wins. Other keys are tried in the order of the file. */
    private static int specificity(String method, String key) {
        return switch (method) {
            case "beg" -> key.length();
            case "ip" -> key.matches(".*/\\d{1,3}") ? Integer.parseInt(key.replaceFirst(".*/", "")) : 128;
            default -> 0;
        };
    }
}
