package io.weir.node.certificates;

import io.weir.node.admin.FakeNode;

/** Certificates that a test sets. */
public final class CertificateFakes implements FakeNode.Feature {
    @Override
    public void addTo(FakeNode node) {
        FakeCertificates certificates = node.provide(FakeCertificates.class, new FakeCertificates());
        node.provide(CertificateService.class, certificates);
        node.provide(CertificateReports.class, certificates);
    }
}
