package io.weir.importers;

import static io.weir.importers.Draft.map;

import io.weir.importers.RouteList.Leaf;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Follows requests through nginx's phases: the rewrites of the server, the location, its rewrites, access and content. */
final class NginxPhases {
    /** Directives that decide who gets what, and have no equivalent. */
    private static final Pattern DECIDES = Pattern.compile(
            "include|auth_(jwt|ldap|pam|gss|digest)|secure_link\\w*|ModSecurityEnabled|js_access|passenger_enabled|(access|rewrite)_by_lua\\w*");

    private static final int MAX_REDIRECTS = 4;

    private final Draft draft;
    private final NginxFirewall firewall;
    private final NginxAccel accel;

    NginxPhases(Draft draft, NginxFirewall firewall, NginxScope server) {
        this.accel = new NginxAccel(server);
        this.firewall = firewall;
        this.draft = draft;
    }

    List<Leaf> server(NginxState state) {
        return server(state, steps(state.scope.own()));
    }

    /** The internal routes, for the redirects of the backends that {@link #server} has found. */
    List<Leaf> handedOver(NginxState client) {
        if (!accel.isFollowed()) {
            return List.of();
        }
        List<Statement> steps = steps(client.scope.own()).stream()
                .filter(step -> !NginxAccel.responds(step))
                .toList();
        return accel.internalRoutes(server(NginxAccel.afterRedirect(client), steps), client.requests);
    }

    private List<Leaf> server(NginxState state, List<Statement> steps) {
        return run(state, steps, this::locate, stopped -> {
            NginxState next = stopped.copy(stopped.requests);
            next.pathIsFinal = stopped.rewritten;
            return locate(next);
        });
    }

    private static List<Statement> steps(Statement block) {
        return block.all("set", "if", "return", "rewrite", "break");
    }

    private List<Leaf> locate(NginxState state) {
        return new NginxLocations(next -> enterFirst(next, this::location), next -> enterFirst(next, this::addSlash))
                .select(state);
    }

    /** The first location after the redirect of a backend must be one for such redirects. */
    private List<Leaf> enterFirst(NginxState state, Function<NginxState, List<Leaf>> location) {
        if (!state.isHandedOver || state.isInTarget) {
            return location.apply(state);
        }
        NginxState inside = state.copy(state.requests);
        inside.isInTarget = true;
        return accel.isTarget(state.scope) ? location.apply(inside) : List.of(accel.notFollowed(state));
    }

    private List<Leaf> addSlash(NginxState before) {
        Statement block = before.scope.own();
        if (before.redirects == 0 && !before.scope.all("internal").isEmpty()) {
            return NginxResponses.error(draft, before, 404, block);
        }
        return NginxConditions.bind(before, NginxResponses.texts(before.scope), state -> {
            NginxRoute route = new NginxRoute(draft, state);
            route.fields.put("redirect", map("status", 301, "location", state.scope.path() + "?{query}"));
            NginxResponses.addHeaders(route);
            return List.of(route.leaf(block));
        });
    }

    private List<Leaf> location(NginxState entered) {
        NginxState state = entered.copy(entered.requests);
        state.rewritten = false;
        if (state.firewall.isEmpty()) {
            state.firewall = NginxFirewall.rules(state.scope);
        }
        Statement block = state.scope.own();
        if (state.redirects > MAX_REDIRECTS) {
            return List.of(Leaf.blocked(state.requests, block, "it redirects internally too often"));
        }
        if (state.scope.first("internal").isPresent() && state.redirects == 0) {
            return NginxResponses.error(draft, state, 404, block);
        }
        Statement except = block.child("limit_except");
        List<String> methods = except.arguments.stream()
                .map(method -> method.toUpperCase(Locale.ROOT))
                .flatMap(method -> method.equals("GET") ? Stream.of("GET", "HEAD") : Stream.of(method))
                .toList();
        // For other methods, the block limit_except takes the place of the location, without its rewrites.
        return state.requests
                .split(
                        methods.isEmpty()
                                ? Condition.ALWAYS
                                : Condition.of(RequestTest.oneOf(RequestTest.METHODS, methods)))
                .map(
                        listed -> run(
                                state.copy(listed),
                                block.name.equals("server") ? List.of() : steps(block),
                                next -> next.rewritten ? locate(next) : access(next),
                                this::access),
                        others -> access(state.copy(others).in(state.scope.inner(except.taken()))));
    }

