package io.weir.node.dataplane.exchange;

import java.util.function.Consumer;

/** What {@link ConnectionAdmission} can do with a client connection of any protocol. Confined to its loop. */
public interface OpenConnection {
    /** Tells the client to use another connection, if the protocol can do that without a response and without losing a request. */
    default void askToMove() {}

    /** Closes as soon as no request is in progress or likely to be on its way. */
    default void retire() {}

    /** As {@link #retire}, and also ends what would never end by itself. */
    void drain();

    /** The action may end the exchange. */
    default void forEachExchange(Consumer<Exchange> action) {}

    /** The client's certificate is revoked or has expired. Exchanges are told separately. */
    default void onCertificateInvalid() {}

    /** Closes it at once. */
    void abort();
}
