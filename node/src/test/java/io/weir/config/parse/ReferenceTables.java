package io.weir.config.parse;

import io.weir.config.formation.Setting;
import io.weir.config.formation.SettingHelp;
import io.weir.node.testkit.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Writes the tables of fields into the pages in {@code docs}. A comment marks the place of each table: {@code fields of upstreams} for
 * all fields of a mapping, and {@code fields of upstreams: retry tls} for some of them, which the first table then leaves out. A new
 * field therefore appears in the table of its mapping. Fields that several mappings share are listed once. {@code settings
 * of weir.admin} marks the node settings with that prefix, except those that have a table with a longer one.
 */
final class ReferenceTables {
    private static final Path DOCS = Repository.path("docs");
    private static final Pattern TABLE =
            Pattern.compile("(<!-- fields of ([^ :]+)(?:: ([a-z0-9 -]+))? -->\n\n)(?:\\|.*\n)*");
    private static final Pattern SETTINGS = Pattern.compile("(<!-- settings of ([a-z.-]+) -->\n\n)(?:\\|.*\n)*");
    private static final Pattern HEADING = Pattern.compile("(?m)^(#+) (.*)$");

    /** Fewer shared fields are repeated, which is shorter to read than a link. */
    private static final int MIN_SHARED = 4;

    /** Mappings that have many fields of another one. A single row names the equal fields, and links to that other mapping. */
    private static final Map<String, String> SIMILAR = Map.ofEntries(
            Map.entry("apis.versions", "routes"),
            Map.entry("apis.versions.adapt.request.copy", "apis.versions.adapt.request.move"),
            Map.entry("apis.versions.adapt.request.rename", "apis.versions.adapt.request.move"),
            Map.entry("listeners.passthrough", "listeners.tcp.to"),
            Map.entry("listeners.tcp.sni", "listeners.tcp.to"),
            Map.entry("plans.budget", "policies.budget"),
            Map.entry("policies.authenticate.any-of.introspection", "policies.authenticate.any-of.jwt"),
            Map.entry("policies.authenticate.any-of.oidc", "policies.authenticate.any-of.jwt"),
            Map.entry("policies.authorize.all-of", "policies.authorize"),
            Map.entry("policies.budget.prices.long-context", "policies.budget.prices"),
            Map.entry("policies.budget.prices.tiers", "policies.budget.prices"),
            Map.entry("policies.concurrency.plans", "policies.concurrency"),
            Map.entry("policies.headers.response", "routes.response-headers"),
            Map.entry("policies.rate-limit.plans", "policies.rate-limit"),
            Map.entry("policies.rewrite.request.headers.set", "routes.request-headers.set"),
            Map.entry("policies.rewrite.request.query", "policies.rewrite.request.headers"),
            Map.entry("policies.rewrite.response.headers", "policies.rewrite.request.headers"),
            Map.entry("policies.transform.response.body", "policies.transform.request.body"),
            Map.entry("routes.match.cookies", "routes.match.headers"),
            Map.entry("routes.match.query", "routes.match.headers"),
            Map.entry("routes.to.response-headers", "routes.response-headers"),
            Map.entry("routes.to", "routes"),
            Map.entry("routes.token-endpoint.failure-limit", "policies.authenticate.failure-limit"),
            Map.entry("upstreams.health.active.headers", "routes.request-headers.set"),
            Map.entry("upstreams.paths", "defaults.paths"));

    private final Field root = Field.root();
    private final Map<Path, String> pages = new TreeMap<>();
    private final List<Table> tables = new ArrayList<>();

    /** By the rows below a field: the field under which they are listed. */
    private final Map<List<String>, Field> listed = new HashMap<>();

    /** @param names empty for all that no other table has */
    private record Table(Path page, int offset, String target, Field base, List<String> names) {
        boolean isOf(Field field) {
            return base.path().equals(field.path());
        }
    }

