/** Certificate selection and host coverage. Pure. Start with {@code CertificateTable}. */
@NullMarked
package io.weir.node.decide.tls;

import org.jspecify.annotations.NullMarked;
