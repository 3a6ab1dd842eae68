package io.weir.node.dataplane.exchange;

/** A client connection that can be drained or aborted. Confined to its loop. */
public interface OpenConnection {
    /** Closes once idle, and rejects new requests if the protocol can signal that. */
    void drain();

    /** Closes it at once. */
    void abort();
}
