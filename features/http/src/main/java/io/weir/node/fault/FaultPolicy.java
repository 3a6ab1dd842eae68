package io.weir.node.fault;

import io.weir.config.model.Policy;
import io.weir.protocol.grpc.GrpcCode;
import java.time.Duration;
import java.util.Optional;

/**
 * Delays or fails requests on purpose, to test clients.
 *
 * @param delay zero for none
 * @param share of the requests, 0 to 1
 */
public record FaultPolicy(String name, Duration delay, Optional<Abort> abort, double share) implements Policy {
    /** @param code for gRPC calls; empty derives it from the status */
    public record Abort(int status, Optional<GrpcCode> code) {}
}
