package io.weir.config.parse;

import io.weir.config.model.Api;
import io.weir.config.model.Credential;
import io.weir.config.model.GatewayConfig;
import io.weir.config.model.Policy;
import io.weir.config.model.Route;
import io.weir.config.model.Route.Match;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Warns about OIDC logins that cannot complete, because another route handles the callback or another login uses the
 * same cookie.
 */
final class LoginWarnings {
    private static final String EVERY_HOST = "";
    /** Per policy; a configuration may have ten thousand hosts. */
    private static final int MAX_HOSTS = 100;

    private record CallbackRoute(String name, String path, List<String> policies) {}

    private record Login(String policy, Credential.Oidc oidc) {
        /** Issuer and client id determine how cookies are sealed. */
        boolean isSameClient(Credential.Oidc other) {
            return oidc.issuer().equals(other.issuer()) && oidc.clientId().equals(other.clientId());
        }
    }

    private final Map<String, List<Login>> logins = new LinkedHashMap<>();
    private final Map<String, List<CallbackRoute>> routesByHost = new LinkedHashMap<>();
    private final List<Warnings.Warning> found = new ArrayList<>();

    private LoginWarnings(GatewayConfig document) {
        for (Policy policy : document.policies()) {
            if (policy instanceof Policy.Authenticate authenticate) {
                List<Login> own = authenticate.requirement().credentials().stream()
                        .filter(Credential.Oidc.class::isInstance)
                        .map(oidc -> new Login(policy.name(), (Credential.Oidc) oidc))
                        .toList();
                if (!own.isEmpty()) {
                    logins.put(policy.name(), own);
                }
            }
        }
        if (!logins.isEmpty()) {
            document.routes().forEach(this::add);
            document.apis().forEach(this::add);
        }
    }

    static List<Warnings.Warning> of(GatewayConfig document) {
        LoginWarnings warnings = new LoginWarnings(document);
        warnings.logins.values().forEach(own -> own.forEach(warnings::check));
        return warnings.found;
    }

    /** Routes with conditions beyond host and path are unlikely to match a callback. */
    private void add(Route route) {
        Match match = route.match();
        boolean takesBrowsers = (match.methods().isEmpty() || match.methods().contains("GET"))
                && match.fieldCount() == 0
                && match.pathRegex().isEmpty();
        if (takesBrowsers) {
            add(match.hosts(), new CallbackRoute("route \"" + route.name() + "\"", match.path(), route.policies()));
        }
    }

    private void add(Api api) {
        List<String> policies = Stream.concat(
                        api.policies().stream(),
                        api.versions().stream().filter(Api.Version::isDefault).flatMap(one -> one.policies().stream()))
                .toList();
        String path = api.path().endsWith("/") ? api.path() + "**" : api.path() + "/**";
        add(api.hosts(), new CallbackRoute("api \"" + api.name() + "\"", path, policies));
    }

    private void add(List<String> hosts, CallbackRoute taker) {
        for (String host : hosts.isEmpty() ? List.of(EVERY_HOST) : hosts) {
            routesByHost
                    .computeIfAbsent(host.toLowerCase(Locale.ROOT), _ -> new ArrayList<>())
                    .add(taker);
        }
    }

    private void check(Login login) {
        Map<String, CallbackRoute> hosts = hosts(login.policy);
        for (Map.Entry<String, CallbackRoute> host : hosts.entrySet()) {
            Optional<CallbackRoute> back = findRoute(host.getKey(), login.oidc.callback());
            if (back.filter(taker -> ends(taker, login)).isEmpty()) {
                callback(login, host.getKey(), host.getValue(), back);
                break;
            }
        }
        for (List<Login> others : logins.values()) {
            for (Login other : others) {
                if (isLater(other, login) && sharesCookie(login, other) && meet(hosts, hosts(other.policy))) {
                    cookie(login, other);
                }
            }
        }
    }

    /** The hosts where the policy is used, each with its first route. */
    private Map<String, CallbackRoute> hosts(String policy) {
        Map<String, CallbackRoute> hosts = new LinkedHashMap<>();
        routesByHost.forEach((host, those) -> those.stream()
                .filter(taker -> taker.policies.contains(policy) && hosts.size() < MAX_HOSTS)
                .findFirst()
                .ifPresent(taker -> hosts.put(host, taker)));
        return hosts;
    }

