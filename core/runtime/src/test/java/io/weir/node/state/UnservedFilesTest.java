package io.weir.node.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.model.GatewayConfig;
import io.weir.config.parse.ConfigReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class UnservedFilesTest {
    private static final String CERTIFICATE = "-----BEGIN CERTIFICATE-----";
    private static final String KEY = "-----BEGIN EC PRIVATE KEY-----";

    private final AtomicReference<GatewayConfig> live = new AtomicReference<>(GatewayConfig.EMPTY);
    private Path folder;

    @BeforeEach
    void configure(@TempDir Path temporary) throws IOException {
        folder = temporary.toRealPath();
        live.set(withSecrets("token", "chain.pem", "both.pem", "list.crl", "live/secret"));
    }

    private static GatewayConfig withSecrets(String... files) {
        StringBuilder text =
                new StringBuilder("weir: 1\nupstreams: [{ name: app, endpoints: [10.0.0.1:80] }]\nroutes:\n");
        for (int i = 0; i < files.length; i++) {
            text.append(
                    "  - { name: r%d, match: { path: /%<d }, to: app, request-headers: { set: { X-Key: { from: \"file:%s\" } } } }\n"
                            .formatted(i, files[i]));
        }
        return ConfigReader.read(text.toString(), "weir.yaml").orThrow();
    }

    private UnservedFiles of(String document) {
        return new UnservedFiles(
                folder.resolve("data"),
                folder,
                List.of(folder.resolve("data"), folder.resolve("access.log")),
                Optional.of(folder.resolve(document)),
                live::get);
    }

    private Path write(String name, String text) throws IOException {
        Files.createDirectories(folder.resolve(name).getParent());
        return Files.writeString(folder.resolve(name), text);
    }

    private static boolean hides(UnservedFiles unserved, Path file) throws IOException {
        return unserved.contains(file, file.toRealPath());
    }

    @ParameterizedTest
    @CsvSource({
        "index.html, text, false",
        "data/admin-token, text, true",
        "data/config/revision-1, text, true",
        "database/x, text, false",
        "weir.yaml, text, true",
        "weir.yaml~, text, true",
        "weir.yaml.bak.gz, text, true",
        "openapi.yaml, text, false",
        "access.log.1, text, true",
        "token, text, true",
        "token.html, text, false",
        "other/token, text, false",
        "chain.pem, " + CERTIFICATE + ", false",
        "both.pem, " + CERTIFICATE + KEY + ", true",
        "list.crl, binary, false",
        "certs/ca.key, " + KEY + ", true",
        "certs/CA.PEM.old, " + KEY + ", true",
        "talk.key, slides, false",
        "manual.html, " + KEY + ", false"
    })
    void hidesTheNodesFilesAndSecrets(String name, String content, boolean hidden) throws IOException {
        assertThat(hides(of("weir.yaml"), write(name, content))).isEqualTo(hidden);
    }

    @Test
    void hidesThePartsOfAFolderButNotASiteInIt() throws IOException {
        UnservedFiles unserved = of("conf");
        assertThat(hides(unserved, write("conf/shop.yaml", ""))).isTrue();
        assertThat(hides(unserved, write("conf/index.html", ""))).isFalse();
        assertThat(hides(unserved, write("conf/site/manifest.json", ""))).isFalse();
    }

    @Test
    void hidesTheDataOfAnotherNode() throws IOException {
        write("weir-data/other/lock", "");
        assertThat(hides(of("weir.yaml"), write("weir-data/other/admin-token", "")))
                .isTrue();
        assertThat(hides(of("weir.yaml"), write("weir-data/other/cluster/node.conf", "")))
                .isTrue();
        assertThat(hides(of("weir.yaml"), write("doors/lock", ""))).isFalse();
    }

    @Test
    void followsLinksInBothDirections() throws IOException {
        Path target = write("archive/secret3", "text");
        Path named = Files.createSymbolicLink(
                Files.createDirectory(folder.resolve("live")).resolve("secret"), target);
        UnservedFiles unserved = of("weir.yaml");
        assertThat(hides(unserved, named)).isTrue();
        assertThat(hides(unserved, target)).isTrue();
        assertThat(hides(unserved, Files.createSymbolicLink(folder.resolve("alias"), target)))
                .isTrue();
    }

    @Test
    void hidesASecretAsSoonAsARevisionNamesIt() throws IOException {
        UnservedFiles unserved = of("weir.yaml");
        Path later = write("later", "text");
        assertThat(hides(unserved, later)).isFalse();
        live.set(withSecrets("later"));
        assertThat(hides(unserved, later)).isTrue();
    }
}
