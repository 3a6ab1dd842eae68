package io.weir.policy.api;

import io.weir.protocol.http.Captures;
import java.util.Map;

/** Scratch space of one match: path parameters as ranges of the head's buffer. One per connection, never shared. */
public final class RouteMatch implements Captures {
    private static final int MAX_PARAMETERS = 16;

    private final int[] starts = new int[MAX_PARAMETERS];
    private final int[] ends = new int[MAX_PARAMETERS];
    private int parameters;
    private int rest;
    private Map<String, String> groups = Map.of();
    private int allowedMethods;
    private boolean asSent;

    @Override
    public void clear() {
        parameters = 0;
        rest = -1;
        groups = Map.of();
        allowedMethods = 0;
        asSent = false;
    }

    /** Called by the router once it has found the client's spelling of the path safe to forward. */
    public void forwardAsSent() {
        asSent = true;
    }

    /** Whether the backend gets the head's {@code sentPath()} in place of its {@code forwardedPath()}. */
    public boolean isForwardedAsSent() {
        return asSent;
    }

    @Override
    public void truncate(int count) {
        parameters = count;
    }

    @Override
    public void addParameter(int start, int end) {
        if (parameters < MAX_PARAMETERS) {
            starts[parameters] = start;
            ends[parameters++] = end;
        }
    }

    @Override
    public int parameters() {
        return parameters;
    }

    public int start(int parameter) {
        return starts[parameter];
    }

    public int end(int parameter) {
        return ends[parameter];
    }

    @Override
    public void rest(int start) {
        rest = start;
    }

    /** The start of the {@code /**} match, including its slash; the path's end if empty; -1 if there is none. */
    public int rest() {
        return rest;
    }

    @Override
    public void allow(int methodBits) {
        allowedMethods |= methodBits;
    }

    /** Zero: no route has this path (404); otherwise the methods of a 405's {@code Allow}. */
    public int allowedMethods() {
        return allowedMethods;
    }

    @Override
    public void groups(Map<String, String> values) {
        groups = values;
    }

    /** See {@link Captures#groups}. Sorted; without the groups that took no part in the match. */
    public Map<String, String> groups() {
        return groups;
    }
}
