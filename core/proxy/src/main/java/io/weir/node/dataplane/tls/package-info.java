/**
 * TLS providers, contexts and handshake diagnostics. Contexts are built off the event loops and swapped atomically; a
 * connection keeps its original one. Start with {@code ListenerTlsContext} for listeners and {@code BackendTlsCompiler} for
 * endpoints.
 */
@NullMarked
package io.weir.node.dataplane.tls;

import org.jspecify.annotations.NullMarked;
