package io.weir.node.control.shared;

/** A majority did not confirm a write in time. It may still be replicated later. */
public final class NotReplicated extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** @param response the reply received instead of a confirmation */
    public NotReplicated(String key, Object response) {
        super("no majority of the nodes confirmed " + key + " in time ("
                + response.getClass().getSimpleName() + ")");
    }
}
