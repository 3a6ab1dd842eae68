package io.weir.importers;

import static io.weir.importers.Draft.map;

import io.weir.importers.RouteList.Leaf;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Converts a location that serves files: {@code root}, {@code alias}, {@code index} and {@code try_files}. Single use. */
final class NginxFiles {
    private static final String MOVED = "the files are looked up with another path than the backend gets";

    private final NginxRoute route;
    private final NginxState state;
    private final NginxScope scope;
    private final BiFunction<NginxState, NginxScope, List<Leaf>> jump;
    private final Statement tried;
    private final Map<String, Object> files = map();

    /** For the paths of folders, if their index has its own headers, or is not a file that Weir may send. */
    private final List<Leaf> folders = new ArrayList<>();

    /** @param jump converts a location to which nginx redirects internally */
    NginxFiles(NginxRoute route, BiFunction<NginxState, NginxScope, List<Leaf>> jump) {
        this.route = route;
        this.jump = jump;
        state = route.state;
        scope = state.scope;
        tried = scope.own().child("try_files").taken();
    }

    /** The file that nginx sends for a path that it requests itself, if that has no rules which the caller lacks. */
    static Optional<String> file(String uri, NginxState state) {
        String path = uri.replaceFirst("\\?.*", "");
        if (!path.matches("/[^$]*")) {
            return Optional.empty();
        }
        NginxScope scope = NginxLocations.of(path, state);
        boolean own =
                scope.own().equals(state.scope.location()) || scope.own().name.equals("server");
        if (scope.handler().isPresent()
                || !own && !scope.own().all("return", "rewrite").isEmpty()
                || !NginxAccess.rules(state.scope).containsAll(NginxAccess.rules(scope))) {
            return Optional.empty();
        }
        return scope.first("root", "alias")
                .map(root -> state.expand(root.value())
                        + (root.name.equals("root")
                                ? path
                                : path.substring(
                                        Math.min(path.length(), scope.path().length()))))
                .map(file -> file.replaceAll("/+", "/"))
                .filter(file -> !file.contains("{"));
    }

    List<Leaf> convert() {
        List<Leaf> others = serve();
        return Stream.concat(folders.stream(), others.stream()).toList();
    }

    private List<Leaf> serve() {
        List<String> items = tried.arguments.subList(0, Math.max(0, tried.arguments.size() - 1));
        String last = tried.isPresent() ? tried.argument(items.size()) : "=404";
        Optional<Statement> notFound = NginxResponses.errorPage(scope, "404")
                .filter(page -> page.arguments.stream().anyMatch(word -> word.matches("=(200)?")));
        if (last.equals("=404") && notFound.isPresent()) {
            last = NginxResponses.target(notFound.get().taken());
        }
        Optional<Statement> root = scope.first("root", "alias");
        boolean ownPath = !tried.isPresent() || items.stream().anyMatch(item -> item.startsWith("$uri"));
        Optional<NginxScope> named = NginxLocations.named(last, scope);
        if (named.isPresent() && (root.isEmpty() || !ownPath)) {
            if (root.isPresent()) {
                tried.differs("its files are not looked for");
            }
            return jump.apply(state, named.get()).stream()
                    .map(leaf -> guarded(leaf, leaf.route()))
                    .toList();
        }
        if (root.isEmpty()) {
            if (tried.isPresent() || !scope.all("index").isEmpty()) {
                return List.of(route.blocked(scope.own(), "it has no root, and nginx's default depends on its build"));
            }
            return NginxResponses.error(route.draft, state, 404, scope.own());
        }
        Optional<Statement> links =
                scope.first("disable_symlinks").filter(line -> !line.argument(0).equals("off"));
        if (links.isPresent()) {
            return List.of(route.blocked(links.get(), "Weir follows links that stay within the root"));
        }
        if (!ownPath && !items.isEmpty()) {
            state.path = new PathTemplate(state.expand(items.getFirst()));
        }
        Map<String, String> types = NginxTypes.of(scope);
        if (!useRoot(root.get(), !ownPath, types)) {
            return List.of(route.blocked(root.get(), "it depends on a value that routes do not have"));
        }
        Optional<Statement> obstacle =
                candidates(ownPath ? items : items.stream().skip(1).toList());
        if (obstacle.isPresent()) {
            return List.of(route.blocked(
                    obstacle.get(), "its file belongs to a location with other rules, or has a variable"));
        }
        files.putAll(map(
                "precompressed",
                scope.enabled("gzip_static")
                                .or(() -> scope.enabled("brotli_static"))
                                .isPresent()
                        ? (Object) true
                        : ""));
        files.putAll(map("types", types));
        scope.enabled("autoindex").ifPresent(line -> line.impossible("Weir lists no folders"));
        root.get()
                .differs(
                        "names that begin with a dot and links out of the folder are not served; other methods than GET and HEAD get 405 or go to the fallback's backend");
        route.fields.put("files", files);
        if (!files.containsKey("fallback") && named.isEmpty() && !fallback(last)) {
            files.put("fallback", 501);
            (tried.isPresent() ? tried : scope.own())
                    .impossible(
                            "its fallback is not a file below the same root, a status or a named location; paths without a file get 501 until you replace it");
        }
        if (named.isEmpty()) {
            NginxAccess.limitBody(route, root.get());
        }
        NginxResponses.add(route);
        return named.isEmpty() || files.containsKey("fallback")
                ? List.of(route.leaf(scope.location()))
                : jump.apply(state, named.get()).stream().map(this::before).toList();
    }

