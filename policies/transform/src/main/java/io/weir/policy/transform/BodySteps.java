package io.weir.policy.transform;

import io.weir.config.model.RewritePolicy.Statuses;
import java.util.List;
import java.util.Optional;

/** Edits applied in order to a body that is JSON or was converted to JSON. */
public record BodySteps(List<Step> steps) {
    public BodySteps {
        steps = List.copyOf(steps);
    }

    /** @param when the response statuses it applies to; empty for requests */
    public record Step(List<Statuses> when, Edit edit) {
        public Step {
            when = List.copyOf(when);
        }
    }

    /** One way to change a body. */
    public sealed interface Edit {}

    /**
     * An atomic JSON Patch (RFC 6902).
     *
     * @param skipped whether a failed patch leaves the body unchanged instead of causing an error
     */
    public record Patch(List<Operation> operations, boolean skipped) implements Edit {
        public Patch {
            operations = List.copyOf(operations);
        }
    }

    /**
     * One patch operation.
     *
     * @param path a JSON Pointer (RFC 6901)
     * @param from for {@code move} and {@code copy}
     * @param value for {@code add}, {@code replace} and {@code test}: single-line JSON whose strings are templates
     */
    public record Operation(Op op, String path, Optional<String> from, Optional<String> value) {}

    /** RFC 6902 §4. */
    public enum Op {
        ADD,
        REMOVE,
        REPLACE,
        MOVE,
        COPY,
        TEST
    }

    /** JSON Merge Patch (RFC 7396). {@code json} is single-line JSON whose strings are templates. */
    public record Merge(String json) implements Edit {}

    /** Replaces the body with the result of a JSONata expression. */
    public record Project(String expression) implements Edit {}
}
