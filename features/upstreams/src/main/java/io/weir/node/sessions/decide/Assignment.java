package io.weir.node.sessions.decide;

/**
 * The endpoint of one session.
 *
 * @param id the first 8 bytes of the SHA-256 of its key. The highest bits are its group
 * @param stamp orders the writes of a session: the epoch of the owner, and then the number of the write
 * @param ageMillis since the last use that a node has reported, or is about to
 * @param chosen whether a majority of the keepers is known to have accepted it. No request uses it before
 * @param replaces whether nodes may have another endpoint for the session
 * @param reused whether more than the first request relies on it
 * @param text the key, if it is no secret and this node has kept it; otherwise empty
 */
public record Assignment(
        String upstream,
        long id,
        long stamp,
        String endpoint,
        long ageMillis,
        boolean chosen,
        boolean replaces,
        boolean reused,
        String text) {
    /** In place of an endpoint: the session has ended, or a split has looked for it at this upstream in vain. */
    public static final String NOWHERE = "-";

    /** Part of the protocol. Each has one owner. */
    public static final int GROUPS = 16;

    static final int NUMBER_BITS = 28;

    /** In place of an endpoint: the session has ended there, and is resumed if its key comes again. */
    public static String released(String endpoint) {
        return NOWHERE + endpoint;
    }

    public static boolean hasEnded(String endpoint) {
        return endpoint.startsWith(NOWHERE);
    }

    static boolean isReleased(String endpoint) {
        return endpoint.length() > NOWHERE.length() && hasEnded(endpoint);
    }

    /** The reverse of {@link #released}; any other text stays. */
    public static String lastEndpoint(String endpoint) {
        return isReleased(endpoint) ? endpoint.substring(NOWHERE.length()) : endpoint;
    }

    public String lastEndpoint() {
        return lastEndpoint(endpoint);
    }

    public static int group(long id) {
        return (int) (id >>> 60);
    }

    int group() {
        return group(id);
    }

    long epoch() {
        return stamp >>> NUMBER_BITS;
    }

    Assignment stamped(long newStamp, boolean isChosen) {
        return new Assignment(upstream, id, newStamp, endpoint, ageMillis, isChosen, replaces, reused, text);
    }

    Assignment asChosen() {
        return chosen ? this : new Assignment(upstream, id, stamp, endpoint, ageMillis, true, replaces, reused, text);
    }

    public Assignment olderBy(long millis) {
        return new Assignment(upstream, id, stamp, endpoint, ageMillis + millis, chosen, replaces, reused, text);
    }

    Assignment usedNow() {
        return new Assignment(upstream, id, stamp, endpoint, 0, chosen, replaces, true, text);
    }
}
