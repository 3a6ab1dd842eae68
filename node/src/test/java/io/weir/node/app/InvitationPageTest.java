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

/** "Add a node" of the dashboard, in Chromium. It leaves pictures in {@code target/dashboard}. */
@Tag("process")
class InvitationPageTest {
    @Test
    void invitesANodeAndShowsItJoining(@TempDir Path folder) throws IOException {
        Path file = Files.writeString(folder.resolve("weir.yaml"), """
                weir: 1
                listeners: [{ name: public, address: "127.0.0.1:1" }]
                upstreams: [{ name: app, endpoints: ["127.0.0.1:9"] }]
                routes: [{ name: app, match: { path: /** }, to: app }]
                """);
        try (InvitedMachines machines = new InvitedMachines(folder);
                Chromium browser = new Chromium(folder)) {
            Machine first = machines.machine("first").start(file.toString(), "--set=weir.node.name=first");
            browser.emulate(1360, 1000, "light");
            browser.open(URI.create("http://127.0.0.1:" + first.adminPort + "/ui/#/nodes"));
            browser.type(
                    "//input[@name='token']",
                    Files.readString(first.dataDir.resolve("admin-token")).strip() + Chromium.ENTER);
            browser.awaitText("Core nodes 1 of 1 up");
            browser.click("//button[.='Add a node']");
            browser.type("//input[@name='address']", "192.0.2.1" + Chromium.ENTER);
            browser.awaitText("192.0.2.1 is no address of this machine");
            inspect(browser, "add-node");

            // The page has no field for the ports, which a test cannot take by default.
            first.invite(first.ownAddress());
            Await.until(browser::text, () -> !browser.text().contains("Address of this node"));
            browser.click("//button[.='Create the command']");
            browser.awaitText("weir join weirjoin_", "127.0.0.1:9");
            inspect(browser, "join-command");
            String command = browser.run("return document.querySelector('dialog pre').textContent")
                    .asString();
            browser.click("//button[.='Close']");

            Machine second = machines.machine("second");
            assertThat(second.tryJoin(command).status()).isZero();
            browser.awaitText("Joining", "127.0.0.1:" + second.peerPort);
            inspect(browser, "joining");
            second.start();
            browser.awaitText("Edge nodes 1 of 1 up", "is the only voter");

            browser.click("//*[@aria-label='Invitations']//tbody/tr[1]//button");
            browser.click("//button[.='Delete invitation']");
            Await.until(browser::text, () -> first.json("get invitations").size() == 1);
        }
    }

    private static void inspect(Chromium browser, String name) throws IOException {
        Files.write(
                Files.createDirectories(Path.of("target", "dashboard")).resolve(name + ".png"), browser.screenshot());
        assertThat(browser.accessibilityViolations()).as(name).isEmpty();
    }
}
