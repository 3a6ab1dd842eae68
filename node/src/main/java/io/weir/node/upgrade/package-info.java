/**
 * Reads what releases 0.1.0 to 0.3.0 have stored outside of the log, and moves it into the log once. It stays in all later releases,
 * because every data directory must remain usable. Start with {@code Upgrade}.
 */
@NullMarked
package io.weir.node.upgrade;

import org.jspecify.annotations.NullMarked;