    private ReferenceTables() throws IOException {
        try (Stream<Path> all = Files.walk(DOCS)) {
            for (Path page : all.filter(path -> path.toString().endsWith(".md")).toList()) {
                pages.put(page, Files.readString(page));
            }
        }
        pages.forEach(
                (page, text) -> TABLE.matcher(text).results().forEach(mark -> tables.add(table(page, text, mark))));
        chooseListed();
    }

    /** The pages that have tables, as they should be. */
    static Map<Path, String> pages() throws IOException {
        ReferenceTables writer = new ReferenceTables();
        Map<Path, String> written = new TreeMap<>();
        writer.tables.stream().map(Table::page).distinct().forEach(page -> written.put(page, writer.page(page)));
        writer.pages.forEach((page, text) -> {
            if (SETTINGS.matcher(text).find()) {
                written.put(page, writer.withSettings(page, written.getOrDefault(page, text)));
            }
        });
        return written;
    }

    private String withSettings(Path page, String text) {
        List<String> prefixes = pages.values().stream()
                .flatMap(any -> SETTINGS.matcher(any).results())
                .map(mark -> mark.group(2) + ".")
                .toList();
        return SETTINGS.matcher(text).replaceAll(mark -> {
            String own = mark.group(2) + ".";
            List<Setting<?>> settings = SettingHelp.find(own).stream()
                    .filter(setting -> prefixes.stream()
                            .noneMatch(other -> other.length() > own.length()
                                    && setting.key().startsWith(other)))
                    .toList();
            return Matcher.quoteReplacement(
                    mark.group(1) + SettingHelp.markdown(settings, target -> link(page, target)));
        });
    }

    private Table table(Path page, String text, MatchResult mark) {
        String before = text.substring(0, mark.start()).replaceAll("(?s)```.*?```", "");
        List<MatchResult> headings = HEADING.matcher(before).results().toList();
        // A link to the first table of a page leads to the page, whose text introduces it.
        MatchResult heading = headings.get(TABLE.matcher(before).find() ? headings.size() - 1 : 0);
        String anchor = heading.group(2)
                .toLowerCase(Locale.ROOT)
                .replaceAll("[^a-z0-9 -]", "")
                .replace(' ', '-');
        return new Table(
                page,
                mark.start(),
                DOCS.relativize(page) + (heading.group(1).length() == 1 ? "" : "#" + anchor),
                mark.group(2).equals("configuration") ? root : FieldHelp.find(root, mark.group(2)),
                mark.group(3) == null ? List.of() : List.of(mark.group(3).split(" ", -1)));
    }

    /** Of fields with the same rows below them, one that a table names wins, and then the one nearest to the root. */
    private void chooseListed() {
        for (Table table : tables) {
            Stream<Field> named = table.names().isEmpty()
                    ? Stream.of(table.base())
                    : table.base().children().stream()
                            .filter(field -> table.names().contains(field.name()));
            named.forEach(field -> listed.putIfAbsent(rowsBelow(field), field));
        }
        for (Deque<Field> next = new ArrayDeque<>(List.of(root)); !next.isEmpty(); ) {
            Field field = next.remove();
            listed.putIfAbsent(rowsBelow(field), field);
            if (twin(field).isEmpty() && repeated(field).isEmpty()) {
                next.addAll(field.children());
            }
        }
    }

    private static List<String> rowsBelow(Field field) {
        return FieldHelp.markdown(field).lines().skip(2).toList();
    }

    /** The other field under which the fields of this one are listed. */
    private Optional<Field> twin(Field field) {
        List<String> rows = rowsBelow(field);
        return Optional.ofNullable(listed.get(rows))
                .filter(other -> rows.size() >= MIN_SHARED && !other.path().equals(field.path()));
    }

    private static Optional<Field> repeated(Field field) {
        return field.mappings().stream()
                .flatMap(mapping -> mapping.repeats().stream())
                .findFirst();
    }

