package io.weir.node.fault;

import io.weir.config.parse.PolicyKind;
import io.weir.policy.api.PolicyModule;
import io.weir.policy.api.Stage;
import java.util.List;

/** The policy {@code fault}. */
public final class FaultModule implements PolicyModule {
    @Override
    public List<PolicyKind<?>> kinds() {
        return List.of(PolicyKind.of(
                        "fault", FaultPolicy.class, "a mapping such as { abort: 503, share: 10% }", FaultReader::read)
                .about("Delays or fails requests, for tests.")
                .usesNothing());
    }

    @Override
    public void addFilters(Filters filters, Gateway gateway) {
        filters.perPolicy(Stage.FAULT, FaultPolicy.class, FaultFilter::new);
    }
}
