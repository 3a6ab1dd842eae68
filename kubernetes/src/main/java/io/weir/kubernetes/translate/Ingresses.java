package io.weir.kubernetes.translate;

import static io.weir.kubernetes.translate.IngressPorts.HTTPS_PORT;
import static io.weir.kubernetes.translate.IngressPorts.HTTP_PORT;
import static io.weir.kubernetes.translate.Json.items;
import static io.weir.kubernetes.translate.Json.mapping;
import static io.weir.kubernetes.translate.Json.texts;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Serves the Ingresses of Weir's class on ports 80 and 443. Each host is a site of its own, as it is a server of its
 * own in nginx. The namespace of a host's oldest Ingress owns it: other namespaces can add paths, but their settings do
 * not change the owner's.
 */
final class Ingresses {
    private static final String CONTROLLER = "weir.io/ingress-controller";

    /**
     * @param byHost the hosts and their paths, those of the oldest Ingress first
     * @param statuses those that must change
     */
    private record Index(
            Map<String, List<IngressPath>> byHost, List<Event> events, Map<ObjectKey, JsonNode> statuses) {}

    /** What one Ingress adds to the index. */
    private record Entry(List<IngressPath> paths, List<Event> events, Optional<JsonNode> status) {}

    /** Identifies a host's translation, by the sockets that are free for it. */
    private record Host(String name, Optional<Addresses.Socket> http, Optional<Addresses.Socket> https) {}

    private record Served(List<Listener> listeners, List<Sockets.Relay> relays, Fragment fragment, Set<Event> events) {}

    private final Inputs inputs;
    private final Index index;

    Ingresses(Inputs inputs) {
        this.inputs = inputs;
        index = index(inputs);
    }

    Map<ObjectKey, JsonNode> statuses() {
        return index.statuses;
    }

    /** The oldest Ingress with the host. */
    static Optional<Seniority> ownerOf(Inputs inputs, String host) {
        return inputs.read(() -> index(inputs).byHost.getOrDefault(host, List.of()).stream()
                .findFirst()
                .map(path -> Seniority.of(inputs, path.ingress())));
    }

    static Optional<Seniority> oldest(Inputs inputs) {
        return inputs.read(
                () -> index(inputs).byHost.keySet().stream().findFirst().flatMap(host -> ownerOf(inputs, host)));
    }

    private static Index index(Inputs inputs) {
        return inputs.derived(Kind.INGRESS, () -> {
            Index index = new Index(new LinkedHashMap<>(), new ArrayList<>(), new HashMap<>());
            List<Resource> classes = inputs.all(Kind.INGRESS_CLASS);
            for (Resource ingress : inputs.all(Kind.INGRESS)) {
                if (isOurs(ingress, classes, inputs.settings())) {
                    ObjectKey key = ingress.key();
                    Entry entry = inputs.derived(
                            key, () -> entry(inputs, inputs.find(key).orElseThrow()));
                    entry.paths.forEach(path -> index.byHost
                            .computeIfAbsent(path.host(), any -> new ArrayList<>())
                            .add(path));
                    index.events.addAll(entry.events);
                    entry.status.ifPresent(status -> index.statuses.put(key, status));
                }
            }
            return index;
        });
    }

    private static Entry entry(Inputs inputs, Resource ingress) {
        List<ObjectNode> addresses = new Addresses(inputs)
                .ofIngresses().published().stream()
                        .map(address -> mapping(Addresses.isIp(address) ? "ip" : "hostname", address))
                        .toList();
        return new Entry(
                IngressPath.all(ingress),
                new Annotations(ingress).unsupportedEvents(),
                new Statuses(ingress, inputs.now())
                        .with(mapping("loadBalancer", mapping("ingress", Json.node(addresses)))));
    }

    private static boolean isOurs(Resource ingress, List<Resource> classes, Settings settings) {
        Optional<String> name = Json.text(ingress.spec().path("ingressClassName"))
                .or(() -> Json.text(ingress.metadata().path("annotations").path("kubernetes.io/ingress.class")));
        // Several releases of Weir in one cluster have the same controller name, so only the class's name counts.
        return name.map(settings.ingressClass()::equals).orElseGet(() -> classes.stream()
                .anyMatch(one -> one.key().name().equals(settings.ingressClass())
                        && one.spec().path("controller").asText().equals(CONTROLLER)
                        && one.metadata()
                                .path("annotations")
                                .path("ingressclass.kubernetes.io/is-default-class")
                                .asText()
                                .equals("true")));
    }

    /** @param listeners has those of the Gateways */
    void addTo(
            Fragment part,
            List<Listener> listeners,
            List<Sockets.Relay> relays,
            Set<Event> events,
            List<Route> routes) {
        events.addAll(index.events);
        if (index.byHost.isEmpty()) {
            return;
        }
        IngressPorts ports = new IngressPorts(inputs, listeners, routes);
        for (String name : index.byHost.keySet()) {
            Host host = new Host(name, ports.socketFor(name, HTTP_PORT), ports.socketFor(name, HTTPS_PORT));
            Served served = inputs.derived(host, () -> serve(inputs, host));
            part.addAll(served.fragment);
            listeners.addAll(served.listeners);
            relays.addAll(served.relays);
            events.addAll(served.events);
        }
    }

