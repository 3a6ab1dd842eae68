package io.weir.importers;

import static io.weir.importers.Draft.map;

import io.weir.config.model.Credential;
import io.weir.config.parse.Units;
import io.weir.importers.RequestTest.Kind;
import io.weir.importers.RouteList.Leaf;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Converts what decides in nginx who may make a request: addresses, passwords, subrequests and limits. */
final class NginxAccess {
    /** Headers that forward-auth sets itself, or does not copy. */
    private static final Pattern SET_FOR_AUTH = Pattern.compile(
            "(?i)Host|Connection|Upgrade|Content-Length|X-Real-IP|X-Forwarded-.*|X-Original-(URL|URI|Method)|X-Auth-Request-Redirect");

    private static final String OWN_URL =
            "(?:(?:https?|\\{request\\.scheme})://(?:\\{request\\.\\w+}|[\\w.-]+))?\\{request\\.uri}";

    private final NginxRoute route;
    private final NginxScope scope;

    private NginxAccess(NginxRoute route, NginxScope scope) {
        this.route = route;
        this.scope = scope;
    }

    /** @param content gets a route with the policies, for each set of requests that has its own */
    static List<Leaf> divide(Draft draft, NginxState state, Function<NginxRoute, List<Leaf>> content) {
        return new NginxAccess(new NginxRoute(draft, state), state.scope).convert(content);
    }

    /** The rules that guard a location, for comparison. */
    static List<Statement> rules(NginxScope scope) {
        return Stream.of(
                        scope.all("allow", "deny"),
                        scope.all("auth_basic"),
                        scope.all("auth_request"),
                        NginxFirewall.rules(scope))
                .flatMap(List::stream)
                .filter(rule -> !rule.value().equals("off")
                        && !(rule.name.equals("allow") && rule.value().equals("all")))
                .toList();
    }

    private List<Leaf> convert(Function<NginxRoute, List<Leaf>> content) {
        scope.all("allow", "deny").stream()
                .filter(NginxAccess::isOfUnixSockets)
                .forEach(rule -> rule.notNeeded("Weir has no clients on Unix sockets"));
        List<Statement> rules = scope.all("allow", "deny").stream()
                .filter(rule -> !isOfUnixSockets(rule))
                .toList();
        if (!route.state.sockets.stream()
                .map(socket -> socket.addresses)
                .allMatch(NginxImport.RealIp.of(scope)::equals)) {
            String why = "the listener takes the client's address from another source than nginx does here";
            scope.own().differs(why);
            for (Statement rule : rules) {
                if (!rule.value().equals("all")) {
                    return List.of(route.blocked(rule, why));
                }
            }
        }
        // nginx counts a request once, and its first location has inherited the server's limits or replaced them.
        if (!route.state.isHandedOver || scope.server().all("limit_req").isEmpty()) {
            scope.all("limit_req").forEach(this::limit);
        }
        boolean authenticates = scope.enabled("auth_basic").isPresent()
                || scope.enabled("auth_request").isPresent();
        boolean any = scope.value("satisfy").equals("any") && authenticates;
        List<Statement> listed = rules.stream()
                .map(Statement::taken)
                .takeWhile(rule -> !rule.value().equals("all"))
                .toList();
        String rest = listed.size() == rules.size() ? "" : rules.get(listed.size()).name;
        Condition allowed = Condition.of(rest.equals("allow") || rest.isEmpty() && !any);
        for (int i = listed.size() - 1; i >= 0; i--) {
            Condition network = Condition.of(
                    RequestTest.of("address", Kind.NETWORKS, listed.get(i).value()));
            allowed = listed.get(i).name.equals("allow")
                    ? network.or(allowed)
                    : network.not().and(allowed);
        }
        List<String> deny = listed.stream()
                .takeWhile(rule -> rule.name.equals("deny"))
                .map(Statement::value)
                .toList();
        List<Statement> allow = listed.subList(deny.size(), listed.size());
        // In the policy, deny wins; in nginx, the first rule does.
        if (!any
                && allow.stream().allMatch(rule -> rule.name.equals("allow"))
                && (rest.equals("deny") ? !allow.isEmpty() : !deny.isEmpty())) {
            route.policy(
                    "address",
                    rules.getFirst(),
                    map(
                            "allow",
                            rest.equals("deny")
                                    ? allow.stream().map(Statement::value).toList()
                                    : List.of(),
                            "deny",
                            deny));
            allowed = Condition.ALWAYS;
        } else if (!any && !rest.equals("deny") && listed.stream().allMatch(rule -> rule.name.equals("allow"))) {
            allowed = Condition.ALWAYS;
        }
        return route.state
                .requests
                .split(allowed)
                .map(
                        some -> any
                                ? content.apply(copy(some).route)
                                : copy(some).authenticate(any, content),
                        others -> any
                                ? copy(others).authenticate(any, content)
                                : NginxResponses.error(route.draft, route.state.copy(others), 403, scope.own()));
    }

