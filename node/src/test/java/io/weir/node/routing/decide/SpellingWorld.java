package io.weir.node.routing.decide;

import io.weir.config.model.Route.Match;
import io.weir.node.testkit.Hashes;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Random routes that ask for groups, random spellings of paths, and a model of what backends make of these, written without
 * a look at how the gateway decides.
 */
final class SpellingWorld {
    static final List<String> GROUPS = List.of("a", "b", "c");

    private static final String[] WORDS = {"app", "admin", "Secret", "files", "b%C3%A4r", "x@y", "9"};

    /** What a backend does with a path before it looks for the resource. */
    enum Habit {
        DECODES("encoded-slash: decoded"),
        DECODES_BACKSLASHES("encoded-slash: decoded"),
        IGNORES_CASE("case: insensitive"),
        TRIMS("trailing-slash: ignored"),
        DROPS_PARAMETERS("parameters: ignored");

        private final String field;

        Habit(String field) {
            this.field = field;
        }
    }

    private final Random random;
    private final List<Match> matches = new ArrayList<>();
    private final List<Set<String>> groups = new ArrayList<>();

    SpellingWorld(Random random) {
        this.random = random;
        Set<String> forms = new HashSet<>();
        for (int i = 2 + random.nextInt(8); i > 0; i--) {
            String pattern = pattern();
            // Two routes for what some backends take for one path are the operator's own word: not what this is about.
            String form = pattern.replaceAll("\\{[^}]*}", "{}").toLowerCase(Locale.ROOT);
            if (forms.add(form.length() > 1 && form.endsWith("/") ? form.substring(0, form.length() - 1) : form)) {
                matches.add(new Match(List.of(), pattern, List.of(), List.of(), List.of(), List.of()));
                groups.add(GROUPS.stream().filter(_ -> random.nextInt(3) == 0).collect(Collectors.toSet()));
            }
        }
    }

    private String pattern() {
        StringBuilder path = new StringBuilder();
        for (int i = random.nextInt(4); i > 0; i--) {
            path.append('/').append(random.nextInt(5) == 0 ? "{p" + i + "}" : word());
        }
        String end = random.nextInt(2) == 0 ? "/**" : path.length() == 0 || random.nextInt(6) == 0 ? "/" : "";
        return path + end;
    }

    private String word() {
        return WORDS[random.nextInt(WORDS.length)];
    }

    Set<Habit> backend() {
        Set<Habit> habits = EnumSet.noneOf(Habit.class);
        for (Habit habit : Habit.values()) {
            if (random.nextBoolean()) {
                habits.add(habit);
            }
        }
        return habits;
    }

    /** @param habits of the backend that the document declares; null: nothing is declared */
    String document(String endpoint, @org.jspecify.annotations.Nullable Set<Habit> habits) {
        StringBuilder text = new StringBuilder("weir: 1\nlisteners: [{ name: public, address: \"127.0.0.1:0\", "
                + "protocols: [http/1.1, h2c] }]\nupstreams:\n  - { name: backend, endpoints: [\"" + endpoint + "\"]");
        if (habits != null) {
            Set<String> fields =
                    habits.stream().map(habit -> habit.field).collect(Collectors.toCollection(java.util.TreeSet::new));
            for (Habit habit : Habit.values()) {
                if (!fields.contains(habit.field)) {
                    fields.add(
                            switch (habit) {
                                case DECODES, DECODES_BACKSLASHES -> "encoded-slash: kept";
                                case IGNORES_CASE -> "case: sensitive";
                                case TRIMS -> "trailing-slash: significant";
                                case DROPS_PARAMETERS -> "parameters: significant";
                            });
                }
            }
            text.append(", paths: { ").append(String.join(", ", fields)).append(" }");
        }
        text.append(
                " }\npolicies:\n  - { name: in, authenticate: { any-of: [{ api-key: { header: X-Api-Key } }] } }\n");
        GROUPS.forEach(group -> text.append("  - { name: %1$s, authorize: { group: %1$s } }\n".formatted(group)));
        text.append("routes:\n");
        for (int i = 0; i < matches.size(); i++) {
            List<String> policies = new ArrayList<>(groups.get(i));
            if (!policies.isEmpty()) {
                policies.add("in");
            }
            text.append("  - { name: r%d, match: { path: \"%s\" }, policies: %s, to: backend }\n"
                    .formatted(i, matches.get(i).path(), policies));
        }
        text.append("consumers:\n");
        for (int i = 0; i < 1 << GROUPS.size(); i++) {
            text.append("  - { name: k%d, groups: %s, api-keys: [{ sha256: %s }] }\n"
                    .formatted(i, new ArrayList<>(groupsOf(i)), Hashes.sha256("k" + i)));
        }
        return text.toString();
    }

