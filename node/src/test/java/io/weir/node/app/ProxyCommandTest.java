package io.weir.node.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weir.config.model.GatewayConfig;
import io.weir.config.parse.ConfigReader;
import io.weir.config.parse.Warnings;
import io.weir.node.support.NodeClock;
import io.weir.node.support.NodeEnvironment;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProxyCommandTest {
    @TempDir
    private Path dataDir;

    private String prepare(String line) throws Exception {
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(printed, true, UTF_8);
        NodeEnvironment environment =
                new NodeEnvironment(NodeClock.SYSTEM, Map.of("WEIR_NODE_DATA_DIR", dataDir.toString()), _ -> {});
        new ProxyCommand(ProxyCommand.SYNTAX.parse(List.of(line.split(" "))), environment).prepare(out, out);
        return printed.toString(UTF_8);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "3000 :3001|\"127.0.0.1:3000\", \"127.0.0.1:3001\"",
                "app:80 [::1]:3000|\"app:80\", \"[::1]:3000\"",
                "http://app/ http://10.0.0.7:81|\"app:80\", \"10.0.0.7:81\"",
                "https://app.example.com --health-path /up|\"app.example.com:443\"",
                "127.0.0.1:3000 --host shop.example.com,www.example.com --email ops@example.com|\"127.0.0.1:3000\""
            })
    void printsAConfigurationWithoutWarnings(String line, String endpoints) throws Exception {
        String text = prepare(line + " --print");
        GatewayConfig config = ConfigReader.read(text, "proxy").document().orElseThrow();

        assertThat(text).contains("endpoints: [" + endpoints + "]");
        assertThat(config.upstreams().getFirst().health().active()).isPresent();
        assertThat(Warnings.of(config)).isEmpty();
        assertThat(dataDir).isEmptyDirectory();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "app|'app' is no backend",
                "http://app/api|is no backend",
                "99999|endpoints",
                "https://a:1 b:2|expected all or none",
                "3000 --host localhost|weir cert local",
                "3000 --host 192.0.2.7|Weir orders no certificates for IP addresses",
                "3000 --host *.example.com|dns-01",
                "3000 --email ops@example.com|expected --host",
                "3000 --listen :80|--listen :80 has no host (expected 127.0.0.1:80"
            },
            quoteCharacter = '"')
    void namesAMistakeAndWritesNothing(String line, String message) {
        assertThatThrownBy(() -> prepare(line))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(message);
        assertThat(dataDir).isEmptyDirectory();
    }

    @Test
    void namesTheAuthorityAndKeepsItsSecret() throws Exception {
        assertThat(prepare("3000 --host shop.example.com"))
                .contains("from Let's Encrypt", "terms of service: https://");
        String secret = Files.readString(dataDir.resolve("cluster-secret"));

        prepare("3001 --host shop.example.com");
        assertThat(dataDir.resolve("cluster-secret")).hasContent(secret);
        assertThat(dataDir.resolve("proxy.yaml")).content().contains("127.0.0.1:3001");
    }

    @Test
    void leavesTheFileOfARunningProxyAlone() throws Exception {
        prepare("3000");
        DataDirectory running = DataDirectory.open(dataDir);
        try (running) {
            assertThatThrownBy(() -> prepare("3001")).hasMessageContaining("is in use");
        }
        assertThat(dataDir.resolve("proxy.yaml")).content().contains("127.0.0.1:3000");
    }
}
