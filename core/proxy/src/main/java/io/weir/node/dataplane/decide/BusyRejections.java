package io.weir.node.dataplane.decide;

import io.weir.protocol.http.Problem;
import java.util.Set;

/**
 * Paces the rejections by policies whose workers or limits have too much waiting. Clients that retry at once would otherwise keep the event
 * loop rejecting, and take the processor from the workers. A few rejections are sent at once. Times are nanoseconds. Confined to its loop.
 */
public final class BusyRejections {
    static final int MAX_AT_ONCE = 64;

    private static final long WINDOW = 1_000_000_000L;
    private static final Set<String> TYPES =
            Set.of("overloaded", "waf-unavailable", "disk-busy", "authentication-unavailable", "undecided");

    private long windowStart;
    private int inWindow;
    private int inLastWindow;

    /** Whether this rejection must wait like one of the {@link LoadShedder}. */
    public boolean delays(Problem problem, long now) {
        if (!TYPES.contains(problem.type())) {
            return false;
        }
        if (inWindow == 0 || now - windowStart >= WINDOW) {
            inLastWindow = now - windowStart < 2 * WINDOW ? inWindow : 0;
            inWindow = 0;
            windowStart = now;
        }
        return Math.max(++inWindow, inLastWindow) > MAX_AT_ONCE;
    }
}
