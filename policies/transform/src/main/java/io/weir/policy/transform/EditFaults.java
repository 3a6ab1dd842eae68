package io.weir.policy.transform;

import io.weir.policy.transform.format.BodyFault;
import io.weir.protocol.http.Problem;

/** Body edit errors, each listed in {@code docs/errors.md}. */
final class EditFaults {
    private static final Problem UNEDITABLE = Problem.of(422, "uneditable-body", "The body cannot be transformed");
    private static final Problem TOO_LARGE = Problem.of(413, "body-too-large", "The request body is too large");

    private EditFaults() {}

    /** @param operation the 0-based index in the patch */
    static BodyFault ofPatch(int operation, String why) {
        return new BodyFault(UNEDITABLE.withDetail("Operation " + operation + " of the patch: " + why));
    }

    static BodyFault of(String detail) {
        return new BodyFault(UNEDITABLE.withDetail(detail));
    }

    static BodyFault tooLarge() {
        return new BodyFault(TOO_LARGE.withDetail("The transformed body would exceed the route's limit"));
    }
}
