package io.weir.node.auth.external;

import io.weir.node.state.CoreContext;
import io.weir.policy.api.Blame;
import io.weir.policy.api.Filter;
import io.weir.policy.api.FilterContext;
import io.weir.policy.api.UpstreamRequest;
import io.weir.policy.api.support.ContentEncoding;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.Problem;
import io.weir.protocol.http.value.QueryEdits;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Lets a server decide about each request, over Envoy's external authorization protocol. */
public final class ExtAuthzFilter implements Filter {
    private static final String CHECK = "/envoy.service.auth.v3.Authorization/Check";
    private static final Problem DENIED = Problem.of(403, "forbidden", "Access denied");
    private static final Problem UNAVAILABLE =
            Problem.of(503, "authorization-unavailable", "Authorization is temporarily unavailable");

    private static final Problem CODED = Problem.of(415, "unsupported-media-type", "Unsupported content encoding")
            .withDetail("The body is checked, so it must not be compressed.");
    private static final HeaderName CONTENT_TYPE = HeaderName.of("content-type");
    private static final String GRPC = "application/grpc";

    private final ExtAuthzPolicy policy;

    public ExtAuthzFilter(ExtAuthzPolicy policy) {
        this.policy = policy;
    }

    @Override
    public String phase() {
        return "authorize";
    }

    @Override
    public Outcome onRequest(FilterContext exchange) {
        return decide(exchange, body -> ask(exchange, body));
    }

    @Override
    public Outcome explain(FilterContext exchange, Consumer<String> note) {
        return decide(exchange, _ -> {
            note.accept("would ask " + policy.upstream() + "; assumed to allow it");
            return Outcome.CONTINUE;
        });
    }

    /** The server must not get a body in a coding that only the backend can read. */
    private Outcome decide(FilterContext exchange, Function<byte @Nullable [], Outcome> server) {
        if (policy.maxBodyBytes() == 0) {
            return server.apply(null);
        }
        if (exchange.body().length() != 0 && ContentEncoding.isCoded(exchange)) {
            return exchange.ifBody(
                    () -> {
                        exchange.response().addHeader("Accept-Encoding", "identity");
                        return exchange.deny(CODED);
                    },
                    () -> server.apply(new byte[0]));
        }
        return CoreContext.of(exchange)
                .readFirstMessage(
                        policy.maxBodyBytes(),
                        body -> isCompressedMessage(exchange, body) ? exchange.deny(CODED) : server.apply(body));
    }

    private static boolean isCompressedMessage(FilterContext exchange, byte[] body) {
        String type = exchange.request().header(CONTENT_TYPE);
        return body.length > 0 && body[0] == 1 && type != null && type.regionMatches(true, 0, GRPC, 0, GRPC.length());
    }

    private Outcome ask(FilterContext exchange, byte @Nullable [] body) {
        CoreContext core = CoreContext.of(exchange);
        byte[] question = CheckRequest.of(core, policy.context(), body);
        core.extendWait(policy.timeout().toNanos());
        core.call(new CoreContext.Call(
                policy.upstream(),
                CHECK,
                question,
                policy.timeout(),
                reply -> exchange.resume(onReply(exchange, reply))));
        return Outcome.WAIT;
    }

    private Outcome onReply(FilterContext exchange, byte @Nullable [] reply) {
        Optional<CheckResponse> decision = Optional.ofNullable(reply).flatMap(CheckResponse::parse);
        if (decision.isEmpty()) {
            return policy.admitsWhenDown() ? Outcome.CONTINUE : exchange.deny(UNAVAILABLE);
        }
        return decision.get().status() == 0 ? allow(exchange, decision.get()) : deny(exchange, decision.get());
    }

    private static Outcome allow(FilterContext exchange, CheckResponse decision) {
        UpstreamRequest request = exchange.request();
        for (CheckResponse.Header header : decision.headers()) {
            String earlier = header.appends() ? request.header(HeaderName.of(header.name())) : null;
            String separator = header.name().equalsIgnoreCase("Cookie") ? "; " : ", "; // RFC 6265 §4.2.1
            // Many backends read X_User as X-User.
            request.removeClientHeader(HeaderName.loose(header.name()));
            request.setHeader(
                    HeaderName.of(header.name()),
                    earlier == null ? header.value() : earlier + separator + header.value());
        }
        decision.removedHeaders().forEach(name -> request.removeHeader(HeaderName.loose(name)));
        decision.responseHeaders().forEach(header -> exchange.response().addHeader(header.name(), header.value()));
        if (!decision.setParameters().isEmpty() || !decision.removedParameters().isEmpty()) {
            // Otherwise a client could have the cache remove one of these, by sending a parameter of the same name.
            decision.setParameters().keySet().forEach(request::removeQueryParameter);
            StringBuilder query = new QueryEdits(
                            Set.copyOf(decision.removedParameters()),
                            Map.of(),
                            decision.setParameters().keySet())
                    .edit(request.query());
            decision.setParameters().forEach((name, value) -> QueryEdits.append(query, name, value));
            request.setTarget(request.method(), request.path(), query.toString());
        }

        return Outcome.CONTINUE;
    }

    private Outcome deny(FilterContext exchange, CheckResponse decision) {
        String type = "text/plain; charset=utf-8";
        for (CheckResponse.Header header : decision.headers()) {
            if (header.name().equalsIgnoreCase("Content-Type")) {
                type = header.value();
            } else {
                exchange.response().addHeader(header.name(), header.value());
            }
        }
        exchange.log().deniedBy(policy.name());
        if (decision.status() == DENIED.status() && decision.body().length == 0) {
            return exchange.deny(DENIED);
        }
        exchange.log().blame(Blame.ofAuthServer(decision.status()));
        exchange.response().send(decision.status(), type, decision.body());
        return Outcome.RESPONDED;
    }
}
