package io.weir.config.formation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.weir.config.formation.NodeSettingsReader.SettingSources;
import io.weir.config.formation.NodeSettingsReader.SettingsException;
import io.weir.config.model.HostPort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class InvitedSettingsTest {
    @TempDir
    private Path folder;

    private SettingSources sources(String hostName, String... sets) {
        return new SettingSources(
                Optional.empty(),
                List.of(sets),
                Map.of("WEIR_NODE_DATA_DIR", folder.resolve("data").toString()),
                hostName);
    }

    private InvitedSettings invite(String directory) throws IOException {
        InvitedSettings layer = new InvitedSettings(folder.resolve(directory));
        Files.createDirectories(layer.folder());
        Files.writeString(
                layer.file(),
                InvitedSettings.text(Map.of(
                        "weir.node.name", "first",
                        "weir.cluster.address", "fd00::11",
                        "weir.node.document", "/a \"b\"/${HOME}.yaml")));
        return layer;
    }

    @Test
    void anInvitedNodeNeedsNoSettingsAndKeepsItsName() throws Exception {
        InvitedSettings layer = invite("data");
        NodeSettings settings = NodeSettingsReader.read(sources("another-host"));

        assertThat(settings.name()).isEqualTo("first");
        assertThat(settings.profile()).isEqualTo(NodeSettings.Profile.STATIC);
        assertThat(settings.document()).contains(Path.of("/a \"b\"/${HOME}.yaml"));
        assertThat(settings.cluster().tls()).contains(layer.tls());
        assertThat(settings.cluster().seeds()).containsExactly(new HostPort("fd00::11", 7400));
        assertThat(settings.cluster().promotesInPairs()).isTrue();
    }

    @Test
    void anOperatorOverridesAllButWhatTheCertificateDependsOn() throws Exception {
        invite("data");
        NodeSettings.Cluster cluster = NodeSettingsReader.read(
                        sources("host", "weir.profile=static", "weir.cluster.address=10.0.0.9", "weir.cluster.cores=2"))
                .cluster();
        assertThat(cluster.address().host()).isEqualTo("10.0.0.9");
        assertThat(cluster.promotesInPairs()).isFalse();

        for (String set : List.of("weir.node.name=other", "weir.profile=local", "weir.cluster.tls.trust=ca.pem")) {
            assertThatThrownBy(() -> NodeSettingsReader.read(sources("host", set)))
                    .hasMessageContaining("--set " + set)
                    .hasMessageContaining("but the node has joined its cluster with");
        }
    }

    @Test
    void anEmptiedNodeOfThePackageCanOnlyJoin() throws Exception {
        SettingSources emptied = sources("host", "weir.profile=static");
        assertThatThrownBy(() -> NodeSettingsReader.read(emptied)).hasMessageContaining("needs a new invitation");
        assertThat(NodeSettingsReader.readBeforeJoin(emptied).isSingle()).isFalse();
    }

    @Test
    void machinesThatJoinDoNotShareTheNameForAnUnresolvedHost() throws IOException, SettingsException {
        Path kernel = Path.of("/proc/sys/kernel/hostname");
        assumeTrue(Files.exists(kernel));
        String own = NodeSettingsReader.read(sources(Files.readAllLines(kernel).getFirst()))
                .name();

        assertThat(NodeSettingsReader.read(sources("node")).name()).isEqualTo("node");
        assertThat(NodeSettingsReader.readBeforeJoin(sources("node")).name()).isEqualTo(own);
        assertThat(NodeSettingsReader.read(sources("node", "weir.cluster.join-token-file=token"))
                        .name())
                .isEqualTo(own);
    }

    @Test
    void onlyASingleInvitedDirectoryIsFoundWithoutItsName() throws IOException {
        Files.createDirectories(folder.resolve("alone"));
        assertThat(InvitedSettings.findIn(folder)).isEmpty();
        Path first = invite("one").dataDir();
        assertThat(InvitedSettings.findIn(folder)).contains(first);
        invite("two");
        assertThat(InvitedSettings.findIn(folder)).isEmpty();
    }
}