    /** A group in the root becomes part of the path. */
    private boolean useRoot(Statement root, boolean fixed, Map<String, String> types) {
        String folder = state.expand(root.value());
        boolean alias = root.name.equals("alias");
        boolean inherited = alias && !scope.location().all("alias").contains(root);
        boolean whole = alias
                && !inherited
                && (NginxScope.isRegex(scope.location())
                        || scope.location().value().startsWith("=") && !folder.endsWith("/")
                        || folder.matches(".*/[^/]+\\.\\w+")
                                && scope.path().matches(".*\\.\\w+")
                                && !mayNameFile(folder));
        if (whole) {
            int cut = folder.lastIndexOf('/', folder.contains("{") ? folder.indexOf('{') : folder.length());
            files.put("root", folder.substring(0, Math.max(cut, 0)));
            if (!NginxScope.isRegex(scope.location()) && !folder.contains("{")) {
                NginxTypes.alias(scope.path(), folder, types);
            }
            return cut > 0 && route.usePath(new PathTemplate(folder.substring(cut)));
        }
        if (alias && !inherited && mayNameFile(folder)) {
            int cut = folder.lastIndexOf('/');
            files.put("root", folder.substring(0, cut));
            if (folder.matches(".*\\.\\w+")) {
                NginxTypes.alias(scope.path(), folder, types);
            }
            return route.replacePrefix(folder.substring(cut), root);
        }
        files.put("root", folder.replaceFirst("(?<=.)/$", ""));
        if (folder.contains("{") || inherited) {
            return !folder.contains("{") && inheritedAlias(root);
        }
        return alias && (!fixed || state.path.text().startsWith(scope.path()))
                ? route.replacePrefix("/", root)
                : route.usePath(state.path);
    }

    /** Such an alias is served from the folder above it, which is right for a file and for a folder. */
    private boolean mayNameFile(String alias) {
        return !tried.isPresent()
                && !scope.path().endsWith("/")
                && alias.matches("[^{]+/[^/.{][^/{]*")
                && !Files.isDirectory(Path.of(alias));
    }

    /** A nested location strips the prefix of the one that has the alias. */
    private boolean inheritedAlias(Statement alias) {
        NginxScope owner = scope;
        while (!owner.own().children.contains(alias)) {
            owner = new NginxScope(owner.levels().subList(1, owner.levels().size()));
        }
        state.scope = owner;
        boolean possible = !NginxScope.isRegex(owner.own()) && route.replacePrefix("/", alias);
        state.scope = scope;
        return possible;
    }

