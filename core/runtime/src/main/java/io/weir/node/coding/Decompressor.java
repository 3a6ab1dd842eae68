package io.weir.node.coding;

/** Decodes one coding in chunks, so that the caller can stop early. Holds native memory until closed. */
public interface Decompressor extends AutoCloseable {
    /** The maximum chunk size. */
    int PIECE = 32 * 1024;

    /** Supplies more input once {@link #next} is exhausted. */
    void feed(byte[] data);

    /** The next output chunk; empty if more input is needed. */
    byte[] next() throws ContentCodingException;

    /** Whether the input so far is a complete stream. */
    boolean isComplete();

    @Override
    void close();

    /** The body is not valid in its declared content coding. */
    final class ContentCodingException extends Exception {
        private static final long serialVersionUID = 1;

        /** @param what completes a sentence that starts with "the body" */
        ContentCodingException(String what) {
            super(what);
        }
    }
}
