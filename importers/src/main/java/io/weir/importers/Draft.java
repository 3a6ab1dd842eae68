package io.weir.importers;

import io.weir.config.model.ClosedRoute;
import io.weir.config.model.GatewayConfig;
import io.weir.config.parse.ConfigReader;
import io.weir.config.parse.ParseResult;
import io.weir.config.parse.Units;
import java.io.IOException;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.DumperOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.representer.Representer;

/**
 * The configuration that an import builds. It fails closed: a route whose access rules cannot be converted responds with 501 instead
 * of forwarding.
 */
final class Draft {
    static final String UNCOVERED_HOSTS = "a request for a host that the certificate does not cover gets 421";

    static final String OWN_REQUEST_ID = "Weir forwards the client's id, or makes one";

    static final String BLOCKED = "the requests that it applies to get 501 until you replace it";

    static final String NO_LISTENER = "the listener is left out";

    private static final Map<String, Object> NOT_IMPORTED =
            map("status", 501, "body", "This route was not imported completely.");
    private static final Pattern PLACE = Pattern.compile("(\\w+)\\[(\\d+)]\\.?(.*)");
    private static final Pattern TIME = Pattern.compile("(\\d{1,9})(ms|s|m|h|d|)(?:(?<=m)in)?");

    private final Map<String, List<Item>> sections = new LinkedHashMap<>();
    private final Map<List<Object>, String> shared = new HashMap<>();
    private final Map<String, Object> defaults = map();
    private final Set<String> names = new HashSet<>();

    private String advice = "";

    private record Item(Map<String, Object> fields, Statement origin) {}

    Draft() {
        Stream.of("listeners", "certificates", "upstreams", "consumers", "policies", "routes")
                .forEach(this::section);
    }

    private List<Item> section(String name) {
        return sections.computeIfAbsent(name, _ -> new ArrayList<>());
    }

    /** Of names and values in turn. Empty texts and lists are left out. */
    static Map<String, Object> map(Object... entries) {
        Map<String, Object> map = new LinkedHashMap<>();
        for (int i = 0; i < entries.length; i += 2) {
            Object value = entries[i + 1];
            if (!value.equals("") && !value.equals(List.of()) && !value.equals(Map.of())) {
                map.put((String) entries[i], value);
            }
        }
        return map;
    }

    /** Turns on HTTP/3 for a listener with TLS, if it can have it. */
    static void addHttp3(Map<String, Object> listener, Statement origin) {
        if (listener.containsKey("proxy-protocol")) {
            origin.impossible("HTTP/3 cannot share a listener with the PROXY protocol");
        } else {
            set(listener, "tls.protocols", List.of("h3", "h2", "http/1.1"));
            origin.differs("Weir sends Alt-Svc itself, and also serves HTTP/2 and HTTP/1.1 on this port");
        }
    }

    /** Sets a nested field, such as {@code timeouts.connect}. */
    static void set(Map<String, Object> fields, String path, Object value) {
        int dot = path.lastIndexOf('.');
        (dot < 0 ? fields : nested(fields, path.substring(0, dot))).put(path.substring(dot + 1), value);
    }

    @SuppressWarnings("unchecked") // nested values are made by map()
    static Map<String, Object> nested(Map<String, Object> fields, String path) {
        Map<String, Object> inner = fields;
        for (String name : path.split("\\.", -1)) {
            inner = (Map<String, Object>) inner.computeIfAbsent(name, _ -> map());
        }
        return inner;
    }

    /** Other text is kept, for the check to report. */
    static Object number(String text) {
        return text.matches("\\d{1,15}") ? (Object) Long.valueOf(text) : text;
    }

    /** @param unit of a number without one */
    static String duration(String text, String unit) {
        Matcher part = TIME.matcher(text);
        long millis = 0;
        while (part.find()) {
            millis += Units.duration(part.group(1) + (part.group(2).isEmpty() ? unit : part.group(2)))
                    .orElse(Duration.ofDays(365))
                    .toMillis();
        }
        return !part.replaceAll("").isBlank() ? text : millis % 1000 == 0 ? millis / 1000 + "s" : millis + "ms";
    }

    static String withPort(String address, int port) {
        return address.matches("unix:.*|.*:\\d+") ? address : address + ":" + port;
    }

    static String quoted(String literal) {
        return com.google.re2j.Pattern.quote(literal);
    }