    /** Takes what is tried beside the path itself. Returns the directive that cannot be converted, if any. */
    private Optional<Statement> candidates(List<String> items) {
        List<String> index = new ArrayList<>();
        List<String> suffixes = new ArrayList<>();
        boolean oneFile = state.path
                .constant(state.requests)
                .filter(path -> !path.endsWith("/"))
                .isPresent();
        if (oneFile && (!tried.isPresent() || items.contains("$uri/"))) {
            index.add("index.html"); // the default, which only redirects a folder
        } else if (!tried.isPresent() || items.contains("$uri/")) {
            List<Statement> lines = scope.all("index");
            index.addAll(
                    lines.isEmpty()
                            ? List.of("index.html")
                            : lines.stream()
                                    .flatMap(line -> line.taken().arguments.stream())
                                    .toList());
            // nginx redirects internally to an index, so index.php must not be sent as a file.
            String folder =
                    NginxScope.isRegex(scope.location()) ? "/" : scope.path().replaceFirst("/?$", "/");
            String start = state.path.isUnchanged()
                    ? folder
                    : state.path.text().replaceFirst("\\{.*", "").replaceFirst("[^/]*$", "");
            List<String> elsewhere = index.stream()
                    .filter(name -> !isStatic(start + name)
                            || beginnings(scope.server().own())
                                    .anyMatch(inner -> NginxLocations.of(inner, state)
                                                    .own()
                                                    .equals(scope.location())
                                            && !isStatic(inner + name)))
                    .toList();
            if (!elsewhere.isEmpty() && elsewhere.getFirst().equals(index.getFirst())) {
                Statement origin = lines.isEmpty() ? scope.own() : lines.getFirst();
                Requests.Split split = state.requests.split(state.path.passes(
                        RequestTest.of(RequestTest.PATH, RequestTest.Kind.REGEX, "/$"), state.requests));
                if (!split.isExact() || split.rest().isEmpty()) {
                    return Optional.of(origin);
                }
                split.matched()
                        .forEach(some -> folders.add(Leaf.blocked(
                                some,
                                origin,
                                "the index of folders belongs to a location with other rules, or has a variable")));
            }
            index.removeAll(elsewhere);
            for (String name : index) {
                followIndex(name, start, elsewhere.isEmpty() && name.equals(index.getFirst()));
            }
            files.put("forbid-folders", true);
        }
        boolean afterPath = !tried.isPresent() || !tried.arguments.toString().contains("$uri");
        for (String item : items) {
            if (item.matches("\\$uri/[\\w.-]+")) {
                index.add(item.substring("$uri/".length()));
                tried.differs("a folder's path without the slash is redirected");
            } else if (item.matches("\\$uri(\\.\\w+)+")) {
                suffixes.add(item.substring("$uri".length()));
            } else if (item.matches("/?[\\w./-]+") && afterPath) {
                files.putIfAbsent("fallback", below(item));
            } else if (item.matches("/?[\\w./-]+")) {
                tried.differs(item + " is not looked for");
            } else if (!item.matches("\\$uri/?")) {
                return Optional.of(tried);
            }
            afterPath |= item.startsWith("$uri");
        }
        if (!index.equals(List.of("index.html"))) {
            files.put("index", index.stream().distinct().toList());
        }
        files.putAll(map("suffixes", suffixes));
        return Optional.empty();
    }

    /**
     * nginx redirects internally to an index, which then has the root and the headers of its own location.
     *
     * @param isFirst whether nginx tries no other index before it
     */
    private void followIndex(String name, String start, boolean isFirst) {
        List<String> served = !state.path.isUnchanged()
                ? List.of(start)
                : Stream.concat(Stream.of(start), beginnings(scope.server().own()))
                        .distinct()
                        .filter(folder -> NginxLocations.of(folder, state).own().equals(scope.location()))
                        .toList();
        for (String folder : served) {
            NginxScope other = NginxLocations.of(folder + name, state);
            boolean sameRoot = roots(other).equals(roots(scope));
            if (sameRoot && NginxResponses.headers(other).equals(NginxResponses.headers(scope))) {
                continue;
            }
            if (isFirst && other.own().value().startsWith("=") && state.path.isUnchanged()) {
                state.requests
                        .with(RequestTest.of(RequestTest.PATH, RequestTest.Kind.ONE_OF, folder))
                        .ifPresent(some -> {
                            NginxResponses.headers(other)
                                    .forEach(line -> line.differs(
                                            "for the path of the folder, it is added whatever the status"));
                            NginxState next = state.copy(some);
                            next.path = new PathTemplate(folder + name);
                            jump.apply(next, other).forEach(leaf -> folders.add(guarded(leaf, leaf.route())));
                        });
                continue;
            }
            reportHeaders(other, "the index of a folder");
            if (!sameRoot) {
                other.own()
                        .impossible("the index of " + folder + " is taken from the root of that folder, not from here");
            }
        }
    }