    private static boolean isOfUnixSockets(Statement rule) {
        return rule.value().equals("unix:");
    }

    private NginxAccess copy(Requests some) {
        return new NginxAccess(route.copy(route.state.copy(some)), scope);
    }

    private List<Leaf> authenticate(boolean any, Function<NginxRoute, List<Leaf>> content) {
        List<Object> credentials = new ArrayList<>();
        scope.enabled("auth_basic").ifPresent(basic -> {
            basic.differs("the file must have bcrypt or apr1 hashes, not {SHA}, crypt or plain text");
            basic.differs("routes that need no password do not forward those of its users");
            String realm = basic.value().replaceAll("[^ -~]|[\"\\\\]", "?");
            if (!realm.equals(basic.value())) {
                basic.differs("the realm becomes " + realm + ", because it must be ASCII without quotes");
            }
            credentials.add(map("basic", map("realm", realm, "users", "file:" + scope.value("auth_basic_user_file"))));
        });
        Optional<Statement> subrequest = scope.enabled("auth_request");
        if (subrequest.isPresent()) {
            Optional<Map<String, Object>> settings = forwardAuth(subrequest.get());
            if (settings.isEmpty()) {
                return List.of(route.blocked(
                        subrequest.get(), "its location must have a proxy_pass with one fixed URL, and no rules"));
            }
            credentials.add(map("forward-auth", settings.get()));
        }
        if (!credentials.isEmpty()) {
            route.policy(
                    "authenticate",
                    subrequest.or(() -> scope.first("auth_basic")).orElseThrow(),
                    map(
                            any || credentials.size() == 1 ? "any-of" : "all-of",
                            credentials,
                            "forward-credentials",
                            true));
        }
        return content.apply(route);
    }

    private static String timeout(NginxScope target) {
        Optional<Statement> read = target.first("proxy_read_timeout");
        String text = Draft.duration(read.map(Statement::value).orElse("60"), "s");
        Optional<Duration> readable = Units.duration(text);
        long wanted = readable.orElse(Duration.ofSeconds(60)).toMillis();
        long possible = Math.max(
                Credential.ForwardAuth.MIN_TIMEOUT.toMillis(),
                Math.min(wanted, Credential.ForwardAuth.MAX_TIMEOUT.toMillis()));
        String timeout = Draft.duration(Long.toString(possible), "ms");
        if (possible != wanted || readable.isEmpty()) {
            read.orElseThrow().differs("the server of auth_request has " + timeout);
        }
        return timeout;
    }

    private Optional<Map<String, Object>> forwardAuth(Statement subrequest) {
        NginxState state = route.state.in(NginxLocations.of(subrequest.value(), route.state));
        Statement tried = state.scope.own().child("try_files");
        NginxScope target = NginxLocations.named(tried.argument(tried.arguments.size() - 1), scope)
                .orElse(state.scope);
        target.own()
                .all("set")
                .forEach(set ->
                        state.variables.put(set.taken().value().replace("$", ""), state.expand(set.argument(1))));
        Statement pass = target.own().child("proxy_pass");
        Matcher url = NginxProxy.URL.matcher(state.expand(pass.value()));
        if (!url.matches()
                || url.group().contains("{")
                || subrequest.value().contains("$")
                || !target.own().all("if", "return", "rewrite").isEmpty()) {
            return Optional.empty();
        }
        List<String> addresses = NginxUpstreams.addresses(scope.http(), url.group(2));
        if (addresses.size() > 1) {
            subrequest.differs("only the first server of its upstream is asked");
        }
        String path = url.group(3) == null
                ? subrequest.value()
                : url.group(3)
                        + (pass.value().contains("$") || NginxScope.isRegex(target.own())
                                ? ""
                                : subrequest.value().substring(target.path().length()));
        pass.taken();
        // A client must not be able to send the server a header that nginx replaces.
        boolean allHeaders = !target.value("proxy_pass_request_headers").equals("off")
                && target.all("proxy_set_header").stream()
                        .allMatch(line -> SET_FOR_AUTH.matcher(line.value()).matches());
        String sent = "the server gets " + (allHeaders ? "the request's headers" : "only Authorization and Cookie")
                + ", with Weir's X-Real-IP, X-Original-URL, -URI and -Method, and X-Forwarded-Uri, -Host, -Proto, -Method and -For"
                + ", and its own address as Host";
        subrequest.differs("a denial reaches the client with the server's body and cookies");
        Map<String, Object> tls = "https".equals(url.group(1)) ? NginxProxy.verification(target, pass) : Map.of();
        target.own().all("proxy_set_header").forEach(line -> line.differs(sent));
        if (!allHeaders) {
            subrequest.differs(sent);
        }
        boolean cookies = false;
        List<String> copied = new ArrayList<>();
        for (Statement set : scope.all("auth_request_set")) {
            if (set.argument(1).matches("\\$upstream_http_(?!location|set_cookie)\\w+")) {
                String header = set.taken()
                        .argument(1)
                        .substring("$upstream_http_".length())
                        .replace('_', '-');
                copied.add(header);
                route.state.variables.put(set.value().replace("$", ""), "{request.header." + header + "}");
            } else if (set.argument(1).equals("$upstream_http_set_cookie")
                    && scope.all("add_header").stream()
                            .anyMatch(line -> line.value().equalsIgnoreCase("Set-Cookie")
                                    && line.argument(1).equals(set.value()))) {
                cookies = true;
                set.differs("the client gets all cookies of the server, whatever the status");
                route.state.variables.put(set.value().replace("$", ""), ""); // so that add_header adds nothing
            }
        }
        Optional<Statement> page = NginxResponses.errorPage(scope, "401");
        Optional<Statement> location = scope.all("auth_request_set").stream()
                .filter(set -> set.argument(1).equals("$upstream_http_location")
                        && page.map(NginxResponses::target).orElse("").equals(set.value()))
                .findFirst();
        if (location.isPresent() && path.endsWith("/authz/auth-request")) {
            location.get().taken();
            page.orElseThrow().differs("Weir asks the server's endpoint forward-auth, which redirects by itself");
            path = path.replaceFirst("auth-request$", "forward-auth");
        }
        String asked = path;
        List<String> returned = cookies ? List.of("Set-Cookie") : List.of();
        return addresses.stream()
                .findFirst()
                .map(address -> map(
                        "url",
                        url.group(1) + "://" + address + asked,
                        "verify",
                        tls.getOrDefault("verify", ""),
                        "trust",
                        tls.getOrDefault("trust", ""),
                        "timeout",
                        timeout(target),
                        "original-url",
                        true,
                        "copy-request-headers",
                        allHeaders ? List.of("*") : List.of(),
                        "client-response-headers",
                        returned,
                        "copy-response-headers",
                        copied.stream().distinct().toList(),
                        "login",
                        page.map(this::login).orElse("")));
    }

