package io.weir.node.certificates;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.x509.decide.ExpiryLevel;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CertificateFindingsTest {
    @ParameterizedTest
    @CsvSource({"336,", "335, warning expires in 13 days", "23, critical expires within a day", "-1, critical expired"})
    void reportsExpiry(int hoursLeft, String expected) {
        List<X509Certificate> chain = FakeCertificates.SHOP.chain();
        CertificateService.Status status = new CertificateService.Status(
                "shop", "uploaded", chain, Optional.empty(), false, true, "", Optional.empty());
        assertThat(CertificateFindings.ofCertificate(
                                status, ExpiryLevel.end(chain).minus(Duration.ofHours(hoursLeft)))
                        .map(finding -> finding.severity() + " " + finding.text()))
                .isEqualTo(Optional.ofNullable(expected));
    }
}
