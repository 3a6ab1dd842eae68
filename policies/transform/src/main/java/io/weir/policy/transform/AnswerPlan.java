package io.weir.policy.transform;

import org.jspecify.annotations.Nullable;

/** Decides how the response to one request is converted. */
interface AnswerPlan {
    /** The conversion for this head; null passes the response through. */
    @Nullable
    Conversion conversion(AnswerLines head);

    /** Whether responses of the expected type are converted. */
    boolean converts();

    /** The Vary line for every response; may be empty. */
    String vary();
}
