/**
 * Certificate checks: usability, covered names and expiry warnings. Pure. Start with {@link
 * io.weir.node.decide.certificate.CertificateRules}.
 */
@NullMarked
package io.weir.node.decide.certificate;

import org.jspecify.annotations.NullMarked;
