/** Policies that reject or limit requests regardless of identity: addresses, CORS, CSRF, HTTPS. */
@NullMarked
package io.weir.node.protection;

import org.jspecify.annotations.NullMarked;
