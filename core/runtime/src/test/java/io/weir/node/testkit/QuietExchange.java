package io.weir.node.testkit;

import io.weir.node.state.RoutePlan;
import io.weir.policy.api.Filter;
import io.weir.policy.api.Identity;
import io.weir.policy.api.RouteMatch;
import io.weir.policy.api.testkit.StubContext;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.Problem;
import io.weir.protocol.http.RequestHead;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** An exchange that keeps nothing of what it is told, to measure what a filter allocates itself. */
public record QuietExchange(TestExchange exchange) implements StubContext {
    @Override
    public RequestHead head() {
        return exchange.head();
    }

    @Override
    public RouteMatch match() {
        return exchange.match();
    }

    @Override
    public RoutePlan route() {
        return exchange.route();
    }

    @Override
    public long nowNanos() {
        return 0;
    }

    @Override
    public @Nullable Identity identity() {
        return exchange.identity();
    }

    @Override
    public void identify(Identity identity) {}

    @Override
    public void removeClientHeader(HeaderName name) {}

    @Override
    public void removeQueryParameter(String name) {}

    @Override
    public void addHeader(String name, String value) {}

    @Override
    public void addLine(byte[] buffer, int start, int end) {}

    @Override
    public long length() {
        return exchange.body().length();
    }

    @Override
    public void limit(long maxBytes) {}

    @Override
    public Filter.Outcome deny(Problem problem) {
        return Filter.Outcome.RESPONDED;
    }

    @Override
    public Executor loop() {
        return Runnable::run;
    }

    @Override
    public void resume(Filter.Outcome outcome) {}
}