    /** Of the consumer {@code k} and the number, whose key is its name. */
    static Set<String> groupsOf(int consumer) {
        return GROUPS.stream()
                .filter(group -> (consumer & 1 << GROUPS.indexOf(group)) != 0)
                .collect(Collectors.toSet());
    }

    /** Groups that the route {@code r} and the number asks for. */
    Set<String> groups(int route) {
        return groups.get(route);
    }

    /** A path spelled at random, as a client sends it. */
    String path() {
        StringBuilder path = new StringBuilder();
        for (int i = 1 + random.nextInt(4); i > 0; i--) {
            path.append(path.length() == 0 ? "/" : slash()).append(spelled(word()));
        }
        return path + (random.nextInt(3) == 0 ? slash() + (random.nextBoolean() ? slash() : "") : "");
    }

    private String slash() {
        String[] slashes = {"%2F", "%2f", "%5C", "//", "/./", ";v=1/", "/;v/", ";%2F"};
        return random.nextInt(3) == 0 ? slashes[random.nextInt(slashes.length)] : "/";
    }

    private String spelled(String word) {
        if (random.nextInt(3) == 0) {
            return word;
        }
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < word.length(); i++) {
            char c = word.charAt(i);
            if (c == '%') {
                boolean capital = word.startsWith("%C3%A4", i) && random.nextBoolean();
                text.append(capital ? "%C3%84" : word.substring(i, i + 6));
                i += 5;
                continue;
            }
            char other = random.nextInt(4) > 0
                    ? c
                    : Character.isUpperCase(c) ? Character.toLowerCase(c) : Character.toUpperCase(c);
            text.append(random.nextInt(6) == 0 ? "%%%02x".formatted((int) other) : String.valueOf(other));
        }
        return text.toString();
    }

    /** What a backend with these habits serves for a path: the same for all that it takes for one. */
    static String resource(String path, Set<Habit> habits) {
        String text = path;
        if (habits.contains(Habit.DROPS_PARAMETERS)) {
            text = text.replaceAll(";[^/]*", "");
        }
        text = habits.contains(Habit.DECODES) ? text.replaceAll("(?i)%2f", "/") : text.replaceAll("(?i)%2f", "%252F");
        text = text.replaceAll("(?i)%5c", habits.contains(Habit.DECODES_BACKSLASHES) ? "/" : "%255C");
        text = URLDecoder.decode(text.replace("+", "%2B"), StandardCharsets.UTF_8);
        text = text.replaceAll("/(\\./)*/*", "/").replaceAll("/+(\\./+)*", "/");
        text = habits.contains(Habit.IGNORES_CASE) ? text.toLowerCase(Locale.ROOT) : text;
        return habits.contains(Habit.TRIMS) && text.length() > 1 ? text.replaceAll("(.)/$", "$1") : text;
    }

    /** The groups that the rule for what the backend serves asks for; none where no rule is for it. */
    Set<String> required(String path, Set<Habit> habits) {
        List<Match> rules = new ArrayList<>();
        for (Match match : matches) {
            boolean open = match.path().endsWith("/**");
            String pattern = match.path();
            String begin = open ? pattern.substring(0, pattern.length() - 3) : pattern;
            String form = begin.isEmpty() ? "" : resource(begin, habits);
            rules.add(new Match(List.of(), form + (open ? "/**" : ""), List.of(), List.of(), List.of(), List.of()));
        }
        int rule = new ReferenceMatcher(rules).match("GET", "", resource(path, habits));
        return rule == RouteTable.NONE ? Set.of() : groups.get(rule);
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < matches.size(); i++) {
            text.append(matches.get(i).path()).append(' ').append(groups.get(i)).append("; ");
        }
        return text.toString();
    }
}
