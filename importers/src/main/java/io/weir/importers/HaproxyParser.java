package io.weir.importers;

import io.weir.protocol.bundle.MaskedText;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads HAProxy's syntax. Keywords of two words, such as {@code option httpchk}, become one name. */
final class HaproxyParser {
    /** Stands for a conditional block that cannot be decided, and has its lines. */
    static final String UNDECIDED = ".if";

    private static final Pattern QUOTED = Pattern.compile("\"((?:[^\"\\\\]++|\\\\.)*+)\"|'([^']*)'|\\\\.");
    private static final Pattern WORD = Pattern.compile("#.*|(?<word>(?:" + QUOTED + "|[^\\s#])++)");
    private static final Pattern ESCAPE = Pattern.compile("\\\\([ #\"'\\\\])");
    private static final Pattern SECTION = Pattern.compile(
            "global|defaults|frontend|backend|listen|resolvers|userlist|peers|cache|mailers|program|ring|http-errors|crt-store|log-forward|fcgi-app");
    private static final Set<String> TWO_WORDS = Set.of(
            "option", "timeout", "http-request", "http-response", "http-after-response", "http-check", "tcp-request");

    private final Statement root;

    /** For each open {@code .if}: what becomes of its lines. */
    private final List<Branch> open = new ArrayList<>();

    private final HaproxyEnvironment environment;

    /** @param done whether this branch or an earlier one of its block holds */
    private record Branch(Statement start, boolean decided, boolean skipped, boolean done) {}

    private HaproxyParser(String file, HaproxyEnvironment environment) {
        this.environment = environment;
        root = new Statement(file + ":1", List.of(""));
    }

    /** @param environment gets the variables that the file sets */
    static Statement parse(Path file, HaproxyEnvironment environment) throws IOException {
        String[] lines = Conversion.read(file).split("\n", -1);
        HaproxyParser parser = new HaproxyParser(file.toString(), environment);
        for (int i = 0; i < lines.length; i++) {
            String place = file + ":" + (i + 1);
            // Line by line, because the file sets variables too. The environment rejects a damaged value itself.
            MaskedText line = MaskedText.ofKnown(lines[i], file.toString(), environment::value);
            List<String> words = parser.words(line);
            int keyword = !words.isEmpty() && words.get(0).equals("no") ? 1 : 0;
            if (words.size() > keyword + 1 && TWO_WORDS.contains(words.get(keyword))) {
                words.set(keyword, words.get(keyword) + " " + words.remove(keyword + 1));
            }
            if (!words.isEmpty() && words.get(0).matches("bind|server")) {
                words.replaceAll(word -> environment.expand(word, value -> value));
            }
            words.replaceAll(line::unmask);
            if (!words.isEmpty()) {
                parser.add(new Statement(place, words));
            }
            // Before HAProxy 1.6, an address could follow the name.
            if (words.size() == 3
                    && words.get(0).matches("frontend|listen")
                    && words.get(2).contains(":")) {
                parser.add(new Statement(place, List.of("bind", words.get(2))));
            }
        }
        if (!parser.open.isEmpty()) {
            throw new IOException(parser.open.get(0).start.place + ": is not closed (expected .endif)");
        }
        return parser.root;
    }

    /** The lines of a map or of a file of patterns, without comments. */
    static List<String> entries(String file) throws IOException {
        return Conversion.read(Path.of(file))
                .lines()
                .map(String::strip)
                .filter(line -> !line.matches("|#.*"))
                .toList();
    }

    /** Quotes can begin and end within a word. Only double quotes have variables. */
    private List<String> words(MaskedText line) {
        List<String> words = new ArrayList<>();
        for (Matcher word = WORD.matcher(line.text()); word.find() && word.group("word") != null; ) {
            if (line.unmask(word.group()).isEmpty()) {
                continue; // an empty value is a word only in quotes
            }
            words.add(QUOTED.matcher(word.group())
                    .replaceAll(part -> Matcher.quoteReplacement(
                            part.group(2) != null
                                    ? part.group(2)
                                    : ESCAPE.matcher(
                                                    part.group(1) == null
                                                            ? part.group()
                                                            : environment.expand(part.group(1), HaproxyParser::escaped))
                                            .replaceAll("$1"))));
        }
        return words;
    }

    private static String escaped(String value) {
        return value.replace("\\", "\\\\");
    }

    private void add(Statement line) throws IOException {
        if (line.name.matches("\\.(elif|else|endif)")) {
            if (open.isEmpty()) {
                throw new IOException(line.place + ": has no .if before it");
            }
            Branch last = open.removeLast();
            if (line.name.equals(".elif") && last.decided && !last.done) {
                add(new Statement(
                        line.place,
                        Stream.concat(Stream.of(UNDECIDED), line.arguments.stream())
                                .toList()));
            } else if (!line.name.equals(".endif")) {
                open.add(new Branch(last.start, last.decided, last.done, last.decided));
            }
            return;
        }
        Optional<Branch> closed = open.stream()
                .filter(branch -> branch.skipped || !branch.decided)
                .findFirst();
        boolean opens = SECTION.matcher(line.name).matches();
        if (line.name.equals(UNDECIDED)) {
            Optional<Boolean> holds = new HaproxyPredicate(environment::value).decide(line.takenWhole());
            open.add(new Branch(line, holds.isPresent(), !holds.orElse(true), holds.orElse(false)));
        }
        if (closed.isPresent()) {
            closed.filter(branch -> !branch.decided && !line.name.startsWith("."))
                    .ifPresent(branch -> {
                        branch.start.children.add(line);
                        branch.start.impossible(
                                "its condition is not known (--env reads variables), so its lines are left out"
                                        + (line.name.equals("bind") ? "; " + Draft.NO_LISTENER : ""));
                    });
        } else if (opens || root.children.isEmpty() && line.name.startsWith(".")) {
            root.children.add(line);
        } else if (root.children.isEmpty()) {
            throw new IOException(
                    line.place + ": is outside a section (expected global, defaults, frontend, backend or listen)");
        } else {
            environment.apply(line);
            root.children.getLast().children.add(line);
        }
    }
}
