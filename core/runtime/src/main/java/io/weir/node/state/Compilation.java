package io.weir.node.state;

import java.util.concurrent.CancellationException;

/** One attempt to compile a revision. Other threads can see what it is working on, and can cancel it. Thread-safe. */
public final class Compilation {
    private volatile String work = "";
    private volatile boolean cancelled;

    /**
     * @param what for people, such as {@code file:api.json}; empty while nothing is being done
     * @throws CancellationException if it was cancelled
     */
    public void workOn(String what) {
        checkCancelled();
        work = what;
    }

    /** Empty while nothing is being done. */
    public String work() {
        return work;
    }

    public void cancel() {
        cancelled = true;
    }

    public boolean isCancelled() {
        return cancelled;
    }

    /** Long work calls this between its steps. */
    public void checkCancelled() {
        if (cancelled) {
            throw new CancellationException("the compilation was cancelled");
        }
    }
}
