package io.weir.node.configuration;

import io.weir.config.model.GatewayConfig;
import io.weir.config.parse.Warnings;
import java.lang.ref.WeakReference;
import java.util.List;
import java.util.function.Predicate;

/** Computes the warnings of a revision once, for the response to its change and for the log. Thread-safe. */
final class RevisionWarnings {
    /** Weak, so that a dry run takes no memory. */
    private WeakReference<GatewayConfig> last = new WeakReference<>(null);

    private List<String> warnings = List.of();

    /** Blocks. See {@link Warnings#of(GatewayConfig, Predicate)}. */
    @SuppressWarnings("ReferenceEquality") // an equal one may come later, when the stored consumers are others
    synchronized List<String> of(GatewayConfig document, Predicate<String> isStored) {
        if (last.get() != document) {
            warnings = Warnings.of(document, isStored);
            last = new WeakReference<>(document);
        }
        return warnings;
    }
}
