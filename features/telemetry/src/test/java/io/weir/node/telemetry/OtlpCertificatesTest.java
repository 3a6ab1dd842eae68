package io.weir.node.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.formation.NodeSettingsReader;
import io.weir.config.formation.NodeSettingsReader.SettingSources;
import io.weir.node.testkit.TestCa;
import io.weir.node.testkit.TestCertificate;
import io.weir.node.x509.UsedCertificate;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OtlpCertificatesTest {
    @Test
    void reportsWhatTheExportersHaveReadAtTheirStart(@TempDir Path folder) throws Exception {
        TestCa authority = TestCa.root("collectors");
        TestCertificate first = authority.leaf("weir").issue().write(folder, "own");
        List<String> settings = List.of(
                "weir.otlp.endpoint=https://collector.test:4318",
                "weir.otlp.tls.trust=" + Files.writeString(folder.resolve("ca.pem"), authority.pem()),
                "weir.otlp.tls.certificate=" + folder.resolve("own.pem"),
                "weir.otlp.tls.key=" + folder.resolve("own.key"));
        OtlpCertificates certificates =
                new OtlpCertificates(NodeSettingsReader.read(SettingSources.of(Optional.empty(), settings, Map.of()))
                        .otlp());

        List<UsedCertificate> before = certificates.read(Instant.now());
        authority.leaf("weir").client().issue().write(folder, "own");
        UsedCertificate after = certificates.read(Instant.now()).get(1);

        assertThat(before.get(0).chain()).containsExactly(authority.certificate());
        assertThat(before.get(1).problem()).contains("lacks clientAuth");
        assertThat(after.chain()).isEqualTo(first.chain());
        assertThat(after.problem()).contains("only when the node starts");
    }
}
