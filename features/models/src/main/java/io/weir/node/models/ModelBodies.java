package io.weir.node.models;

import io.weir.config.parse.MappingReader;
import io.weir.node.state.CoreContext;
import io.weir.node.state.ModelUse;
import io.weir.policy.api.BoundedWork;
import io.weir.policy.api.Filter;
import io.weir.policy.api.PolicyModule;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.Problem;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Reads the body of a request to a model API, once for all policies of the route. Thread-safe. */
public final class ModelBodies {
    public static final Problem INVALID = Problem.of(400, "bad-model-request", "The request is not valid");

    private static final Problem BUSY = Problem.of(503, "overloaded", "The gateway is overloaded");
    private static final HeaderName CONTENT_ENCODING = HeaderName.of("content-encoding");
    private static final HeaderName CONTENT_TYPE = HeaderName.of("content-type");

    /** Larger bodies are parsed outside of the event loops. */
    private static final int MAX_ON_LOOP = 64 * 1024;

    private final int maxBytes;
    private final BoundedWork workers;

    public interface Next {
        Filter.Outcome with(ModelRequest request) throws ModelRequest.InvalidException;
    }

    public ModelBodies(int maxBytes, PolicyModule.Gateway gateway) {
        this.maxBytes = maxBytes;
        workers = gateway.bodyWorkers();
    }

    /** The field {@code max-body} of a policy. */
    public static int maxBytes(MappingReader fields) {
        return (int)
                fields.about("The largest request. A larger one gets 413.").size("max-body", 8 << 20, 1024, 64 << 20);
    }

    /** A filter returns what this returns. */
    public Filter.Outcome read(CoreContext exchange, ModelApi api, Next then) {
        if (exchange.request().header(CONTENT_ENCODING) != null) {
            return exchange.deny(INVALID.withDetail("The body must not be compressed."));
        }
        Filter.Outcome collected = exchange.body().collect(maxBytes, () -> exchange.resume(parse(exchange, api, then)));
        return collected == Filter.Outcome.CONTINUE ? parse(exchange, api, then) : collected;
    }

    @SuppressWarnings("ReferenceEquality") // the same array has the same content
    private Filter.Outcome parse(CoreContext exchange, ModelApi api, Next then) {
        byte[] body = Objects.requireNonNull(exchange.body().bytes());
        ModelRequest known = exchange.attached(ModelRequest.class);
        if (known != null && known.bytes() == body) {
            return go(exchange, known, then);
        }
        String path = exchange.request().path();
        String type = Objects.requireNonNullElse(exchange.request().header(CONTENT_TYPE), "");
        // On any thread. Its result runs on the request's loop.
        Supplier<Supplier<Filter.Outcome>> parsing = () -> {
            try {
                ModelRequest request = ModelRequest.parse(api, path, type, body);
                return () -> go(exchange, request, then);
            } catch (ModelRequest.InvalidException e) {
                return () -> reject(exchange, e);
            }
        };
        if (body.length <= MAX_ON_LOOP) {
            return parsing.get().get();
        }
        CompletableFuture<Supplier<Filter.Outcome>> result = new CompletableFuture<>();
        return workers.trySubmit(() -> result.complete(parsing.get()))
                ? exchange.await(result, Supplier::get)
                : exchange.deny(BUSY);
    }

    private static Filter.Outcome go(CoreContext exchange, ModelRequest request, Next then) {
        attach(exchange, request);
        try {
            return then.with(request);
        } catch (ModelRequest.InvalidException e) {
            return reject(exchange, e);
        }
    }

    private static void attach(CoreContext exchange, ModelRequest request) {
        ModelApi api = request.api();
        exchange.attach(request);
        exchange.attach(ModelUse.of(exchange).asking(api.format(), api.operation(), request.model()));
    }

    private static Filter.Outcome reject(CoreContext exchange, ModelRequest.InvalidException cause) {
        return exchange.deny(INVALID.withDetail(String.valueOf(cause.getMessage())));
    }

    /** Makes this the body that the backend gets. */
    @SuppressWarnings("ReferenceEquality")
    public static void replace(CoreContext exchange, ModelRequest request) {
        if (request.bytes() != exchange.body().bytes()) {
            exchange.body().replace(request.bytes());
        }
        attach(exchange, request);
    }
}
