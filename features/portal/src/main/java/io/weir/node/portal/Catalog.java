package io.weir.node.portal;

import io.weir.config.model.Api;
import io.weir.config.model.Consumer;
import io.weir.config.model.Credential;
import io.weir.config.model.GatewayConfig;
import io.weir.config.model.Plan;
import io.weir.config.model.Policy;
import io.weir.config.model.RequestKey;
import io.weir.config.model.Route;
import io.weir.config.model.Route.Match.FieldMatch;
import io.weir.node.budget.BudgetPolicy;
import io.weir.node.state.PublicAddress;
import io.weir.policy.api.PolicyModule;
import io.weir.policy.api.support.ContractSource;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.node.ObjectNode;

/** What the plans of one revision open and count. Thread-safe. */
final class Catalog {

    private final GatewayConfig configuration;
    private final List<Entry> entries = new ArrayList<>();
    private final List<Entry> plainRoutes = new ArrayList<>();
    private final Set<String> configured = new HashSet<>();

    /** The OpenAPI files, by the name of their policy. */
    private final Map<String, ObjectNode> files = new HashMap<>();

    private final Map<String, List<ApiDocument>> documents = new ConcurrentHashMap<>();

    /**
     * A route, or a version of an API.
     *
     * @param version {@code API VERSION}; empty for a route
     * @param plans those that open it
     */
    record Entry(
            String name,
            String version,
            Route.Match match,
            List<String> segments,
            List<Policy> policies,
            Set<String> plans) {
        /** As routes are chosen, apart from conditions other than path and method. */
        static final Comparator<Entry> PRECEDENCE = Comparator.<Entry>comparingInt(entry -> entry.match.priority())
                .thenComparing(Entry::shape)
                .thenComparingInt(entry -> entry.match.extras().rank());

        private String shape() {
            return segments.stream()
                    .map(segment -> segment.equals("**") ? "0" : segment.startsWith("{") ? "1" : "2")
                    .collect(Collectors.joining("", "", "1"));
        }

        Optional<Policy> described() {
            return policies.stream()
                    .filter(policy -> policy.apiDescription().isPresent())
                    .findFirst();
        }

        Optional<Credential.ApiKey> key() {
            return PortalModule.only(Credential.ApiKey.class, PortalModule.credentials(policies))
                    .findFirst();
        }

        /** @param path of an OpenAPI file, with its parameters */
        boolean takes(String method, List<String> path) {
            if (!match.methods().isEmpty()
                    && !match.methods().contains(method)
                    && !(method.equals("HEAD") && match.methods().contains("GET"))) {
                return false;
            }
            if (match.pathRegex().isPresent()) {
                return match.pathRegex()
                        .get()
                        .matcher("/" + String.join("/", path).replaceAll("\\{[^}]*}", "1"))
                        .find();
            }
            for (int i = 0; i < segments.size(); i++) {
                String own = segments.get(i);
                if (own.equals("**")) {
                    return true;
                }
                if (i == path.size() || !own.startsWith("{") && !own.equals(path.get(i))) {
                    return false;
                }
            }
            return path.size() == segments.size();
        }
    }

    /** Reads files, so it blocks. */
    Catalog(PolicyModule.Gateway gateway, Instant now) {
        this(gateway.configuration(), now);
        entries.stream()
                .filter(entry -> !entry.plans.isEmpty())
                .flatMap(entry -> entry.described().stream())
                .forEach(policy -> files.computeIfAbsent(
                        policy.name(),
                        name -> ContractSource.compiled(
                                gateway,
                                name,
                                policy.apiDescription().orElseThrow().source(),
                                ObjectNode.class,
                                Catalog.class,
                                ContractSource::tree)));
    }

    /** Without the files, and so without {@link #documents}. */
    Catalog(GatewayConfig configuration, Instant now) {
        this.configuration = configuration;
        Map<String, Policy> policies = new HashMap<>();
        configuration.policies().forEach(policy -> policies.put(policy.name(), policy));
        Function<Stream<String>, List<Policy>> named =
                names -> names.map(policies::get).filter(Objects::nonNull).toList();
        Map<String, Set<String>> ofRoutes = plansBy(Plan::routes);
        Map<String, Set<String>> ofApis = plansBy(Plan::apis);
        for (Route route : configuration.routes()) {
            add(route.name(), "", route.match(), named.apply(route.policies().stream()), ofRoutes);
        }
        for (Api api : configuration.apis()) {
            api.versions().stream()
                    .sorted(Comparator.comparing(version -> !version.isDefault()))
                    .filter(version -> version.sunset()
                            .filter(day -> !day.isAfter(LocalDate.ofInstant(now, ZoneOffset.UTC)))
                            .isEmpty())
                    .forEach(version -> add(
                            api.name(),
                            api.name() + " " + version.name(),
                            match(api, version.name()),
                            named.apply(Stream.concat(api.policies().stream(), version.policies().stream())),
                            ofApis));
        }
        configuration.consumers().stream()
                .filter(consumer -> consumer.name().startsWith(Consumer.SIGNED_UP_PREFIX))
                .forEach(consumer -> configured.add(consumer.name()));
    }

    private Map<String, Set<String>> plansBy(Function<Plan, List<String>> opened) {
        Map<String, Set<String>> plans = new HashMap<>();
        configuration
                .plans()
                .forEach(plan -> opened.apply(plan)
                        .forEach(name -> plans.computeIfAbsent(name, _ -> new HashSet<>())
                                .add(plan.name())));
        return plans;
    }

