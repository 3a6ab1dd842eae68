package io.weir.node.dataplane.exchange;

import com.google.re2j.Matcher;
import io.weir.config.model.Route;
import io.weir.config.model.Template;
import io.weir.node.state.decide.LocationRewriter;
import io.weir.policy.api.FilterContext;
import io.weir.policy.api.RouteMatch;
import io.weir.policy.api.support.CompiledTemplate;
import io.weir.policy.api.support.RequestUrl;
import io.weir.protocol.http.Octets;
import io.weir.protocol.http.RequestHead;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The {@code location} of a route that redirects. A value cannot leave the part of the URL in which it stands. Immutable. */
final class RedirectTemplate {
    /** The variables that make up the beginning of the request's own URL. */
    private static final Set<String> ORIGIN =
            Set.of("request.scheme", "request.host", "request.port", "request.authority");

    /** Text and names of variables in turn, beginning and ending with text. */
    private final List<String> parts = new ArrayList<>();

    /** By the name of their variable. */
    private final Map<String, CompiledTemplate> maps = new HashMap<>();

    private final boolean absolute;

    private final Route.Action.@Nullable UrlParts changes;

    RedirectTemplate(Route.Action.Redirect redirect) {
        changes = redirect.parts().orElse(null);
        redirect.maps().forEach((name, table) -> {
            Template.Variable variable = new Template.Variable(Template.Variable.Kind.MAP, name);
            Template lookup = new Template(List.of(new Template.Filled(variable, Optional.of(""), Optional.of(table))));
            maps.put(variable.toString(), CompiledTemplate.of(lookup, CompiledTemplate.EncodingContext.FIELD));
        });
        String location = redirect.location();
        int from = 0;
        for (Matcher variable = Route.Action.Redirect.VARIABLE.matcher(location);
                variable.find();
                from = variable.end()) {
            parts.add(location.substring(from, variable.start()));
            String name = Objects.requireNonNull(variable.group(1));
            parts.add(name.equals("request.query") ? "query" : name);
        }
        parts.add(location.substring(from));
        absolute = location.startsWith("http") || location.startsWith("//") || location.startsWith("{request.scheme}");
    }

    /** Null if a value would lead to another host than the template means. */
    @Nullable
    String fill(FilterContext exchange) {
        if (changes != null) {
            return changed(changes, exchange);
        }
        if (parts.size() == 1) {
            return parts.getFirst();
        }
        StringBuilder url = new StringBuilder(parts.getFirst());
        boolean hasHost = absolute;
        String fragment = "";
        for (int i = 1; i < parts.size(); i += 2) {
            String name = parts.get(i);
            CompiledTemplate map = maps.get(name);
            if (map != null) {
                try {
                    url.append(map.fill(exchange));
                } catch (CompiledTemplate.TemplateValueException _) {
                    return null;
                }
                String text = parts.get(i + 1);
                // The target in a table is a whole URL, which may have a query and a fragment of its own.
                if (text.startsWith("?") || text.startsWith("#")) {
                    int hash = url.indexOf("#");
                    if (hash >= 0) {
                        fragment = url.substring(hash);
                        url.setLength(hash);
                    }
                }
                appendText(url, text);
                hasHost |= url.indexOf("http") == 0;
                continue;
            }
            String value = value(name, exchange);
            String next = parts.get(i + 1);
            char last = url.isEmpty() ? ' ' : url.charAt(url.length() - 1);
            if (name.equals("query") && value.isEmpty() && (last == '?' || last == '&')) {
                if (next.startsWith("&")) {
                    next = next.substring(1);
                } else if (next.isEmpty() || next.startsWith("#")) {
                    url.setLength(url.length() - 1);
                }
            } else if (name.startsWith("request.") && url.indexOf("?") >= 0) {
                url.append(RequestUrl.escaped(value));
            } else if (ORIGIN.contains(name)) {
                if (value.isEmpty()) {
                    return null;
                }
                url.append(value);
            } else if (url.indexOf("?") >= 0) {
                url.append(
                        name.equals("query") ? value : value.replace("&", "%26").replace("+", "%2B"));
            } else if (hasHost && url.indexOf("/", url.indexOf("//") + 2) < 0) {
                if (!fitsHost(value, url, next)) {
                    return null;
                }
                url.append(value);
            } else {
                url.append(value, last == '/' && value.startsWith("/") ? 1 : 0, value.length());
            }
            if (name.equals("request.uri") && value.indexOf('?') >= 0) {
                appendText(url, next);
            } else {
                url.append(next);
            }
        }
        if (url.indexOf("#") < 0) {
            url.append(fragment);
        }
        return hasHost ? url.toString() : LocationRewriter.absolute(url.toString());
    }

