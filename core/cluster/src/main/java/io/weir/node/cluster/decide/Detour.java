package io.weir.node.cluster.decide;

import java.util.List;

/**
 * Chooses the way of the messages between an edge node and one other member. No member is removed if only that link fails, so a core node
 * has to pass the messages on. Not thread-safe.
 */
public final class Detour {
    public static final String DIRECT = "";

    /** Requests and pings are repeated several times within it. */
    private static final long SILENT_NANOS = 1_000_000_000;

    /** Trying the direct link again costs {@link #SILENT_NANOS} if it is still broken. */
    private static final long RETRY_NANOS = 30_000_000_000L;

    private List<String> relays = List.of();
    private String via = DIRECT;
    private long chosenNanos;
    private boolean unanswered;
    private long unansweredNanos;
    private long sentNanos;

    /** @param candidates the core nodes that may pass messages on, the best first */
    public void setRelays(List<String> candidates) {
        relays = candidates;
        via = relays.contains(via) ? via : DIRECT;
    }

    /** Returns the way of a message that is sent now. */
    public String onSend(long nowNanos) {
        // The last message of an exchange gets no reply.
        if (!unanswered || nowNanos - sentNanos > SILENT_NANOS) {
            unanswered = true;
            unansweredNanos = nowNanos;
        }
        sentNanos = nowNanos;
        if (nowNanos - unansweredNanos >= SILENT_NANOS) {
            int next = relays.indexOf(via) + 1;
            choose(next < relays.size() ? relays.get(next) : DIRECT, nowNanos);
            unansweredNanos = nowNanos;
        } else if (nowNanos - chosenNanos >= RETRY_NANOS) {
            choose(DIRECT, nowNanos);
        }
        return via;
    }

    /** Replies take the same way back, because the link may be broken in only one direction. */
    public void onReceive(String way, long nowNanos) {
        unanswered = false;
        if (!way.equals(via) && (way.equals(DIRECT) || relays.contains(way))) {
            choose(way, nowNanos);
        }
    }

    private void choose(String way, long nowNanos) {
        via = way;
        chosenNanos = nowNanos;
    }
}
