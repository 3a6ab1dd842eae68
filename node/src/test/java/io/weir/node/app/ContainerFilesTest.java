package io.weir.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.testkit.Repository;
import io.weir.protocol.json.DataFormat;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.yaml.snakeyaml.Yaml;
import tools.jackson.databind.JsonNode;

class ContainerFilesTest {
    @ParameterizedTest
    @CsvSource({"docker, node-1", "docker, node-2", "docker, node-3", "examples/compose-site, gateway"})
    void aNodeKeepsItsNameAndDataWhenItsContainerIsRecreated(String folder, String node) throws IOException {
        JsonNode compose = DataFormat.JSON
                .mapper()
                .valueToTree(
                        new Yaml().load(Files.readString(Repository.path(folder).resolve("compose.yaml"))));
        JsonNode service = compose.path("services").path(node);

        assertThat(service.path("volumes")).extracting(JsonNode::asString).contains(node + ":/var/lib/weir");
        assertThat(compose.path("volumes").has(node)).isTrue();
        assertThat(service.at("/environment/WEIR_NODE_NAME").asString()).isEqualTo(node);
    }

    /** Such a mount keeps the old text when an editor replaces the file. */
    @ParameterizedTest
    @CsvSource({"README.md", "docs/operate/installation.md", "docker/compose.yaml", "examples/compose-site/compose.yaml"
    })
    void noConfigurationIsMountedAsASingleFile(String file) throws IOException {
        assertThat(Files.readString(Repository.path(file))).doesNotContainPattern("\\.yaml:/etc/weir");
    }

    @Test
    void onlyTheServiceThatMakesTheCertificatesHasTheKeysOfTheAuthorities() throws IOException {
        JsonNode services = DataFormat.JSON
                .mapper()
                .valueToTree(new Yaml().load(Files.readString(Repository.path("docker/compose.yaml"))))
                .path("services");

        assertThat(services.properties())
                .filteredOn(
                        service -> service.getValue().path("volumes").toString().matches(".*\"(admin-)?certs:.*"))
                .map(Map.Entry::getKey)
                .containsExactly("certs");
    }

    @Test
    void theImageCanLoadAgents() throws IOException {
        assertThat(Files.readAllLines(Repository.path("docker/java-modules"))).contains("java.instrument");
    }
}