    /** A query in the text continues the one that the URL has already. */
    private static void appendText(StringBuilder url, String text) {
        if (text.startsWith("?") && url.indexOf("?") >= 0) {
            char end = url.charAt(url.length() - 1);
            url.append(end == '?' || end == '&' ? "" : "&").append(text, 1, text.length());
        } else {
            url.append(text);
        }
    }

    private static @Nullable String changed(Route.Action.UrlParts changes, FilterContext exchange) {
        RequestHead head = exchange.head();
        String scheme = changes.scheme().orElse(RequestUrl.scheme(exchange));
        String host = changes.host().orElse(RequestUrl.host(head));
        String usualPort = RequestUrl.defaultPort(scheme);
        String port = changes.port()
                .map(String::valueOf)
                .orElse(changes.scheme().isPresent() ? usualPort : RequestUrl.port(exchange));
        String path = changes.path().orElse(head.forwardedPath());
        if (changes.prefix().isPresent()) {
            Route.Rewrite rewrite = changes.prefix().get();
            int rest = Math.min(head.pathStart() + rewrite.barePrefix().length(), head.pathEnd());
            path = rewrite.apply(rewrite.barePrefix() + head.forwardedPath(rest, head.pathEnd()));
        }
        return host.isEmpty()
                ? null
                : scheme + "://" + host + (port.equals(usualPort) ? "" : ":" + port) + RequestUrl.withQuery(path, head);
    }

    /** Labels where the template begins one or the domain still follows, otherwise the path that ends the host. */
    private static boolean fitsHost(String value, StringBuilder url, String next) {
        char before = url.isEmpty() ? ' ' : url.charAt(url.length() - 1);
        if (before == '/' || before == '.' || before == '-') {
            return !value.isEmpty() && value.chars().allMatch(Octets::isUnreserved);
        }
        boolean inFirstLabel = url.indexOf(".") < 0 && next.startsWith(".");
        return value.isEmpty()
                || value.startsWith("/")
                || inFirstLabel && value.chars().allMatch(Octets::isUnreserved);
    }

    private static String value(String name, FilterContext exchange) {
        RequestHead head = exchange.head();
        RouteMatch match = exchange.match();
        return switch (name) {
            case "path", "request.path" -> head.forwardedPath();
            case "request.uri" -> RequestUrl.uri(head);
            case "request.scheme" -> RequestUrl.scheme(exchange);
            case "request.host" -> RequestUrl.host(head);
            case "request.port" -> RequestUrl.port(exchange);
            case "request.authority" -> RequestUrl.authority(head);
            case "query" -> head.text(head.queryStart(), head.queryEnd());
            case "path.**" -> head.forwardedPath(Math.min(match.rest() + 1, head.pathEnd()), head.pathEnd());
            default -> {
                String key = name.substring(name.indexOf('.') + 1);
                if (name.startsWith("match.")) {
                    yield match.groups().getOrDefault(key, "");
                }
                int parameter = exchange.route().parameterNames().indexOf(key);
                yield head.text(match.start(parameter), match.end(parameter));
            }
        };
    }
}