    /** Routes outside of plans matter if they take operations of an OpenAPI file from those inside. */
    private void add(
            String name, String version, Route.Match match, List<Policy> policies, Map<String, Set<String>> plans) {
        Entry entry =
                new Entry(name, version, match, segments(match.path()), policies, plans.getOrDefault(name, Set.of()));
        if (!entry.plans.isEmpty() || entry.described().isPresent()) {
            entries.add(entry);
        }
        if (version.isEmpty()
                && !match.isInternal()
                && match.headers().isEmpty()
                && match.query().isEmpty()) {
            plainRoutes.add(entry);
        }
    }

    static List<String> segments(String path) {
        return List.of(path.replaceFirst("^/", "").split("/", -1));
    }

    private static Route.Match match(Api api, String version) {
        Api.By by = api.versioning().by();
        List<FieldMatch> field = List.of(
                by == Api.By.MEDIA_TYPE
                        ? new FieldMatch("Accept", Optional.of("application/json;version=" + version))
                        : new FieldMatch(api.versioning().name(), Optional.of(version)));
        return new Route.Match(
                api.hosts(),
                api.path().replaceFirst("/$", "") + (by == Api.By.PATH ? "/" + version : "") + "/**",
                List.of(),
                by == Api.By.HEADER || by == Api.By.MEDIA_TYPE ? field : List.of(),
                by == Api.By.QUERY ? field : List.of(),
                List.of());
    }

    Optional<Plan> plan(String name) {
        return configuration.plan(name);
    }

    boolean isConfigured(String name) {
        return configured.contains(name);
    }

    String currency() {
        return configuration.defaults().currency();
    }

    Stream<Entry> opened(String plan) {
        return entries.stream().filter(entry -> entry.plans.contains(plan));
    }

    private <P> Stream<P> policies(String plan, Class<P> type) {
        Map<String, Policy> byName = new TreeMap<>();
        opened(plan).forEach(entry -> entry.policies.forEach(policy -> byName.put(policy.name(), policy)));
        return PortalModule.only(type, byName.values());
    }

    /** That of the plan, and those that its routes have for each consumer. */
    List<Policy.RateLimit> quotas(String plan) {
        return policies(plan, Policy.RateLimit.class)
                .filter(limit -> limit.keys().equals(RequestKey.BY_CONSUMER) && !limit.shadow())
                .map(limit -> limit.forPlan(plan))
                .filter(limit -> limit.allowance().quota().isPresent())
                .toList();
    }

    /** In the same way. */
    List<BudgetPolicy> budgets(String plan) {
        return Stream.concat(
                        plan(plan).flatMap(BudgetPolicy::of).stream(),
                        policies(plan, BudgetPolicy.class)
                                .filter(budget -> budget.keys().equals(RequestKey.BY_CONSUMER)))
                .toList();
    }

    /** One for each OpenAPI file and each version of an API, and one for the other routes. */
    List<ApiDocument> documents(String plan) {
        return plan(plan).isEmpty() ? List.of() : documents.computeIfAbsent(plan, this::describe);
    }

    /** Adds the routes outside of the plan that may take some of the group's operations. */
    private List<Entry> withRivals(List<Entry> group, String plan) {
        Set<List<String>> hosts =
                group.stream().map(entry -> entry.match.hosts()).collect(Collectors.toSet());
        return Stream.concat(
                        group.stream(),
                        plainRoutes.stream()
                                .filter(other -> !other.plans.contains(plan) && hosts.contains(other.match.hosts())))
                .toList();
    }

    private List<ApiDocument> describe(String plan) {
        Map<List<String>, List<Entry>> groups = new LinkedHashMap<>();
        entries.forEach(entry -> groups.computeIfAbsent(
                        List.of(
                                entry.version,
                                entry.described().map(Policy::name).orElse("")),
                        _ -> new ArrayList<>())
                .add(entry));
        List<ApiDocument> all = new ArrayList<>();
        // The page shows the first command with a new key, and those from files are the most likely to work.
        List<List<Entry>> filesFirst = new ArrayList<>(groups.values());
        filesFirst.sort(
                Comparator.comparing(group -> group.getFirst().described().isEmpty()));
        for (List<Entry> group : filesFirst) {
            if (group.stream().anyMatch(entry -> entry.plans.contains(plan))) {
                all.add(group.getFirst()
                        .described()
                        .map(policy -> ApiDocument.of(
                                Objects.requireNonNull(files.get(policy.name())),
                                policy.apiDescription().orElseThrow().basePath(),
                                withRivals(group, plan),
                                plan))
                        .orElseGet(() -> ApiDocument.ofRoutes(group, plan)));
            }
        }
        return all.stream().filter(document -> !document.isEmpty()).toList();
    }

    /** Where the customers of the portal reach each route. */
    Function<Entry, String> origins(PortalPolicy portal, PublicAddress site) {
        return entry -> portal.apiUrl().orElseGet(() -> origin(entry, site));
    }

    /** That of the portal, unless the route requires another host or listener. */
    private String origin(Entry entry, PublicAddress site) {
        List<String> hosts = entry.match.possibleHosts();
        String host = site.hostAmong(hosts).orElseGet(() -> hosts.getFirst().replace("*", "api"));
        return site.originOf(entry.match, host, configuration.listeners());
    }
}
