package io.weir.importers;

import static io.weir.importers.Draft.map;

import io.weir.importers.RouteList.Leaf;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Converts what nginx does to responses: headers, compression and error pages. */
final class NginxResponses {
    private static final Pattern TIME = Pattern.compile("(\\d{1,9})([smhdwMy]?)");
    private static final Map<String, Long> SECONDS =
            Map.of("m", 60L, "h", 3600L, "d", 86_400L, "w", 604_800L, "M", 2_592_000L, "y", 31_536_000L);

    private NginxResponses() {}

    /** The directives that add headers. */
    static List<Statement> headers(NginxScope scope) {
        return Stream.concat(scope.all("add_header").stream(), scope.all("expires").stream())
                .toList();
    }

    /** The texts in which variables can stand. */
    static List<String> texts(NginxScope scope) {
        return headers(scope).stream().flatMap(line -> line.arguments.stream()).toList();
    }

    static Optional<Statement> errorPage(NginxScope scope, String status) {
        return scope.all("error_page").stream()
                .filter(page -> page.arguments.contains(status))
                .findFirst();
    }

    static String target(Statement page) {
        return page.argument(page.arguments.size() - 1);
    }

    /** In nginx, a missing value beside other text is empty. */
    static String withDefaults(String template) {
        return template.matches("\\{[^{}]+}")
                ? template
                : template.replaceAll(
                        "\\{((request\\.header|query|match)\\.[\\w-]+|request\\.query|cache\\.status)}", "{$1|}");
    }

    /** For a route with a backend or with files. */
    static void add(NginxRoute route) {
        NginxScope scope = route.state.scope;
        scope.enabled("gzip")
                .ifPresent(gzip -> route.policy(
                        "compress",
                        gzip.differs("all usual text types are compressed"),
                        map("encodings", List.of("gzip"))));
        addHeaders(route);
        List<Object> pages = new ArrayList<>();
        boolean intercepts = route.fields.containsKey("to")
                && scope.enabled("proxy_intercept_errors").isPresent();
        for (Statement page : scope.all("error_page")) {
            List<Object> statuses = page.arguments.stream()
                    .filter(word -> word.matches("[45]\\d\\d"))
                    .map(Draft::number)
                    .toList();
            Optional<String> file = NginxFiles.file(target(page), route.state);
            if (file.isEmpty()
                    || statuses.isEmpty()
                    || page.arguments.stream().anyMatch(word -> word.startsWith("="))) {
                continue;
            }
            if (Files.isRegularFile(Path.of(file.get()))) {
                pages.add(map(
                        "status", statuses, "body", "file:" + file.get(), "backend", intercepts ? (Object) true : ""));
                page.differs("clients that ask for JSON get Weir's own error");
            } else {
                page.differs(file.get() + " does not exist here, so clients get Weir's own error");
            }
        }
        if (!pages.isEmpty()) {
            route.policy("errors", scope.own(), map("pages", pages));
        }
    }

    /** An error of nginx itself, which gets only the headers with {@code always}. */
    static List<Leaf> error(Draft draft, NginxState before, int status, Statement origin) {
        List<Statement> headers = before.scope.all("add_header").stream()
                .filter(header -> header.arguments.contains("always"))
                .toList();
        return NginxConditions.bind(
                before, headers.stream().map(header -> header.argument(1)).toList(), state -> {
                    NginxRoute route = new NginxRoute(draft, state);
                    route.fields.put("respond", map("status", status));
                    addHeaders(route, headers, Optional.empty());
                    return List.of(route.leaf(origin.taken()));
                });
    }

    static void addHeaders(NginxRoute route) {
        NginxScope scope = route.state.scope;
        addHeaders(route, scope.all("add_header"), scope.enabled("expires"));
    }