    private String page(Path page) {
        return TABLE.matcher(Objects.requireNonNull(pages.get(page))).replaceAll(mark -> {
            Table table = tables.stream()
                    .filter(one -> one.page().equals(page) && one.offset() == mark.start())
                    .findFirst()
                    .orElseThrow();
            StringBuilder text = new StringBuilder(mark.group(1) + FieldText.TABLE_HEAD);
            if (table.names().isEmpty()) {
                addChildren(text, table, table.base());
            } else {
                table.base().children().stream()
                        .filter(field -> table.names().contains(field.name()))
                        .forEach(field -> addRows(text, table, table.base(), field));
            }
            return Matcher.quoteReplacement(text.toString());
        });
    }

    private void addRows(StringBuilder text, Table table, Field parent, Field field) {
        Optional<Table> named = naming(parent, field.name()).filter(other -> !other.equals(table));
        if (named.filter(other -> other.page().equals(table.page())).isPresent()) {
            return;
        }
        Optional<Table> own = named.or(() -> whole(field));
        Optional<String> elsewhere = own.map(_ -> "")
                .or(() -> repeated(field).map(_ -> " It has the same fields as the mapping around it."))
                .or(() -> twin(field)
                        .map(other -> " It has the fields of [`" + other.path() + "`]("
                                + listing(other).target() + ")."));
        String label = FieldText.label(table.base(), field);
        String row = FieldText.row(
                label, field, field.meaning() + elsewhere.orElse(""), target -> link(table.page(), target));
        // The name of a field that has a table of its own links to it.
        text.append(own.map(other -> "| [`" + label + "`](" + link(table.page(), other.target()) + ")"
                        + row.substring(row.indexOf(" | ")))
                .orElse(row));
        if (elsewhere.isEmpty()) {
            addChildren(text, table, field);
        }
    }

    private void addChildren(StringBuilder text, Table table, Field parent) {
        Optional<Field> similar =
                Optional.ofNullable(SIMILAR.get(plainPath(parent))).map(path -> FieldHelp.find(root, path));
        List<List<String>> described = similar.stream()
                .flatMap(other -> other.children().stream())
                .map(ReferenceTables::description)
                .toList();
        List<String> equal = new ArrayList<>();
        for (Field child : parent.children()) {
            if (described.contains(description(child))) {
                equal.add(FieldText.label(table.base(), child));
            } else {
                addRows(text, table, parent, child);
            }
        }
        similar.ifPresent(other -> {
            if (equal.isEmpty()) {
                throw new IllegalStateException(parent.path() + " has no field of " + other.path());
            }
            text.append(FieldText.row(
                            String.join("`, `", equal),
                            "",
                            "",
                            "As in [`" + other.path() + "`](" + listing(other).target() + ").",
                            target -> link(table.page(), target))
                    .replace("|  |  |", "| | |"));
        });
    }

    private static List<String> description(Field field) {
        List<String> rows = new ArrayList<>(rowsBelow(field));
        rows.add(FieldText.row(field.name(), field, field.meaning(), UnaryOperator.identity()));
        return rows;
    }

    private static String plainPath(Field field) {
        return field.path().replace("[]", "").replace(".*", "");
    }

    private Optional<Table> naming(Field parent, String name) {
        return tables.stream()
                .filter(table -> table.isOf(parent) && table.names().contains(name))
                .findFirst();
    }

    private Optional<Table> whole(Field field) {
        return tables.stream()
                .filter(table -> table.isOf(field) && table.names().isEmpty())
                .findFirst();
    }

    /** The table with the rows below a field. */
    private Table listing(Field field) {
        Field at = root;
        Table table = whole(root).orElseThrow();
        for (String step : plainPath(field).split("\\.", -1)) {
            Field parent = at;
            at = parent.children().stream()
                    .filter(child -> child.name().equals(step))
                    .findFirst()
                    .orElseThrow();
            table = whole(at).or(() -> naming(parent, step)).orElse(table);
        }
        return table;
    }

    private static String link(Path page, String target) {
        int hash = target.indexOf('#');
        Path file = DOCS.resolve(hash < 0 ? target : target.substring(0, hash));
        String anchor = hash < 0 ? "" : target.substring(hash);
        return file.equals(page) && hash >= 0
                ? anchor
                : Objects.requireNonNull(page.getParent()).relativize(file) + anchor;
    }
}
