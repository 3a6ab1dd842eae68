package io.weir.node.models;

import io.weir.node.state.CoreContext;
import io.weir.node.state.DryRun;
import io.weir.policy.api.Filter;
import io.weir.policy.api.FilterContext;
import io.weir.protocol.http.ParsedResponse;
import io.weir.protocol.http.Problem;
import io.weir.protocol.http.ResponseHeaderLines;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Sends a request to the first provider of its model that has not paused, and to the next one if that fails. */
final class ModelsFilter implements Filter {
    private static final Problem UNKNOWN = Problem.of(404, "model-not-found", "There is no such model");
    private static final Problem NO_OPERATION = Problem.of(404, "operation-not-found", "There is no such operation")
            .withDetail("Send POST with the path as the provider documents it.");
    private static final Problem NOT_PASSED = Problem.of(403, "operation-not-allowed", "The operation is not allowed")
            .withDetail("The route passes only requests for a model, and those in " + Operations.FIELD + ".");
    private static final Problem PAUSED =
            Problem.of(429, "providers-paused", "All providers of the model have asked for a pause");

    private final ModelsPolicy policy;
    private final ModelBodies bodies;
    private final ProviderPauses pauses;

    /** Null if the route gives its own upstreams no credentials, so that it can pass every other operation. */
    private final @Nullable Operations others;

    ModelsFilter(ModelsPolicy policy, ModelBodies bodies, ProviderPauses pauses, @Nullable Operations others) {
        this.others = others;
        this.policy = policy;
        this.bodies = bodies;
        this.pauses = pauses;
    }

    @Override
    public Outcome onRequest(FilterContext context) {
        CoreContext exchange = CoreContext.of(context);
        Attempts begun = exchange.attached(Attempts.class);
        if (begun != null) {
            return begun.send();
        }
        ModelApi api = ModelApi.of(exchange.request());
        if (api != null) {
            return bodies.read(exchange, request -> route(exchange, api, request));
        }
        Problem problem = ModelApi.resembles(exchange.request())
                ? NO_OPERATION
                : others == null || others.has(exchange) ? null : NOT_PASSED;
        if (problem == null) {
            return Outcome.CONTINUE;
        }
        exchange.log().deniedBy(policy.name());
        return exchange.deny(problem);
    }

    @Override
    public Outcome explain(FilterContext exchange, Consumer<String> note) {
        if (ModelApi.of(exchange.request()) == null) {
            return onRequest(exchange);
        }
        note.accept("the model in the body chooses the upstream");
        return DryRun.isReplay(exchange) ? Outcome.CONTINUE : onRequest(exchange);
    }

    private Outcome route(CoreContext exchange, ModelApi api, ModelRequest request) {
        List<ModelsPolicy.Provider> providers = policy.routes().find(request.model());
        if (providers == null) {
            exchange.log().deniedBy(policy.name());
            return exchange.deny(UNKNOWN);
        }
        Attempts attempts = new Attempts(exchange, api, request, providers);
        if (!attempts.advance()) {
            long millis = providers.stream()
                    .mapToLong(provider -> pauses.millisLeft(attempts.id(provider)))
                    .min()
                    .orElse(0);
            exchange.response().addHeader("Retry-After", Long.toString(millis / 1000 + 1));
            exchange.log().deniedBy(policy.name());
            return exchange.deny(PAUSED);
        }
        exchange.attach(attempts);
        return attempts.send();
    }

    /** The way of one request through its providers. Confined to its loop. */
    private final class Attempts implements CoreContext.Failover {
        private final CoreContext exchange;
        private final ModelApi api;
        private final ModelRequest request;
        private final List<ModelsPolicy.Provider> providers;
        private final String path;

        /** An earlier policy lets only one backend have the request. */
        private final boolean once;

        private int current = -1;
        private boolean moved;

        Attempts(CoreContext exchange, ModelApi api, ModelRequest request, List<ModelsPolicy.Provider> providers) {
            this.exchange = exchange;
            this.api = api;
            this.request = request;
            this.providers = providers;
            path = exchange.request().path();
            once = exchange.isSentOnce();
        }

        String id(ModelsPolicy.Provider provider) {
            return provider.upstream() + " " + provider.model().orElse(request.model());
        }

        boolean advance() {
            do {
                current++;
            } while (current < providers.size() && pauses.millisLeft(id(providers.get(current))) > 0);
            return current < providers.size();
        }

        Outcome send() {
            ModelsPolicy.Provider provider = providers.get(current);
            ModelBodies.replace(exchange, request.withModel(provider.model().orElse(request.model())));
            moved |= provider.basePath().isPresent();
            if (moved) {
                String own = provider.basePath().map(base -> base + api.suffix).orElse(path);
                exchange.request().setTarget("POST", own, exchange.request().query());
            }
            exchange.sendTo(exchange.upstreamNamed(provider.upstream()));
            exchange.onUpstreamError(this);
            return Outcome.CONTINUE;
        }

        @Override
        public boolean triesAnother(@Nullable ParsedResponse head) {
            if (current >= providers.size() || head != null && head.status() != 429 && head.status() < 500) {
                return false;
            }
            String retryAfter =
                    head == null ? null : ResponseHeaderLines.of(head).value("retry-after");
            if (retryAfter != null) {
                pauses.pause(id(providers.get(current)), retryAfter);
            }
            return !(once && exchange.timesSent() > 0) && advance();
        }
    }
}
