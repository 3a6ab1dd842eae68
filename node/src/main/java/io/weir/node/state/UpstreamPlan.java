package io.weir.node.state;

import io.weir.config.model.Upstream;

/**
 * A compiled upstream.
 *
 * @param id dense, from 0
 * @param model its configuration: balance, sticky, timeouts, retry, limits, health
 */
public record UpstreamPlan(int id, String name, Upstream model, EndpointPlan[] endpoints) {}
