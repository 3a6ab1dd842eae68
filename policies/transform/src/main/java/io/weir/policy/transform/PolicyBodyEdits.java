package io.weir.policy.transform;

import io.weir.policy.api.FilterContext;
import io.weir.policy.transform.BodyEdits.BodyEdit;
import io.weir.policy.transform.Transform.BodySteps;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The edits of a transform policy, compiled. Thread-safe. */
public final class PolicyBodyEdits implements BodyEdits {
    private final @Nullable EditSteps request;
    private final @Nullable EditSteps answer;

    private PolicyBodyEdits(@Nullable EditSteps request, @Nullable EditSteps answer) {
        this.request = request;
        this.answer = answer;
    }

    /** Empty when the policy has none. */
    public static Optional<BodyEdits> of(Transform policy) {
        Optional<BodySteps> requests = policy.request().flatMap(Transform.Request::body);
        Optional<BodySteps> answers = policy.response().flatMap(Transform.Response::body);
        return requests.isEmpty() && answers.isEmpty()
                ? Optional.empty()
                : Optional.of(new PolicyBodyEdits(steps(requests, policy), steps(answers, policy)));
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
    public @Nullable BodyEdit answer(FilterContext exchange) {
        return answer == null ? null : answer.bind(exchange);
    }
}
