package io.weir.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.support.NodeEnvironment;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The options of {@code weir check} and {@code weir import}. */
class FileCommandsTest {
    @TempDir
    Path folder;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            check --env | {weir: 1, routes: [{name: a, respond: {status: ${WEIR_TEST_UNSET:-204}}}]} | true
            check       | {weir: 1, routes: [{name: a, respond: {status: "${WEIR_TEST_UNSET:-204}"}}]} | false
            check --env | {weir: 1, routes: [{name: a, respond: {body: "${PATH}"}}]} | true
            check --env | {weir: 1, routes: [{name: a, respond: {body: "${WEIR_TEST_UNSET}"}}]} | false
            import kong --env | {_format_version: "3.0", services: [{url: "http://a:${WEIR_TEST_UNSET:-80}", routes: [{paths: [/]}]}]} | true
            import kong       | {_format_version: "3.0", services: [{url: "http://a:${WEIR_TEST_UNSET:-80}", routes: [{paths: [/]}]}]} | false
            import kong --backend http://a | {_format_version: "3.0"} | false
            import openapi --backend http://a   | {"openapi": "3.1.0", "paths": {"/a": {"get": {}}}} | true
            import openapi --backend http://a --require-keys | {"openapi": "3.1.0", "security": [{"o": []}], "paths": {"/a": {"get": {}}}} | true
            import openapi --backend http://a --require-keys --issuer https://a | {"openapi": "3.1.0", "paths": {"/a": {"get": {}}}} | false
            import openapi --backend a:80       | {"openapi": "3.1.0", "paths": {"/a": {"get": {}}}} | false
            import openapi                      | {"openapi": "3.1.0", "paths": {"/a": {"get": {}}}} | false
            """)
    void commandsApplyTheirOptions(String command, String text, boolean succeeds) throws IOException {
        Path file = Files.writeString(folder.resolve("file.yaml"), "--- " + text);
        String[] words = Stream.concat(Stream.of(command.split(" ")), Stream.of(file.toString()))
                .toArray(String[]::new);
        assertThat(Main.execute(List.of(words), NodeEnvironment.ofProcess()) == 0)
                .isEqualTo(succeeds);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            policies: [{name: a, address: {deny: ["bundle:files/x"]}}]  | 10.0.0.1 | true
            policies: [{name: a, address: {deny: ["bundle:files/x"]}}]  | oops     | false
            policies: [{name: a, address: {allow: ["file:files/x"]}}]   | oops     | false
            policies: [{name: a, address: {allow: ["file:files/x"]}}]   | ''       | true
            policies: [{name: a, address: {deny: ["file:files/x"]}}]    | ''       | false
            policies: [{name: a, address: {deny: ["file:on-nodes"]}}]   | ''       | true
            certificates: [{name: a, chain: "bundle:files/x", key: "secret:key"}] | oops | false
            certificates: [{name: a, chain: "file:on-nodes", key: "secret:key"}]  | oops | true
            upstreams: [{name: a, endpoints: ["a:1"], tls: {trust: "file:files/x"}}] | oops | false
            """)
    void checkReadsListsAndCertificates(String section, String content, boolean valid) throws IOException {
        Files.writeString(folder.resolve("weir.yaml"), "weir: 1\n" + section + "\n");
        Files.writeString(Files.createDirectory(folder.resolve("files")).resolve("x"), content);
        assertThat(Main.execute(List.of("check", folder.toString()), NodeEnvironment.ofProcess()))
                .isEqualTo(valid ? 0 : 1);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "errors: {pages: [{status: 404, body: \"file:files/x\"}]}",
                "errors: {pages: [{status: 404, body: {from: \"bundle:files/x\"}}]}",
                "authenticate: {any-of: [{basic: {users: \"file:files/x\"}}]}",
                "authenticate: {any-of: [{api-key: {header: K, keys: \"file:files/x\"}}]}"
            })
    void checkFindsFilesInAnotherEncoding(String policy) throws IOException {
        Files.writeString(folder.resolve("weir.yaml"), "weir: 1\npolicies: [{name: a, " + policy + "}]\n");
        Path file = Files.createDirectory(folder.resolve("files")).resolve("x");
        for (Charset charset : List.of(StandardCharsets.UTF_8, StandardCharsets.ISO_8859_1)) {
            Files.writeString(file, "# café\n", charset);
            assertThat(Main.execute(List.of("check", "--update", folder.toString()), NodeEnvironment.ofProcess()))
                    .isEqualTo(charset.equals(StandardCharsets.UTF_8) ? 0 : 1);
        }
    }
}
