package io.weir.node.feature;

import io.weir.node.state.ExchangeObservers;
import io.weir.node.state.NodeServices;
import io.weir.node.state.Secrets;
import io.weir.node.support.NodeClock;
import java.util.concurrent.Executor;

/**
 * The services of the private gateway with which a node warms up. It has no others, so it cannot reach those of the node. They should be
 * new instances of the real classes: the JIT compiler would discard code that was compiled for stand-ins.
 */
public final class WarmUpParts {
    private final NodeClock clock;
    private final Executor worker;
    private final Secrets secrets;
    private final ExchangeObservers observers;
    private NodeServices services;

    public WarmUpParts(NodeClock clock, Executor worker, Secrets secrets, ExchangeObservers observers) {
        this.secrets = secrets;
        this.clock = clock;
        this.worker = worker;
        this.observers = observers;
        services = NodeServices.NONE.with(NodeClock.class, clock);
    }

    public NodeClock clock() {
        return clock;
    }

    /** One thread, which ends with the private gateway. */
    public Executor worker() {
        return worker;
    }

    /** The keys that the warm-up has made. */
    public Secrets secrets() {
        return secrets;
    }

    public ExchangeObservers observers() {
        return observers;
    }

    public <T> void provide(Class<T> type, T service) {
        services = services.with(type, service);
    }

    public NodeServices services() {
        return services;
    }
}
