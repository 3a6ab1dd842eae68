package io.weir.config.parse;

import com.google.re2j.Matcher;
import io.weir.config.model.Route;
import io.weir.config.model.Route.Action;
import io.weir.config.model.Template;
import io.weir.config.parse.RouteReader.ActionReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Reads {@code redirect} of a route or of an item of its {@code to}. */
final class RedirectReader {
    private static final String LOCATION =
            "a path or an http(s) URL, which may contain {path}, {query}, {path.NAME}, {match.N} and {request.host}";
    private static final List<String> PARTS = List.of("scheme", "host", "port", "path", "prefix", "replacement");
    private static final List<String> VARIABLES = List.of(
            "path",
            "query",
            "request.uri",
            "request.path",
            "request.query",
            "request.scheme",
            "request.host",
            "request.port",
            "request.authority");
    private static final List<String> BEGINNINGS = List.of(
            "/",
            "{path}",
            "{map.",
            "{match.",
            "{request.uri}",
            "{request.path}",
            "http://",
            "https://",
            "{request.scheme}://");

    private RedirectReader() {}

    static Optional<Action> read(MappingReader parent, Route.Match match) {
        Optional<Action.Redirect> redirect = parent.about("Responds with a redirect.")
                .child("redirect", "a mapping such as { location: /new }")
                .map(fields -> redirect(fields, match));
        redirect.filter(one -> one.parts().isEmpty()).ifPresent(one -> checkVariables(parent, one, match));
        return redirect.map(Action.class::cast);
    }

    private static Action.Redirect redirect(MappingReader fields, Route.Match match) {
        int status = fields.about("The status of the redirect.")
                .valueOr("status", ValueType.oneOf(List.of(301, 302, 303, 307, 308), String::valueOf), 302);
        Optional<String> location = fields.about(
                        "The target. `{path}` and `{query}` stand for those of the request, and an"
                                + " empty `{query}` leaves no `?`. It may also contain `{path.NAME}`,"
                                + " `{path.**}`, `{match.N}`, `{map.NAME}`, and `{request.uri}`, `.path`,"
                                + " `.query`, `.scheme`, `.host`, `.port` and `.authority`, as"
                                + " [templates](reference/policies/rewrite.md#templates) do. Without it, the"
                                + " other fields [change parts of the request's"
                                + " URL](reference/routes.md#redirects-by-parts).")
                .value("location", ValueType.text("path or URL", RedirectReader::location, LOCATION));
        Action.UrlParts parts = parts(fields, match);
        Map<String, Template.Table> maps = TableReader.read(fields);
        maps.forEach((name, table) -> checkValues(fields, name, table, location.orElse("")));
        fields.end();
        Optional<String> part = PARTS.stream().filter(fields::has).findFirst();
        if (part.isEmpty()) {
            if (!fields.has("location")) {
                fields.missing("location", LOCATION + "; or some of scheme, host, port, path and prefix");
            }
            return new Action.Redirect(status, location.orElse("/"), Optional.empty(), maps);
        }
        if (fields.has("location")) {
            fields.mistake(part.get(), "cannot be combined with location", "location, or parts of the URL");
        }
        return new Action.Redirect(status, parts.describe(), Optional.of(parts), Map.of());
    }

    /** The values become text of the location. */
    private static void checkValues(MappingReader fields, String name, Template.Table table, String location) {
        String variable = "{map." + name + "}";
        boolean begins = location.startsWith(variable);
        if (!location.contains(variable)) {
            fields.mistake("maps", "\"" + name + "\" is not used", "a location with " + variable);
        } else if (table.otherwise().isEmpty()) {
            fields.mistake("maps", "\"" + name + "\" has no default", "a default for other requests");
        }
        Stream.of(
                        table.exact().values().stream(),
                        table.regexes().stream().map(Map.Entry::getValue),
                        table.otherwise().stream())
                .flatMap(values -> values)
                .filter(value -> !isUrlText(value) || begins && !value.matches("(/|https?://.).*"))
                .findFirst()
                .ifPresent(value -> fields.mistake(
                        "maps",
                        "\"" + name + "\" has the value \"" + value + "\"",
                        begins ? "a path or an http(s) URL" : "a part of a URL"));
    }

    private static Action.UrlParts parts(MappingReader fields, Route.Match match) {
        Optional<String> scheme =
                fields.about("Replaces the scheme.", "that of the request").value("scheme", ValueTypes.SCHEME);
        Optional<String> host = fields.about("Replaces the host.", "that of the request")
                .value(
                        "host",
                        ValueTypes.HOST.parsedBy(
                                text -> ValueParsers.hostPattern(text).filter(name -> !name.startsWith("*")),
                                "a host name without a port, e.g. www.example.com"));
        Optional<Integer> port = fields.about(
                        "Replaces the port. The ports 80 of `http` and 443 of `https` are left out.",
                        "that of `scheme`, or else of the request's `Host`")
                .value("port", ValueTypes.PORT);
        Optional<String> path =
                fields.about("Replaces the whole path.", "that of the request").value("path", ValueTypes.PATH);
        Optional<String> prefix = ActionReader.prefix(
                fields.about("These whole segments at the start of the path are replaced by `replacement`."),
                "prefix",
                PathPattern.of(match.path()));
        Optional<String> replacement = fields.about(
                        "The path that takes the place of `prefix`.", "required with `prefix`")
                .value("replacement", ValueTypes.PATH);
        if (fields.has("prefix") != fields.has("replacement")) {
            fields.mistakes().add(fields.place(), "prefix and replacement must be set together", "both");
        }
        if (fields.has("prefix") && fields.has("path")) {
            fields.mistake("path", "cannot be combined with prefix", "one of the two");
        }
        return new Action.UrlParts(
                scheme, host, port, path, prefix.map(text -> new Route.Rewrite(text, replacement.orElse("/"))));
    }

    private static Optional<String> location(String text) {
        String plain = Action.Redirect.VARIABLE.matcher(text).replaceAll("");
        return BEGINNINGS.stream().anyMatch(text::startsWith) && isUrlText(plain)
                ? Optional.of(text)
                : Optional.empty();
    }

    /** Whether it has only characters that a URL may have without an escape. */
    static boolean isUrlText(String text) {
        return text.chars().allMatch(c -> c > 0x20 && c < 0x7f && "\"<>\\^`{|}".indexOf(c) < 0);
    }

    private static void checkVariables(MappingReader parent, Action.Redirect redirect, Route.Match match) {
        List<String> known = new ArrayList<>(VARIABLES);
        redirect.maps().keySet().forEach(name -> known.add("map." + name));
        match.groups().forEach(group -> known.add("match." + group));
        PathPattern.of(match.path()).ifPresent(path -> {
            path.parameters().forEach(name -> known.add("path." + name));
            if (path.isPrefix()) {
                known.add("path.**");
            }
        });
        List<String> used = new ArrayList<>();
        for (Matcher variable = Action.Redirect.VARIABLE.matcher(redirect.location()); variable.find(); ) {
            used.add(variable.group(1));
        }
        redirect.maps().values().stream()
                .flatMap(table -> table.from().variables())
                .map(Template.Variable::toString)
                .filter(name -> !name.matches("(request|query|client)\\..*"))
                .forEach(used::add);
        used.stream()
                .filter(name -> !known.contains(name))
                .forEach(name -> parent.mistake(
                        "redirect",
                        "uses {" + name + "}, which the route's match does not provide",
                        "one of " + String.join(", ", known)));
    }
}
