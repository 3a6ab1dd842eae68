package io.weir.node.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weir.config.formation.NodeSettings;
import io.weir.config.formation.NodeSettingsReader;
import io.weir.config.formation.NodeSettingsReader.SettingSources;
import io.weir.config.formation.NodeSettingsReader.SettingsException;
import io.weir.config.parse.NamedFiles;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Settings that lead to nothing, or to something of another kind. */
@Tag("cluster")
final class NamedPathsTest {
    private static final String CLUSTER_TLS =
            "weir.cluster.tls.certificate=FILE weir.cluster.tls.key=FILE weir.cluster.tls.trust=FILE";
    private static final String ADMIN_TLS = "weir.admin.tls.certificate=FILE weir.admin.tls.key=FILE";
    private static final String ISSUER = "weir.admin.oidc.issuer=https://issuer.example weir.admin.oidc.audience=weir"
            + " weir.admin.oidc.admins=admins";

    @TempDir
    Path folder;

    private NodeSettings settings(Optional<Path> config, String others, String setting, String value) throws Exception {
        Path file = folder.resolve("file");
        Files.writeString(file, "some text");
        List<String> sets =
                new ArrayList<>(List.of("weir.node.data-dir=" + folder.resolve("data"), "weir.admin.port=0"));
        for (String set : others.split(" ")) {
            if (!set.isEmpty()) {
                sets.add(set.replace("FILE", file.toString()));
            }
        }
        sets.add(setting + "=" + value);
        return NodeSettingsReader.read(new SettingSources(config, sets, Map.of(), "here"));
    }

    @ParameterizedTest
    @CsvSource({
        "weir.admin.token-file,         ''",
        "weir.admin.tls.certificate,    " + ADMIN_TLS,
        "weir.admin.tls.key,            " + ADMIN_TLS,
        "weir.admin.tls.trust,          " + ADMIN_TLS,
        "weir.admin.oidc.client-secret-file, weir.admin.oidc.client-id=weir " + ISSUER,
        "weir.admin.oidc.trust,         " + ISSUER,
        "weir.cluster.tls.certificate,  " + CLUSTER_TLS,
        "weir.cluster.tls.key,          " + CLUSTER_TLS,
        "weir.cluster.tls.trust,        " + CLUSTER_TLS,
        "weir.cluster.secret-file,      ''",
    })
    void aNodeNamesTheSettingThatLeadsToAFolderOrNowhere(String setting, String others) throws Exception {
        NodeSettings wrong = settings(Optional.empty(), others, setting, folder.toString());
        assertThatThrownBy(() -> new NodeProcess(wrong, Optional.empty()).run())
                .hasMessage(setting + ": " + folder + " is a folder, not a file");
        if (!setting.equals("weir.admin.token-file")) { // this one is made
            Path nowhere = folder.resolve("nowhere.pem");
            NodeSettings missing = settings(Optional.empty(), others, setting, nowhere.toString());
            assertThatThrownBy(() -> new NodeProcess(missing, Optional.empty()).run())
                    .hasMessage(setting + ": " + nowhere + " does not exist");
        }
    }

    @Test
    void aFileOfSettingsThatIsAFolderIsNamed() {
        assertThatThrownBy(() -> settings(Optional.of(folder), "", "weir.node.name", "x"))
                .isInstanceOf(SettingsException.class)
                .hasMessage("--config: " + folder + " is a folder, not a file");
    }

    @Test
    void whoMayNotIsNamed() {
        String user = System.getProperty("user.name");
        Path file = folder.resolve("node.key");
        IOException denied = new AccessDeniedException(file.toString());
        assertThat(List.of(NamedFiles.unreadable(file, denied), NamedFiles.unwritable(file, denied)))
                .containsExactly(
                        file + " cannot be read by user " + user + ": permission denied",
                        file + " cannot be written by user " + user
                                + ": permission denied (expected a path that this process can write to)");
    }
}
