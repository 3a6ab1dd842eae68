/**
 * {@code weir demo}: a cluster on one machine, with one process per node and backend. Reaches nodes only through their
 * network ports. Start with {@code DemoCommand}.
 */
@NullMarked
package io.weir.node.app.demo;

import org.jspecify.annotations.NullMarked;
