/** Lists of networks in files and at URLs, which change without a revision. */
@NullMarked
package io.weir.node.networks;

import org.jspecify.annotations.NullMarked;
