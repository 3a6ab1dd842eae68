package io.weir.policy.transform;

import io.weir.policy.api.FilterContext;
import io.weir.policy.transform.BodyEdits.BodyEdit;
import io.weir.policy.transform.Transform.BodySteps;
import io.weir.policy.transform.format.BodyFault;
import io.weir.policy.transform.projection.Projection;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** The edits of a transform policy, compiled. Thread-safe. */
public final class BodyEdits {
    private final @Nullable EditSteps request;
    private final @Nullable EditSteps response;

    private BodyEdits(@Nullable EditSteps request, @Nullable EditSteps response) {
        this.request = request;
        this.response = response;
    }

    /** Empty when the policy has none. */
    public static Optional<BodyEdits> of(Transform policy) {
        Optional<BodySteps> requests = policy.request().flatMap(Transform.Request::body);
        Optional<BodySteps> responses = policy.response().flatMap(Transform.Response::body);
        return requests.isEmpty() && responses.isEmpty()
                ? Optional.empty()
                : Optional.of(new BodyEdits(steps(requests, policy), steps(responses, policy)));
    }

    private static @Nullable EditSteps steps(Optional<BodySteps> steps, Transform policy) {
        return steps.map(some -> new EditSteps(some, policy.bodyBytes(), policy.depth()))
                .orElse(null);
    }

    /** The request body edit, or null. Called on the loop before the body is read. */
    public @Nullable BodyEdit request(FilterContext exchange) {
        return request == null ? null : request.bind(exchange);
    }

    /** The response body edit, or null. Called on the loop before forwarding. */
    public @Nullable BodyEdit response(FilterContext exchange) {
        return response == null ? null : response.bind(exchange);
    }

    /** Edits one body. May run on a worker, so it must not access the exchange. */
    interface BodyEdit {
        static boolean anyHides(List<BodyEdit> edits, int status) {
            for (BodyEdit edit : edits) {
                if (edit.hides(status)) {
                    return true;
                }
            }
            return false;
        }

        static boolean anyAppliesTo(List<BodyEdit> edits, int status) {
            for (BodyEdit edit : edits) {
                if (edit.appliesTo(status)) {
                    return true;
                }
            }
            return false;
        }

        /**
         * @param tree may be changed; see {@link io.weir.policy.transform.format.Codec} for the node types in it and in the result
         * @param status of the response; 0 for a request
         * @param onLoop projections get only a small budget
         * @return null if no step has changed the tree
         * @throws BodyFault when it cannot be done
         */
        @Nullable
        JsonNode edit(JsonNode tree, int status, boolean onLoop) throws BodyFault;

        /**
         * The same edit for XML or CSV that the policy does not name as the backend's format; see {@link RemovedMembers}.
         *
         * @param withRoot whether a root element is the tree's only member; see {@link EditSteps.TreeEdit#inRoot}
         */
        BodyEdit inForeignFormat(boolean withRoot);

        /** Whether a step keeps data of a response with this status from the client. */
        boolean hides(int status);

        boolean projects();

        /** Whether a step applies to a response with this status. */
        boolean appliesTo(int status);

        /** The same for a JSON text in UTF-8, if that saves a tree; otherwise null. */
        Projection.@Nullable Result editText(byte[] json, int status, boolean onLoop) throws BodyFault;

        /** Whether a small budget does not bound its time, so that even small bodies need a worker. */
        boolean needsWorker();
    }
}
