/** Request checks that do not depend on identity: address, origin and shape. Pure. */
@NullMarked
package io.weir.node.decide.protect;

import org.jspecify.annotations.NullMarked;
