package io.weir.kubernetes.translate;

import static io.weir.kubernetes.translate.IngressPorts.HTTPS_PORT;
import static io.weir.kubernetes.translate.IngressPorts.HTTP_PORT;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/**
 * Serves the Ingresses of Weir's class on ports 80 and 443. Each host is a site of its own, as it is a server of its
 * own in nginx. The namespace of a host's oldest Ingress owns it: other namespaces can add paths, but their settings do
 * not change the owner's.
 */
final class Ingresses {
    /** Identifies a host's translation, by the sockets that are free for it. */
    private record Host(String name, Optional<Addresses.Socket> http, Optional<Addresses.Socket> https) {}

    private record Served(List<Listener> listeners, List<Sockets.Relay> relays, Fragment fragment, Set<Event> events) {}

    /** What a host adds, as it is kept. */
    private record Finished(
            List<Listener> listeners, List<Sockets.Relay> relays, Part.Piece piece, List<Event> events) {}

    private final Inputs inputs;
    private final IngressIndex index;

    Ingresses(Inputs inputs) {
        this.inputs = inputs;
        index = IngressIndex.of(inputs);
    }

    Map<ObjectKey, JsonNode> statuses() {
        return index.statuses();
    }

    /** The oldest Ingress with the host. */
    static Optional<Seniority> ownerOf(Inputs inputs, String host) {
        return inputs.read(() -> IngressIndex.of(inputs).byHost().getOrDefault(host, List.of()).stream()
                .findFirst()
                .map(path -> Seniority.of(inputs, path.ingress())));
    }

    static Optional<Seniority> oldest(Inputs inputs) {
        return inputs.read(
                () -> IngressIndex.of(inputs).hosts().stream().findFirst().flatMap(host -> ownerOf(inputs, host)));
    }

    /** @param listeners has those of the Gateways */
    void addTo(
            RouteAdmission part,
            List<Listener> listeners,
            List<Sockets.Relay> relays,
            Set<Event> events,
            List<Route> routes) {
        events.addAll(index.events());
        if (index.byHost().isEmpty()) {
            return;
        }
        IngressPorts ports = new IngressPorts(inputs, listeners, routes);
        List<String> secured = new ArrayList<>();
        List<Host> plain = new ArrayList<>();
        for (String name : index.hosts()) {
            if (part.isFull()
                    && part.skips(index.byHost().getOrDefault(name, List.of()).stream()
                            .flatMap(path -> inputs.peek(path.ingress()).stream())
                            .toList())) {
                continue;
            }
            Host host = new Host(name, ports.socketFor(name, HTTP_PORT), ports.socketFor(name, HTTPS_PORT));
            Finished served = finished(inputs, host);
            part.add(served.piece);
            listeners.addAll(served.listeners);
            relays.addAll(served.relays);
            events.addAll(served.events);
            if (served.listeners.stream().anyMatch(one -> one.protocol() == Listener.Protocol.HTTPS)) {
                secured.add(name);
            } else if (served.listeners.size() == 1
                    && served.listeners.getFirst().protocol().isHttp()) {
                plain.add(host);
            }
        }
        secured.removeIf(name -> !name.equals(Hosts.ANY) && !name.startsWith("*."));
        for (Host host : plain) {
            // A site without routes, or the wildcard would get the host's HTTPS requests, without its restrictions.
            if (host.https.isPresent()
                    && secured.stream()
                            .anyMatch(name -> !host.name.isEmpty() && host.name.endsWith(name.replace("*", "")))) {
                IngressPath path =
                        Objects.requireNonNull(index.byHost().get(host.name)).getFirst();
                listeners.add(listener(path, Listener.Protocol.HTTPS, host.https.get(), Listener.Tls.NONE));
            }
        }
    }

    private static Finished finished(Inputs inputs, Host host) {
        return inputs.derived(host, () -> {
            Served served = serve(inputs, host);
            return new Finished(
                    List.copyOf(served.listeners),
                    List.copyOf(served.relays),
                    served.fragment.piece(),
                    List.copyOf(served.events));
        });
    }

