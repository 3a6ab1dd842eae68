package io.weir.node.certificates;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.model.CertificateUses;
import io.weir.config.parse.ConfigReader;
import io.weir.node.state.LocalSecrets;
import io.weir.node.testkit.TestCa;
import io.weir.node.x509.UsedCertificate;
import io.weir.node.x509.decide.CertificateFault;
import io.weir.node.x509.decide.CertificatePurpose;
import io.weir.node.x509.decide.Deadline;
import io.weir.node.x509.decide.ExpiryLevel;
import io.weir.protocol.admin.StatusReport.Finding;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CertificateFindingsTest {
    @ParameterizedTest
    @CsvSource({"336,", "335, warning expires in 13 days", "23, critical expires within a day", "-1, critical expired"})
    void reportsExpiry(int hoursLeft, String expected) {
        List<X509Certificate> chain = FakeCertificates.SHOP.chain();
        CertificateService.Status status = new CertificateService.Status(
                "shop",
                "uploaded",
                chain,
                Optional.empty(),
                false,
                true,
                CertificateFault.NONE,
                Optional.empty(),
                List.of());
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
                CertificateService.Status.of(UsedCertificate.ofChain("own", "", List.of(), chain));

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

    private static String finding(UsedCertificate used, Instant now) {
        return CertificateFindings.ofCertificate(CertificateService.Status.of(used), now)
                .map(finding -> finding.severity() + " " + finding.text())
                .orElse("");
    }

    @Test
    void aShortLivedCertificateHidesNoOtherOfItsChainOrFile() {
        TestCa old = TestCa.root("root").intermediate("old", Duration.ofDays(100));
        Instant now = old.certificate().getNotAfter().toInstant().minus(Duration.ofDays(3));
        List<X509Certificate> chain = old.leaf("admin")
                .valid(now, now.plus(Duration.ofDays(1)))
                .issue()
                .chain();
        UsedCertificate own = UsedCertificate.ofChain("own", "", List.of(), chain);
        UsedCertificate trust = UsedCertificate.ofTrust("trust", "", List.of(), chain, now);

        assertThat(finding(own, now))
                .isEqualTo("warning expires in 3 days: the expiry is that of its issuer \"CN=old\"");
        assertThat(finding(trust, now))
                .isEqualTo("warning expires in 3 days: the expiry is that of the authority \"CN=old\"");
        assertThat(trust.chain()).containsExactly(old.certificate());
        assertThat(Deadline.nextUnscheduled(own.deadlines(), now).orElseThrow().daysLeft(now))
                .isEqualTo(3);
    }

    @Test
    void anIssuerOnlyForServersMakesAClientCertificateUnfit() {
        List<X509Certificate> chain = TestCa.root("root")
                .intermediate("web", Duration.ofDays(900), KeyPurposeId.id_kp_serverAuth)
                .leaf("client")
                .both()
                .issue()
                .chain();

        assertThat(finding(UsedCertificate.ofClient("own", "", "", chain), Instant.now()))
                .isEqualTo(
                        "critical needs attention: is not for TLS clients: the extended key usage of its issuer \"CN=web\" lacks clientAuth");
        assertThat(CertificatePurpose.SERVER.fits(chain)).isTrue();
    }

    @Test
    void aRevocationListIsReportedInItsLastTenthAndAForgedOneIsRejected(@TempDir Path folder) throws IOException {
        TestCa clients = TestCa.root("clients");
        Instant now = Instant.now();
        Files.writeString(folder.resolve("ca.pem"), clients.pem());
        Files.writeString(folder.resolve("crl.pem"), clients.crl(now, Duration.ofHours(20)));
        TrustFiles files = trustFiles(folder);

        UsedCertificate list = files.read(now).get(1);
        assertThat(list.name() + " " + list.usedBy()).isEqualTo("file:crl.pem [listener public]");
        assertThat(finding(list, now.plus(Duration.ofHours(17)))).isEmpty();
        assertThat(Deadline.nextUnscheduled(list.deadlines(), now)).isEmpty();
        assertThat(finding(list, now.plus(Duration.ofHours(19))))
                .contains("expires within a day", "list of CN=clients");
        assertThat(finding(list, now.plus(Duration.ofHours(21)))).startsWith("critical expired");

        Files.writeString(folder.resolve("crl.pem"), TestCa.root("clients").crl());
        UsedCertificate kept = files.read(now).get(1);
        assertThat(kept.deadlines()).isEqualTo(list.deadlines());
        assertThat(finding(kept, now)).startsWith("critical").contains("a restart", "is not signed by it");
    }

    private static TrustFiles trustFiles(Path folder) {
        CertificateUses uses =
                CertificateUses.of(ConfigReader.read("""
                        weir: 1
                        certificates: [{ name: a, uploaded: true }]
                        listeners:
                          - name: public
                            address: "127.0.0.1:0"
                            tls: { certificates: [a], client: { mode: required, trust: "file:ca.pem", crl: "file:crl.pem" } }
                        """, "test.yaml").orThrow());
        return new TrustFiles(new LocalSecrets(folder, Map.of()), () -> TrustFiles.Entry.of(uses));
    }

    /** The text of the critical fault of the lists, if they have one. */
    private static String listFault(TrustFiles files, Path folder, String trust, String lists) throws IOException {
        Files.writeString(folder.resolve("ca.pem"), trust);
        Files.writeString(folder.resolve("crl.pem"), lists);
        CertificateFault fault = files.read(Instant.now()).get(1).fault();
        assertThat(fault.critical()).isEqualTo(!fault.text().isEmpty());
        return fault.text();
    }

    @Test
    void anAuthorityWithoutACurrentListIsCritical(@TempDir Path folder) throws IOException {
        TestCa clients = TestCa.root("clients");
        TestCa other = TestCa.root("other");
        TrustFiles files = trustFiles(folder);

        assertThat(listFault(files, folder, clients.pem(), clients.crl())).isEmpty();
        assertThat(listFault(files, folder, clients.pem(), other.crl())).contains("no revocation list of CN=clients");
        assertThat(listFault(files, folder, clients.pem(), other.crl())).contains("no revocation list of CN=clients");
        assertThat(listFault(files, folder, clients.pem(), clients.crl())).isEmpty();
        String both = clients.pem() + other.pem();
        assertThat(listFault(files, folder, both, clients.crl()))
                .contains("CN=other")
                .doesNotContain("CN=clients");
        assertThat(listFault(files, folder, both, clients.crl() + other.crl())).isEmpty();
        String expired = other.crl(Instant.now().minus(Duration.ofDays(2)), Duration.ofDays(1));
        assertThat(listFault(files, folder, both, clients.crl() + expired)).contains("expired");
    }

    @Test
    void onlyTheIssuersOfClientsNeedAList(@TempDir Path folder) throws IOException {
        TestCa root = TestCa.root("root");
        TestCa issuing = root.intermediate("issuing");
        TestCa retired = root.intermediate("retired");
        TrustFiles files = trustFiles(folder);

        assertThat(listFault(files, folder, root.pem(), issuing.crl())).isEmpty();
        assertThat(listFault(files, folder, root.pem(), root.crl() + issuing.crl()))
                .isEmpty();
        assertThat(listFault(files, folder, root.pem(), issuing.crl())).isEmpty();
        String all = root.pem() + issuing.pem() + retired.pem();
        assertThat(listFault(files, folder, all, issuing.crl()))
                .contains("CN=retired")
                .doesNotContain("CN=root");
        assertThat(listFault(files, folder, all, issuing.crl() + root.crl(retired.certificate())))
                .isEmpty();
    }
}
