/**
 * Translates Kubernetes objects into one part of the configuration, and into their status. It performs no I/O.
 * {@link io.weir.kubernetes.translate.Translator} is the entry point.
 */
@NullMarked
package io.weir.kubernetes.translate;

import org.jspecify.annotations.NullMarked;