    private static Served serve(Inputs inputs, Host host) {
        Served served = new Served(new ArrayList<>(), new ArrayList<>(), new Fragment(), new LinkedHashSet<>());
        Map<ObjectKey, Annotations> annotations = new LinkedHashMap<>();
        Function<IngressPath, Annotations> of = path -> annotations.computeIfAbsent(
                path.ingress(), key -> new Annotations(inputs.find(key).orElseThrow()));
        List<IngressPath> paths = new ArrayList<>();
        Map<List<Object>, IngressPath> canaries = new LinkedHashMap<>();
        for (IngressPath path :
                inputs.read(() -> IngressIndex.of(inputs).byHost().getOrDefault(host.name, List.of()))) {
            if (!Hosts.isValid(host.name) || !host.name.matches("[a-z0-9*.-]*")) {
                of.apply(path).warn("InvalidHost", "\"" + host.name + "\" is not a host name");
            } else if (!of.apply(path).flag("canary", false)) {
                paths.add(path);
            } else if (canaries.putIfAbsent(path.place(), path) != null) {
                of.apply(path).warn("CanaryIgnored", "an older Ingress is the canary of " + host.name + path.path());
            }
        }
        if (paths.stream().anyMatch(path -> path.type() != IngressPath.Type.WWW)) {
            paths.removeIf(path -> path.type() == IngressPath.Type.WWW);
        }
        if (!paths.isEmpty()) {
            IngressTls tls = new IngressTls(inputs, host.name, paths, of);
            addRoutes(inputs, listen(inputs, host, paths, of, tls, served), tls, paths, canaries, of, served);
        }
        canaries.values()
                .forEach(path -> of.apply(path)
                        .warn("CanaryIgnored", "no other Ingress of this namespace has " + host.name + path.path()));
        annotations.values().forEach(one -> served.events.addAll(one.events()));
        return served;
    }

    /** Returns the namespaces that ask for TLS, even if their certificate is missing. */
    private static Set<String> listen(
            Inputs inputs,
            Host host,
            List<IngressPath> paths,
            Function<IngressPath, Annotations> of,
            IngressTls terms,
            Served served) {
        IngressPath oldest = paths.getFirst();
        host.http.ifPresent(
                socket -> served.listeners.add(listener(oldest, Listener.Protocol.HTTP, socket, Listener.Tls.NONE)));
        Optional<IngressPath> passthrough = paths.stream()
                .filter(path ->
                        path.ingress().namespace().equals(oldest.ingress().namespace()))
                .filter(path -> of.apply(path).flag("ssl-passthrough", false)
                        && path.path().equals("/")
                        && !host.name.isEmpty())
                .findFirst();
        String owner = oldest.ingress().namespace();
        Set<String> tls = namespaces(paths, path -> terms.isWanted(path));
        passthrough.ifPresent(_ -> tls.add(owner));
        if (passthrough.isPresent() && host.https.isPresent()) {
            Listener listener = listener(oldest, Listener.Protocol.TLS, host.https.get(), Listener.Tls.NONE);
            served.listeners.add(listener);
            boolean restricted = paths.stream()
                    .filter(path -> path.ingress().namespace().equals(owner))
                    .anyMatch(path -> IngressRoutes.isRestricted(inputs, path.ingress(), of.apply(path)));
            try {
                if (restricted) {
                    throw Problem.unsupported("access cannot be restricted with ssl-passthrough");
                }
                String upstream = new IngressUpstream(inputs, of.apply(passthrough.get()), served.fragment)
                        .relay(passthrough.get());
                served.relays.add(new Sockets.Relay(listener.site(), host.name, Json.node(upstream)));
            } catch (Problem.Failure e) {
                of.apply(passthrough.get())
                        .warn("PathClosed", "TLS connections for " + host.name + " are rejected: " + e.getMessage());
            }
        } else if (host.https.isPresent()) {
            terms.settings()
                    .ifPresent(settings -> served.listeners.add(
                            listener(oldest, Listener.Protocol.HTTPS, host.https.get(), settings)));
        }
        if (host.http.isEmpty() || (!tls.isEmpty() && host.https.isEmpty())) {
            paths.forEach(path -> of.apply(path)
                    .warn(
                            "HostUnavailable",
                            "\"" + host.name + "\" is not served on port "
                                    + (host.http.isEmpty() ? HTTP_PORT : HTTPS_PORT)
                                    + ": a Gateway has the host or the port, or a node cannot listen on it"));
        }
        return tls;
    }

    private static Listener listener(
            IngressPath path, Listener.Protocol protocol, Addresses.Socket socket, Listener.Tls tls) {
        int port = protocol == Listener.Protocol.HTTP ? HTTP_PORT : HTTPS_PORT;
        ObjectKey owner = new ObjectKey(Kind.INGRESS, "host", IngressPath.label(path.host()));
        return new Listener(
                path.ingress(),
                owner,
                String.valueOf(port),
                protocol,
                port,
                path.host(),
                List.of(),
                MissingNode.getInstance(),
                tls,
                Optional.of(socket),
                Optional.empty(),
                Optional.empty());
    }

