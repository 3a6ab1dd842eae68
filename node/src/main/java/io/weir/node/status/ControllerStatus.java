package io.weir.node.status;

import io.weir.config.controller.ControllerProblem;
import java.util.Optional;

/** Of the Kubernetes controller. */
public interface ControllerStatus {
    /** Empty unless this node is elected to run it. */
    Optional<ControllerProblem> problem();
}
