/** The web application firewall. Start with {@code WafModule}. */
@NullMarked
package io.weir.node.waf;

import org.jspecify.annotations.NullMarked;
