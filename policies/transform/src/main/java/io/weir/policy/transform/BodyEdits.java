package io.weir.policy.transform;

import io.weir.policy.api.FilterContext;
import org.jspecify.annotations.Nullable;

/** Supplies the edits applied between decoding and encoding. Thread-safe. */
public interface BodyEdits {
    /** The request body edit, or null. Called on the loop before the body is read. */
    @Nullable
    BodyEdit request(FilterContext exchange);

    /** The response body edit, or null. Called on the loop before forwarding. */
    @Nullable
    BodyEdit answer(FilterContext exchange);
}
