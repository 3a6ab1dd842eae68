/** {@code weir cert local}: test certificates from a local CA. Start with {@link CertFolder}. */
@NullMarked
package io.weir.node.certificates.local;

import org.jspecify.annotations.NullMarked;
