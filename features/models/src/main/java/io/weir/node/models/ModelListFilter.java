package io.weir.node.models;

import io.weir.config.adapt.JsonBody;
import io.weir.node.state.CoreContext;
import io.weir.policy.api.BoundedWork;
import io.weir.policy.api.ConsumerPlan;
import io.weir.policy.api.Filter;
import io.weir.policy.api.FilterContext;
import io.weir.policy.api.ResponseTranslation;
import io.weir.protocol.http.ParsedResponse;
import io.weir.protocol.http.ResponseHeaderLines;
import io.weir.protocol.json.DataFormat;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Responds to {@code GET /models} with the models that the caller may use. Where patterns stand for names that only the provider knows, it
 * filters the list of the route's upstream.
 */
final class ModelListFilter implements Filter {
    private static final String PRIVATE = "private, no-store";
    private static final int MAX_BYTES = 4 * 1024 * 1024;

    /** Null if the route has only a budget. */
    private final @Nullable ModelsPolicy policy;

    private final List<Priced> budgets;
    private final BoundedWork workers;

    ModelListFilter(@Nullable ModelsPolicy policy, List<Priced> budgets, BoundedWork workers) {
        this.policy = policy;
        this.budgets = budgets;
        this.workers = workers;
    }

    @Override
    public Outcome onRequest(FilterContext exchange) {
        return Operations.dependsOnBody(exchange)
                ? exchange.ifBody(() -> decide(exchange), () -> decide(exchange))
                : decide(exchange);
    }

    private Outcome decide(FilterContext exchange) {
        // Gemini's own list has another format.
        if (!exchange.request().method().equals("GET")
                || !Operations.isHarmless(exchange)
                || exchange.request().path().endsWith("/v1beta/models")) {
            return Outcome.CONTINUE;
        }
        ConsumerPlan caller = exchange.consumer();
        if (policy != null && !policy.hasPatternsFor(caller)) {
            exchange.response().addHeader("Cache-Control", PRIVATE);
            exchange.response().send(200, "application/json", list(caller, MissingNode.getInstance(), false));
            return Outcome.RESPONDED;
        }
        Optional.ofNullable(policy).flatMap(ModelsPolicy::movedCatchAll).ifPresent(provider -> {
            CoreContext core = CoreContext.of(exchange);
            String path = provider.basePath().orElseThrow().replaceFirst("/$", "") + "/models";
            core.request().setTarget("GET", path, core.request().query());
            ModelsFilter.sendTo(core, provider, false);
        });
        boolean isLaterPage = exchange.request().query().contains("after_id=");
        exchange.response().translate(() -> new FilteredList(caller, isLaterPage));
        exchange.response().decode(Long.MAX_VALUE);
        return Outcome.CONTINUE;
    }

    private boolean mayUse(@Nullable ConsumerPlan caller, String model) {
        if (policy == null) {
            return hasPrice(model);
        }
        List<ModelsPolicy.Provider> providers = policy.routes().find(model);
        return providers != null
                && policy.allows(caller, model)
                && hasPrice(providers.getFirst().modelFor(model));
    }

    private boolean hasPrice(String model) {
        return budgets.stream().allMatch(budget -> budget.hasPrice(model));
    }

    /** Has the members that the clients of OpenAI and of Anthropic require. */
    private byte[] list(@Nullable ConsumerPlan caller, JsonNode ofProvider, boolean isLaterPage) {
        Map<String, JsonNode> models = new TreeMap<>();
        items(ofProvider).forEach(model -> models.put(model.path("id").asString(""), model));
        (policy == null ? Stream.<String>empty() : policy.names(caller))
                .forEach(name -> models.putIfAbsent(
                        name,
                        JsonNodeFactory.instance
                                .objectNode()
                                .put("id", name)
                                .put("object", "model")
                                .put("created", 0)
                                .put("owned_by", "weir")
                                .put("type", "model")
                                .put("display_name", name)
                                .put("created_at", Instant.EPOCH.toString())));
        if (isLaterPage && policy != null) {
            policy.names(caller).forEach(models::remove); // the first page has them
        }
        models.keySet().removeIf(name -> !mayUse(caller, name));
        if (ofProvider.isArray()) {
            return JsonBody.bytes(JsonNodeFactory.instance.arrayNode().addAll(models.values()));
        }
        // The provider's members say how to get its next page.
        ObjectNode list = ofProvider instanceof ObjectNode own
                ? own
                : JsonNodeFactory.instance.objectNode().put("has_more", false);
        list.put("object", "list").putArray("data").addAll(models.values());
        return JsonBody.bytes(list);
    }

    /** Some providers send only the array. */
    private static JsonNode items(JsonNode list) {
        return list.isArray() ? list : list.path("data");
    }

    private final class FilteredList implements ResponseTranslation {
        private final @Nullable ConsumerPlan caller;
        private final boolean isLaterPage;
        private final ByteArrayOutputStream body = new ByteArrayOutputStream();
        private @Nullable ResponseHeaderLines lines;

        FilteredList(@Nullable ConsumerPlan caller, boolean isLaterPage) {
            this.isLaterPage = isLaterPage;
            this.caller = caller;
        }

        @Override
        public void onHead(ParsedResponse head, Response to) {
            ResponseHeaderLines received = ResponseHeaderLines.of(head);
            if (head.status() == 200) {
                lines = received;
            } else if (head.status() >= 400
                    && policy != null
                    && policy.names(caller).findAny().isPresent()) {
                send(received, list(caller, MissingNode.getInstance(), isLaterPage), to);
            } else {
                to.passThrough(head.status(), received.bytes());
            }
        }

        @Override
        public void onData(byte[] data, Response to) {
            body.writeBytes(data);
            if (body.size() > MAX_BYTES) {
                to.abort();
            }
        }

        @Override
        public void onEnd(byte[] trailers, Response to) {
            ResponseHeaderLines received = Objects.requireNonNull(lines);
            byte[] sent = body.toByteArray();
            Executor loop = to.suspend();
            Consumer<Optional<byte[]>> then = filtered -> {
                if (filtered.isPresent()) {
                    send(received, filtered.get(), to);
                } else {
                    to.head(200, received.bytes());
                    to.body(sent);
                    to.end(trailers);
                }
            };
            if (!workers.trySubmit(() -> filter(sent), loop, then)) {
                loop.execute(to::abort);
            }
        }

        /** Empty if it is no list of models. */
        private Optional<byte[]> filter(byte[] sent) {
            try {
                return Optional.of(DataFormat.JSON.readTree(sent))
                        .filter(tree -> items(tree).isArray())
                        .map(tree -> list(caller, tree, isLaterPage));
            } catch (IOException _) {
                return Optional.empty();
            }
        }

        private static void send(ResponseHeaderLines received, byte[] list, Response to) {
            to.head(
                    200,
                    received.onBodyReplaced()
                            .drop(
                                    "etag",
                                    "last-modified",
                                    "expires",
                                    "cdn-cache-control",
                                    "www-authenticate",
                                    "retry-after")
                            .set("Content-Type", "application/json")
                            .set("Cache-Control", PRIVATE)
                            .bytes());
            to.body(list);
            to.end();
        }
    }
}
