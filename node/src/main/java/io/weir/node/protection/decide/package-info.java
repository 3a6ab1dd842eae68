/** Request checks that do not depend on identity: address, origin and shape. Pure. */
@NullMarked
package io.weir.node.protection.decide;

import org.jspecify.annotations.NullMarked;
