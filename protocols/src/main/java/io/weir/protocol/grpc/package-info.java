/**
 * gRPC wire values: codes, timeouts, error messages and frames. No I/O; depends only on the JDK and the HTTP values.
 * Start with {@link GrpcCode}.
 */
@NullMarked
package io.weir.protocol.grpc;

import org.jspecify.annotations.NullMarked;
