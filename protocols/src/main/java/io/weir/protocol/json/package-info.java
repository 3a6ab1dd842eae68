/** The settings of Jackson, which are part of the stored formats and of the protocol between nodes. */
@NullMarked
package io.weir.protocol.json;

import org.jspecify.annotations.NullMarked;
