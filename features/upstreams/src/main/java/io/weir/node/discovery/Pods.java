package io.weir.node.discovery;

import io.weir.config.model.Endpoint;
import io.weir.policy.api.StagingException;
import java.util.List;

/** The endpoints of Kubernetes services. Thread-safe. */
public interface Pods {
    Pods NONE = service -> {
        throw new StagingException("service:" + service + " requires weir.kubernetes.enabled on this node");
    };

    /** Does not block. */
    List<Endpoint> of(String service);
}
