package io.weir.policy.transform;

import io.weir.policy.api.FilterContext;
import io.weir.policy.transform.BodyEdits.BodyEdit;
import io.weir.policy.transform.Transform.BodySteps;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The edits of a transform policy, compiled. Thread-safe. */
public final class PolicyBodyEdits implements BodyEdits {
    private final @Nullable EditSteps request;
    private final @Nullable EditSteps response;

    private PolicyBodyEdits(@Nullable EditSteps request, @Nullable EditSteps response) {
        this.request = request;
        this.response = response;
    }

    /** Empty when the policy has none. */
    public static Optional<BodyEdits> of(Transform policy) {
        Optional<BodySteps> requests = policy.request().flatMap(Transform.Request::body);
        Optional<BodySteps> responses = policy.response().flatMap(Transform.Response::body);
        return requests.isEmpty() && responses.isEmpty()
                ? Optional.empty()
                : Optional.of(new PolicyBodyEdits(steps(requests, policy), steps(responses, policy)));
    }

    private static @Nullable EditSteps steps(Optional<BodySteps> steps, Transform policy) {
        return steps.map(some -> new EditSteps(some, policy.bodyBytes(), policy.depth()))
                .orElse(null);
    }

    @Override
    public @Nullable BodyEdit request(FilterContext exchange) {
        return request == null ? null : request.bind(exchange);
    }

    @Override
    public @Nullable BodyEdit response(FilterContext exchange) {
        return response == null ? null : response.bind(exchange);
    }
}