    /** Reserves a valid name like {@code wanted}. */
    String unusedName(String section, String wanted) {
        String plain = wanted.replaceAll("[^A-Za-z0-9._]+", "-").replaceAll("^[-._]+|[-._]+$", "");
        String base = section.equals("consumers")
                ? wanted
                : plain.isEmpty() ? "default" : plain.substring(0, Math.min(80, plain.length()));
        String name = base;
        for (int i = 2; !names.add(section + " " + name); i++) {
            name = base + "-" + i;
        }
        return name;
    }

    /** Adds an object under an unused name like {@code wanted}, and returns that. */
    String add(String section, String wanted, Statement origin, Map<String, Object> fields) {
        String name = unusedName(section, wanted);
        Map<String, Object> named = map("name", name);
        named.putAll(fields);
        section(section).add(new Item(named, origin.taken()));
        return name;
    }

    /** Like {@link #add}, but equal objects are added once. */
    String share(String section, String wanted, Statement origin, Map<String, Object> fields) {
        origin.taken();
        return shared.computeIfAbsent(
                List.of(section, wanted, fields.toString()), _ -> add(section, wanted, origin, fields));
    }

    String policy(String kind, Statement origin, Map<String, Object> fields) {
        return share("policies", kind, origin, Map.of(kind, fields));
    }

    static void block(Map<String, Object> route) {
        route.keySet().retainAll(Set.of("name", "internal", "match", "priority", "rank"));
        route.put("respond", NOT_IMPORTED);
    }

    static boolean isBlocked(Map<String, Object> route) {
        return NOT_IMPORTED.equals(route.get("respond"));
    }

    /** nginx and HAProxy tell /a from /A and /a/, so the error of one is not that of the others. */
    void comparePathsExactly(Statement origin) {
        defaults.put("paths", map("case", "sensitive", "trailing-slash", "significant"));
        origin.differs(
                "Weir always sets X-Forwarded-For, -Proto and -Host, and drops those of untrusted clients; it routes and forwards paths in normal form (paths.md)");
        origin.differs(
                "it passes on WebSockets on every route, and other upgrades only if a policy upgrade names them");
        origin.differs("it adds and removes some headers of its own (import.md)");
    }

    void setDefault(String field, Object value) {
        defaults.put(field, value);
    }

    /** The fields of an object that was added. */
    Map<String, Object> find(String section, String name) {
        return section(section).stream()
                .map(Item::fields)
                .filter(fields -> name.equals(fields.get("name")))
                .findFirst()
                .orElseThrow();
    }

    /** Sets the first line of the report. */
    void advise(String sentence) {
        advice = sentence;
    }

    String advice() {
        return advice;
    }

    int count(String name) {
        return section(name).size();
    }

    int blockedRoutes() {
        return (int) section("routes").stream()
                .filter(route -> isBlocked(route.fields)
                        || route.fields.get("files") instanceof Map<?, ?> files
                                && Integer.valueOf(501).equals(files.get("fallback")))
                .count();
    }

    /** Checks the result as Weir would, and takes out what is rejected. */
    String finish() throws IOException {
        while (true) {
            String text = yaml();
            List<ParseResult.Mistake> mistakes =
                    ConfigReader.read(text, "weir.yaml").mistakes();
            if (mistakes.isEmpty()) {
                return text;
            }
            if (declareOpen(ConfigReader.readTolerantly(text, "weir.yaml")
                    .document()
                    .map(GatewayConfig::closed)
                    .orElse(Map.of()))) {
                continue;
            }
            // Later sections refer to earlier ones, so their mistakes may only be consequences.
            String first = sections.keySet().stream()
                    .filter(name ->
                            mistakes.stream().anyMatch(mistake -> mistake.path().startsWith(name + "[")))
                    .findFirst()
                    .orElseThrow(() -> new IOException("the result is not valid: " + mistakes.getFirst()));
            List<Item> before = List.copyOf(section(first));
            Set<String> handled = new HashSet<>();
            for (ParseResult.Mistake mistake : mistakes) {
                Matcher place = PLACE.matcher(mistake.path());
                if (place.matches() && place.group(1).equals(first) && handled.add(place.group(2))) {
                    reject(first, before.get(Integer.parseInt(place.group(2))), place.group(3), mistake);
                }
            }
        }
    }