    private static List<String> roots(NginxScope location) {
        return location.all("root", "alias").stream()
                .map(line -> line.name + " " + line.value())
                .toList();
    }

    private static boolean isAboutCaching(Statement line) {
        return line.name.equals("expires") || line.value().matches("(?i)Cache-Control|Pragma|Expires");
    }

    /** A route sends all its files with the same headers. */
    private void reportHeaders(NginxScope other, String file) {
        for (Statement line : NginxResponses.headers(other)) {
            if (NginxResponses.headers(scope).stream().anyMatch(own -> own.arguments.equals(line.arguments))) {
                continue;
            }
            if (isAboutCaching(line)) {
                line.differs("it does not apply to " + file);
            } else {
                line.impossible(file + " is sent without this header, unless the location that names it adds it too");
            }
        }
        NginxResponses.headers(scope).stream()
                .filter(own ->
                        NginxResponses.headers(other).stream().noneMatch(line -> own.arguments.equals(line.arguments)))
                .forEach(own -> own.differs("it also applies to " + file));
    }

    private String below(String item) {
        boolean stripped = !scope.all("alias").isEmpty() && item.startsWith(scope.path());
        return ("/" + item.substring(stripped ? scope.path().length() : 0)).replaceAll("/+", "/");
    }

    /** The folders in which locations begin. */
    private static Stream<String> beginnings(Statement block) {
        return block.all("location").stream()
                .flatMap(location -> Stream.concat(beginnings(location), Stream.of(NginxScope.path(location))))
                .map(path -> path.replaceFirst("^\\^", "")
                        .replaceFirst("[^\\w/~-].*", "")
                        .replaceFirst("[^/]*$", ""))
                .filter(path -> path.length() > 1)
                .distinct();
    }

    private static boolean redirects(Statement block) {
        return block.name.matches("location|if")
                && (!block.all("return", "rewrite").isEmpty()
                        || block.all("if").stream().anyMatch(NginxFiles::redirects));
    }

    private boolean isStatic(String path) {
        NginxScope other = NginxLocations.of(path, state);
        boolean selects = NginxScope.isRegex(other.own())
                || !state.path.isUnchanged()
                || scope.location().value().startsWith("=")
                || other.path().length() > scope.path().length() && !NginxScope.isRegex(scope.location());
        return !path.contains("$")
                && (!selects
                        || other.handler().isEmpty()
                                && (other.own().equals(scope.location()) || !redirects(other.own()))
                                && NginxAccess.rules(scope).containsAll(NginxAccess.rules(other)));
    }

    private boolean fallback(String last) {
        if (last.matches("=[45]\\d\\d")) {
            files.putAll(map("fallback", last.equals("=404") ? "" : Draft.number(last.substring(1))));
            return true;
        }
        String root = files.get("root") + "/";
        Optional<String> file = file(last.replaceFirst("\\$is_args.*", ""), state)
                .map(name -> name.endsWith("/")
                        ? name + scope.first("index").map(Statement::value).orElse("index.html")
                        : name)
                .filter(name -> name.startsWith(root));
        file.ifPresent(name -> {
            files.put("fallback", name.substring(root.length() - 1));
            (tried.isPresent() ? tried : scope.own()).differs("the fallback of try_files has Cache-Control: no-cache");
            reportHeaders(
                    NginxLocations.of(last.replaceFirst("(\\$is_args|\\?).*", ""), state), "the fallback of try_files");
        });
        return file.isPresent();
    }

