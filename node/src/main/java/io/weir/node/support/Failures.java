package io.weir.node.support;

import java.util.concurrent.CompletionException;

/** Failures of asynchronous work. */
public final class Failures {
    private Failures() {}

    /** The failure without the wrappers that futures add. */
    public static Throwable unwrap(Throwable failure) {
        return failure instanceof CompletionException && failure.getCause() != null
                ? unwrap(failure.getCause())
                : failure;
    }
}
