package io.weir.node.state;

import io.weir.config.model.Policy;
import io.weir.policy.api.ClusterState;

/** The source of each policy's {@link ClusterState}. */
public interface PolicyStates {
    ClusterState of(Policy policy);
}
