package io.weir.node.models;

import io.weir.config.model.Policy;
import io.weir.config.parse.MappingReader;
import io.weir.config.parse.SyntaxNode;
import io.weir.config.parse.ValueType;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** The policy {@code models}: the providers of each model, in the order in which they are tried. */
public record ModelsPolicy(String name, ByName<List<Provider>> routes, int maxBody, Operations otherOperations)
        implements Policy, Operations.Source {
    private static final String ROUTE = "a mapping such as { model: gpt-*, to: openai }";
    private static final String PROVIDER = "a mapping such as { upstream: openai, model: gpt-5 }";
    private static final int MAX_PROVIDERS = 8;

    /**
     * @param model its name at this provider; empty for the client's
     * @param basePath replaces the path before the operation; empty to keep it
     */
    public record Provider(String upstream, Optional<String> model, Optional<String> basePath) {}

    @Override
    public List<?> powers() {
        return Stream.concat(otherOperations.patterns().stream(), routes.values().keySet().stream())
                .toList();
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
                            .required("model", ValueType.text("name", ByName::pattern, ByName.EXPECTED), "");
                    if (routes.put(model, providers(route)) != null) {
                        route.mistake("model", "appears twice", "each model once");
                    }
                    route.end();
                    return model;
                });
        if (!fields.has("routes") || fields.isEmptyList("routes")) {
            fields.missing("routes", "a list, each item " + ROUTE);
        }
        ModelsPolicy policy =
                new ModelsPolicy(name, new ByName<>(routes), ModelBodies.maxBytes(fields), Operations.read(fields));
        fields.end();
        return policy;
    }

    private static List<Provider> providers(MappingReader route) {
        if (!(route.about("An upstream, or up to eight providers in the order in which they are tried.")
                        .json("to")
                instanceof SyntaxNode.Sequence)) {
            return List.of(new Provider(route.upstream("to"), Optional.empty(), Optional.empty()));
        }
        List<Provider> providers = route.items("to", PROVIDER, (item, at) -> provider(route.item(item, at, PROVIDER)));
        if (providers.isEmpty() || providers.size() > MAX_PROVIDERS) {
            route.mistake("to", "has " + providers.size() + " providers", "1 to " + MAX_PROVIDERS);
        }
        return providers;
    }

    private static Provider provider(MappingReader fields) {
        Provider provider = new Provider(
                fields.about("The provider's upstream, with its own `host`, `tls` and"
                                + " [`credentials`](reference/backend-credentials.md).")
                        .upstream("upstream"),
                fields.about("The model's name at this provider. Responses have that name.", "that of the client")
                        .value(
                                "model",
                                ValueType.text(
                                        "name",
                                        text -> ByName.pattern(text).filter(model -> !model.endsWith("*")),
                                        "the name of one model")),
                fields.about(
                                "Replaces the path before `/chat/completions` and the other"
                                        + " [operations](reference/policies/budget.md#prices).",
                                "that of the client")
                        .value(
                                "base-path",
                                ValueType.text(
                                        "path",
                                        text -> Optional.of(text.replaceFirst("/$", ""))
                                                .filter(path -> path.matches("(/[\\w:@-][\\w.:@-]*)*")),
                                        "a path such as /openai/v1")));
        fields.end();
        return provider;
    }
}
