/** Certificates from files, uploads and ACME, and the keys of TLS tickets. Start with {@code NodeCertificates}. */
@NullMarked
package io.weir.node.certificates;

import org.jspecify.annotations.NullMarked;
