package io.weir.node.models;

import io.weir.config.model.Policy;
import io.weir.config.model.RequestKey;
import io.weir.config.parse.MappingReader;
import io.weir.config.parse.SyntaxNode;
import io.weir.config.parse.ValueType;
import io.weir.config.parse.ValueTypes;
import io.weir.policy.api.ConsumerPlan;
import io.weir.protocol.http.value.Unicode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The policy {@code models}: the providers of each model, in the order in which they are tried.
 *
 * @param plans and {@code consumers} have the models of those who may not use all, by name
 */
public record ModelsPolicy(
        String name,
        ByName<List<Provider>> routes,
        Map<String, ByName<Boolean>> plans,
        Map<String, ByName<Boolean>> consumers,
        int maxBody,
        Operations otherOperations)
        implements Policy, Operations.Source {
    private static final String LIST = "a mapping such as { name: free, models: [small-*] }";
    private static final ValueType<String> PATTERN = ValueType.text("name", ByName::pattern, ByName.EXPECTED);
    private static final String ROUTE = "a mapping such as { model: gpt-*, to: openai }";
    private static final String PROVIDER = "a mapping such as { upstream: openai, model: gpt-5 }";
    private static final int MAX_PROVIDERS = 8;

    /**
     * @param model its name at this provider; empty for the client's. A star at its end stands for the rest of the client's
     * @param matched the length of the start that the route's pattern matches
     * @param basePath replaces the path before the operation; empty to keep it
     */
    public record Provider(String upstream, Optional<String> model, int matched, Optional<String> basePath) {
        String modelFor(String asked) {
            return model.map(own ->
                            own.endsWith("*") ? own.substring(0, own.length() - 1) + asked.substring(matched) : own)
                    .orElse(asked);
        }
    }

    /** A consumer's own list comes before that of its plan. Null if it may use all models. */
    private @Nullable ByName<Boolean> listOf(@Nullable ConsumerPlan caller) {
        return caller == null ? null : consumers.getOrDefault(caller.name(), plans.get(caller.plan()));
    }

    boolean allows(@Nullable ConsumerPlan caller, String model) {
        ByName<Boolean> list = listOf(caller);
        return list == null || list.find(model) != null;
    }

    /** Whether the caller may use models that the policy does not name. */
    boolean hasPatternsFor(@Nullable ConsumerPlan caller) {
        ByName<Boolean> list = listOf(caller);
        return routes.hasPatterns() && (list == null || list.hasPatterns());
    }

    /** The first provider of {@code *}, if it has a path of its own. That is then also where it lists its models. */
    Optional<Provider> movedCatchAll() {
        return routes.values().getOrDefault("*", List.of()).stream()
                .findFirst()
                .filter(provider -> provider.basePath().isPresent());
    }

    /** The models that the policy names. The caller may not be allowed all of them. */
    Stream<String> names(@Nullable ConsumerPlan caller) {
        ByName<Boolean> list = listOf(caller);
        return Stream.concat(
                        routes.values().keySet().stream(),
                        list == null ? Stream.empty() : list.values().keySet().stream())
                .filter(model -> !model.endsWith("*"));
    }

    /** Its keys only choose a provider. */
    @Override
    public boolean countsForOthers() {
        return false;
    }

    @Override
    public List<RequestKey> requestKeys() {
        return plans.isEmpty() && consumers.isEmpty() ? List.of() : RequestKey.BY_CONSUMER;
    }

    @Override
    public List<?> powers() {
        // The list of a consumer replaces that of its plan.
        Stream<?> exceptions =
                plans.isEmpty() ? Stream.empty() : consumers.keySet().stream().map(List::of);
        return Stream.concat(
                        Stream.concat(otherOperations.patterns().stream(), routes.values().keySet().stream()),
                        exceptions)
                .toList();
    }

    @Override
    public Map<String, Set<String>> allowedByCaller() {
        Map<String, Set<String>> all = new HashMap<>();
        plans.forEach((plan, list) -> all.put(OF_PLAN + plan, list.values().keySet()));
        consumers.forEach((consumer, list) ->
                all.put(OF_CONSUMER + consumer, list.values().keySet()));
        return all;
    }

    @Override
    public Optional<Set<String>> confinement() {
        return Optional.of(routes.values().keySet());
    }

    @Override
    public List<String> upstreams() {
        return routes.values().values().stream()
                .flatMap(List::stream)
                .map(Provider::upstream)
                .toList();
    }

    static ModelsPolicy read(String name, MappingReader fields) {
        Map<String, List<Provider>> routes = new HashMap<>();
        fields.about("The providers of each model. A request for a model"
                        + " that has none gets 404 `model-not-found`.")
                .items("routes", ROUTE, (item, at) -> {
                    MappingReader route = fields.item(item, at, ROUTE);
                    String model = route.about("The model that clients ask for: a name, the start of names"
                                    + " such as `gpt-*`, or `\"*\"`. The longest match wins.")
                            .required("model", PATTERN, "");
                    if (routes.put(model, providers(route, model)) != null) {
                        route.mistake("model", "appears twice", "each model once");
                    }
                    route.end();
                    return model;
                });
        if (!fields.has("routes") || fields.isEmptyList("routes")) {
            fields.missing("routes", "a list, each item " + ROUTE);
        }
        ModelsPolicy policy = new ModelsPolicy(
                name,
                new ByName<>(routes),
                lists(
                        fields.about(
                                "The models that the consumers with a plan may use. Plans without an item may use all."),
                        "plans"),
                lists(
                        fields.about("The models that single consumers may use, in place of those of their plan."),
                        "consumers"),
                ModelBodies.maxBytes(fields),
                Operations.read(fields));
        fields.end();
        return policy;
    }

    private static Map<String, ByName<Boolean>> lists(MappingReader fields, String field) {
        String whose = field.substring(0, field.length() - 1);
        Map<String, ByName<Boolean>> lists = new HashMap<>();
        fields.items(field, LIST, (item, at) -> {
            MappingReader list = fields.item(item, at, LIST);
            String name = list.about("The name of the " + whose + ".")
                    .required("name", ValueTypes.TEXT.expecting("the name of a " + whose), "");
            Map<String, Boolean> models = new HashMap<>();
            list.about("Names that clients ask for, or their starts. Others get 403 `model-not-allowed`.", "required")
                    .oneOrMore("models", PATTERN)
                    .forEach(model -> models.put(model, true));
            if (!list.has("models")) {
                list.missing("models", "a list, each item " + ByName.EXPECTED);
            }
            if (lists.put(Unicode.normalize(name), new ByName<>(models)) != null) {
                list.mistake("name", "appears twice", "each " + whose + " once");
            }
            list.end();
            return name;
        });
        return Map.copyOf(lists);
    }

    private static List<Provider> providers(MappingReader route, String pattern) {
        if (!(route.about("An upstream, or up to eight providers in the order in which they are tried.")
                        .json("to")
                instanceof SyntaxNode.Sequence)) {
            return List.of(new Provider(route.upstream("to"), Optional.empty(), 0, Optional.empty()));
        }
        List<Provider> providers =
                route.items("to", PROVIDER, (item, at) -> provider(route.item(item, at, PROVIDER), pattern));
        if (providers.isEmpty() || providers.size() > MAX_PROVIDERS) {
            route.mistake("to", "has " + providers.size() + " providers", "1 to " + MAX_PROVIDERS);
        }
        return providers;
    }

    private static Provider provider(MappingReader fields, String pattern) {
        Provider provider = new Provider(
                fields.about("The provider's upstream, with its own `host`, `tls` and"
                                + " [`credentials`](reference/backend-credentials.md).")
                        .upstream("upstream"),
                fields.about(
                                "The model's name at this provider. Responses have that name. A `*` at its end stands for"
                                        + " what the `*` of the route's `model` has matched.",
                                "that of the client")
                        .value("model", PATTERN),
                Math.max(0, pattern.length() - 1),
                fields.about(
                                "Replaces the path before `/chat/completions` and the other"
                                        + " [operations](reference/policies/budget.md#operations).",
                                "that of the client")
                        .value(
                                "base-path",
                                ValueType.text(
                                        "path",
                                        text -> Optional.of(text.replaceFirst("/$", ""))
                                                .filter(path -> path.matches("(/[\\w:@-][\\w.:@-]*)*")),
                                        "a path such as /openai/v1")));
        if (provider.model().orElse("").endsWith("*") && !pattern.endsWith("*")) {
            fields.mistake("model", "ends in *, but the route's model does not", "the name of one model");
        }
        fields.end();
        return provider;
    }
}
