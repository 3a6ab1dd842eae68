package io.weir.node.discovery;

import io.weir.config.model.Endpoint;
import io.weir.node.support.ReplicationResult;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Endpoints that are added to upstreams for a time, without a revision. Thread-safe, never blocks. */
public interface RegistrationService {
    record Registration(String upstream, Endpoint endpoint, Instant expires) {}

    /** Those that have not expired, by upstream and address. */
    List<Registration> all();

    CompletionStage<ReplicationResult> put(Registration registration);

    CompletionStage<ReplicationResult> remove(Registration registration);
}
