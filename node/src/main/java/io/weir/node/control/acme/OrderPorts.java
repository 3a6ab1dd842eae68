package io.weir.node.control.acme;

import io.weir.config.model.GatewayDocument;
import io.weir.node.control.acme.OrderRun.Outcome;
import io.weir.node.state.Certificates;
import java.time.InstantSource;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The orderer's dependencies.
 *
 * @param live the configuration whose certificates are ordered
 * @param certificates this node's certificates
 * @param ended receives the outcome of each attempt
 */
record OrderPorts(
        Supplier<GatewayDocument> live,
        Certificates certificates,
        OrderRun run,
        InstantSource clock,
        Consumer<Outcome> ended) {}
