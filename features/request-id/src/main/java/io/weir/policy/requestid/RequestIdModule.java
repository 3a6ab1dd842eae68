package io.weir.policy.requestid;

import io.weir.config.model.Step;
import io.weir.config.model.Use;
import io.weir.config.parse.PolicyKind;
import io.weir.config.parse.PolicyKind.Rule;
import io.weir.policy.api.PolicyModule;
import io.weir.policy.api.Stage;
import java.util.List;

/** Registers the policy {@code request-id}. */
public final class RequestIdModule implements PolicyModule {
    @Override
    public List<PolicyKind<?>> kinds() {
        return List.of(PolicyKind.of(
                        "request-id",
                        RequestIdPolicy.class,
                        "a mapping such as { header: X-Correlation-Id, trust: false }",
                        RequestIdReader::read,
                        Rule.ONCE_PER_ROUTE)
                .about("Names the header of the request id.")
                .checkRoutes(RequestIdReader::checkRoute)
                // No filter sees the id as a header. An id that is trusted is the client's.
                .uses((policy, uses) -> uses.at(Step.Fixed.FORWARD)
                        .writes(Use.Part.HEADER, policy.trust() ? List.of() : List.of(policy.header()))));
    }

    @Override
    public void addFilters(Filters filters, Gateway gateway) {
        filters.perPolicy(Stage.REQUEST_ID, RequestIdPolicy.class, RequestIdFilter::new);
    }
}
