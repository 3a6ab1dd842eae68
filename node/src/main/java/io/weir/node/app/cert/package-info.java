/** {@code weir cert}: test certificates from a local CA. Independent of a running node. Start with {@code CertLocalCommand}. */
@NullMarked
package io.weir.node.app.cert;

import org.jspecify.annotations.NullMarked;