    private static void addHeaders(NginxRoute route, List<Statement> headers, Optional<Statement> expires) {
        NginxState state = route.state;
        boolean forwards = route.fields.containsKey("to");
        Map<String, String> fixed = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        Map<String, Object> filled = map();
        Map<String, Object> ofBackend = map();
        List<String> caching = new ArrayList<>();
        expires.flatMap(line -> lifetime(line, state)).ifPresent(caching::add);
        boolean replaces = !caching.isEmpty();
        expires.filter(_ -> replaces).ifPresent(line -> line.differs("it sets Cache-Control, but not Expires"));
        for (Statement header : headers) {
            String name = header.taken().value();
            String value = state.expand(header.argument(1))
                    .replaceAll("\\{\\?upstream_http_(\\w+)}", "{response.header.$1}")
                    .replace("{?upstream_cache_status}", "{cache.status}");
            boolean variable = value.replace("{{", "").contains("{");
            if (value.isEmpty() || value.equals("{cache.status}") && !forwards) {
                continue;
            }
            // What auth_request_set copies is not there yet when add-headers runs.
            boolean reads = value.contains("{response.header.")
                    || value.contains("{request.header.")
                            && !state.scope.all("auth_request_set").isEmpty();
            if (!NginxState.isKnown(value) || reads && (!forwards || value.contains("{cache.status}"))) {
                header.impossible("it has a variable without an equivalent here");
            } else if (reads) {
                ofBackend.put(name, withDefaults(value).replaceAll("(?<=\\{response\\.header\\.[\\w-]{1,80})_", "-"));
            } else if (name.matches("(?i)Content-Length|Connection|Keep-Alive|Date|Alt-Svc|X-Request-Id")) {
                header.notNeeded("Weir sets this header itself");
            } else if (variable) {
                filled.put(name, withDefaults(value));
                noteStatuses(header);
            } else if (name.equalsIgnoreCase("Cache-Control") && !header.arguments.contains("always")) {
                caching.add(value);
            } else if (name.equalsIgnoreCase("Content-Type")) {
                Draft.set(route.fields, "response-headers.set.Content-Type", value);

            } else if (name.equalsIgnoreCase("Set-Cookie") && fixed.containsKey(name)) {
                header.impossible("a route can add one cookie");
            } else {
                fixed.merge(
                        name, value.replace("{{", "{").replace("}}", "}"), (first, second) -> first + ", " + second);
                noteStatuses(header);
            }
        }
        if (!filled.isEmpty()) {
            route.policy("add-headers", state.scope.own(), map("response", filled));
        }
        // A long lifetime must not stick to errors.
        List<Object> rules =
                new ArrayList<>(ofBackend.isEmpty() ? List.of() : List.of(map("headers", map("add", ofBackend))));
        if (!caching.isEmpty() && route.fields.containsKey("files")) {
            Draft.set(route.fields, "files.cache-control", String.join(", ", caching));
        } else if (!caching.isEmpty() && forwards) {
            rules.add(map(
                    "when",
                    map("status", List.of("2xx", "3xx")),
                    "headers",
                    map(replaces ? "set" : "add", map("Cache-Control", String.join(", ", caching)))));
        } else if (!caching.isEmpty()) {
            fixed.put("Cache-Control", String.join(", ", caching));
        }
        route.rewrite.putAll(map("response", rules));
        List<String> hidden = forwards
                ? state.scope.all("proxy_hide_header").stream()
                        .map(header -> header.taken().value())
                        .distinct()
                        .toList()
                : List.of();
        map("add", new LinkedHashMap<>(fixed), "remove", hidden)
                .forEach((edit, value) -> Draft.set(route.fields, "response-headers." + edit, value));
    }

    private static void noteStatuses(Statement header) {
        if (!header.arguments.contains("always")) {
            header.differs("it is added whatever the status");
        }
    }

    /** The Cache-Control of {@code expires}. */
    private static Optional<String> lifetime(Statement expires, NginxState state) {
        String time = state.expand(expires.value()).replaceFirst("^max$", "10y");
        if (time.matches("epoch|-.*")) {
            return Optional.of("no-cache");
        }
        if (!time.matches("\\+?(" + TIME + " ?)+") || expires.arguments.size() > 1) {
            if (!time.matches("off|")) {
                expires.impossible("only a fixed time from now has an equivalent");
            }
            return Optional.empty();
        }
        return Optional.of("max-age="
                + TIME.matcher(time)
                        .results()
                        .mapToLong(part -> Long.parseLong(part.group(1)) * SECONDS.getOrDefault(part.group(2), 1L))
                        .sum());
    }
}
