/**
 * Which gRPC method a request of HTTP is for, by templates of google.api.http. Pure: no IO, clock, random or logger. Open
 * {@link BindingTable} first.
 */
@NullMarked
package io.weir.policy.grpc.decide;

import org.jspecify.annotations.NullMarked;
