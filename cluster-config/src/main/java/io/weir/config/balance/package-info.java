/**
 * Balancing strategies: which endpoint takes a request. One class for each, registered in {@link
 * io.weir.config.model.Upstream.Balance.Kind}. Open {@link io.weir.config.balance.Balancer} first.
 */
@NullMarked
package io.weir.config.balance;

import org.jspecify.annotations.NullMarked;
