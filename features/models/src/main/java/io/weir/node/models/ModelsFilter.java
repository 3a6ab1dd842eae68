package io.weir.node.models;

import io.weir.config.model.BackendCredentials;
import io.weir.config.model.RouteDescription;
import io.weir.config.model.Uses;
import io.weir.node.state.CoreContext;
import io.weir.node.state.DryRun;
import io.weir.node.state.UpstreamPlan;
import io.weir.policy.api.ConsumerPlan;
import io.weir.policy.api.FilterContext;
import io.weir.protocol.hash.Sha256;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.ParsedResponse;
import io.weir.protocol.http.Problem;
import io.weir.protocol.http.RequestHead;
import io.weir.protocol.http.ResponseHeaderLines;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Sends a request to the first provider of its model that has not paused, and to the next one if that fails. */
final class ModelsFilter implements CoreContext.UpstreamChooser {
    private static final Problem UNKNOWN = Problem.of(404, "model-not-found", "There is no such model");
    private static final Problem NO_OPERATION = Problem.of(404, "operation-not-found", "There is no such operation")
            .withDetail("Send POST with the path as the provider documents it.");
    private static final Problem NOT_PASSED = Problem.of(403, "operation-not-allowed", "The operation is not allowed")
            .withDetail("The route passes only requests for a model, and those in " + Operations.FIELD + ".");
    private static final Problem NOT_NAMED = NOT_PASSED.withDetail(
            "For this operation, the model needs its own item in routes, or a price in a budget.");
    private static final Problem NOT_ALLOWED = Problem.of(403, "model-not-allowed", "The model is not allowed")
            .withDetail("It is not among the models of this consumer or its plan.");
    private static final Problem OTHER_NOT_ALLOWED = NOT_ALLOWED.withDetail(
            "A fallback or a tool has a model that is not among those of this consumer or its plan.");

    /** The headers in which clients send their own key of a provider. */
    private static final List<HeaderName> KEYS = Stream.of("authorization", "x-api-key", "api-key", "x-goog-api-key")
            .map(HeaderName::of)
            .toList();

    private static final Problem PAUSED =
            Problem.of(429, "providers-paused", "All providers of the model have asked for a pause");

    private final ModelsPolicy policy;
    private final ModelBodies bodies;
    private final ProviderPauses pauses;

    private final Operations others;

    /** Whether the route gives its own upstreams credentials. If not, it can pass every other operation. */
    private final boolean lends;

    /** Whether a budget decides which models may be used. */
    private final boolean priced;

    ModelsFilter(
            ModelsPolicy policy, ModelBodies bodies, ProviderPauses pauses, RouteDescription route, boolean lends) {
        this.policy = policy;
        this.bodies = bodies;
        this.pauses = pauses;
        this.lends = lends;
        others = Operations.of(route);
        priced = !Priced.of(route).isEmpty();
    }

    /** Null if the request is not routed by its model. */
    private @Nullable ModelApi api(FilterContext exchange) {
        ModelApi api = ModelApi.of(exchange.request());
        return api != null && api.isOptional() && (others.has(exchange) || !(lends || priced)) ? null : api;
    }

    @Override
    public Outcome onRequest(FilterContext context) {
        return Operations.dependsOnBody(context)
                ? context.ifBody(() -> decide(context), () -> decide(context))
                : decide(context);
    }

    private Outcome decide(FilterContext context) {
        CoreContext exchange = CoreContext.of(context);
        Attempts begun = exchange.attached(Attempts.class);
        if (begun != null) {
            return begun.send();
        }
        ModelApi api = api(exchange);
        if (api != null) {
            return bodies.read(exchange, api, request -> route(exchange, request));
        }
        Problem problem = ModelApi.resembles(exchange.request())
                ? NO_OPERATION
                : !lends || others.has(exchange) ? null : NOT_PASSED;
        return problem == null ? Outcome.CONTINUE : deny(exchange, problem);
    }

    private Outcome deny(CoreContext exchange, Problem problem) {
        exchange.log().deniedBy(policy.name());
        return exchange.deny(problem);
    }

    @Override
    public Outcome explain(FilterContext exchange, Consumer<String> note) {
        if (api(exchange) == null) {
            return onRequest(exchange);
        }
        note.accept("the model in the body chooses the upstream");
        return DryRun.isReplay(exchange) ? Outcome.CONTINUE : onRequest(exchange);
    }

