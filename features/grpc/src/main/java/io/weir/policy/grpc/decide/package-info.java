/** Maps HTTP requests to gRPC methods using google.api.http templates. Pure. Start with {@link BindingTable}. */
@NullMarked
package io.weir.policy.grpc.decide;

import org.jspecify.annotations.NullMarked;
