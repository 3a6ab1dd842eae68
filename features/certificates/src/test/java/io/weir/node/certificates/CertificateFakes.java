package io.weir.node.certificates;

import io.weir.node.admin.FakeNode;

/** Certificates that a test sets. */
public final class CertificateFakes implements FakeNode.Feature {
    @Override
    public void addTo(FakeNode node) {
        node.provide(CertificateService.class, node.provide(FakeCertificates.class, new FakeCertificates()));
    }
}
