package io.weir.importers;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** A block of nginx and those around it, the innermost first. */
record NginxScope(List<Statement> levels) {
    Statement own() {
        return levels.getFirst();
    }

    /** The innermost block that is not an {@code if} or a {@code limit_except}. */
    Statement location() {
        return own().name.matches("if|limit_except") ? levels.get(1) : own();
    }

    Statement http() {
        return levels.getLast();
    }

    NginxScope server() {
        return new NginxScope(levels.subList(levels.size() - 2, levels.size()));
    }

    NginxScope inner(Statement block) {
        return new NginxScope(Stream.concat(Stream.of(block), levels.stream()).toList());
    }

    /** A level inherits directives only if it has none of that kind. */
    List<Statement> all(String... names) {
        return levels.stream()
                .map(level -> level.all(names))
                .filter(found -> !found.isEmpty())
                .findFirst()
                .orElse(List.of());
    }

    Optional<Statement> first(String... names) {
        return all(names).stream().findFirst().map(Statement::taken);
    }

    String value(String name) {
        return first(name).map(Statement::value).orElse("");
    }

    Optional<Statement> enabled(String name) {
        return first(name).filter(one -> !one.value().equals("off"));
    }

    /** The directive that passes requests on. Nested locations do not inherit it. */
    Optional<Statement> handler() {
        return Stream.of(own(), location())
                .flatMap(level -> level.children.stream())
                .filter(one -> one.name.matches("\\w+_pass|content_by_lua\\w*|js_content|perl|stub_status|empty_gif"))
                .findFirst();
    }

    /** The path, the regex or the name of the location; empty for a server. */
    String path() {
        return location().name.equals("location") ? path(location()) : "";
    }

    static String path(Statement location) {
        String path = location.arguments.size() > 1
                ? location.argument(1)
                : location.value().replaceFirst("^(=|\\^~|~\\*?)", "");
        return isRegex(location) ? path : Regexes.encoded(path.replace("%", "%25"));
    }

    static boolean isRegex(Statement location) {
        return location.value().startsWith("~");
    }

    /** The value of an argument {@code name=value}. */
    static String option(Statement statement, String name) {
        return statement.arguments.stream()
                .filter(word -> word.startsWith(name + "="))
                .map(word -> word.substring(name.length() + 1))
                .findFirst()
                .orElse("");
    }
}
