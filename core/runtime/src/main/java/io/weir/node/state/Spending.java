package io.weir.node.state;

/** Counts money and tokens by consumer and model, for reports. Any thread; takes no lock. */
public interface Spending {
    Spending NONE = (_, _, _) -> {};

    /** Calls of MCP tools are counted under this prefix and their name. */
    String TOOL = "tool:";

    /** @param consumer its key; empty without one */
    void add(String consumer, String model, Spend spend);

    /**
     * @param cost in millionths
     * @param unknown requests that have cost at least their reservation, because their usage was unknown
     */
    record Spend(long requests, long inputTokens, long cachedTokens, long outputTokens, long cost, long unknown) {}
}