    /** Removes the canaries that it uses. */
    private static void addRoutes(
            Inputs inputs,
            Set<String> tls,
            IngressTls terms,
            List<IngressPath> paths,
            Map<List<Object>, IngressPath> canaries,
            Function<IngressPath, Annotations> of,
            Served served) {
        List<String> sites = served.listeners.stream()
                .filter(one -> one.protocol().isHttp())
                .map(Listener::site)
                .toList();
        String owner = paths.getFirst().ingress().namespace();
        Set<String> regex = namespaces(
                paths,
                path -> path.type() != IngressPath.Type.HOST
                        && (of.apply(path).flag("use-regex", false)
                                || of.apply(path)
                                        .text("rewrite-target")
                                        .filter(target -> !target.equals(path.path()))
                                        .isPresent()));
        boolean besidePrefixes = !regex.contains(owner)
                && keepOrderByPlainStart(
                        paths.stream()
                                .filter(path -> regex.contains(path.ingress().namespace()))
                                .toList(),
                        of);
        Set<String> spelt = paths.stream().map(IngressPath::path).collect(Collectors.toSet());
        Set<List<Object>> seen = new HashSet<>();
        Set<ObjectKey> ingresses = new HashSet<>();
        List<IngressRoutes> routes = new ArrayList<>();
        for (IngressPath path : paths) {
            String namespace = path.ingress().namespace();
            Optional<IngressPath> canary = Optional.ofNullable(canaries.remove(path.place()));
            if (path.type() == IngressPath.Type.HOST) {
                if (!terms.honours(path)) {
                    of.apply(path)
                            .warn(
                                    "InvalidAnnotation",
                                    "another Ingress decides about client certificates for " + path.host());
                }
            } else if (!seen.add(List.of(path.type(), path.path()))) {
                of.apply(path).warn("PathConflict", "an earlier rule has " + path.host() + path.path());
            } else if (!sites.isEmpty()) {
                boolean isRegex = regex.contains(owner) || regex.contains(namespace);
                boolean addsSlash = !isRegex
                        && path.path().matches(".+/")
                        && !spelt.contains(path.path().substring(0, path.path().length() - 1));
                routes.add(new IngressRoutes(
                        path,
                        canary,
                        sites,
                        tls.contains(owner) || tls.contains(namespace),
                        isRegex,
                        isRegex && besidePrefixes,
                        addsSlash,
                        ingresses.add(path.ingress()),
                        namespace.equals(owner)
                                && Scopes.of(inputs, namespace).paths().isEmpty(),
                        terms.clients()));
            }
        }
        Set<String> closed = namespaces(paths, path -> of.apply(path).closesHost() || !terms.honours(path));
        closed.addAll(inputs.read(() ->
                IngressIndex.of(inputs).closed().getOrDefault(paths.getFirst().host(), Set.of())));
        if (terms.clients().isPresent()
                && served.listeners.stream().noneMatch(one -> one.tls().ofSite().isPresent())) {
            closed.add(owner);
            routes.replaceAll(IngressRoutes::withoutClients);
        }
        List<IngressRoutes.Result> open = new ArrayList<>();
        for (IngressRoutes one : routes) {
            IngressRoutes.Result result = one.translate(inputs, false);
            open.add(result);
            if (result.closesNamespace()) {
                closed.add(one.path().ingress().namespace());
            }
        }
        for (int i = 0; i < routes.size(); i++) {
            IngressRoutes one = routes.get(i);
            IngressRoutes.Result result =
                    closed.contains(one.path().ingress().namespace()) ? one.translate(inputs, true) : open.get(i);
            served.fragment.addAll(result.fragment());
            served.events.addAll(result.events());
        }
    }

    /** Whether the longer regex still wins if each is routed by its plain start. Otherwise a restriction could be skipped. */
    private static boolean keepOrderByPlainStart(List<IngressPath> regexes, Function<IngressPath, Annotations> of) {
        List<String> starts = regexes.stream().map(IngressPath::plainStart).toList();
        List<String> segments = regexes.stream().map(IngressPath::plainSegments).toList();
        for (int i = 0; i < regexes.size(); i++) {
            for (int j = 0; j < regexes.size(); j++) {
                String start = starts.get(i);
                String other = starts.get(j);
                if (regexes.get(j).path().length() >= regexes.get(i).path().length()
                        && !segments.get(j).startsWith(segments.get(i))
                        && start.regionMatches(true, 0, other, 0, Math.min(start.length(), other.length()))) {
                    IngressPath path = regexes.get(j);
                    of.apply(path)
                            .warn(
                                    "PathConflict",
                                    path.host() + path.path()
                                            + " overlaps a shorter regex with a longer plain start, so prefixes of other namespaces win over the regexes of this host");
                    return false;
                }
            }
        }
        return true;
    }

    private static Set<String> namespaces(List<IngressPath> paths, Predicate<IngressPath> condition) {
        return paths.stream()
                .filter(condition)
                .map(path -> path.ingress().namespace())
                .collect(Collectors.toCollection(HashSet::new));
    }
}