    /**
     * @param end goes on after the last step, and after {@code last}
     * @param stay goes on after {@code break}
     */
    private List<Leaf> run(
            NginxState state,
            List<Statement> steps,
            Function<NginxState, List<Leaf>> end,
            Function<NginxState, List<Leaf>> stay) {
        if (steps.isEmpty()) {
            return end.apply(state);
        }
        Statement step = steps.getFirst().taken();
        List<Statement> later = steps.subList(1, steps.size());
        Function<NginxState, List<Leaf>> next = changed -> run(changed, later, end, stay);
        if (step.name.equals("set")) {
            if (step.value().matches("\\$(args|limit_rate)")) {
                step.impossible("this variable has no effect in Weir");
            }
            return NginxConditions.assign(state, step.value().replace("$", ""), step.argument(1), next);
        }
        return NginxConditions.bind(state, step.arguments, known -> switch (step.name) {
            case "break" -> stay.apply(known);
            case "return" -> respond(known, step);
            case "if" ->
                branch(
                        known,
                        step,
                        NginxConditions.ofIf(step, known),
                        steps(step).stream().noneMatch(one -> one.name.equals("return")),
                        inside -> run(
                                enter(inside, step),
                                Stream.concat(steps(step).stream(), later.stream())
                                        .toList(),
                                end,
                                stay),
                        next);
            default ->
                branch(
                        known,
                        step,
                        NginxConditions.compare(known.path.text(), "~", step.value(), known),
                        step.arguments.size() < 3,
                        matched -> rewrite(
                                matched,
                                step,
                                step.argument(2).equals("break")
                                        ? stay
                                        : step.argument(2).equals("last") ? end : next),
                        next);
        });
    }

    /** Of the blocks {@code if} in a location, the last one that holds configures the request. */
    private static NginxState enter(NginxState state, Statement test) {
        List<Statement> levels = state.scope.levels();
        return state.in(
                new NginxScope(levels.subList(levels.indexOf(state.scope.location()), levels.size())).inner(test));
    }

    /** @param multiplies whether both sides go on with the later steps */
    private static List<Leaf> branch(
            NginxState before,
            Statement step,
            NginxConditions.Test test,
            boolean multiplies,
            Function<NginxState, List<Leaf>> yes,
            Function<NginxState, List<Leaf>> no) {
        NginxState state = before.copy(before.requests);
        Requests.Split split = state.requests.split(test.condition());
        state.branches *=
                multiplies && split.rest().isPresent() ? split.matched().size() + 1 : 1;
        if (!split.isExact()
                && step.name.equals("if")
                && step.children.stream().allMatch(one -> one.name.matches("add_header|expires|access_log"))) {
            step.takenWhole().impossible("routes cannot test its condition; the block is left out");
            return no.apply(before);
        }
        if (state.branches > NginxConditions.MAX_BRANCHES) {
            return List.of(Leaf.blocked(state.requests, step, "the rules before it have too many combinations"));
        }
        return split.map(
                matched -> matched.exact()
                        ? yes.apply(test.enter(state, matched))
                        : List.of(Leaf.blocked(matched, step.takenWhole(), "routes cannot test its condition")),
                others -> no.apply(state.copy(others)));
    }

    static boolean redirectsClient(Statement rewrite) {
        return rewrite.argument(2).matches("permanent|redirect")
                || rewrite.argument(1).matches("(https?://|\\$scheme).*");
    }

    private List<Leaf> rewrite(NginxState state, Statement rewrite, Function<NginxState, List<Leaf>> then) {
        String text = rewrite.argument(1);
        boolean keepsQuery = !text.endsWith("?");
        String target = state.expand(text.replaceFirst("\\?$", ""));
        if (redirectsClient(rewrite)) {
            boolean appends = keepsQuery && !target.matches(".*\\{request\\.(uri|query)}.*");
            return List.of(redirect(
                    state,
                    rewrite,
                    rewrite.argument(2).equals("permanent") ? 301 : 302,
                    target + (!appends ? "" : target.contains("?") ? "&{query}" : "?{query}")));
        }
        String[] parts = target.split("\\?", 2);
        if (!NginxState.isKnown(target) || parts[0].contains("{request.uri}") && !parts[0].equals("{request.uri}")) {
            return List.of(Leaf.blocked(state.requests, rewrite, "it has a variable without an equivalent"));
        }
        if (!keepsQuery || parts.length > 1) {
            rewrite.differs("the client's query is forwarded, and new parameters come after it");
        }
        state.path = parts[0].equals("{request.uri}") ? PathTemplate.UNCHANGED : new PathTemplate(parts[0]);
        state.query += parts.length > 1 ? "&" + parts[1] : "";
        state.rewritten = true;
        state.redirects++;
        return then.apply(state);
    }

    private Leaf redirect(NginxState state, Statement origin, Object status, String location) {
        return NginxState.isKnown(location)
                ? local(state, origin, map("redirect", map("status", status, "location", location)))
                : Leaf.blocked(state.requests, origin, "it has a variable without an equivalent");
    }