    private static Served serve(Inputs inputs, Host host) {
        Served served = new Served(new ArrayList<>(), new ArrayList<>(), new Fragment(), new LinkedHashSet<>());
        Map<ObjectKey, Annotations> annotations = new LinkedHashMap<>();
        Function<IngressPath, Annotations> of = path -> annotations.computeIfAbsent(
                path.ingress(), key -> new Annotations(inputs.find(key).orElseThrow()));
        List<IngressPath> paths = new ArrayList<>();
        Map<List<Object>, IngressPath> canaries = new LinkedHashMap<>();
        for (IngressPath path : inputs.read(() -> index(inputs).byHost.getOrDefault(host.name, List.of()))) {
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
            Set<String> tls = listen(inputs, host, paths, of, served);
            addRoutes(inputs, tls, paths, canaries, of, served);
        }
        canaries.values().forEach(path -> of.apply(path)
                .warn("CanaryIgnored", "no other Ingress of this namespace has " + host.name + path.path()));
        annotations.values().forEach(one -> served.events.addAll(one.events()));
        return served;
    }

    /** Returns the namespaces that ask for TLS, even if their certificate is missing. */
    private static Set<String> listen(
            Inputs inputs, Host host, List<IngressPath> paths, Function<IngressPath, Annotations> of, Served served) {
        IngressPath oldest = paths.get(0);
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
        Set<String> tls = namespaces(paths, path -> tlsEntry(inputs, path).isPresent());
        passthrough.ifPresent(any -> tls.add(owner));
        if (passthrough.isPresent() && host.https.isPresent()) {
            Listener listener = listener(oldest, Listener.Protocol.TLS, host.https.get(), Listener.Tls.NONE);
            served.listeners.add(listener);
            boolean restricted = paths.stream()
                    .filter(path -> path.ingress().namespace().equals(owner))
                    .anyMatch(path -> of.apply(path).restrictsAccess()
                            || !WeirPolicy.attachedTo(inputs, path.ingress(), "")
                                    .isEmpty());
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
        } else {
            Comparator<IngressPath> ownerFirst =
                    Comparator.comparing(path -> !path.ingress().namespace().equals(owner));
            for (IngressPath path : paths.stream().sorted(ownerFirst).toList()) {
                Optional<JsonNode> entry = tlsEntry(inputs, path);
                try {
                    if (entry.isPresent() && host.https.isPresent()) {
                        ObjectKey secret = path.ingress()
                                .sibling(
                                        Kind.SECRET,
                                        Json.text(entry.get().path("secretName"))
                                                .orElseThrow(() -> Problem.unsupported("tls has no secretName")));
                        Listener.Tls settings =
                                new Listener.Tls(List.of(Secrets.certificate(inputs, secret)), Optional.empty(), false);
                        served.listeners.add(listener(oldest, Listener.Protocol.HTTPS, host.https.get(), settings));
                        break;
                    }
                } catch (Problem.Failure e) {
                    of.apply(path)
                            .warn(
                                    "InvalidCertificate",
                                    "there is no certificate for " + host.name + ": " + e.getMessage());
                }
            }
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

    private static Optional<JsonNode> tlsEntry(Inputs inputs, IngressPath path) {
        List<JsonNode> entries =
                items(inputs.find(path.ingress()).orElseThrow().spec().path("tls"));
        return Stream.<Predicate<List<String>>>of(
                        hosts -> hosts.contains(path.host()),
                        hosts -> hosts.contains(path.host().replaceFirst("^[^.]+", "*")),
                        List::isEmpty)
                .flatMap(fits -> entries.stream().filter(entry -> fits.test(texts(entry.path("hosts")))))
                .findFirst();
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
            List<IngressPath> paths,
            Map<List<Object>, IngressPath> canaries,
            Function<IngressPath, Annotations> of,
            Served served) {
        List<String> sites = served.listeners.stream()
                .filter(one -> one.protocol().isHttp())
                .map(Listener::site)
                .toList();
        String owner = paths.get(0).ingress().namespace();
        Set<String> regex = namespaces(
                paths,
                path -> of.apply(path).flag("use-regex", false)
                        || of.apply(path).text("rewrite-target").isPresent());
        Set<String> spelt = paths.stream().map(IngressPath::path).collect(Collectors.toSet());
        Set<List<Object>> seen = new HashSet<>();
        Set<ObjectKey> ingresses = new HashSet<>();
        List<IngressRoutes> routes = new ArrayList<>();
        for (IngressPath path : paths) {
            String namespace = path.ingress().namespace();
            Optional<IngressPath> canary = Optional.ofNullable(canaries.remove(path.place()));
            if (!seen.add(List.of(path.type(), path.path()))) {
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
                        addsSlash,
                        ingresses.add(path.ingress()),
                        namespace.equals(owner)));
            }
        }
        Set<String> closed = namespaces(paths, path -> of.apply(path).closesHost());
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

    private static Set<String> namespaces(List<IngressPath> paths, Predicate<IngressPath> condition) {
        return paths.stream()
                .filter(condition)
                .map(path -> path.ingress().namespace())
                .collect(Collectors.toCollection(HashSet::new));
    }
}
