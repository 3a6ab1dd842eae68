/** Which file a path names, its type, and the response to a request for it. */
@NullMarked
package io.weir.node.files.decide;

import org.jspecify.annotations.NullMarked;
