package io.weir.node.certificates.local;

import io.weir.node.state.Certificates.CertificateMaterial;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.Set;

/** A server certificate of an authority that nobody trusts. Its key is only in memory. */
public final class ThrowawayCertificate {
    private ThrowawayCertificate() {}

    public static CertificateMaterial create(String name, String host, Instant now)
            throws GeneralSecurityException, IOException {
        LocalAuthority.CertifiedKey issued = LocalAuthority.create(name, now)
                .issue(new LeafSubject(host, Set.of(host), LeafSubject.Use.SERVER), now);
        return new CertificateMaterial(name, issued.chain(), issued.key(), new byte[0]);
    }
}
