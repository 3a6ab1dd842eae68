package io.weir.importers;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What is known about some requests at a point of nginx's processing. Values are templates of Weir, in which {@code
 * {?name}} is a variable without an equivalent. Each branch works on its own copy.
 */
final class NginxState {
    static final Pattern VARIABLE = Pattern.compile("\\$(?:\\{(\\w+)}|(\\d|\\w+))");

    private static final Map<String, String> BUILT_IN = Map.of(
            "remote_addr", "{client.address}",
            "binary_remote_addr", "{client.address}",
            "host", "{request.host}",
            "http_host", "{request.authority}",
            "request_id", "{request.id}",
            "request_method", "{request.method}",
            "request_uri", "{request.uri}",
            "content_type", "{request.header.content-type}",
            "args", "{request.query}",
            "query_string", "{request.query}");

    final Map<String, String> variables = new HashMap<>();
    final List<NginxImport.Socket> sockets;
    Requests requests;
    NginxScope scope;
    PathTemplate path = PathTemplate.UNCHANGED;

    /** Parameters that rewrites have added. */
    String query = "";

    /** A rewrite has changed the path in this location. */
    boolean rewritten;

    /** The server's rewrites have changed the path and ended with {@code break}, so proxy_pass replaces no prefix. */
    boolean pathIsFinal;

    /** The location before a named one. nginx has compared the length of the body with its limit. */
    Optional<NginxScope> entered = Optional.empty();

    /** ModSecurity's rules, from the first location that has enabled it. */
    List<Statement> firewall = List.of();

    /** The internal redirects so far. */
    int redirects;

    /** A backend has redirected the request with {@code X-Accel-Redirect}. */
    boolean isHandedOver;

    /** Since then, it has entered an internal location. */
    boolean isInTarget;

    /** Into how many branches the rules so far have divided the requests, at most. */
    int branches = 1;

    NginxState(Requests requests, NginxScope scope, List<NginxImport.Socket> sockets) {
        this.requests = requests;
        this.scope = scope;
        this.sockets = sockets;
    }

    NginxState copy(Requests some) {
        NginxState copy = new NginxState(some, scope, sockets);
        copy.variables.putAll(variables);
        copy.path = path;
        copy.query = query;
        copy.entered = entered;
        copy.firewall = firewall;
        copy.rewritten = rewritten;
        copy.pathIsFinal = pathIsFinal;
        copy.redirects = redirects;
        copy.isHandedOver = isHandedOver;
        copy.isInTarget = isInTarget;
        copy.branches = branches;
        return copy;
    }

    NginxState in(NginxScope other) {
        NginxState copy = copy(requests);
        copy.scope = other;
        return copy;
    }

    /** Takes the groups of a regex that has matched the path. */
    void capture(RequestTest regex) {
        PathTemplate.Groups groups = path.groups(regex, requests);
        if (!groups.requests().captured().equals(requests.captured())) {
            variables.replaceAll((name, value) -> value.matches(".*\\{match\\.\\d.*") ? "{?" + name + "}" : value);
        }
        requests = groups.requests();
        if (Regexes.compile(regex.value()).groupCount() > 0) {
            variables.keySet().removeIf(name -> name.matches("\\d"));
        }
        variables.putAll(groups.values());
    }

    static List<String> names(String text) {
        return VARIABLE.matcher(text).results().map(NginxState::name).toList();
    }

    private static String name(MatchResult variable) {
        return variable.group(variable.group(1) == null ? 2 : 1);
    }

    static boolean isKnown(String template) {
        return !template.contains("{?");
    }

    String expand(String text) {
        String plain = VARIABLE.matcher(
                        text.replace("$is_args$args", "?$args").replace("$is_args$query_string", "?$args"))
                .replaceAll(found -> "\0" + name(found) + "\0")
                .replace("{", "{{")
                .replace("}", "}}");
        return Pattern.compile("\0(\\w+)\0")
                .matcher(plain)
                .replaceAll(found -> Matcher.quoteReplacement(value(found.group(1))));
    }

    private String value(String name) {
        if (variables.containsKey(name)) {
            return variables.get(name);
        }
        Optional<String> country = NginxCountries.template(scope.http(), name);
        if (country.isPresent()) {
            return country.get();
        }
        return switch (name) {
            case "uri", "document_uri" -> path.text();
            case "scheme" -> ofListeners(socket -> socket.tls ? "https" : "http", "{request.scheme}");
            case "https" -> ofListeners(socket -> socket.tls ? "on" : "", "{?https}");
            case "ssl_early_data" -> ""; // Weir accepts none
            case "server_port" -> ofListeners(NginxImport.Socket::port, "{request.port}");
            case "server_name" ->
                scope.server().own().all("server_name").stream()
                        .findFirst()
                        .map(Statement::value)
                        .filter(host -> host.matches("[\\w.-]{2,}"))
                        .orElse("{request.host}");
            default ->
                name.startsWith("http_") && !name.matches("http_(host|cookie)")
                        ? "{request.header."
                                + name.substring(5).replace('_', '-').toLowerCase(Locale.ROOT) + "}"
                        : name.startsWith("arg_")
                                ? "{query." + name.substring(4) + "}"
                                : BUILT_IN.getOrDefault(
                                        name,
                                        !name.startsWith("cookie_")
                                                        && sets(scope.server().own(), name)
                                                ? ""
                                                : "{?" + name + "}");
        };
    }

    /** A variable is empty until its {@code set} has run. */
    private static boolean sets(Statement block, String name) {
        return block.children.stream()
                .anyMatch(line -> line.name.equals("set") && line.value().equals("$" + name) || sets(line, name));
    }

    private String ofListeners(Function<NginxImport.Socket, String> value, String otherwise) {
        List<String> values = sockets.stream()
                .filter(socket -> requests.values(RequestTest.LISTENERS).contains(socket.name))
                .map(value)
                .distinct()
                .toList();
        return values.size() == 1 ? values.getFirst() : otherwise;
    }
}
