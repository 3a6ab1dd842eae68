/** Who is banned, and when a ban begins and ends. A strike is a response that counts towards a ban. */
@NullMarked
package io.weir.node.bans.decide;

import org.jspecify.annotations.NullMarked;
