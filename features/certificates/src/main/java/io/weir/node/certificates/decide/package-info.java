/** Whether a certificate is usable, when it is renewed, and when ticket keys rotate. No IO or clocks. */
@NullMarked
package io.weir.node.certificates.decide;

import org.jspecify.annotations.NullMarked;
