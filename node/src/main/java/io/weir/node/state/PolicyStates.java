package io.weir.node.state;

import io.weir.policy.api.ClusterState;
import io.weir.config.model.Policy;

/** The source of each policy's {@link ClusterState}. */
public interface PolicyStates { ClusterState of(Policy policy); }