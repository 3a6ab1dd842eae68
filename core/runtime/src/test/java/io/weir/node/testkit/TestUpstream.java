package io.weir.node.testkit;

import io.weir.config.model.Endpoint;
import io.weir.config.model.HostPort;
import io.weir.config.model.Upstream;
import io.weir.config.model.Upstream.Balance;
import io.weir.config.model.Upstream.Health;
import io.weir.config.model.Upstream.Retry;
import io.weir.config.model.Upstream.Sticky;
import io.weir.config.model.Upstream.UpstreamLimits;
import io.weir.config.model.Upstream.UpstreamProtocol;
import io.weir.config.model.Upstream.UpstreamTimeouts;
import io.weir.node.state.EndpointPlan;
import io.weir.node.state.EndpointStatus;
import io.weir.node.state.EndpointStatus.EndpointStatuses;
import io.weir.node.state.SecretHeaders;
import io.weir.node.state.UpstreamPlan;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Upstreams for decisions: endpoints {@code 10.0.0.1:80}, {@code 10.0.0.2:80} ... */
public final class TestUpstream {
    private final int[] weights;
    private Balance balance = Balance.ROUND_ROBIN;
    private Optional<Sticky> sticky = Optional.empty();
    private int panicPercent = 50;
    private boolean probed;
    private Optional<Health.Outliers> outliers = Optional.empty();

    private TestUpstream(int[] weights) {
        this.weights = weights;
    }

    public static TestUpstream weights(int... weights) {
        return new TestUpstream(weights);
    }

    public TestUpstream balance(Balance policy) {
        balance = policy;
        return this;
    }

    public TestUpstream sticky(Sticky sessions) {
        sticky = Optional.of(sessions);
        return this;
    }

    /** The endpoints are new until their status says otherwise. */
    public TestUpstream probed() {
        probed = true;
        return this;
    }

    public TestUpstream outliers(Health.Outliers settings) {
        outliers = Optional.of(settings);
        return this;
    }

    public TestUpstream panicPercent(int percent) {
        panicPercent = percent;
        return this;
    }

    /** Id of the endpoint, counted from 1. */
    public static String id(int endpoint) {
        return "10.0.0." + endpoint + ":80";
    }

    public UpstreamPlan plan() {
        EndpointStatuses statuses = new EndpointStatuses();
        List<Endpoint> endpoints = new ArrayList<>();
        EndpointPlan[] plans = new EndpointPlan[weights.length];
        for (int i = 0; i < weights.length; i++) {
            Endpoint endpoint = new Endpoint(new HostPort("10.0.0." + (i + 1), 80), weights[i]);
            endpoints.add(endpoint);
            InetSocketAddress address =
                    InetSocketAddress.createUnresolved(endpoint.address().host(), 80);
            EndpointPlan plan = new EndpointPlan(
                    "orders",
                    endpoint.id(),
                    address,
                    weights[i],
                    statuses.of("orders", endpoint.id()),
                    UpstreamProtocol.HTTP_1_1,
                    null);
            plans[i] = new EndpointPlan(
                    plan.upstream(),
                    plan.id(),
                    address,
                    weights[i],
                    plan.status(),
                    plan.protocol(),
                    null,
                    plan.origin(),
                    probed ? new EndpointPlan.ProbePlan(plan, SecretHeaders.NONE) : null);
        }
        Upstream model = new Upstream(
                "orders",
                UpstreamProtocol.HTTP_1_1,
                endpoints,
                balance,
                sticky,
                new Health(
                        Optional.empty(), new Health.Passive(5, Duration.ofSeconds(1)), panicPercent, false, outliers),
                UpstreamTimeouts.DEFAULT,
                Retry.DEFAULT,
                UpstreamLimits.DEFAULT,
                Optional.empty(),
                Optional.empty());
        return new UpstreamPlan(0, "orders", model, plans);
    }

    /** The position of an endpoint in {@link #plan}. */
    public static int index(EndpointStatus status) {
        String id = status.endpoint();
        return Integer.parseInt(id.substring(id.lastIndexOf('.') + 1, id.indexOf(':'))) - 1;
    }
}