    /** Empty if the page is not a redirect that Weir can make. */
    private String login(Statement page) {
        String target = NginxResponses.target(page);
        Optional<Statement> answer = NginxLocations.named(target, scope)
                .map(named -> named.own().child("return"))
                .filter(one -> one.value().matches("30\\d"));
        String url = route.state
                .expand(answer.map(one -> one.argument(1)).orElse(target))
                .replaceFirst("(?<==)" + OWN_URL, "{url}")
                .replaceFirst("^(https?|\\{request\\.scheme})://\\{request\\.\\w+}/", "/");
        if (!url.matches("(/|https?://).*") || url.replace("{url}", "").contains("{")) {
            return "";
        }
        answer.ifPresent(Statement::taken);
        page.differs("clients get a redirect with 302, and the URL of their request in it is escaped");
        return url;
    }

    static void limitBody(NginxRoute route, Statement handler) {
        Optional<Statement> line = Stream.concat(route.state.entered.stream(), Stream.of(route.state.scope))
                .flatMap(scope -> scope.first("client_max_body_size").stream())
                .findFirst();
        String size = line.map(Statement::value).orElse("1m");
        if (line.isEmpty() && handler.name.endsWith("_pass")) {
            handler.differs(
                    "request bodies are limited to nginx's default of 1 MiB, as the file has no client_max_body_size for it");
        }
        if (!size.matches("0+\\D?")) {
            route.policy(
                    "request-limits",
                    line.orElse(handler),
                    map("body", size.toUpperCase(Locale.ROOT).replaceFirst("[KMG]$", "$0i") + "B"));
        }
    }

    private void limit(Statement limit) {
        String name = NginxScope.option(limit, "zone");
        Optional<Statement> zone = scope.http().all("limit_req_zone").stream()
                .filter(one -> NginxScope.option(one, "zone").startsWith(name + ":")
                        && !NginxUpstreams.key(one.value()).isEmpty())
                .findFirst();
        if (zone.isEmpty()) {
            limit.impossible("its zone is missing, or has a key other than the address, a header or a parameter");
            return;
        }
        limit.differs("the limit holds over all nodes; excess requests get 429 and are never delayed");
        long burst = Draft.number(NginxScope.option(limit, "burst")) instanceof Long extra ? extra + 1 : 1;
        route.policies.add(route.draft.share(
                "policies",
                name,
                zone.get(),
                map(
                        "rate-limit",
                        map(
                                "key",
                                NginxUpstreams.key(zone.get().value()),
                                "rate",
                                NginxScope.option(zone.get(), "rate").replace("r/", "/"),
                                "burst",
                                burst,
                                "mode",
                                scope.enabled("limit_req_dry_run").isPresent() ? "shadow" : ""))));
    }
}
