/** Serves the files of a folder. Start with {@code FilesFilter}. */
@NullMarked
package io.weir.node.files;

import org.jspecify.annotations.NullMarked;