    private Outcome route(CoreContext exchange, ModelRequest request) {
        List<ModelsPolicy.Provider> providers = policy.routes().find(request.model());
        if (providers == null) {
            return deny(exchange, UNKNOWN);
        }
        if (!policy.allows(exchange.consumer(), request.model())) {
            return deny(exchange, NOT_ALLOWED);
        }
        for (String other : request.otherModels()) {
            if (!policy.allows(exchange.consumer(), other)) {
                return deny(exchange, OTHER_NOT_ALLOWED);
            }
        }
        // A pattern such as gpt-* was not meant to open images and speech.
        if (request.api().isOptional() && !priced && !policy.routes().values().containsKey(request.model())) {
            return deny(exchange, NOT_NAMED);
        }
        Attempts attempts = new Attempts(exchange, request, providers);
        if (!attempts.advance()) {
            long millis =
                    providers.stream().mapToLong(attempts::millisLeft).min().orElse(0);
            exchange.response().addHeader("Retry-After", Long.toString(millis / 1000 + 1));
            return deny(exchange, PAUSED);
        }
        exchange.attach(attempts);
        if (attempts.hasNext()) {
            exchange.response().translate(() -> new HiddenFailure(attempts.hasNext(), request.isStream()));
            exchange.response().decode(Long.MAX_VALUE);
        }
        return attempts.send();
    }

    /** The way of one request through its providers. Confined to its loop. */
    private final class Attempts implements CoreContext.Failover {
        private final CoreContext exchange;
        private final ModelRequest request;
        private final List<ModelsPolicy.Provider> providers;
        private final String path;

        /** An earlier policy lets only one backend have the request. */
        private final boolean once;

        /** For each provider, what tells the credential that it gets from others. */
        private final Map<ModelsPolicy.Provider, String> credentials = new HashMap<>();

        private int current = -1;
        private boolean moved;

        Attempts(CoreContext exchange, ModelRequest request, List<ModelsPolicy.Provider> providers) {
            this.exchange = exchange;
            this.request = request;
            this.providers = providers;
            path = exchange.request().path();
            once = exchange.isSentOnce();
            providers.forEach(provider -> credentials.put(provider, credential(provider)));
        }

        /** Empty if it is the same for all clients. Pauses are stored, so it has only a hash. */
        private String credential(ModelsPolicy.Provider provider) {
            Optional<BackendCredentials> own =
                    exchange.upstreamNamed(provider.upstream()).model().credentials();
            ConsumerPlan consumer = exchange.consumer();
            String secret;
            if (own.isPresent()) {
                secret = own.get().isOfCaller() && consumer != null ? consumer.key() : "";
            } else {
                secret = Stream.concat(
                                KEYS.stream().map(exchange.request()::header).filter(Objects::nonNull),
                                Stream.of(exchange.request().query().split("&"))
                                        .filter(pair -> pair.startsWith("key=")))
                        .collect(Collectors.joining("\n"));
            }
            return secret.isEmpty() ? "" : " " + Sha256.hex(secret).substring(0, 16);
        }

        private String id(ModelsPolicy.Provider provider) {
            return provider.upstream() + " " + provider.modelFor(request.model());
        }

        long millisLeft(ModelsPolicy.Provider provider) {
            return Math.max(
                    pauses.millisLeft(id(provider)), pauses.millisLeft(id(provider) + credentials.get(provider)));
        }

        boolean hasNext() {
            return !once && current + 1 < providers.size();
        }

        boolean advance() {
            do {
                current++;
            } while (current < providers.size() && millisLeft(providers.get(current)) > 0);
            return current < providers.size();
        }

        Outcome send() {
            ModelsPolicy.Provider provider = providers.get(current);
            ModelApi api = request.api();
            String model = provider.modelFor(request.model());
            ModelBodies.replace(exchange, request.withModel(model));
            moved |= provider.basePath().isPresent() || api.isGemini();
            if (moved) {
                String own = api.path(provider.basePath().orElse(api.basePath(path)), model);
                exchange.request().setTarget("POST", own, exchange.request().query());
            }
            sendTo(
                    exchange,
                    provider,
                    !provider.upstream().equals(providers.getFirst().upstream()));
            exchange.onUpstreamError(this);
            return Outcome.CONTINUE;
        }

        @Override
        public boolean triesAnother(@Nullable ParsedResponse head) {
            // 402 and 429 are about an account, and 5xx about the provider.
            boolean ofAccount = head != null && (head.status() == 402 || head.status() == 429);
            if (current >= providers.size() || head != null && !ofAccount && head.status() < 500) {
                return false;
            }
            String retryAfter =
                    head == null ? null : ResponseHeaderLines.of(head).value("retry-after");
            if (retryAfter != null) {
                ModelsPolicy.Provider provider = providers.get(current);
                pauses.pause(id(provider) + (ofAccount ? credentials.get(provider) : ""), retryAfter);
            }
            return !(once && exchange.timesSent() > 0) && advance();
        }
    }

    /** A client's credentials are for the first provider of its model, and only if the gateway has none for that. */
    static void sendTo(CoreContext exchange, ModelsPolicy.Provider provider, boolean isFallback) {
        UpstreamPlan upstream = exchange.upstreamNamed(provider.upstream());
        if (isFallback || upstream.credentials() != null) {
            RequestHead head = exchange.head();
            for (int field = 0; field < head.headerCount(); field++) {
                String name = head.text(head.nameStart(field), head.nameEnd(field));
                if (Uses.isCredential(name)) {
                    exchange.request().removeClientHeader(HeaderName.of(name));
                }
            }
            exchange.request().removeQueryParameter("key"); // Gemini's
        }
        exchange.sendTo(upstream);
    }
}
