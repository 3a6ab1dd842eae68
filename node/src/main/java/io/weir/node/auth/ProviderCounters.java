package io.weir.node.auth;

/** This node's calls to identity providers since startup. Thread-safe. */
public interface ProviderCounters {
    /** Key sets fetched from servers and files. */
    long keysFetched();

    /** Failed key fetches. */
    long fetchesFailed();

    /** Introspections with a valid response. */
    long introspected();

    /** Introspections with no response or an invalid one. */
    long introspectionsFailed();
}
