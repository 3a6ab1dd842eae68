package io.weir.node.telemetry;

import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.function.Function;

/** One loop's counters by name. Names beyond the cardinality limit share {@link Names#OTHER}. */
final class NamedTallies {
    private final Map<String, Tally> byName = new HashMap<>();
    private final String kind;
    private final Function<String, Tally> make;
    private final Names names;
    private final Queue<Tally> all;

    /**
     * @param kind a namespace prefix, e.g. {@code "route "}
     * @param names the cardinality limit
     * @param all passes new counters to the collector
     */
    NamedTallies(String kind, Function<String, Tally> make, Names names, Queue<Tally> all) {
        this.kind = kind;
        this.make = make;
        this.names = names;
        this.all = all;
    }

    Tally of(String name) {
        Tally known = byName.get(name);
        return known != null ? known : learn(name);
    }

    private Tally learn(String name) {
        if (!name.equals(Names.OTHER) && !names.admits(kind + name)) {
            return of(Names.OTHER);
        }
        Tally tally = make.apply(name);
        all.add(tally);
        byName.put(name, tally);
        return tally;
    }
}