    /** The source has these ways around the guards of other routes, so they stay. Returns whether there were any. */
    private boolean declareOpen(Map<String, ClosedRoute> ways) {
        boolean changed = false;
        for (Item route : section("routes")) {
            ClosedRoute way = ways.get(route.fields.get("name"));
            if (way != null) {
                List<Object> policies = new ArrayList<>((List<?>) route.fields.getOrDefault("policies", List.of()));
                String open = share("policies", "open", route.origin, map("authorize", map("anyone", true)));
                changed |= !policies.contains(open) && policies.add(open);
                route.fields.put("policies", policies);
                route.origin.differs(
                        "as in the source, " + way.reason() + "; it is declared open with the policy " + open);
            }
        }
        return changed;
    }

    private void reject(String section, Item item, String field, ParseResult.Mistake mistake) {
        String why = (field + " " + mistake.message()).strip()
                + (mistake.expected().isEmpty() ? "" : " (expected " + mistake.expected() + ")");
        Map<String, Object> before = Map.copyOf(item.fields);
        if (section.equals("routes")) {
            block(item.fields);
            widen(item.fields, field);
        }
        if (item.fields.equals(before)) {
            section(section).remove(item);
            if (section.equals("listeners")) {
                section("routes").removeIf(route -> !keepsListener(route.fields, item.fields.get("name")));
            }
            // Its requests now go to a route that is as specific.
            for (Item other : section.equals("routes") ? section(section) : List.<Item>of()) {
                if (Pattern.compile("(?<![\\w.-])" + Pattern.quote(String.valueOf(other.fields.get("name")))
                                + "(?![\\w.-])")
                        .matcher(mistake.message())
                        .find()) {
                    block(other.fields);
                    other.origin.impossible("it cannot be told from " + item.fields.get("name") + "; " + BLOCKED);
                }
            }
            item.origin.impossible(
                    (section.equals("listeners") ? NO_LISTENER : item.fields.get("name") + " is left out") + ": "
                            + why);
        } else {
            item.origin.impossible("the route " + item.fields.get("name") + " responds with 501: " + why);
        }
    }

    /** Takes a listener from a route, and returns whether it has another. Weir's default listener must not take its place. */
    private boolean keepsListener(Map<String, Object> route, @Nullable Object gone) {
        if (route.get("match") instanceof Map<?, ?> match && match.get("listeners") instanceof List<?> names) {
            List<?> others = names.stream().filter(name -> !name.equals(gone)).toList();
            nested(route, "match").put("listeners", others);
            return !others.isEmpty();
        }
        return !section("listeners").isEmpty();
    }

    /** Drops a condition that is rejected, so that the route's requests do not fall through to one without its rules. */
    private static void widen(Map<String, Object> route, String field) {
        Matcher condition = Pattern.compile("match\\.(path|hosts|methods|headers|query|cookies|address|uri|not)")
                .matcher(field);
        if (!condition.lookingAt()) {
            return;
        }
        Map<String, Object> wider = new LinkedHashMap<>(nested(route, "match"));
        String regex =
                wider.remove(condition.group(1)) instanceof Map<?, ?> path ? String.valueOf(path.get("regex")) : "";
        if (!wider.containsKey("methods")) {
            wider.remove("strict-methods");
        }
        int ahead = regex.replace("(?=", "(?!").indexOf("(?!");
        if (ahead > 0 && !regex.contains("|")) {
            wider.put("path", map("regex", regex.substring(0, ahead)));
        }
        route.put("match", wider);
    }

    private String yaml() {
        Map<String, Object> document = map("weir", 1, "defaults", defaults);
        sections.forEach((name, items) ->
                document.putAll(map(name, items.stream().map(Item::fields).toList())));
        DumperOptions options = new DumperOptions();
        options.setDereferenceAliases(true);
        options.setIndicatorIndent(2);
        options.setIndentWithIndicator(true);
        options.setSplitLines(false);
        return document.size() == 1 ? "weir: 1\n" : new Yaml(new Numbers(options), options).dump(document);
    }

    /** Writes a whole amount as 15. SnakeYAML would mark it with a tag. */
    private static final class Numbers extends Representer {
        Numbers(DumperOptions options) {
            super(options);
            setDefaultFlowStyle(options.getDefaultFlowStyle());
            representers.put(BigDecimal.class, amount -> {
                String text = ((BigDecimal) amount).stripTrailingZeros().toPlainString();
                return representScalar(text.contains(".") ? Tag.FLOAT : Tag.INT, text);
            });
        }
    }
}
