package io.weir.node.decide.health;

/**
 * One node's probe result for one endpoint.
 *
 * @param node the node's name
 * @param reason why it is down; empty otherwise
 */
public record ProbeReport(String node, ProbeHistory.State state, String reason) {}