    private boolean ends(CallbackRoute taker, Login login) {
        return taker.policies.stream()
                .flatMap(name -> logins.getOrDefault(name, List.of()).stream())
                .anyMatch(other -> login.isSameClient(other.oidc)
                        && other.oidc.callback().equals(login.oidc.callback())
                        && sharesCookieName(login, other));
    }

    /** Matches as the router does: by host, from exact to catch-all, then by path. */
    private Optional<CallbackRoute> findRoute(String host, String path) {
        Set<String> names = new LinkedHashSet<>(List.of(host));
        for (int dot = host.indexOf('.'); dot >= 0; dot = host.indexOf('.', dot + 1)) {
            names.add("*" + host.substring(dot));
        }
        names.add(EVERY_HOST);
        return names.stream()
                .flatMap(name -> routesByHost.getOrDefault(name, List.of()).stream()
                        .filter(taker -> matches(taker.path, path))
                        .max(Comparator.comparing(taker -> specificityKey(taker.path)))
                        .stream())
                .findFirst();
    }

    private static boolean matches(String pattern, String path) {
        boolean open = pattern.endsWith("/**");
        String[] wanted = (open ? pattern.substring(0, pattern.length() - 3) : pattern).split("/", -1);
        String[] given = path.split("/", -1);
        if (given.length < wanted.length || !open && given.length > wanted.length) {
            return false;
        }
        for (int i = 0; i < wanted.length; i++) {
            if (!wanted[i].startsWith("{") && !wanted[i].equals(given[i])) {
                return false;
            }
        }
        return true;
    }

    /** A sort key by segment: of two matching patterns, the more specific has the greater key. */
    private static String specificityKey(String pattern) {
        StringBuilder order = new StringBuilder();
        for (String segment : pattern.substring(1).split("/", -1)) {
            order.append(segment.equals("**") ? '0' : segment.startsWith("{") ? '1' : '2');
        }
        return order.toString();
    }

    private void callback(Login login, String host, CallbackRoute own, Optional<CallbackRoute> back) {
        String callback = login.oidc.callback();
        String where = host.isEmpty() ? "" : " on " + host;
        String taken = back.map(taker -> "is matched by " + taker.name + ", which does not have the policy")
                .orElse("is matched by no route");
        int open = own.path.indexOf("/**");
        String example = open > 0 && own.path.indexOf('{') < 0 ? own.path.substring(0, open) : "/PATH";
        add(
                login,
                "the callback " + callback + where + " " + taken
                        + ", so no login can complete: set `callback: " + example + "/oidc/callback` (a path of "
                        + own.name
                        + ", also to be registered with the issuer), and a `login` and `logout` there, or add a route"
                        + " for "
                        + callback + " with the policy");
    }

    private void cookie(Login login, Login other) {
        add(
                other,
                "keeps its sessions in the cookie " + login.oidc.session().cookie() + " as policy \"" + login.policy
                        + "\" does for another client, so each login ends the other's session: set `session: { cookie: "
                        + other.policy + "-session }`");
    }

    private void add(Login login, String text) {
        found.add(new Warnings.Warning(login.policy, "policy \"" + login.policy + "\", oidc: " + text));
    }

    private boolean isLater(Login other, Login login) {
        List<String> order = new ArrayList<>(logins.keySet());
        return order.indexOf(other.policy) > order.indexOf(login.policy);
    }

    private static boolean sharesCookie(Login login, Login other) {
        return !login.isSameClient(other.oidc) && sharesCookieName(login, other);
    }

    private static boolean sharesCookieName(Login login, Login other) {
        return login.oidc.session().cookie().equals(other.oidc.session().cookie());
    }

    private static boolean meet(Map<String, CallbackRoute> some, Map<String, CallbackRoute> others) {
        return some.keySet().stream()
                .anyMatch(one -> others.keySet().stream().anyMatch(other -> covers(one, other) || covers(other, one)));
    }

    private static boolean covers(String wide, String host) {
        return wide.isEmpty() || wide.equals(host) || wide.startsWith("*") && host.endsWith(wide.substring(1));
    }
}
