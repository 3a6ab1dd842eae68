package io.weir.policy.api;

import java.security.cert.X509Certificate;
import java.util.List;

/**
 * The result of a client's TLS handshake. Immutable.
 *
 * @param protocol e.g. {@code TLSv1.3}
 * @param cipher the suite name
 * @param serverName the lower-case SNI name; empty if none
 * @param clientChain the verified client certificate, then its issuers as sent; empty if none
 */
public record ClientTls(String protocol, String cipher, String serverName, List<X509Certificate> clientChain) {
    public ClientTls {
        clientChain = List.copyOf(clientChain);
    }
}