    private Leaf local(NginxState state, Statement origin, Map<String, Object> action) {
        NginxRoute route = new NginxRoute(draft, state);
        route.fields.putAll(action);
        NginxResponses.addHeaders(route);
        return firewall.protect(route).orElseGet(() -> route.leaf(origin));
    }

    private List<Leaf> respond(NginxState before, Statement answer) {
        return NginxConditions.bind(before, NginxResponses.texts(before.scope), state -> {
            boolean bare = !answer.value().matches("\\d+");
            String status = bare ? "302" : answer.value();
            String text = state.expand(answer.argument(bare ? 0 : 1));
            Optional<NginxScope> named = NginxResponses.errorPage(state.scope, status)
                    .flatMap(page -> NginxLocations.named(NginxResponses.target(page.taken()), state.scope));
            if (named.isPresent() && text.isEmpty()) {
                return jump(state, named.get());
            }
            if (status.matches("30[12378]")) {
                return List.of(redirect(state, answer, Draft.number(status), text));
            }
            if (status.equals("444")) {
                return List.of(Leaf.responding(
                        state.requests,
                        403,
                        answer.differs("Weir responds with 403 instead of closing the connection")));
            }
            if (text.replace("{{", "").contains("{")) {
                return List.of(Leaf.blocked(state.requests, answer, "the body of respond has no variables"));
            }
            String body = status.equals("204") ? "" : text.replace("{{", "{").replace("}}", "}");
            return List.of(local(
                    state,
                    answer,
                    map(
                            "respond",
                            map(
                                    "status",
                                    Draft.number(status),
                                    "body",
                                    body,
                                    "content-type",
                                    body.isEmpty()
                                            ? ""
                                            : NginxTypes.withCharset(
                                                    state.scope.value("default_type"), state.scope)))));
        });
    }

    private List<Leaf> jump(NginxState state, NginxScope named) {
        NginxState next = state.in(named);
        next.redirects++;
        // After an internal redirect, ModSecurity checks the request again.
        next.firewall = Stream.concat(NginxFirewall.rules(named).stream(), state.firewall.stream())
                .distinct()
                .toList();
        next.entered = state.entered.or(() -> Optional.of(state.scope));
        return location(next);
    }

    private List<Leaf> access(NginxState state) {
        List<Statement> unknown = state.scope.levels().stream()
                .flatMap(level -> level.children.stream())
                .filter(one ->
                        DECIDES.matcher(one.name).matches() && !one.value().equals("off"))
                .toList();
        if (!unknown.isEmpty()) {
            return unknown.stream()
                    .map(one -> Leaf.blocked(state.requests, one.takenWhole(), "it may decide who gets what"))
                    .toList()
                    .subList(0, 1);
        }
        return NginxAccess.divide(
                draft,
                state,
                route -> NginxConditions.bind(
                        route.state, contentTexts(route.state.scope), known -> content(route.copy(known))));
    }

    private static List<String> contentTexts(NginxScope scope) {
        return Stream.concat(
                        Stream.concat(
                                        scope.handler().stream(),
                                        Stream.concat(
                                                Stream.of(
                                                                scope.all("root", "alias"),
                                                                scope.all("proxy_no_cache"),
                                                                scope.all("proxy_cache_bypass"))
                                                        .flatMap(List::stream),
                                                NginxProxy.ownHeaders(scope).stream()))
                                .flatMap(one -> one.arguments.stream()),
                        NginxResponses.texts(scope).stream())
                .toList();
    }

    private List<Leaf> content(NginxRoute route) {
        Optional<Leaf> blocked = firewall.protect(route);
        if (blocked.isPresent()) {
            return List.of(blocked.get());
        }
        Optional<Statement> handler = route.state.scope.handler();
        if (handler.isEmpty()) {
            return new NginxFiles(route, this::jump).convert();
        }
        Statement pass = handler.get();
        if (pass.name.matches("proxy_pass|grpc_pass")) {
            route.state
                    .scope
                    .location()
                    .all("try_files")
                    .forEach(line -> line.impossible("requests are forwarded without a look at the files"));
            accel.allow(route, pass);
            return List.of(NginxProxy.forward(route, pass.taken()));
        }
        if (pass.name.equals("stub_status")) {
            return List.of(Leaf.responding(
                    route.state.requests, 404, pass.differs("it gets 404: metrics are on Weir's admin port")));
        }
        return List.of(Leaf.blocked(
                route.state.requests,
                pass,
                pass.name.matches("(fast|s)cgi_pass|uwsgi_pass")
                        ? "Weir has no FastCGI, SCGI or uwsgi: put an HTTP server in front of the application"
                        : "Weir cannot run it"));
    }
}