    /** The route that tries the files, and otherwise does what a named location does. */
    private Leaf before(Leaf named) {
        Map<String, Object> both = new LinkedHashMap<>(named.route());
        Map<String, Object> own = new LinkedHashMap<>(files);
        if (Draft.isBlocked(both)) {
            return named;
        }
        String path =
                route.rewrite.get("request") instanceof Map<?, ?> request ? String.valueOf(request.get("path")) : "";
        if (!Objects.equals(both.get("path-rewrite"), route.fields.get("path-rewrite"))
                || !(both.containsKey("to") ? rewrittenPath(named) : "").equals(path)) {
            return Leaf.blocked(named.requests(), tried, MOVED);
        }
        if (both.containsKey("to")) {
            own.put("fallback", Objects.requireNonNull(both.remove("to")));
        } else if (both.remove("respond") instanceof Map<?, ?> answer
                && answer.get("status") instanceof Number status
                && status.intValue() >= 400) {
            own.put("fallback", status);
        } else if (both.remove("files") instanceof Map<?, ?> other
                && Objects.equals(other.get("root"), files.get("root"))
                && movesPath(named)) {
            return fileOf(named, own);
        } else {
            return Leaf.blocked(named.requests(), tried, "its named location must forward, or return an error");
        }
        both.put("files", own);
        Object added = route.fields.get("response-headers");
        if (added != null) {
            both.putIfAbsent("response-headers", added);
        }
        if (!Objects.equals(added, named.route().get("response-headers"))
                || !addingHeaders(route.policies).equals(addingHeaders(policies(named)))) {
            tried.differs("files and responses of the backend get the same added headers");
        }
        return guarded(named, both);
    }

    private static List<String> addingHeaders(List<String> policies) {
        return policies.stream().filter(name -> name.startsWith("add-headers")).toList();
    }

    /** For a named location that rewrites every path to one file. */
    private Leaf fileOf(Leaf named, Map<String, Object> own) {
        String path = rewrittenPath(named);
        if (path.contains("{")) {
            return Leaf.blocked(named.requests(), tried, MOVED);
        }
        own.put(
                "fallback",
                path.endsWith("/")
                        ? path + scope.first("index").map(Statement::value).orElse("index.html")
                        : path);
        Map<String, Object> both = new LinkedHashMap<>(route.fields);
        both.put("files", own);
        both.put(
                "policies",
                policies(named).stream()
                        .filter(name -> !name.startsWith("rewrite"))
                        .toList());
        return guarded(named, both);
    }

    private boolean movesPath(Leaf named) {
        return !rewrittenPath(named).isEmpty();
    }

    private String rewrittenPath(Leaf named) {
        return policies(named).stream()
                .map(name -> route.draft.find("policies", name).get("rewrite") instanceof Map<?, ?> rewrite
                                && rewrite.get("request") instanceof Map<?, ?> request
                                && request.get("path") instanceof String path
                        ? path
                        : "")
                .collect(Collectors.joining());
    }

    private static List<String> policies(Leaf leaf) {
        return leaf.route().get("policies") instanceof List<?> names
                ? names.stream().map(String::valueOf).toList()
                : List.of();
    }

    /** Adds the policies of this location. Of those that only shape responses, the named location's win. */
    private Leaf guarded(Leaf named, Map<String, Object> fields) {
        if (Draft.isBlocked(fields)) {
            return named;
        }
        List<String> others = policies(new Leaf(named.requests(), fields, named.origin()));
        Map<String, Object> all = map(
                "policies",
                Stream.concat(
                                route.policies.stream()
                                        .filter(name -> others.stream()
                                                .noneMatch(other -> Stream.of("errors", "add-headers")
                                                        .anyMatch(kind ->
                                                                other.startsWith(kind) && name.startsWith(kind)))),
                                others.stream())
                        .distinct()
                        .toList());
        fields.forEach((field, value) -> all.putAll(field.equals("policies") ? Map.of() : Map.of(field, value)));
        return new Leaf(named.requests(), all, named.origin());
    }
}
