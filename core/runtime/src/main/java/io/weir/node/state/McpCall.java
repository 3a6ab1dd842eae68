package io.weir.node.state;

/**
 * What the policy {@code mcp} has read from a request, and attached to it.
 *
 * @param method empty for a request without a JSON-RPC method
 * @param tool of a {@code tools/call}; otherwise empty
 */
public record McpCall(String method, String tool) {}
