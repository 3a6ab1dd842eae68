/** Converts configurations of other gateways, and OpenAPI descriptions, into those of Weir (docs/reference/import.md). */
@NullMarked
package io.weir.importers;

import org.jspecify.annotations.NullMarked;
