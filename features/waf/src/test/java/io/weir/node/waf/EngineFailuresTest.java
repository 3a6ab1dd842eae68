package io.weir.node.waf;

import static io.weir.node.waf.WafGateway.head;
import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.model.GatewayConfig;
import io.weir.config.parse.ConfigChecker;
import io.weir.config.parse.ConfigReader;
import io.weir.node.testkit.WireClient;
import io.weir.policy.api.ConfigFiles;
import io.weir.policy.api.testkit.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Engines that stall, die or reject their rules. A script in a rule stalls them. */
@Tag("process")
final class EngineFailuresTest {
    private final Path folder;
    private final String rules;
    private final List<ProcessHandle> others =
            ProcessHandle.current().children().toList();

    EngineFailuresTest(@TempDir Path folder) throws IOException {
        this.folder = folder;
        rules = "rules: [\"file:" + folder.resolve("main.conf") + "\"]";
        Files.writeString(
                folder.resolve("stall.lua"),
                "function main() io.open('%s/stalled', 'w'):close() while true do end end".formatted(folder));
        Files.writeString(folder.resolve("words"), "evil\n");
        Files.writeString(folder.resolve("main.conf"), "# the rules\nInclude more-*.conf\n");
        Files.writeString(folder.resolve("more-1.conf"), """
                SecAuditEngine On
                SecAuditLog /dev/stdout
                SecRule ARGS:stall "@rx ." "id:1,phase:1,pass,exec:stall.lua"
                SecRule ARGS "@pmFromFile words" "id:2,phase:1,deny"
                SecRuleUpdateTargetById 2 "!ARGS:free"
                """);
    }

    private List<ProcessHandle> engines() {
        return ProcessHandle.current()
                .children()
                .filter(child -> !others.contains(child))
                .filter(child -> child.info().commandLine().orElse("").contains("SuppressFatalErrorMessage"))
                .toList();
    }

    private void stall(WireClient client) {
        client.send(head("GET /strict?stall=1"));
        Await.until(() -> "the engine stalls", () -> Files.exists(folder.resolve("stalled")));
    }

    @Test
    void aKilledEngineFailsOneRequestAndReturnsWithTheLastGoodRules() throws IOException {
        String fields = rules + ", workers: 1, max-queue: 1, timeout: 1m";
        try (WafGateway waf = new WafGateway(
                        "strict %1$s\nlax %1$s, on-failure: allow\ndetect %1$s, mode: detect, paranoia: 2"
                                .formatted(fields));
                WireClient running = waf.gateway.client();
                WireClient waiting = waf.gateway.client()) {
            stall(running);
            waiting.send(head("GET /strict?q=evil"));
            Await.until(() -> "the queue is full", () -> waf.firewall.pool().waiting == 1);
            assertThat(waf.get("/strict").problem()).isEqualTo("waf-unavailable");
            assertThat(waf.get("/open").status()).isEqualTo(200);
            assertThat(waf.get("/lax").status()).isEqualTo(200);
            assertThat(waf.get("/detect").status()).isEqualTo(200);
            assertThat(waf.matches().outcome()).isEqualTo("queue-full");

            Files.delete(folder.resolve("words"));
            engines().forEach(ProcessHandle::destroyForcibly);
            assertThat(running.answer().problem()).isEqualTo("waf-unavailable");
            assertThat(waiting.answer().status()).isEqualTo(403);
            assertThat(waf.firewall.warning().orElseThrow()).contains("crashed");
            for (String path : List.of("/strict", "/detect")) {
                waf.get(path + "?free=evil");
                assertThat(waf.matches().outcome()).isEqualTo("passed");
            }

            waf.gateway.change(waf.document(""));
            Await.until(
                    () -> "the engine ends with its last policy",
                    () -> engines().isEmpty());
        }
    }

    @Test
    void anOverdueEngineIsKilledAndRulesThatNoLongerLoadStopNoOthers() throws IOException {
        try (WafGateway waf = new WafGateway(
                        "strict %1$s, workers: 1, timeout: 1s\npatient timeout: 1m\nscripted %1$s, timeout: 1m"
                                .formatted(rules));
                WireClient client = waf.gateway.client()) {
            assertThat(waf.get("/patient").status()).isEqualTo(200);
            Files.delete(folder.resolve("stall.lua"));
            client.send(head("GET /strict?stall=1"));
            assertThat(client.answer().status()).isEqualTo(503);
            assertThat(waf.matches().outcome()).isEqualTo("timeout");
            assertThat(waf.get("/patient?q=/etc/passwd").status()).isEqualTo(403);
            assertThat(waf.get("/scripted").status()).isEqualTo(503);
        }
    }

    @Test
    void anEngineThatKeepsGrowingIsReplacedWithoutAFailure() throws IOException {
        Files.writeString(
                folder.resolve("stall.lua"),
                "function main() for i = 1, 300 do m.setvar('GLOBAL.v' .. i, string.rep('a', 1 << 20)) end end");
        try (WafGateway waf = new WafGateway("strict workers: 1, " + rules)) {
            ProcessHandle first = engines().getFirst();
            assertThat(waf.get("/strict?stall=1").status()).isEqualTo(200);
            Await.until(() -> "the engine is replaced", () -> waf.get("/strict").status() == 200 && !first.isAlive());
            assertThat(waf.firewall.warning()).isEmpty();
        }
    }

    @Test
    void aBrokenRuleIsNamedByFileAndLine() throws IOException {
        Files.writeString(
                folder.resolve("main.conf"), "Include more-1.conf\n\nSecRule ARGS \"@rx a\" \"id:9,nonsense\"\n");
        assertThat(check(EngineProcess.LIBRARY).mistakes())
                .singleElement()
                .asString()
                .startsWith("policy w: " + folder.resolve("main.conf") + ", line 3: ");
        Files.writeString(folder.resolve("main.conf"), "hunter2");
        assertThat(check(EngineProcess.LIBRARY).mistakes())
                .singleElement()
                .asString()
                .contains("line 1")
                .doesNotContain("hunter2");
        Files.writeString(folder.resolve("main.conf"), "Include main.conf");
        assertThat(check(EngineProcess.LIBRARY).mistakes())
                .singleElement()
                .asString()
                .contains("cycle");
    }

    @Test
    void aMissingLibraryIsNamedWithItsPackage() {
        assertThat(check("libabsent.so.3").warnings())
                .singleElement()
                .asString()
                .contains("libmodsecurity3");
    }

    @Test
    void warnsOfExclusionsThatDoNothingOrTooMuch() {
        WafPolicy policy = WafModule.policies(ConfigReader.read(
                                "weir: 1\npolicies: [{ name: w, waf: { exclude: [{ rules: [942100, 94210, 949110], tags: [attack-sqli, attack-sql] }] } }]",
                                "test.yaml")
                        .orThrow())
                .getFirst();
        assertThat(Exclusions.doubtful(policy, new RuleFiles(new ConfigFiles(folder)).of(policy)))
                .containsExactly(
                        "exclude: no SecRule has the id 94210",
                        "exclude: without the rule 949110, the Core Rule Set denies no request",
                        "exclude: no rule has the tag attack-sql");
    }

    private ConfigChecker.Findings check(String library) {
        GatewayConfig config = ConfigReader.read(
                        "weir: 1\npolicies: [{ name: w, waf: { " + rules + " } }]", "test.yaml")
                .orThrow();
        return WafModule.check(WafModule.policies(config), new ConfigFiles(folder), library);
    }
}
