package io.weir.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.app.InvitedMachines.Machine;
import io.weir.node.testkit.Chromium;
import io.weir.policy.api.testkit.Await;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Bundled files and named secrets in the dashboard, in Chromium. It leaves a picture in {@code target/dashboard}. */
@Tag("process")
class BundlePageTest {
    @Test
    void listsFilesAndSecretsAndRestoresThem(@TempDir Path folder) throws IOException {
        Path conf = Files.createDirectory(folder.resolve("conf"));
        // More than one line of a backup.
        Path list = Files.writeString(conf.resolve("bad.txt"), "192.0.2.0/24\n".repeat(50_000));
        Files.writeString(conf.resolve("weir.yaml"), """
                weir: 1
                listeners: [{ name: public, address: "127.0.0.1:1" }]
                upstreams: [{ name: app, endpoints: ["127.0.0.1:9"], credentials: { bearer: "secret:app" } }]
                policies: [{ name: blocked, address: { deny: ["bundle:bad.txt"] } }]
                routes: [{ name: app, match: { path: /** }, policies: [blocked], to: app }]
                """);
        try (InvitedMachines machines = new InvitedMachines(folder);
                Chromium browser = new Chromium(folder)) {
            Machine first = machines.machine("first").startEmpty();
            first.cli("secret set app", first.dataDir.resolve("admin-token"), "s3cr3t");
            first.cli(0, "apply conf");
            first.cli(0, "backup saved.weir");

            Machine fresh = machines.machine("fresh").startEmpty();
            String ui = "http://127.0.0.1:" + fresh.adminPort + "/ui/#/";
            browser.emulate(1360, 1200, "light");
            browser.open(URI.create(ui + "backups"));
            browser.type(
                    "//input[@name='token']",
                    Files.readString(fresh.dataDir.resolve("admin-token")).strip() + Chromium.ENTER);
            browser.click("//button[.='Verify or restore…']");
            browser.type("//input[@name='file']", folder.resolve("saved.weir").toString());
            browser.type("//input[@name='passphrase']", "a passphrase for tests" + Chromium.ENTER);
            browser.click("//input[@name='agreed']");
            browser.click("//button[.='Restore on all nodes']");
            browser.awaitText("The backup is restored");

            browser.open(URI.create(ui + "configuration"));
            browser.awaitText(
                    "comes from the source folder", "Bundled files", "bad.txt", "upstreams/app credentials.bearer");
            Files.write(
                    Files.createDirectories(Path.of("target", "dashboard")).resolve("bundle.png"),
                    browser.screenshot());
            assertThat(browser.accessibilityViolations()).isEmpty();
            assertThat(browser.text()).doesNotContain("s3cr3t");

            browser.open(URI.create(ui + "history/1"));
            browser.awaitText("File bundle:bad.txt of the part main: added");
            browser.click("//button[.='Download']");
            Await.until(
                    () -> "the download",
                    () -> folder.resolve("bad.txt").toFile().length()
                            == list.toFile().length());
            assertThat(folder.resolve("bad.txt")).hasSameBinaryContentAs(list);
        }
    }
}
