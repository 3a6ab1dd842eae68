/** Finds the end of a message body in any framing. Start with {@link BodyReader}. */
@NullMarked
package io.weir.node.dataplane.body;

import org.jspecify.annotations.NullMarked;
