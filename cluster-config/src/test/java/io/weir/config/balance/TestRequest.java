package io.weir.config.balance;

import java.util.function.IntToLongFunction;
import java.util.function.IntUnaryOperator;

/** A request as a test needs it. */
record TestRequest(IntUnaryOperator loads, IntToLongFunction ranks, long random) implements Balancer.Request {
    static final TestRequest ANY = new TestRequest(_ -> 0, _ -> 0, 0);

    @Override
    public long load(int endpoint) {
        return loads.applyAsInt(endpoint);
    }

    @Override
    public long rank(int endpoint) {
        return ranks.applyAsLong(endpoint);
    }
}
