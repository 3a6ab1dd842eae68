package io.weir.node.cluster.decide;

import io.weir.config.model.HostPort;
import java.time.Duration;
import java.util.Optional;

/**
 * A node that was removed without having left, with one consequence of that. Each consequence ends by its own rule.
 *
 * @param key the id of its entry in the log; for {@link Gap#CAPACITY} its name
 * @param address of its actor system; only for {@link Gap#CHANGES}
 * @param sinceMillis when this node has learned of it
 */
public record MissingNode(
        Gap gap,
        String key,
        String name,
        Optional<HostPort> address,
        boolean core,
        long sinceMillis,
        long untilMillis) {
    public static final long FOR_GOOD = Long.MAX_VALUE;

    /** Edge nodes often vanish with their machines, and no operator confirms that. */
    public static final Duration EDGE_LISTED = Duration.ofMinutes(10);

    /** In the log, a key of {@link Gap#CHANGES} that expires is {@code edge UNTIL ID}, or {@code edge UNTIL replaced ID} for a core node. */
    private static final String EXPIRES = "edge ";

    private static final String REPLACED = "replaced ";

    public enum Gap {
        /** It may serve with an old state, until it has caught up or its process has ended. */
        CHANGES("cut-off"),
        /**
         * Reports lack what it has counted, until it returns. A closed port does not end that, because a core node closes it to join
         * again, and a stopped one has the counts on its disk.
         */
        COUNTS("absent"),
        /** The status shows it as lost, until it returns or another node takes its place. */
        CAPACITY("");

        /** Part of the stored format; empty if each node keeps its own. */
        public final String set;

        Gap(String set) {
            this.set = set;
        }
    }

    /** @param id that of the member */
    public static MissingNode cutOff(
            String id, String name, HostPort address, boolean core, long nowMillis, long untilMillis) {
        String key = untilMillis == FOR_GOOD ? id : EXPIRES + untilMillis + ' ' + (core ? REPLACED : "") + id;
        return new MissingNode(Gap.CHANGES, key, name, Optional.of(address), core, nowMillis, untilMillis);
    }

    /** Reads an entry of the log. */
    public static MissingNode parse(Gap gap, String key, String text, long nowMillis) {
        if (gap == Gap.COUNTS) {
            String[] parts = text.split(" ", 2);
            long until = Long.parseLong(parts[0]);
            return new MissingNode(gap, key, parts[1], Optional.empty(), until == FOR_GOOD, nowMillis, until);
        }
        String[] parts = text.split(" ", 3);
        Optional<HostPort> address = Optional.of(new HostPort(parts[2], Integer.parseInt(parts[1])));
        if (!key.startsWith(EXPIRES)) {
            return new MissingNode(gap, key, parts[0], address, true, nowMillis, FOR_GOOD);
        }
        String[] expiry = key.split(" ", 3);
        return new MissingNode(
                gap, key, parts[0], address, expiry[2].startsWith(REPLACED), nowMillis, Long.parseLong(expiry[1]));
    }

    /** That of its entry in the log. */
    public String text() {
        return address.map(there -> name + ' ' + there.port() + ' ' + there.host())
                .orElse(untilMillis + " " + name);
    }

    /** For {@link Gap#CHANGES}, the result has another key. */
    public MissingNode until(long millis) {
        return address.map(there -> cutOff(key, name, there, core, sinceMillis, millis))
                .orElseGet(() -> new MissingNode(gap, key, name, address, core, sinceMillis, millis));
    }
}
