/** Runs the Kubernetes controller on one core node, and brings its endpoints and secrets to all nodes. */
@NullMarked
package io.weir.node.kubernetes;

import org.jspecify.annotations.NullMarked;
