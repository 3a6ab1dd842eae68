package io.weir.node.configuration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weir.config.formation.NodeSettings;
import io.weir.config.formation.NodeSettingsReader;
import io.weir.config.formation.NodeSettingsReader.SettingSources;
import io.weir.config.formation.NodeSettingsReader.SettingsException;
import io.weir.config.parse.Configuration;
import io.weir.config.parse.Parts;
import io.weir.node.admin.ConfigService;
import io.weir.node.admin.ConfigService.Outcome;
import io.weir.node.admin.FakeNode;
import io.weir.node.testkit.DamageTrials;
import io.weir.policy.api.testkit.Await;
import io.weir.protocol.hash.Sha256;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class StartFileTest {
    private static final String APPLIED = Sha256.hex("applied");
    private static final String MAIN =
            """
            weir: 1
            listeners: [{ name: public, address: "127.0.0.1:8080" }]
            routes:
              - { name: all, respond: { body: first } }
            """;
    private static final String ADMIN =
            """
            weir: 1
            routes:
              - name: admin
                match: { path: /admin/** }
                respond: { body: admin }
                priority: 1
            """;
    private static final String UPSTREAM = "upstreams: [{ name: app, endpoints: [\"127.0.0.1:1\"] }]\n";

    private final FakeNode node = new FakeNode();
    private final List<StartFile> opened = new ArrayList<>();

    @TempDir
    private Path dataDir;

    private Map<String, String> applied(Map<String, String> present) throws IOException {
        return new AppliedParts(dataDir).read(() -> present);
    }

    private NodeSettings settings(Path document, String mode) throws SettingsException {
        return NodeSettingsReader.read(new SettingSources(
                Optional.empty(),
                List.of(
                        "weir.node.data-dir=" + dataDir,
                        "weir.node.document=" + document,
                        "weir.node.document-mode=" + mode),
                Map.of(),
                "lone"));
    }

    private StartFile follow(Path path, String mode, Map<String, String> atStart) throws SettingsException {
        StartFile file =
                new StartFile(settings(path, mode), atStart, new AppliedParts(dataDir), node, InstantSource.system());
        opened.add(file);
        return file;
    }

    private StartFile follow(Path path, String mode) throws SettingsException {
        return follow(path, mode, Map.of());
    }

    @AfterEach
    void close() {
        opened.forEach(StartFile::close);
    }

    private void setLive(Map<String, String> texts) {
        String stored = Parts.of("").with(texts).stored();
        node.live = new ConfigService.Live(
                node.live.revision() + 1,
                "",
                new Configuration(stored, node.read(stored, "main").orThrow()));
    }

    /** The folder has {@link #MAIN} and {@link #ADMIN}, which are in force. */
    private StartFile watchFolder() throws Exception {
        Files.createDirectory(conf(""));
        Files.writeString(conf("weir.yaml"), MAIN);
        Files.writeString(conf("admin.yaml"), ADMIN);
        setLive(Map.of("main", MAIN, "admin", ADMIN));
        node.outcome = CompletableFuture.completedFuture(new Outcome.Accepted(20, ""));
        StartFile file = follow(conf(""), "always");
        assertThat(pollsUntilProposal(file)).isEmpty();
        return file;
    }

    private Path conf(String name) {
        return dataDir.resolve("conf").resolve(name);
    }

    /** Empty if nothing is proposed in 100 polls. */
    private OptionalInt pollsUntilProposal(StartFile file) {
        node.lastIfMatch = OptionalLong.empty();
        for (int polls = 1; polls <= 100; polls++) {
            file.poll();
            if (node.lastIfMatch.isPresent()) {
                return OptionalInt.of(polls);
            }
        }
        return OptionalInt.empty();
    }

    @ParameterizedTest
    @CsvSource({"unavailable, 1", "refused, 2", "cancelled, 0"})
    void aChangeIsTriedAgainUnlessARollbackHasCancelledIt(String outcome, int polls) throws Exception {
        StartFile file = watchFolder();
        node.outcome = CompletableFuture.completedFuture(
                switch (outcome) {
                    case "unavailable" -> new Outcome.Unavailable("no majority");
                    case "refused" -> new Outcome.Refused("node-2", "bad.txt does not exist");
                    default -> new Outcome.Cancelled();
                });
        Files.writeString(conf("weir.yaml"), MAIN.replace("first", "second"));
        assertThat(pollsUntilProposal(file)).hasValue(2);

        assertThat(pollsUntilProposal(file).orElse(0)).isEqualTo(polls);
    }

    @Test
    void theAttemptsBecomeRareAndReplaceNoLaterText() throws Exception {
        StartFile file = watchFolder();
        node.outcome = CompletableFuture.completedFuture(new Outcome.Refused("node-2", "bad.txt does not exist"));
        Files.writeString(conf("weir.yaml"), MAIN.replace("first", "second"));
        IntStream.range(0, 30)
                .forEach(attempt -> assertThat(pollsUntilProposal(file)).isPresent());
        assertThat(pollsUntilProposal(file)).hasValue(60);

        setLive(Map.of("main", MAIN.replace("first", "third"), "admin", ADMIN));
        assertThat(pollsUntilProposal(file)).isEmpty();
        assertThat(file.warning().orElseThrow()).contains("has changed, and is not in force");
    }

    @Test
    void aFileIsAppliedOnceThePartThatItNeedsIsThere() throws Exception {
        StartFile file = watchFolder();
        Files.writeString(conf("weir.yaml"), MAIN.replace("respond: { body: first }", "to: app"));
        assertThat(pollsUntilProposal(file)).isEmpty();

        setLive(Map.of("main", MAIN, "admin", ADMIN, "team", "weir: 1\n" + UPSTREAM));
        assertThat(pollsUntilProposal(file)).isPresent();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "\n", "\ufeff"})
    void anEmptyFileIsAMistakeAndOnlyAMissingOneDeletesItsPart(String text) throws Exception {
        StartFile file = watchFolder();
        Files.writeString(conf("admin.yaml"), text);
        assertThat(pollsUntilProposal(file)).isEmpty();
        assertThat(file.warning().orElseThrow()).startsWith(conf("admin.yaml") + ": is empty");
        assertThatThrownBy(() -> file.read(node.live)).hasMessageContaining("admin.yaml: is empty");

        Files.writeString(conf("admin.yaml"), ADMIN);
        assertThat(pollsUntilProposal(file)).isEmpty();
        assertThat(file.warning()).isEmpty();

        Files.delete(conf("admin.yaml"));
        assertThat(pollsUntilProposal(file)).hasValue(2);
    }

    private static String changed(String change) {
        return switch (change) {
            case "deletes" -> "weir: 1\n# no routes\n";
            case "opens" -> ADMIN + "  - { name: other, match: { path: /other }, to: app }\n" + UPSTREAM;
            case "cuts" -> ADMIN.replace("    priority: 1\n", "");
            default -> ADMIN.replace("body: admin", "body: x");
        };
    }

    /** The first poll sees the change, so the file has been unchanged for 10 s at the eleventh. */
    @ParameterizedTest
    @CsvSource({"deletes, 11", "opens, 11", "cuts, 11", "harmless, 2"})
    void aRiskyChangeInPlaceWaits(String change, int polls) throws Exception {
        StartFile file = watchFolder();
        Files.writeString(conf("admin.yaml"), changed(change));
        assertThat(pollsUntilProposal(file)).hasValue(polls);
    }

    @ParameterizedTest
    @ValueSource(strings = {"deletes", "opens", "cuts"})
    void aRenamedFileDoesNotWait(String change) throws Exception {
        StartFile file = watchFolder();
        Files.move(
                Files.writeString(conf(".admin.tmp"), changed(change)),
                conf("admin.yaml"),
                StandardCopyOption.ATOMIC_MOVE);
        assertThat(pollsUntilProposal(file)).hasValue(2);
    }

    @Test
    void aFileThatIsFinishedWithinTheWaitIsNoChange() throws Exception {
        StartFile file = watchFolder();
        for (String text : List.of(changed("deletes"), changed("cuts"))) {
            Files.writeString(conf("admin.yaml"), text);
            IntStream.range(0, 9).forEach(i -> file.poll());
        }
        assertThat(node.lastIfMatch).isEmpty();

        Files.writeString(conf("admin.yaml"), ADMIN);
        assertThat(pollsUntilProposal(file)).isEmpty();
    }

    @Test
    void aNewFileThatIsWrittenUnderItsNameMayBeUnfinished() throws Exception {
        Files.createDirectory(conf(""));
        Files.writeString(conf("weir.yaml"), MAIN);
        PartWatch watch = new PartWatch(conf(""), true);
        try {
            Files.move(Files.writeString(conf(".tmp"), ADMIN), conf("renamed.yaml"));
            Files.writeString(conf("created.yaml"), ADMIN);
            watch.poll();
            Await.until(() -> "the kernel's events", () -> watch.mayBeUnfinished(conf("created.yaml")));
            assertThat(watch.mayBeUnfinished(conf("renamed.yaml"))).isFalse();
        } finally {
            watch.close();
        }
    }

    @Test
    void aCopyWithTheSameSizeAndTimeIsNoticed() throws Exception {
        StartFile file = watchFolder();
        Path main = conf("weir.yaml");
        FileTime modified = Files.getLastModifiedTime(main);
        Object statusChanged = Files.getAttribute(main, "unix:ctime");
        while (statusChanged.equals(Files.getAttribute(main, "unix:ctime"))) { // until the kernel's clock has ticked
            Files.setLastModifiedTime(Files.writeString(main, MAIN.replace("first", "other")), modified);
        }
        assertThat(pollsUntilProposal(file)).isPresent();
    }

    /** A file that has never been in force on a node may be an old copy. */
    @ParameterizedTest
    @CsvSource({
        "start, true, false, true",
        "restart, true, true, false",
        "always, true, true, false",
        "start, false, false, false",
        "restart, false, false, false",
        "always, false, false, false"
    })
    void aFileThatDiffersAtTheStart(String mode, boolean wasInForce, boolean proposed, boolean warns) throws Exception {
        Path path = Files.writeString(dataDir.resolve("weir.yaml"), "weir: 1\n");
        if (wasInForce) {
            new AppliedParts(dataDir).remember(Map.of("main", APPLIED));
        }
        StartFile file = follow(path, mode);
        file.poll();

        assertThat(node.lastIfMatch.isPresent()).isEqualTo(proposed);
        assertThat(file.warning().isPresent()).isEqualTo(warns);
    }

    @ParameterizedTest
    @CsvSource({"start, false", "restart, false", "always, true"})
    void anEditOfAFileThatWasNeverInForceIsOnlyAppliedByAWatch(String mode, boolean proposed) throws Exception {
        Path path = Files.writeString(dataDir.resolve("weir.yaml"), MAIN);
        StartFile file = follow(path, mode);
        assertThat(pollsUntilProposal(file)).isEmpty();

        Files.writeString(path, MAIN.replace("first", "second"));
        assertThat(pollsUntilProposal(file).isPresent()).isEqualTo(proposed);
        assertThat(file.warning().orElse("")).doesNotContain("reload");
        assertThat(file.warning().isEmpty()).isEqualTo(proposed);
    }

    @ParameterizedTest
    @ValueSource(strings = {"restart", "always"})
    void anOldCopyOfAFolderDoesNotWinThroughTheFilesThatAreCurrent(String mode) throws Exception {
        Files.createDirectory(conf(""));
        Files.writeString(conf("weir.yaml"), MAIN);
        Files.writeString(conf("admin.yaml"), ADMIN);
        setLive(Map.of("main", MAIN));
        for (int start = 0; start < 2; start++) {
            assertThat(pollsUntilProposal(follow(conf(""), mode))).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"start", "restart"})
    void anEditIsReportedUntilItsTextIsLive(String mode) throws Exception {
        Path path = Files.writeString(dataDir.resolve("weir.yaml"), FakeNode.DOCUMENT);
        StartFile file = follow(path, mode);
        file.poll();
        assertThat(file.warning()).isEmpty();

        Files.writeString(path, "weir: 1\nsecret: hunter2\n");
        IntStream.range(0, 2).forEach(i -> file.poll());
        assertThat(file.warning()).contains(path + " cannot be applied. For the reason: weir reload --dry-run");

        Files.writeString(path, "weir: 1\n");
        IntStream.range(0, 2).forEach(i -> file.poll());
        assertThat(file.warning()).contains(path + " has changed, and is not in force. To apply it: weir reload");

        node.live = new ConfigService.Live(13, "", Configuration.of("weir: 1\n"));
        file.poll();
        assertThat(file.warning()).isEmpty();
        assertThat(node.lastIfMatch).isEmpty();
    }

    @Test
    void anEditBeforeTheFirstLookIsReported() throws Exception {
        Path path = Files.writeString(dataDir.resolve("weir.yaml"), "weir: 1\n");
        Map<String, String> atStart = StartFile.hashes(Map.of("main", FakeNode.DOCUMENT));
        StartFile file = follow(path, "restart", atStart);
        file.poll();

        assertThat(file.warning()).contains(path + " has changed, and is not in force. To apply it: weir reload");
        assertThat(applied(Map.of())).isEqualTo(atStart);
    }

    @Test
    void aFolderWithoutMainIsRejectedAndOtherFilesAreIgnored() throws Exception {
        Path folder = Files.createDirectory(dataDir.resolve("conf"));
        for (String name : List.of("shop.yml", ".#weir.yaml", "#weir.yaml", "weir.yaml~", "deny.txt")) {
            Files.writeString(folder.resolve(name), "weir: 1\n");
        }
        assertThatThrownBy(() -> StartFile.initial(settings(folder, "always")))
                .hasMessageContaining("has no part main");

        Files.writeString(folder.resolve("weir.yaml"), "weir: 1\n");
        assertThat(StartFile.initial(settings(folder, "always"))
                        .orElseThrow()
                        .parts()
                        .texts())
                .containsOnlyKeys("main", "shop");

        Files.writeString(folder.resolve("shop.yml"), "weir: 1\nrouts: []\n");
        assertThatThrownBy(() -> StartFile.initial(settings(folder, "always")))
                .hasMessageStartingWith(folder.resolve("shop.yml") + ":2:");
    }

    @ParameterizedTest
    @ValueSource(strings = {"applied-document", "applied-parts"})
    void damageDoesNotApplyTheFilesAgain(String name) throws Exception {
        Path main = Files.writeString(dataDir.resolve("applied-document"), APPLIED);
        assertThat(applied(Map.of())).isEqualTo(Map.of("main", APPLIED));
        assertThat(main).content().startsWith("#weir1 ");
        Map<String, String> both = Map.of("main", APPLIED, "shop", Sha256.hex("shop"));
        new AppliedParts(dataDir).remember(both);

        DamageTrials.run(
                dataDir, dataDir.resolve(name), false, check -> new AppliedParts(dataDir).verify(check), () -> {
                    assertThat(applied(both)).isEqualTo(both);
                    return applied(Map.of()).equals(both);
                });
    }
}
