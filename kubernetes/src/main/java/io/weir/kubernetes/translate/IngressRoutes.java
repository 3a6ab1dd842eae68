package io.weir.kubernetes.translate;

import static io.weir.kubernetes.translate.Json.mapping;

import io.weir.config.model.Scope;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * A path of an Ingress with all that other Ingresses of its host decide about it, and its translation into routes.
 *
 * @param tls whether the host has TLS
 * @param regex whether all paths of the host are regular expressions
 * @param besidePrefixes whether this regular expression competes with the plain paths of another namespace
 * @param addsSlash whether the path without its trailing slash is redirected to it
 * @param first whether it is the first path of its Ingress at this host
 * @param ofOwner whether its namespace owns the host
 * @param clients the rules of the host for client certificates
 */
record IngressRoutes(
        IngressPath path,
        Optional<IngressPath> canary,
        List<String> sites,
        boolean tls,
        boolean regex,
        boolean besidePrefixes,
        boolean addsSlash,
        boolean first,
        boolean ofOwner,
        Optional<IngressTls.Clients> clients) {
    /** The ranks of one path: its own, and one for each of the four conditions of a canary. */
    private static final int RANKS = 5;

    private static final int MAX_RANK = 1_000_000_000;
    private static final Pattern GROUP =
            Pattern.compile("\\\\.|\\[\\^?]?(?:\\\\.|[^]\\\\])*+]|(\\((?!\\?)|\\(\\?P?<\\w)");

    /** An escape or a class of a regex, or else a character that requests have in percent-encoding. */
    private static final Pattern UNENCODED = Pattern.compile("\\\\.|\\[\\^?]?(?:\\\\.|[^]\\\\])*+]|( |\\P{ASCII})");

    /** @param closesNamespace whether a restricted path is left out, so that the namespace's others must be closed */
    record Result(Fragment fragment, Set<Event> events, boolean closesNamespace) {}

    /** The annotations of an Ingress, and the fragment that its routes and what they need go to. */
    private record Work(Inputs inputs, Annotations annotations, Fragment fragment) {}

    /** Identifies a translation. */
    private record Key(IngressRoutes routes, boolean hostClosed) {}

    IngressRoutes withoutClients() {
        return new IngressRoutes(
                path, canary, sites, tls, regex, besidePrefixes, addsSlash, first, ofOwner, Optional.empty());
    }

    /** @param hostClosed whether an unsupported annotation restricts the whole host */
    Result translate(Inputs inputs, boolean hostClosed) {
        return inputs.derived(new Key(this, hostClosed), () -> {
            Annotations annotations =
                    new Annotations(inputs.find(path.ingress()).orElseThrow());
            Fragment fragment = new Fragment();
            Scope scope = Scopes.of(inputs, path.ingress().namespace());
            if (!isWithin(scope)) {
                annotations.warn(Scopes.REASON, Scopes.pathMessage(scope, path.path()));
                return new Result(fragment, annotations.events(), isRestricted(inputs, annotations));
            }
            Map<String, ObjectNode> routes;
            try {
                routes = routes(new Work(inputs, annotations, fragment), hostClosed);
                check(inputs, fragment, routes);
            } catch (Problem.Failure e) {
                fragment = new Fragment();
                routes = closed(inputs, annotations);
                annotations.warn(
                        "PathClosed",
                        path.host()
                                + path.path()
                                + (routes.isEmpty() ? " is left out: " : " responds with 503: ")
                                + e.getMessage());
            }
            if (besidePrefixes) {
                routes = withPlainStart(routes);
            }
            for (Map.Entry<String, ObjectNode> route : routes.entrySet()) {
                Json.with(route.getValue().withObjectProperty("match"), "sites", sites);
                fragment.add(Item.ROUTES, name(inputs, route.getKey()), path.ingress(), route.getValue());
            }
            return new Result(fragment, annotations.events(), routes.isEmpty() && isRestricted(inputs, annotations));
        });
    }

    private String name(Inputs inputs, String suffix) {
        return inputs.routeNames.ofPath(path, pattern(), rank()) + (suffix.isEmpty() ? "" : "_" + suffix);
    }

    /** A regex that ignores case has no plain start and loses to every prefix, so its routes get copies that have one. */
    private Map<String, ObjectNode> withPlainStart(Map<String, ObjectNode> routes) {
        String start = path.plainSegments();
        JsonNode pattern = pattern();
        Map<String, ObjectNode> all = new LinkedHashMap<>(routes);
        routes.forEach((suffix, route) -> {
            if (!start.equals("/") && route.at("/match/path").equals(pattern)) {
                String rest = path.path().substring(start.length());
                ObjectNode copy = route.deepCopy();
                copy.withObjectProperty("match")
                        .set("path", mapping("regex", "^" + start + "(?i:" + encoded(rest) + ")"));
                all.put(suffix + "plain", copy);
            }
        });
        return all;
    }

    /** A regular expression, and {@code ImplementationSpecific}, can also match within a segment. */
    private boolean isWithin(Scope scope) {
        return regex
                ? Scopes.hasRegex(scope, path.path())
                : scope.hasPath(path.type() == IngressPath.Type.START ? path.path() + "x" : path.path());
    }

    private void check(Inputs inputs, Fragment needs, Map<String, ObjectNode> routes) {
        Fragment trial = new Fragment();
        clients.ifPresent(_ -> trial.requestClientCertificates(path.ingress()));
        trial.addAll(needs);
        routes.forEach((suffix, route) -> trial.add(Item.ROUTES, name(inputs, suffix), path.ingress(), route));
        trial.check(inputs);
    }

    private boolean isRestricted(Inputs inputs, Annotations annotations) {
        return isRestricted(inputs, path.ingress(), annotations);
    }

    static boolean isRestricted(Inputs inputs, ObjectKey ingress, Annotations annotations) {
        return annotations.restrictsAccess()
                || !WeirPolicy.attachedTo(inputs, ingress, "").isEmpty();
    }

    /** If a path of the owner is invalid and restricts access, all paths with its plain start are closed. */
    private Map<String, ObjectNode> closed(Inputs inputs, Annotations annotations) {
        List<JsonNode> attempts = new ArrayList<>(List.of(pattern()));
        if (ofOwner && isRestricted(inputs, annotations)) {
            String start =
                    path.path().replaceFirst("(?s)(.[?*{]|[^\\w/-]).*", "").replaceAll("/+", "/");
            attempts.add(mapping("regex", "(?i)^" + start.substring(0, Math.min(start.length(), 1000))));
        }
        for (JsonNode pattern : attempts) {
            Map<String, ObjectNode> routes =
                    Map.of("closed", route(pattern, rank(), mapping("respond", mapping("status", 503))));
            try {
                check(inputs, new Fragment(), routes);
                return routes;
            } catch (Problem.Failure _) {
                // The event has the first problem.
            }
        }
        return Map.of();
    }

    /** By the suffix of their names. */
    private Map<String, ObjectNode> routes(Work work, boolean hostClosed) {
        Annotations annotations = work.annotations;
        Map<String, ObjectNode> routes = new LinkedHashMap<>();
        if (path.type() == IngressPath.Type.WWW) {
            routes.put("", route(pattern(), rank(), mapping("redirect", mapping("status", 308, "host", path.path()))));
            return routes;
        }
        if (annotations.closesPaths() || hostClosed) {
            throw Problem.unsupported((annotations.closesPaths()
                            ? "an annotation of this Ingress"
                            : "a rule of this namespace for the host")
                    + " may restrict access and is not supported");
        }
        IngressPolicies policies = new IngressPolicies(work.inputs, path, annotations, clients, work.fragment);
        Optional<ObjectNode> redirect = redirect(annotations);
        ObjectNode guards = mapping("policies", policies.names(tls, false, Optional.empty()));
        if (redirect.isPresent()) {
            routes.put("", route(pattern(), rank(), guards.deepCopy().set("redirect", redirect.get())));
        } else {

            Optional<ObjectNode> rewrite = annotations
                    .text("rewrite-target")
                    .filter(target -> !target.equals(path.path()))
                    .map(this::rewrite);
            Optional<String> prefix = annotations.text("x-forwarded-prefix").filter(_ -> rewrite.isPresent());
            ObjectNode forward = mapping(
                    "policies", policies.names(tls, true, rewrite),
                    "host", annotations.text("upstream-vhost").map(host -> plain("upstream-vhost", host)),
                    "request-headers",
                            prefix.map(text ->
                                    mapping("set", mapping("X-Forwarded-Prefix", plain("x-forwarded-prefix", text)))),
                    "redirects", "keep");
            String main = new IngressUpstream(work.inputs, annotations, work.fragment).http(path, annotations);
            routes.put("", route(pattern(), rank(), forward.deepCopy().put("to", main)));
            canary.ifPresent(other -> addCanary(work, other, forward, main, routes));
        }
        if (!regex && path.type() == IngressPath.Type.START && !path.path().matches("[\\w/.~-]*|.*/")) {
            // Weir ranks a regex by its plain start, which ends before other characters.
            Map.copyOf(routes).entrySet().stream()
                    .sorted(Map.Entry.comparingByKey())
                    .forEach(route -> {
                        ObjectNode copy = route.getValue().deepCopy();
                        copy.withObjectProperty("match").set("path", Literals.below(Literals.prefix(path.path())));
                        routes.put(route.getKey() + "below", copy);
                    });
        }
        if (addsSlash) {
            ObjectNode slash = mapping("status", 301, "location", "{path}/?{query}");
            routes.put(
                    "slash",
                    route(
                            Literals.exactly(Literals.prefix(path.path())),
                            1,
                            guards.deepCopy().set("redirect", slash)));
        }
        if (!ofOwner && annotations.text("app-root").isPresent()) {
            annotations.warn("UnsupportedAnnotation", "app-root has no effect: another namespace owns " + path.host());
        }
        annotations
                .value(
                        "app-root",
                        root -> Optional.of(root).filter(one -> one.matches("/[^/$][^$]*")),
                        "a path other than /")
                .filter(_ -> first && ofOwner)
                .ifPresent(root -> routes.put(
                        "root",
                        route(
                                Json.node("/"),
                                MAX_RANK,
                                guards.deepCopy()
                                        .set(
                                                "redirect",
                                                mapping("status", 302, "location", location("app-root", root))))));
        return routes;
    }

    private ObjectNode route(JsonNode pattern, int rank, ObjectNode fields) {
        String host = path.host();
        // The site has the host. Its wildcard also covers several labels, and that of an Ingress only one.
        Optional<Object> hosts = host.equals(Hosts.ANY)
                ? Optional.empty()
                : Optional.of(
                        host.startsWith("*.")
                                ? mapping("regex", "^[^.]+" + Literals.regex(host.substring(1)) + "$")
                                : List.of(host));
        return mapping("match", mapping("hosts", hosts, "path", pattern), "rank", rank)
                .setAll(fields);
    }

    /** The longest path wins, as in nginx. */
    private int rank() {
        return path.type() == IngressPath.Type.DEFAULT
                ? 1
                : 1 + RANKS * path.path().length();
    }

    private JsonNode pattern() {
        String text = path.path();
        if (path.type() == IngressPath.Type.DEFAULT || path.type() == IngressPath.Type.WWW) {
            return Literals.below("");
        } else if (regex) {
            return mapping("regex", "(?i)^" + encoded(text));
        } else if (path.type() == IngressPath.Type.EXACT) {
            return Literals.exactly(Literals.path(text));
        }
        // A prefix also matches the path without its slash, which another rule has unless it is redirected.
        boolean needsSlash = !addsSlash && text.matches("/[\\w/.~-]+/");
        return path.type() == IngressPath.Type.PREFIX || (text.endsWith("/") && !needsSlash)
                ? Literals.below(Literals.prefix(text))
                : mapping("regex", "^" + Literals.regex(Literals.path(text)));
    }

    /** nginx matches the decoded path, and Weir the encoded one. */
    private static String encoded(String regex) {
        return UNENCODED
                .matcher(regex)
                .replaceAll(token -> token.group(1) == null ? "$0" : "(?:" + Literals.path(token.group(1)) + ")");
    }

    private Optional<ObjectNode> redirect(Annotations annotations) {
        for (String kind : List.of("temporal-redirect", "permanent-redirect")) {
            if (annotations.text(kind).isPresent()) {
                int status = annotations
                        .number(kind + "-code")
                        .filter(Set.of(301, 302, 303, 307, 308)::contains)
                        .orElse(kind.startsWith("t") ? 302 : 301);
                return Optional.of(mapping(
                        "status",
                        status,
                        "location",
                        location(kind, annotations.text(kind).get())));
            }
        }
        return annotations
                .text("rewrite-target")
                .filter(target -> target.matches("https?://.*"))
                .map(target -> mapping("status", 302, "location", withQuery(location("rewrite-target", target))));
    }

    /** As in nginx, the client's query is appended unless the URL ends with a question mark. */
    private static String withQuery(String url) {
        if (url.contains("{query}")) {
            return url;
        }
        return url.endsWith("?")
                ? url.substring(0, url.length() - 1)
                : url + (url.contains("?") ? "&" : "?") + "{query}";
    }

    private String location(String annotation, String text) {
        return plain(annotation, groups(Literals.url(text)).replace("$request_uri", "{path}?{query}"));
    }

    /** Replaces {@code $1} to {@code $9}. In nginx, a group that the path lacks is empty. */
    private String groups(String text) {
        long count = regex && path.type() != IngressPath.Type.DEFAULT
                ? GROUP.matcher(path.path())
                        .results()
                        .filter(token -> token.group(1) != null)
                        .count()
                : 0;
        return Pattern.compile("\\$([1-9])")
                .matcher(text)
                .replaceAll(group -> Integer.parseInt(group.group(1)) <= count ? "{match." + group.group(1) + "}" : "");
    }

    private static String plain(String annotation, String text) {
        if (text.contains("$")) {
            throw Annotations.invalid(annotation, "a value without this variable of nginx");
        }
        return text;
    }

    /** The fields of a {@code rewrite} policy. As in nginx, the client's query is kept. */
    private ObjectNode rewrite(String target) {
        String[] pieces = target.split("\\?", 2);
        Map<String, String> query = new LinkedHashMap<>();
        for (String pair : pieces.length == 1 || pieces[1].isEmpty() ? new String[0] : pieces[1].split("&", -1)) {
            String[] parameter = pair.split("=", 2);
            if (parameter.length < 2 || pair.contains("%")) {
                throw Annotations.invalid("rewrite-target", "NAME=VALUE without escapes in the query");
            }
            query.put(
                    parameter[0],
                    plain(
                            "rewrite-target",
                            groups(parameter[1].replace("{", "{{").replace("}", "}}"))));
        }
        String template = plain("rewrite-target", groups(Literals.template(Literals.path(pieces[0]))));
        return mapping(
                "request",
                mapping(
                        "path",
                        template.startsWith("/") ? template : "/" + template,
                        "query",
                        Json.unlessEmpty(mapping("add", query))));
    }

    /** The canary has the annotations of the main Ingress, except for balancing. Its mistakes leave that one alone. */
    private void addCanary(
            Work work, IngressPath other, ObjectNode forward, String main, Map<String, ObjectNode> routes) {
        Annotations own = new Annotations(work.inputs.find(other.ingress()).orElseThrow());
        try {
            if (own.closesPaths()
                    || !work.annotations.guardsInclude(own)
                    || !WeirPolicy.attachedTo(work.inputs, other.ingress(), "").stream()
                            .allMatch(WeirPolicy.attachedTo(work.inputs, path.ingress(), "")::contains)) {
                throw Problem.unsupported(
                        "it restricts access differently from the main Ingress, whose rules apply to both");
            }
            Fragment needs = new Fragment();
            needs.addAll(work.fragment);
            String upstream = new IngressUpstream(work.inputs, work.annotations, needs).http(other, own);
            Map<String, ObjectNode> added = new LinkedHashMap<>();
            int total = Math.max(1, own.number("canary-weight-total").orElse(100));
            int weight = Math.min(total, own.number("canary-weight").orElse(0));
            if (weight > 0 && !upstream.equals(main)) {
                List<ObjectNode> split = List.of(
                        mapping("upstream", main, "weight", total - weight),
                        mapping("upstream", upstream, "weight", weight));
                added.put("", route(pattern(), rank(), Json.with(forward.deepCopy(), "to", split)));
            }
            Optional<JsonNode> value = own.text("canary-by-header-value")
                    .map(Json::node)
                    .or(() -> own.text("canary-by-header-pattern").map(pattern -> mapping("regex", pattern)));
            for (String kind : List.of("cookie", "header")) {
                Optional<String> name = own.text("canary-by-" + kind);
                boolean custom = kind.equals("header") && value.isPresent();
                for (String side :
                        name.isEmpty() ? List.<String>of() : custom ? List.of("always") : List.of("never", "always")) {
                    ObjectNode route = route(
                            pattern(),
                            rank() + (kind.equals("header") ? 3 : 1) + (side.equals("always") ? 1 : 0),
                            forward.deepCopy().put("to", side.equals("always") ? upstream : main));
                    route.withObjectProperty("match").set(kind + "s", mapping(name.get(), custom ? value.get() : side));
                    added.put(kind + "-" + side, route);
                }
            }
            check(work.inputs, needs, added);
            work.fragment.addAll(needs);
            routes.putAll(added);
        } catch (Problem.Failure e) {
            own.warn(
                    "CanaryIgnored",
                    "the canary of " + path.host() + path.path() + " gets no requests: " + e.getMessage());
        }
        work.annotations.events().addAll(own.events());
    }
}
