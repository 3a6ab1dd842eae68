package io.weir.node.certificates;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.testkit.TestCa;
import io.weir.node.x509.UsedCertificate;
import io.weir.node.x509.decide.ExpiryLevel;
import io.weir.protocol.admin.StatusReport.Finding;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CertificateFindingsTest {
    @ParameterizedTest
    @CsvSource({"336,", "335, warning expires in 13 days", "23, critical expires within a day", "-1, critical expired"})
    void reportsExpiry(int hoursLeft, String expected) {
        List<X509Certificate> chain = FakeCertificates.SHOP.chain();
        CertificateService.Status status = new CertificateService.Status(
                "shop", "uploaded", chain, Optional.empty(), false, true, "", Optional.empty(), List.of(), true);
        assertThat(CertificateFindings.ofCertificate(
                                status, ExpiryLevel.end(chain).minus(Duration.ofHours(hoursLeft)))
                        .map(finding -> finding.severity() + " " + finding.text()))
                .isEqualTo(Optional.ofNullable(expected));
    }

    @ParameterizedTest
    @CsvSource({
        "1, 7,",
        "1, 5, expires within a day",
        "90, 336,",
        "90, 335, expires in 13 days",
        "3650, 335, expires in 13 days"
    })
    void aShortLivedCertificateOfASettingIsFineUntilItsLastQuarter(int days, int hoursLeft, String expected) {
        Instant end = Instant.parse("2040-01-01T00:00:00Z");
        List<X509Certificate> chain = TestCa.root("root")
                .leaf("node")
                .valid(end.minus(Duration.ofDays(days)), end)
                .issue()
                .chain();
        CertificateService.Status status =
                CertificateService.Status.of(new UsedCertificate("own", "", List.of(), chain, ""));

        assertThat(CertificateFindings.ofCertificate(status, end.minus(Duration.ofHours(hoursLeft)))
                        .map(Finding::text))
                .isEqualTo(Optional.ofNullable(expected));
    }

    @Test
    void aFindingNamesItsNodesUnlessAllHaveIt() {
        Finding shared = new Finding(Finding.WARNING, "certificate", "shop", "expires in 9 days", "", "");
        Finding local = new Finding(Finding.CRITICAL, "certificate", "own", "expired", "", "");

        assertThat(CertificateFindings.ofCluster(Map.of("a", List.of(shared), "b", List.of(shared, local))))
                .map(Finding::text)
                .containsExactly("expires in 9 days", "expired (on b)");
    }
}
