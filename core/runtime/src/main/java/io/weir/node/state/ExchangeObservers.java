package io.weir.node.state;

import java.util.function.Consumer;
import java.util.function.Supplier;

/** Lets a feature see the requests that have ended. */
public interface ExchangeObservers {
    /** Gives each loop an observer of its own. Call before the loops start. */
    void observe(Supplier<Consumer<ExchangeRecord>> perLoop);

    /** Runs the task after the loops have stopped. */
    void onClose(Runnable task);
}
