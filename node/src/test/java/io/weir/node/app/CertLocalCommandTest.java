package io.weir.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CertLocalCommandTest {
    @TempDir
    private Path folder;

    @Test
    void saysWhatItMadeAndHowToUseIt() {
        String output = run(0, "--host", "shop.test", "--client", "alice", "--node", "n1");
        assertThat(output)
                .contains("made " + folder.resolve("localhost.pem"), "shop.test")
                .contains("chain: \"file:" + folder.resolve("localhost.pem"))
                .contains("curl --cacert " + folder.resolve("ca.pem") + " https://localhost:8443/")
                .contains("--cert " + folder.resolve("client-alice.pem"))
                .contains("trust = \"" + folder.resolve("cluster-ca.pem") + "\"")
                .doesNotContain("PRIVATE");
    }

    @Test
    void forNodesItAdvisesOnlyOnNodes() {
        assertThat(run(0, "--node", "n1", "--node", "n2"))
                .startsWith("made " + folder.resolve("node-n1.pem"))
                .containsSubsequence("settings of n1", "node-n1.key", "settings of n2", "node-n2.key")
                .contains("Keep cluster-ca.key private", "For another node")
                .doesNotContain("listeners", "curl");
    }

    @Test
    void theSecondTimeNothingChanges() throws Exception {
        run(0);
        byte[] before = Files.readAllBytes(folder.resolve("localhost.key"));
        assertThat(run(0)).startsWith("kept ");
        assertThat(Files.readAllBytes(folder.resolve("localhost.key"))).isEqualTo(before);
    }

    @Test
    void namesThatWouldLeaveTheFolderAreRefused() {
        for (String name : new String[] {"../x", "a/b", ".x"}) {
            assertThat(run(2, "--client", name)).contains("is not a name of letters");
        }
    }

    private String run(int status, String... options) {
        return EmbeddedCommand.run(
                status,
                Stream.concat(Stream.of("cert", "local", "--dir", folder), Stream.of(options))
                        .toArray());
    }
}
