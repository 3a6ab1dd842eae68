package io.weir.node.configuration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weir.config.change.CountChanges;
import io.weir.config.formation.NodeSettings;
import io.weir.config.formation.NodeSettingsReader;
import io.weir.config.formation.NodeSettingsReader.SettingSources;
import io.weir.config.formation.NodeSettingsReader.SettingsException;
import io.weir.config.parse.Configuration;
import io.weir.config.parse.Parts;
import io.weir.node.admin.ConfigService;
import io.weir.node.admin.ConfigService.Outcome;
import io.weir.node.admin.ConfigService.Revision;
import io.weir.node.admin.ConfigService.RevisionState;
import io.weir.node.admin.FakeNode;
import io.weir.node.support.FileStamp;
import io.weir.node.testkit.DamageTrials;
import io.weir.policy.api.testkit.Await;
import io.weir.protocol.cluster.ConfigMark;
import io.weir.protocol.hash.Sha256;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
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
    private static final String MAIN = """
            weir: 1
            listeners: [{ name: public, address: "127.0.0.1:8080" }]
            routes:
              - { name: all, respond: { body: first } }
            """;
    private static final String ADMIN = """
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

    private FileFollower follow(Path path, String mode, Map<String, String> atStart, Instant now)
            throws SettingsException {
        NodeSettings settings = settings(path, mode);
        StartFile opens = new StartFile(settings, new AppliedParts(dataDir), node, () -> now);
        opened.add(opens);
        return new FileFollower(
                opens,
                settings.documentMode(),
                atStart,
                node,
                (before, after) -> CountChanges.consents(before.document(), after.document(), _ -> false));
    }

    /** The files count as written long ago. */
    private FileFollower follow(Path path, String mode, Map<String, String> atStart) throws SettingsException {
        return follow(path, mode, atStart, Instant.now().plus(Duration.ofDays(1)));
    }

    private FileFollower follow(Path path, String mode) throws SettingsException {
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
    private FileFollower watchFolder() throws Exception {
        Files.createDirectory(conf(""));
        Files.writeString(conf("weir.yaml"), MAIN);
        Files.writeString(conf("admin.yaml"), ADMIN);
        setLive(Map.of("main", MAIN, "admin", ADMIN));
        node.outcome = CompletableFuture.completedFuture(new Outcome.Accepted(20, ""));
        FileFollower follower = follow(conf(""), "always");
        assertThat(pollsUntilProposal(follower)).isEmpty();
        return follower;
    }

    private Path conf(String name) {
        return dataDir.resolve("conf").resolve(name);
    }

    /** Empty if nothing is proposed in 100 polls. */
    private OptionalInt pollsUntilProposal(FileFollower follower) {
        node.lastIfMatch = OptionalLong.empty();
        for (int polls = 1; polls <= 100; polls++) {
            follower.poll();
            if (node.lastIfMatch.isPresent()) {
                return OptionalInt.of(polls);
            }
        }
        return OptionalInt.empty();
    }

    @ParameterizedTest
    @CsvSource({"unavailable, 1", "refused, 2", "cancelled, 0"})
    void aChangeIsTriedAgainUnlessARollbackHasCancelledIt(String outcome, int polls) throws Exception {
        FileFollower follower = watchFolder();
        node.outcome = CompletableFuture.completedFuture(
                switch (outcome) {
                    case "unavailable" -> new Outcome.Unavailable("no majority");
                    case "refused" -> new Outcome.Refused("node-2", "bad.txt does not exist");
                    default -> new Outcome.Cancelled();
                });
        Files.writeString(conf("weir.yaml"), MAIN.replace("first", "second"));
        assertThat(pollsUntilProposal(follower)).hasValue(2);

        assertThat(pollsUntilProposal(follower).orElse(0)).isEqualTo(polls);
    }

    @Test
    void theAttemptsBecomeRareAndReplaceNoLaterText() throws Exception {
        FileFollower follower = watchFolder();
        node.outcome = CompletableFuture.completedFuture(new Outcome.Refused("node-2", "bad.txt does not exist"));
        Files.writeString(conf("weir.yaml"), MAIN.replace("first", "second"));
        IntStream.range(0, 30)
                .forEach(_ -> assertThat(pollsUntilProposal(follower)).isPresent());
        assertThat(pollsUntilProposal(follower)).hasValue(60);

        setLive(Map.of("main", MAIN.replace("first", "third"), "admin", ADMIN));
        assertThat(pollsUntilProposal(follower)).isEmpty();
        assertThat(follower.warning().orElseThrow()).contains("has changed, and is not in force");
    }

    @Test
    void aFileIsAppliedOnceThePartThatItNeedsIsThere() throws Exception {
        FileFollower follower = watchFolder();
        Files.writeString(conf("weir.yaml"), MAIN.replace("respond: { body: first }", "to: app"));
        assertThat(pollsUntilProposal(follower)).isEmpty();

        setLive(Map.of("main", MAIN, "admin", ADMIN, "team", "weir: 1\n" + UPSTREAM));
        assertThat(pollsUntilProposal(follower)).isPresent();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "\n", "\ufeff"})
    void anEmptyFileIsAMistakeAndOnlyAMissingOneDeletesItsPart(String text) throws Exception {
        FileFollower follower = watchFolder();
        Files.writeString(conf("admin.yaml"), text);
        assertThat(pollsUntilProposal(follower)).isEmpty();
        assertThat(follower.warning().orElseThrow()).startsWith(conf("admin.yaml") + ": is empty");
        assertThatThrownBy(() -> follower.file.read(node.live)).hasMessageContaining("admin.yaml: is empty");

        Files.writeString(conf("admin.yaml"), ADMIN);
        assertThat(pollsUntilProposal(follower)).isEmpty();
        assertThat(follower.warning()).isEmpty();

        Files.delete(conf("admin.yaml"));
        assertThat(pollsUntilProposal(follower)).hasValue(11);
    }

    @Test
    void aFileThatIsDeletedAndCopiedAgainIsNoChange() throws Exception {
        FileFollower follower = watchFolder();
        Files.delete(conf("admin.yaml"));
        IntStream.range(0, 9).forEach(_ -> follower.poll());
        assertThat(node.lastIfMatch).isEmpty();

        Files.writeString(conf("admin.yaml"), ADMIN);
        assertThat(pollsUntilProposal(follower)).isEmpty();
    }

    @Test
    void aNodeThatStartsWhileAFileIsWrittenWaitsToo() throws Exception {
        watchFolder();
        Path admin = Files.writeString(conf("admin.yaml"), changed("deletes"));
        Instant written = Files.getLastModifiedTime(admin).toInstant();
        FileFollower follower = follow(conf(""), "restart", Map.of(), written.plusSeconds(3));

        assertThat(pollsUntilProposal(follower)).hasValue(7);
    }

    @Test
    void anUnattendedReloadWaitsForTheWriterOfARiskyChange() throws Exception {
        watchFolder();
        FileFollower follower = follow(conf(""), "start");
        Files.writeString(conf("admin.yaml"), changed("harmless"));
        assertThat(follower.file.mayBeUnfinished(follower.file.read(node.live), node.live))
                .isFalse();

        Files.writeString(conf("admin.yaml"), changed("deletes"));
        for (int polls = 0; polls < 11; polls++) {
            assertThat(follower.file.mayBeUnfinished(follower.file.read(node.live), node.live))
                    .isTrue();
            follower.poll();
        }
        assertThat(follower.file.mayBeUnfinished(follower.file.read(node.live), node.live))
                .isFalse();
    }

    /** As after {@code weir apply} of the file and a rollback, or after another node has applied its copy while this one was away. */
    @ParameterizedTest
    @CsvSource({"1, false", "-1, true"})
    void anEditThatARevisionHasCarriedOutIsNotAppliedAgain(int hoursAfterEdit, boolean proposed) throws Exception {
        watchFolder();
        String edited = MAIN.replace("first", "second");
        Files.writeString(conf("weir.yaml"), edited);
        long at = Instant.now().plus(Duration.ofHours(hoursAfterEdit)).toEpochMilli();
        node.earlier.put(
                new Revision("13", 13, RevisionState.EARLIER, at, "ann", 12, ConfigMark.Note.NONE),
                Parts.of(edited).with("admin", ADMIN).stored());
        FileFollower follower = follow(conf(""), "restart");

        assertThat(pollsUntilProposal(follower).isPresent()).isEqualTo(proposed);
        assertThat(follower.warning()).isEmpty();
    }

    /** A release is unpacked, tried with {@code weir apply}, rolled back, and then put in place. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aReleaseThatIsPutInPlaceLaterIsANewEdit(boolean isSeenRunning) throws Exception {
        String edited = MAIN.replace("first", "second");
        Path first = Files.createDirectory(dataDir.resolve("first"));
        Files.writeString(first.resolve("weir.yaml"), MAIN);
        Path link = Files.createSymbolicLink(dataDir.resolve("current"), first);
        Path path = (isSeenRunning ? first : link).resolve("weir.yaml");
        setLive(Map.of("main", MAIN));
        node.outcome = CompletableFuture.completedFuture(new Outcome.Accepted(20, ""));
        FileFollower follower = follow(path, "always");
        follower.poll();

        Path next = Files.createDirectory(dataDir.resolve("next"));
        Instant tried = FileStamp.lastChange(Files.writeString(next.resolve("weir.yaml"), edited))
                .plusMillis(2);
        node.earlier.put(
                new Revision("13", 13, RevisionState.EARLIER, tried.toEpochMilli(), "ann", 12, ConfigMark.Note.NONE),
                edited);
        if (isSeenRunning) { // the follower's clock is a day ahead
            Files.move(first, dataDir.resolve("old"));
            Files.move(next, first);
        } else {
            while (!FileStamp.lastChange(path).isAfter(tried)) { // until the kernel's clock has passed that time
                Files.delete(link);
                Files.createSymbolicLink(link, next);
            }
            follower = follow(path, "restart");
        }
        assertThat(pollsUntilProposal(follower)).isPresent();
    }

    @Test
    void aNodeThatWasAwayWaitsForTheRevisionsThatItHasMissed() throws Exception {
        watchFolder();
        Files.writeString(conf("weir.yaml"), MAIN.replace("first", "second"));
        node.earlier.put(
                new Revision("15", 15, RevisionState.EARLIER, Long.MAX_VALUE, "ann", 14, ConfigMark.Note.NONE), MAIN);

        assertThat(pollsUntilProposal(follow(conf(""), "restart"))).hasValue(11);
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
        FileFollower follower = watchFolder();
        Files.writeString(conf("admin.yaml"), changed(change));
        assertThat(pollsUntilProposal(follower)).hasValue(polls);
    }

    @ParameterizedTest
    @ValueSource(strings = {"deletes", "opens", "cuts"})
    void aRenamedFileDoesNotWait(String change) throws Exception {
        FileFollower follower = watchFolder();
        Files.move(
                Files.writeString(conf(".admin.tmp"), changed(change)),
                conf("admin.yaml"),
                StandardCopyOption.ATOMIC_MOVE);
        assertThat(pollsUntilProposal(follower)).hasValue(2);
    }

    @Test
    void aFileThatIsFinishedWithinTheWaitIsNoChange() throws Exception {
        FileFollower follower = watchFolder();
        for (String text : List.of(changed("deletes"), changed("cuts"))) {
            Files.writeString(conf("admin.yaml"), text);
            IntStream.range(0, 9).forEach(_ -> follower.poll());
        }
        assertThat(node.lastIfMatch).isEmpty();

        Files.writeString(conf("admin.yaml"), ADMIN);
        assertThat(pollsUntilProposal(follower)).isEmpty();
    }

    @Test
    void aNewFileThatIsWrittenUnderItsNameMayBeUnfinished() throws Exception {
        Files.createDirectory(conf(""));
        Files.writeString(conf("weir.yaml"), MAIN);
        PartWatch watch = new PartWatch(conf(""), true, () -> Instant.EPOCH);
        try {
            Files.move(Files.writeString(conf(".tmp"), ADMIN), conf("renamed.yaml"));
            Files.writeString(conf("created.yaml"), ADMIN);
            watch.poll();
            Await.until(
                    () -> "the kernel's events",
                    () -> watch.unfinished(Set.of("created")).isPresent());
            assertThat(watch.unfinished(Set.of("renamed"))).isEmpty();
        } finally {
            watch.close();
        }
    }

    @Test
    void aCopyWithTheSameSizeAndTimeIsNoticed() throws Exception {
        FileFollower follower = watchFolder();
        Path main = conf("weir.yaml");
        FileTime modified = Files.getLastModifiedTime(main);
        Object statusChanged = Files.getAttribute(main, "unix:ctime");
        while (statusChanged.equals(Files.getAttribute(main, "unix:ctime"))) { // until the kernel's clock has ticked
            Files.setLastModifiedTime(Files.writeString(main, MAIN.replace("first", "other")), modified);
        }
        assertThat(pollsUntilProposal(follower)).isPresent();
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
            new AppliedParts(dataDir)
                    .remember(StartFile.hashes(node.live.configuration().parts().contents()));
        }
        FileFollower follower = follow(path, mode);
        follower.poll();

        assertThat(node.lastIfMatch.isPresent()).isEqualTo(proposed);
        assertThat(follower.warning().isPresent()).isEqualTo(warns);
    }

    @ParameterizedTest
    @ValueSource(strings = {"start", "restart", "always"})
    void anEditOfAFileThatWasNeverInForceIsReportedWithoutAdvice(String mode) throws Exception {
        Path path = Files.writeString(dataDir.resolve("weir.yaml"), MAIN);
        FileFollower follower = follow(path, mode);
        assertThat(pollsUntilProposal(follower)).isEmpty();

        Files.writeString(path, MAIN.replace("first", "second"));
        assertThat(pollsUntilProposal(follower)).isEmpty();
        assertThat(follower.warning().orElseThrow())
                .contains("never been in force")
                .doesNotContain("reload");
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
        FileFollower follower = follow(path, mode);
        follower.poll();
        assertThat(follower.warning()).isEmpty();

        Files.writeString(path, "weir: 1\nsecret: hunter2\n");
        IntStream.range(0, 2).forEach(_ -> follower.poll());
        assertThat(follower.warning()).contains(path + " cannot be applied. For the reason: weir reload --dry-run");

        Files.writeString(path, "weir: 1\n");
        IntStream.range(0, 2).forEach(_ -> follower.poll());
        assertThat(follower.warning()).contains(path + " has changed, and is not in force. To apply it: weir reload");

        node.live = new ConfigService.Live(13, "", Configuration.of("weir: 1\n"));
        follower.poll();
        assertThat(follower.warning()).isEmpty();
        assertThat(node.lastIfMatch).isEmpty();
    }

    @Test
    void anEditBeforeTheFirstLookIsReported() throws Exception {
        Path path = Files.writeString(dataDir.resolve("weir.yaml"), "weir: 1\n");
        Map<String, String> atStart = StartFile.hashes(Map.of("main", FakeNode.DOCUMENT));
        FileFollower follower = follow(path, "restart", atStart);
        follower.poll();

        assertThat(follower.warning()).contains(path + " has changed, and is not in force. To apply it: weir reload");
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
                        .configuration()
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
