/** The Kubernetes controller: watches objects, applies their translation to the cluster and writes their status. */
@NullMarked
package io.weir.kubernetes;

import org.jspecify.annotations.NullMarked;
