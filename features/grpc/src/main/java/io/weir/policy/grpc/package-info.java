/** The policies {@code transcode} and {@code grpc-web}. Start with {@code GrpcModule}. */
@NullMarked
package io.weir.policy.grpc;

import org.jspecify.annotations.NullMarked;
