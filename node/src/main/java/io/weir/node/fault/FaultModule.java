package io.weir.node.fault;

import io.weir.policy.api.PolicyModule;
import java.util.List;
import io.weir.policy.api.Stage;
import io.weir.config.parse.PolicyKind;

/** The policy {@code fault}. */
public final class FaultModule implements PolicyModule {
@Override
public List<PolicyKind<?>> kinds() { return List.of(PolicyKind.of("fault", FaultPolicy.class, "a mapping such as { abort: 503, share: 10% }", FaultReader::read)); }

@Override
public void addFilters(Filters filters, Gateway gateway) {
filters.perPolicy(Stage.FAULT, FaultPolicy.class, FaultFilter::new);
}
}