package io.weir.config.parse;

import io.weir.node.testkit.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The tables of fields in {@code docs}: which page has the row of a field. */
final class ReferencePages {
    private static final Path DOCS = Repository.path("docs");
    private static final String POLICIES = "policies.";
    private static final Map<String, String> SECTIONS = Map.ofEntries(
            Map.entry("alerts", "alerts.md"),
            Map.entry("plans", "plans.md"),
            Map.entry("webhooks", "events.md"),
            Map.entry("apis", "api-versions.md"),
            Map.entry("certificates", "certificates.md"),
            Map.entry("consumers", "consumers.md"),
            Map.entry("defaults", "configuration.md"),
            Map.entry("listeners", "listeners.md"),
            Map.entry("routes", "routes.md"),
            Map.entry("upstreams", "upstreams.md"),
            Map.entry("backups", "backup.md"));
    /** Parts of the configuration that are described once, though they are in several places. */
    private static final Map<Pattern, String> SHARED = Map.of(
            Pattern.compile("routes\\.match\\.(?:not\\.)+"),
            "routes.match.",
            Pattern.compile("listeners\\.sites\\.client\\."),
            "listeners.tls.client.",
            Pattern.compile("routes\\.to\\.(respond|redirect|path-rewrite|request-headers|response-headers)\\."),
            "routes.$1.",
            Pattern.compile("apis\\.versions\\.(to|path-rewrite|request-headers|response-headers)\\."),
            "routes.$1.",
            Pattern.compile("apis\\.versions\\.adapt\\.(?:request|response|errors)\\."),
            "apis.",
            Pattern.compile("authenticate\\.(any-of|all-of)\\.(?:introspection|oidc)\\.(consumer|from)\\."),
            "authenticate.$1.jwt.$2.",
            Pattern.compile("transform\\.(?:request|response)\\.body\\.(on-failure|patch)"),
            "transform.….body.$1",
            Pattern.compile("authorize\\.(?:(?:not|any-of|all-of)\\.)+"),
            "authorize.");

    private static final Pattern CREDENTIAL =
            Pattern.compile("authenticate\\.(?:any-of|all-of)\\.([a-z-]+)(?:\\.(.*))?");

    private ReferencePages() {}

    /** @param field a page and the name that the field has there */
    private record Entry(Path page, String field) {}

    /** Whether {@code path}, as {@link KnownFields} has it, is in a table: with its own row, or named in the row of its parent. */
    static boolean hasRow(String path) throws IOException {
        String place = path.replace("[]", "");
        for (Map.Entry<Pattern, String> shared : SHARED.entrySet()) {
            place = shared.getKey().matcher(place).replaceFirst(shared.getValue());
        }
        Entry entry = entry(place);
        if (!Files.exists(entry.page())) {
            return false;
        }
        List<String> rows = Files.readAllLines(entry.page()).stream()
                .map(row -> row.replace("[]", ""))
                .filter(row -> row.startsWith("| "))
                .toList();
        String field = entry.field();
        // A mapping needs no row where its fields have some.
        if (field.isEmpty()
                || !rowsOf(rows, field).isEmpty()
                || rows.stream().anyMatch(row -> row.contains("`" + field + "."))) {
            return true;
        }
        Pattern name = Pattern.compile(
                "(?<![\\w-])" + Pattern.quote(field.substring(field.lastIndexOf('.') + 1)) + "(?![\\w-])");
        for (int dot = field.lastIndexOf('.'); dot > 0; dot = field.lastIndexOf('.', dot - 1)) {
            List<String> parents = rowsOf(rows, field.substring(0, dot));
            if (!parents.isEmpty()) {
                return parents.stream().anyMatch(name.asPredicate());
            }
        }
        return false;
    }

    /** The rows whose first cell has the field: {@code `name`}, or {@code `name: { … }`}. */
    private static List<String> rowsOf(List<String> rows, String field) {
        return rows.stream()
                .filter(row -> {
                    String cell = row.substring(0, row.indexOf(" |", 1));
                    return cell.contains("`" + field + "`") || cell.contains("`" + field + ": ");
                })
                .toList();
    }

    private static Entry entry(String path) throws IOException {
        if (path.startsWith("routes.token-endpoint.")) {
            return new Entry(DOCS.resolve("token-endpoint.md"), path.substring("routes.token-endpoint.".length()));
        }
        if (path.startsWith("routes.portal")) {
            return new Entry(DOCS.resolve("portal.md"), path.substring("routes.".length()));
        }
        if (path.startsWith("routes.files")) {
            return new Entry(DOCS.resolve("static-files.md"), path.substring("routes.".length()));
        }
        if (!path.startsWith(POLICIES)) {
            int dot = path.indexOf('.');
            String section = dot < 0 ? path : path.substring(0, dot);
            String field = dot < 0 ? "" : path.substring(dot + 1);
            String page = field.startsWith("acme.") ? "acme.md" : SECTIONS.getOrDefault(section, "configuration.md");
            if (path.matches("upstreams\\.(balance|slow-start|sticky|health)\\b.*")) {
                page = field.startsWith("health") ? "health.md" : "balancing.md";
            }
            if (path.startsWith("upstreams.credentials.")) {
                return new Entry(DOCS.resolve("backend-credentials.md"), field.substring("credentials.".length()));
            }
            return new Entry(DOCS.resolve(page), field);
        }
        String policy = path.substring(POLICIES.length());
        Matcher credential = CREDENTIAL.matcher(policy);
        if (credential.matches()) {
            Path own = DOCS.resolve("policies/authenticate-" + credential.group(1) + ".md");
            String field = Optional.ofNullable(credential.group(2)).orElse("");
            return Files.exists(own)
                    ? new Entry(own, field)
                    : new Entry(
                            DOCS.resolve("policies/authenticate.md"),
                            credential.group(1) + (field.isEmpty() ? "" : "." + field));
        }
        int dot = policy.indexOf('.');
        String kind = dot < 0 ? policy : policy.substring(0, dot);
        String field = dot < 0 ? "" : policy.substring(dot + 1);
        return new Entry(policyPage(field.startsWith("soap.") ? "transform-soap" : kind), field);
    }

    /** In the module of the policy, if it has one. */
    private static Path policyPage(String name) throws IOException {
        try (Stream<Path> modules = Files.list(Repository.path("features"))) {
            return modules.map(module -> module.resolve("docs/" + name + ".md"))
                    .filter(Files::exists)
                    .findFirst()
                    .orElse(DOCS.resolve("policies/" + name + ".md"));
        }
    }

    /** The fenced blocks of a page in {@code language}. */
    static List<String> blocks(Path page, String language) throws IOException {
        Matcher matcher =
                Pattern.compile("```" + language + "\n(.*?)```", Pattern.DOTALL).matcher(Files.readString(page));
        List<String> blocks = new ArrayList<>();
        while (matcher.find()) {
            blocks.add(matcher.group(1));
        }
        return blocks;
    }
}
