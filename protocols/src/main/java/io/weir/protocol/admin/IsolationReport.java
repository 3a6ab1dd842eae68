package io.weir.protocol.admin;

/**
 * {@code POST /v1/nodes/self/isolation}.
 *
 * @param until when the node begins to reject credentials if it is still cut off, in RFC 3339
 */
@Schema(name = "Isolation")
public record IsolationReport(String until) {}
