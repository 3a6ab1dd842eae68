package io.weir.node.concurrency;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.weir.node.concurrency.decide.GateTable;
import io.weir.node.concurrency.decide.SlotInbox;
import java.util.Map;

/** The tables of this node's limits, by name. One exists while a revision, a request or a hold refers to it. Thread-safe. */
public final class ConcurrencyLimits {
    static final String UPSTREAM = "upstream/";
    static final String POLICY = "policy/";

    final SlotInbox inbox;
    private final Cache<String, GateTable> tables =
            Caffeine.newBuilder().weakValues().build();

    /** @param wake called when requests wait for the control side */
    public ConcurrencyLimits(Runnable wake) {
        inbox = new SlotInbox(wake);
    }

    /** @param name begins with {@link #UPSTREAM} or {@link #POLICY} */
    GateTable table(String name) {
        return tables.get(name, absent -> new GateTable(name, inbox));
    }

    Map<String, GateTable> tables() {
        return tables.asMap();
    }
}
