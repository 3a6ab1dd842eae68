package io.weir.config.parse;

import io.weir.config.model.Geo;
import io.weir.config.parse.ConfigLocation.Position;
import io.weir.config.parse.ParseResult.Mistake;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Collects the errors of one configuration. */
public final class Mistakes {
    /** Bounds the size of the error response. */
    private static final int MAX = 1_000;

    private static final Pattern QUOTED_OR_COMMENT = Pattern.compile("\"[^\"]*\"|'[^']*'|(?<!\\S)#.*");
    private static final Pattern PASTED =
            Pattern.compile("[\u00a0\u2007\u202f\u200b]|(?<=(?:^|[:,\\[{-]) {0,40})[\u2018-\u201e\u00ab\u00bb]");

    private final String file;
    private final List<Mistake> found = new ArrayList<>();
    private final Map<Geo.Attribute, ConfigLocation> geoNeeds = new HashMap<>();
    private String part = "";

    Mistakes(String file) {
        this.file = file;
    }

    /** Sets the part that is being parsed. Its name takes the place of the file name. */
    void enter(String name) {
        part = name;
    }

    String part() {
        return part;
    }

    private String source(String name) {
        return name.isEmpty() ? file : name;
    }

    public void add(ConfigLocation place, String message, String expected) {
        add(place.at(), place.path().toString(), message, expected);
    }

    public void add(Position at, String path, String message, String expected) {
        if (found.size() < MAX) {
            found.add(new Mistake(
                    source(at.part().isEmpty() ? part : at.part()), at.line(), at.column(), path, message, expected));
        }
    }

    /** Notes what is an error unless the configuration has a database, which may be declared later. */
    void needs(Geo.Attribute attribute, ConfigLocation place) {
        geoNeeds.putIfAbsent(attribute, place);
    }

    /** With the place of the first use. */
    Map<Geo.Attribute, ConfigLocation> geoNeeds() {
        return geoNeeds;
    }

    /** Whether the limit is reached, so that further errors are discarded. */
    boolean full() {
        return found.size() >= MAX;
    }

    int count() {
        return found.size();
    }

    boolean isEmpty() {
        return found.isEmpty();
    }

    /** In the order of the text. */
    List<Mistake> sorted() {
        List<Mistake> sorted = new ArrayList<>(found);
        sorted.sort(Comparator.comparingInt(Mistake::line).thenComparingInt(Mistake::column));
        return List.copyOf(sorted);
    }

    /** As {@link #sorted}, with the {@link #pasted} characters in or next to the lines of the errors. */
    List<Mistake> explained(List<Parts.Segment> parts) {
        return parts.stream()
                .flatMap(one -> explained(source(one.name()), one.text()).stream())
                .toList();
    }

    private List<Mistake> explained(String source, String text) {
        List<Mistake> own =
                sorted().stream().filter(one -> one.file().equals(source)).toList();
        Set<Integer> lines = own.stream()
                .flatMap(one -> Stream.of(one.line() - 1, one.line(), one.line() + 1))
                .collect(Collectors.toSet());
        List<Mistake> all = new ArrayList<>(pasted(source, text, lines::contains));
        all.addAll(own);
        all.sort(Comparator.comparingInt(Mistake::line));
        return List.copyOf(all);
    }

    /** No-break spaces and typographic quotes outside of quotes and comments. They come with text from web pages and chats. */
    static List<Mistake> pasted(String file, String text, IntPredicate inLine) {
        List<Mistake> pasted = new ArrayList<>();
        Iterator<String> lines = text.lines().iterator();
        for (int number = 1; lines.hasNext() && pasted.size() < MAX; number++) {
            String line = lines.next();
            if (inLine.test(number) && line.chars().anyMatch(c -> c > 127)) {
                Matcher odd = PASTED.matcher(QUOTED_OR_COMMENT
                        .matcher(line)
                        .replaceAll(part -> "x".repeat(part.group().length())));
                if (odd.find()) {
                    char c = odd.group().charAt(0);
                    boolean space = Character.isSpaceChar(c) || c == '\u200b';
                    String name = !space ? "typographic quote" : c == '\u200b' ? "zero-width space" : "no-break space";
                    pasted.add(new Mistake(
                            file,
                            number,
                            odd.start() + 1,
                            "",
                            "has a %s (U+%04X)".formatted(name, (int) c),
                            space ? "an ordinary space" : "a straight quote, \" or '"));
                }
            }
        }
        return pasted;
    }
}
