/**
 * Loads and watches this node's certificates and provides them by name. Depends on {@code state} and {@code decide}.
 * Start with {@link io.weir.node.control.certificates.NodeCertificates}.
 */
@NullMarked
package io.weir.node.control.certificates;

import org.jspecify.annotations.NullMarked;
