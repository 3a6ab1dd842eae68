package io.weir.policy.grpc;

import io.weir.config.model.Policy;
import java.util.List;

/** A policy that lets non-gRPC clients call gRPC backends. */
public sealed interface GrpcPolicy extends Policy {
    int MESSAGE_BYTES = 4 * 1024 * 1024;

    /**
     * JSON transcoding as defined by google.api.http.
     *
     * @param descriptors {@code file:PATH} of a {@code google.protobuf.FileDescriptorSet} on each node
     * @param services fully qualified names, at least one
     * @param ignoresUnknown skips unknown JSON members and parameters instead of rejecting them
     * @param printsDefaults writes fields that have their default value
     * @param messageBytes size limit of a message and of a request body
     */
    record Transcode(
            String name,
            String descriptors,
            List<String> services,
            boolean ignoresUnknown,
            boolean printsDefaults,
            int messageBytes)
            implements GrpcPolicy {
        public Transcode {
            services = List.copyOf(services);
        }
    }

    /**
     * gRPC-Web, binary and text.
     *
     * @param messageBytes size limit of a text-encoded request body
     */
    record Web(String name, int messageBytes) implements GrpcPolicy {}
}
