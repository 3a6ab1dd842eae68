/**
 * The replicated log under all state that must not be lost: sets of texts, changed by commands that a majority of the voters has on disk.
 * It knows no actors, and gets time, network and disk from its caller. Start with {@code LogClient} and {@code LogServer}.
 */
@NullMarked
package io.weir.node.log;

import org.jspecify.annotations.NullMarked;
