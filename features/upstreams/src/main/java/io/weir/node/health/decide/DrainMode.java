package io.weir.node.health.decide;

/** The drain mode set by an operator. A draining endpoint gets no new clients. */
public enum DrainMode {
    /** Not draining. */
    NO,
    /** Clients bound by a cookie or learned session stay on the endpoint. */
    SESSIONS_STAY,
    /** Bound clients move to another endpoint on their next request. */
    SESSIONS_MOVE;

    /** A suffix that forms a separate key, which older nodes ignore. */
    private static final String MOVE = "?sessions=move";

    /** The extra key that distinguishes {@link #SESSIONS_MOVE} from {@link #SESSIONS_STAY}. */
    public static String moveKey(String endpoint) {
        return endpoint + MOVE;
    }
}
