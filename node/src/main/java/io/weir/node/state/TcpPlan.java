package io.weir.node.state;

import io.weir.node.decide.tls.NameTable;
import org.jspecify.annotations.Nullable;

/**
 * A TCP listener's compiled routing. Immutable.
 *
 * @param byName upstreams by SNI name
 * @param otherwise the default; null to reject
 */
public record TcpPlan(NameTable<UpstreamPlan> byName, @Nullable UpstreamPlan otherwise) {
    /** Whether routing inspects the ClientHello. */
    public boolean readsNames() {
        return !byName.isEmpty();
    }

    /**
     * The upstream, or null to reject.
     *
     * @param name the lower-case SNI name; empty if none
     */
    public @Nullable UpstreamPlan choose(String name) {
        UpstreamPlan named = name.isEmpty() ? null : byName.find(name);
        return named == null ? otherwise : named;
    }
}
