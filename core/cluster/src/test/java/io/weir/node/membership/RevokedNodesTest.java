package io.weir.node.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.formation.InvitedSettings;
import io.weir.node.testkit.TestCa;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.cert.X509Certificate;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RevokedNodesTest {
    private static final TestCa CA = TestCa.root("cluster");
    private static final RevokedNodes REVOKED =
            RevokedNodes.NONE.with(Map.of(RevokedNodes.ofNode("a"), "2", RevokedNodes.ofInvitation("gone"), "1"));

    private static X509Certificate certificate(String subject) {
        return CA.leaf("weir-node").subject(subject).issue().chain().getFirst();
    }

    @ParameterizedTest
    @CsvSource({
        "a, 1, '', 'is revoked, because the node a was deleted'",
        "a, 2, '', ''",
        "b, 0, '', ''",
        "b, 0, kept, ''",
        "b, 0, gone, 'is revoked, because the invitation gone was deleted'",
    })
    void rejectsEarlierGenerationsAndDeletedInvitations(
            String name, long generation, String invitation, String reason) {
        NodeIdentity node = new NodeIdentity(name, generation, invitation);
        X509Certificate certificate = certificate(node.subject().toString());

        assertThat(NodeIdentity.of(certificate)).contains(node);
        assertThat(REVOKED.reason(certificate).orElse("")).isEqualTo(reason);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"CN=a", "O=Example,SERIALNUMBER=1,CN=a", "O=Weir invited node,SERIALNUMBER=x,CN=a"})
    void aCertificateOfAnOperatorIsNeverRevoked(String subject) {
        assertThat(REVOKED.reason(certificate(subject))).isEmpty();
    }

    @Test
    void aGenerationNeverFalls() {
        assertThat(REVOKED.with(Map.of("node/a", "1")).generation("a")).isEqualTo(2);
        assertThat(REVOKED.with(Map.of("node/a", "3")).generation("a")).isEqualTo(3);
    }

    @Test
    void theFileKeepsItsEntriesBesideDamagedLines(@TempDir Path data) throws IOException {
        assertThat(RevokedNodes.read(data)).isEqualTo(RevokedNodes.NONE);

        REVOKED.write(data);
        Files.writeString(
                new InvitedSettings(data).folder().resolve("revoked"),
                "node/b\nnode/c x\nnode/d 1 2\n",
                StandardOpenOption.APPEND);
        assertThat(RevokedNodes.read(data)).isEqualTo(REVOKED);
    }
}
