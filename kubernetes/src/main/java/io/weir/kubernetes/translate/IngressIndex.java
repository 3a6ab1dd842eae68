package io.weir.kubernetes.translate;

import static io.weir.kubernetes.translate.Json.mapping;

import io.weir.config.model.Scope;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The hosts of all Ingresses of Weir's class.
 *
 * @param hosts the oldest first. Maps that differ only in their order are equal
 * @param byHost their paths, those of the owner first
 * @param closed by host, the namespaces whose scope has left out a restriction of it
 * @param statuses those that must change
 */
record IngressIndex(
        List<String> hosts,
        Map<String, List<IngressPath>> byHost,
        Map<String, Set<String>> closed,
        List<Event> events,
        Map<ObjectKey, JsonNode> statuses) {
    private static final String CONTROLLER = "weir.io/ingress-controller";

    /**
     * What one Ingress adds.
     *
     * @param standIns give a closed host a site if it has no other path. Otherwise a wildcard would get its requests
     */
    private record Entry(
            ObjectKey ingress,
            boolean restricts,
            List<IngressPath> paths,
            List<IngressPath> standIns,
            List<String> closedHosts,
            List<String> aliases,
            List<Event> events,
            Optional<JsonNode> status) {}

    static IngressIndex of(Inputs inputs) {
        return inputs.derived(Kind.INGRESS, () -> {

            // A namespace that has only some paths of a host does not own it, if another can.
            List<Entry> entries = inputs.all(Kind.INGRESS).stream()
                    .map(Resource::key)
                    .filter(key -> inputs.derived(
                            List.of("ours", key),
                            () -> isOurs(
                                    inputs.find(key).orElseThrow(), inputs.all(Kind.INGRESS_CLASS), inputs.settings())))
                    .collect(Collectors.partitioningBy(
                            key -> !Scopes.of(inputs, key.namespace()).paths().isEmpty()))
                    .entrySet()
                    .stream()
                    .sorted(Map.Entry.comparingByKey())
                    .flatMap(group -> group.getValue().stream())
                    .map(key -> inputs.derived(
                            key, () -> entry(inputs, inputs.find(key).orElseThrow())))
                    .toList();
            IngressIndex index = new IngressIndex(
                    new ArrayList<>(), new LinkedHashMap<>(), new HashMap<>(), new ArrayList<>(), new HashMap<>());
            // A rule that only has settings takes no host from a wildcard, an alias or a Gateway.
            Set<String> served = entries.stream()
                    .flatMap(entry -> entry.paths.stream()
                            .filter(path -> isRule(path) && (path.type() != IngressPath.Type.HOST || entry.restricts)))
                    .map(IngressPath::host)
                    .collect(Collectors.toSet());
            for (Entry entry : entries) {
                entry.paths.stream()
                        .filter(path -> !isRule(path) || served.contains(path.host()))
                        .forEach(path -> index.byHost
                                .computeIfAbsent(path.host(), _ -> new ArrayList<>())
                                .add(path));
                entry.closedHosts.forEach(host ->
                        index.closed.computeIfAbsent(host, _ -> new HashSet<>()).add(entry.ingress.namespace()));
                index.events.addAll(entry.events);
                entry.status.ifPresent(status -> index.statuses.put(entry.ingress, status));
            }
            entries.forEach(
                    entry -> entry.standIns.forEach(path -> index.byHost.putIfAbsent(path.host(), List.of(path))));
            entries.forEach(entry -> entry.aliases.forEach(alias -> index.addAlias(entry, alias)));
            index.hosts.addAll(index.byHost.keySet());
            return index;
        });
    }

    /** As in nginx, an alias is one more name of the whole server, and so has the paths and restrictions of its other Ingresses. */
    private void addAlias(Entry entry, String alias) {
        Optional<String> host = entry.paths.stream()
                .filter(path -> isRule(path)
                        && byHost.getOrDefault(path.host(), List.of()).contains(path))
                .map(IngressPath::host)
                .min(Comparator.naturalOrder());
        if (host.isEmpty()) {
            return;
        }
        List<IngressPath> all = Objects.requireNonNull(byHost.get(host.get())).stream()
                .filter(IngressIndex::isRule)
                .toList();
        String namespace = entry.ingress.namespace();
        boolean owns = all.getFirst().ingress().namespace().equals(namespace);
        List<IngressPath> paths = all.stream()
                .filter(path -> owns || path.ingress().namespace().equals(namespace))
                .map(path -> path.at(alias))
                .toList();
        List<IngressPath> taken = byHost.getOrDefault(alias, List.of());
        if (taken.stream().noneMatch(IngressIndex::isRule)) {
            byHost.put(alias, paths);
            closed.put(alias, closed.getOrDefault(host.get(), Set.of()));
        } else if (!taken.equals(paths)) {
            events.add(new Event(entry.ingress, "AliasIgnored", alias + " is already a host or an alias"));
        }
    }

    private static boolean isRule(IngressPath path) {
        return path.type() != IngressPath.Type.WWW;
    }

    private static Entry entry(Inputs inputs, Resource ingress) {
        Annotations annotations = new Annotations(ingress);
        Scope scope = Scopes.of(inputs, ingress.key().namespace());
        List<IngressPath> paths = IngressPath.all(ingress).stream()
                .filter(path -> isWithin(scope, path.host(), start(path, scope), annotations))
                .toList();
        boolean restricts = IngressRoutes.isRestricted(inputs, ingress.key(), annotations);
        boolean hasTls = !ingress.spec().path("tls").isEmpty();
        List<String> closedHosts = IngressPath.all(ingress).stream()
                .filter(path -> isRule(path) && !paths.contains(path))
                .map(IngressPath::host)
                .filter(host -> restricts
                        || hasTls
                                && paths.stream().noneMatch(path -> path.host().equals(host)))
                .toList();
        List<String> aliases = annotations.list("server-alias", "").stream()
                .flatMap(names -> Stream.of(names.toLowerCase(Locale.ROOT).split("\\s+")))
                .filter(alias -> isWithin(scope, alias, "/", annotations))
                .toList();
        List<ObjectNode> addresses = new Addresses(inputs)
                .ofIngresses().published().stream()
                        .map(address -> mapping(Addresses.isIp(address) ? "ip" : "hostname", address))
                        .toList();
        List<IngressPath> standIns = IngressPath.all(ingress).stream()
                .filter(path -> closedHosts.contains(path.host()) && scope.hasHost(path.host()))
                .flatMap(path -> scope.paths().stream().limit(1).map(path::under))
                .toList();
        return new Entry(
                ingress.key(),
                restricts,
                paths,
                standIns,
                closedHosts,
                aliases,
                Stream.concat(annotations.unsupportedEvents().stream(), annotations.events().stream())
                        .toList(),
                new Statuses(ingress, inputs.now())
                        .with(mapping("loadBalancer", mapping("ingress", Json.node(addresses)))));
    }

    /** The whole segments that every match begins with. {@link IngressRoutes} checks regular expressions again. */
    private static String start(IngressPath path, Scope scope) {
        return switch (path.type()) {
            case DEFAULT, WWW -> "/";
            // It matches nothing, so the scope only has to have its host.
            case HOST -> scope.paths().stream().findFirst().orElse("/");
            case EXACT, PREFIX, START -> path.path().replace("\\.", ".").replaceFirst("(?s)[($].*", "");
        };
    }

    private static boolean isWithin(Scope scope, String host, String path, Annotations annotations) {
        if (!scope.hasHost(host)) {
            annotations.warn(Scopes.REASON, Scopes.hostMessage(scope, host));
        } else if (!scope.hasPath(path)) {
            annotations.warn(Scopes.REASON, Scopes.pathMessage(scope, path));
        }
        return scope.hasHost(host) && scope.hasPath(path);
    }

    private static boolean isOurs(Resource ingress, List<Resource> classes, Settings settings) {
        Optional<String> name = Json.text(ingress.spec().path("ingressClassName"))
                .or(() -> Json.text(ingress.metadata().path("annotations").path("kubernetes.io/ingress.class")));
        // Several releases of Weir in one cluster have the same controller name, so only the class's name counts.
        return name.map(settings.ingressClass()::equals)
                .orElseGet(() -> classes.stream()
                        .anyMatch(one -> one.key().name().equals(settings.ingressClass())
                                && one.spec().path("controller").asString("").equals(CONTROLLER)
                                && one.metadata()
                                        .path("annotations")
                                        .path("ingressclass.kubernetes.io/is-default-class")
                                        .asString("")
                                        .equals("true")));
    }
}
