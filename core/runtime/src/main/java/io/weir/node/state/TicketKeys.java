package io.weir.node.state;

import java.util.List;
import java.util.function.Consumer;

/**
 * The keys of TLS session tickets (RFC 5077 §4), the same on all nodes, so that a client resumes on any of them.
 * Thread-safe, never blocks.
 */
public interface TicketKeys {
    /** No shared keys; each node uses its own. */
    TicketKeys NODE_LOCAL = _ -> {};

    /** {@code listener} is given the keys now, if there are any, and again whenever they are rotated, on any thread. */
    void onKeys(Consumer<List<TicketKey>> listener);

    /**
     * @param name the 16-byte key id in a ticket
     * @param hmac 16 bytes
     * @param aes 16 bytes
     * @param issuing true for exactly one key in a list; the others only decrypt
     */
    record TicketKey(byte[] name, byte[] hmac, byte[] aes, boolean issuing) {
        @Override
        public String toString() {
            return "a ticket key";
        }
    }
}
