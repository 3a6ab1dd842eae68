/** Parses YAML or JSON into the model and reports all errors with positions. Depends only on the model. */
@NullMarked
package io.weir.config.parse;

import org.jspecify.annotations.NullMarked;
