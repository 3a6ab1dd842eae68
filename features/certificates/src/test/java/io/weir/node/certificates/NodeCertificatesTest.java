package io.weir.node.certificates;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weir.config.model.GatewayConfig;
import io.weir.config.parse.ConfigReader;
import io.weir.node.certificates.ClusterCertificateStore.Origin;
import io.weir.node.secrets.Sealer;
import io.weir.node.state.LocalSecrets;
import io.weir.node.state.Occasion;
import io.weir.node.support.PeriodicWork;
import io.weir.node.testkit.MemoryVault;
import io.weir.node.testkit.NoChallenges;
import io.weir.node.testkit.TestCa;
import io.weir.node.testkit.TestCertificate;
import io.weir.node.testkit.TestClock;
import io.weir.policy.api.StagingException;
import io.weir.policy.api.testkit.Await;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class NodeCertificatesTest {
    private static final TestCa CA = TestCa.root("Test Root");
    private static final TestCertificate FROM_ENV = CA.leaf("env.test").issue();

    @TempDir
    private Path folder;

    private NodeCertificates certificates;
    private ClusterCertificateStore kept;
    private volatile Duration ahead = Duration.ZERO;
    private final InstantSource clock = () -> Instant.now().plus(ahead);
    private final List<String> changed = new CopyOnWriteArrayList<>();

    @BeforeEach
    void start() {
        Map<String, String> environment = Map.of("CHAIN", FROM_ENV.chainPem(), "KEY", FROM_ENV.keyPem());
        kept = new ClusterCertificateStore(new MemoryVault(), clock);
        certificates = NodeCertificates.start(
                new LocalSecrets(folder, environment),
                kept,
                new NoChallenges(),
                new TestClock(clock),
                new PeriodicWork());
        certificates.onChange(changed::add);
    }

    @AfterEach
    void end() {
        certificates.close();
    }

    private static GatewayConfig document(String... certificates) {
        String text = "weir: 1\ncertificates: [" + String.join(", ", certificates) + "]\n";
        return ConfigReader.read(text, "test.yaml").orThrow();
    }

    private static GatewayConfig files(String name, String file) {
        return document("{ name: " + name + ", chain: \"file:" + file + ".pem\", key: \"file:" + file + ".key\" }");
    }

    private void activate(GatewayConfig document) {
        certificates.stage(document, Occasion.CHANGE).activate();
    }

    private BigInteger serial(String name) {
        return Objects.requireNonNull(certificates.current(name), name).leaf().getSerialNumber();
    }

    private void awaitSerial(String name, TestCertificate expected) {
        Await.until(
                () -> "the new certificate of " + name + " is current",
                () -> serial(name).equals(expected.leaf().getSerialNumber()));
    }

    private TestCertificate issue() {
        return CA.leaf("a.test").issue();
    }

    @Test
    void filesAndVariablesAreRead() {
        TestCertificate made = issue().write(folder, "a");
        activate(document(
                "{ name: a, chain: \"file:a.pem\", key: \"file:a.key\" }",
                "{ name: b, chain: \"env:CHAIN\", key: \"env:KEY\" }"));
        assertEquals(made.leaf().getSerialNumber(), serial("a"));
        assertEquals(FROM_ENV.leaf().getSerialNumber(), serial("b"));
        assertNull(certificates.current("c"));
    }

    @Test
    void aRevisionWhoseCertificateCannotBeReadIsRefusedByName() throws IOException {
        Files.createDirectory(folder.resolve("folder.pem"));
        issue().write(folder, "a");
        record Case(GatewayConfig document, String reason) {}
        for (Case one : List.of(
                new Case(files("x", "nowhere"), "certificate x: " + folder.resolve("nowhere.pem") + " does not exist"),
                new Case(
                        files("x", "folder"),
                        "certificate x: " + folder.resolve("folder.pem") + " is a folder, not a file"),
                new Case(
                        document("{ name: x, chain: \"env:CHAIN\", key: \"env:NO_KEY\" }"),
                        "certificate x: env:NO_KEY is not set in the environment of this node"),
                new Case(
                        document("{ name: x, chain: \"env:CHAIN\", key: \"file:a.key\" }"),
                        "certificate x: its key does not match the certificate of \"CN=env.test\""))) {
            StagingException refused =
                    assertThrows(StagingException.class, () -> certificates.stage(one.document, Occasion.CHANGE));
            assertTrue(String.valueOf(refused.getMessage()).startsWith(one.reason), refused.getMessage());
        }
        assertNull(certificates.current("x"));
    }

    @Test
    void whatIsStagedIsThereForItsRevisionAndGoesWithIt() {
        issue().write(folder, "a");
        NodeCertificates.Staged staged = certificates.stage(files("a", "a"), Occasion.CHANGE);
        assertNotNull(certificates.current("a"));
        staged.discard();
        assertNull(certificates.current("a"));
    }

    @Test
    void whatIsLiveStaysUntilTheNextRevisionIs() {
        TestCertificate first = issue().write(folder, "a");
        TestCertificate second = issue().write(folder, "b");
        activate(files("a", "a"));
        NodeCertificates.Staged staged = certificates.stage(files("a", "b"), Occasion.CHANGE);
        assertEquals(first.leaf().getSerialNumber(), serial("a"));
        assertEquals(List.of(), changed);
        staged.activate();
        assertEquals(second.leaf().getSerialNumber(), serial("a"));
        assertEquals(List.of("a"), changed);
        activate(document());
        assertNull(certificates.current("a"));
    }

    @Test
    void theSameCertificateIsNoNews() {
        issue().write(folder, "a");
        activate(files("a", "a"));
        Object before = certificates.current("a");
        activate(files("a", "a"));
        assertSame(before, certificates.current("a"));
        assertEquals(List.of(), changed);
    }

    @Test
    void filesThatAreWrittenAnewAreInUseSoon() {
        issue().write(folder, "a");
        activate(files("a", "a"));
        TestCertificate next = issue().write(folder, "a");
        awaitSerial("a", next);
        assertEquals(List.of("a"), changed);
    }

    @Test
    void filesThatAreMovedIntoTheirPlaceAreInUseSoon() throws IOException {
        issue().write(folder, "a");
        activate(files("a", "a"));
        TestCertificate next = issue().write(folder, "fresh");
        for (String end : List.of(".pem", ".key")) {
            Files.move(folder.resolve("fresh" + end), folder.resolve("a" + end), StandardCopyOption.REPLACE_EXISTING);
        }
        awaitSerial("a", next);
    }

    /** As Kubernetes does with the files of a secret. */
    @Test
    void aFolderBehindALinkMayBeSwapped() throws IOException {
        for (String version : List.of("v1", "v2")) {
            Files.createDirectory(folder.resolve(version));
        }
        issue().write(folder.resolve("v1"), "a");
        TestCertificate next = issue().write(folder.resolve("v2"), "a");
        Files.createSymbolicLink(folder.resolve("now"), Path.of("v1"));
        for (String end : List.of(".pem", ".key")) {
            Files.createSymbolicLink(folder.resolve("a" + end), Path.of("now/a" + end));
        }
        activate(files("a", "a"));
        Files.createSymbolicLink(folder.resolve("next"), Path.of("v2"));
        Files.move(folder.resolve("next"), folder.resolve("now"), StandardCopyOption.ATOMIC_MOVE);
        awaitSerial("a", next);
    }

    @Test
    void brokenFilesLeaveTheLastGoodOnesInUseAndAreCounted() throws IOException {
        TestCertificate good = issue().write(folder, "a");
        activate(files("a", "a"));
        Files.writeString(folder.resolve("a.pem"), "nonsense");
        Await.until(() -> "the failure is counted", () -> certificates.failures() == 1);
        assertEquals(good.leaf().getSerialNumber(), serial("a"));
        assertEquals(List.of(), changed);
        Files.delete(folder.resolve("a.pem"));
        Await.until(() -> "a missing file is counted, too", () -> certificates.failures() == 2);
        assertEquals(good.leaf().getSerialNumber(), serial("a"));
        awaitSerial("a", issue().write(folder, "a"));
    }

    private void upload(String name, TestCertificate certificate) throws UnusableCertificateException {
        kept.store(Origin.UPLOADED, name, certificate.chainPem(), certificate.keyPem(), new byte[0]);
    }

    @Test
    void whatIsUploadedIsThereForTheDocumentAndIsReplaced() throws UnusableCertificateException {
        GatewayConfig document = document("{ name: up, uploaded: true }");
        StagingException refused =
                assertThrows(StagingException.class, () -> certificates.stage(document, Occasion.CHANGE));
        assertEquals("certificate up: it was not uploaded (PUT /v1/certificates/up first)", refused.getMessage());
        TestCertificate first = CA.leaf("a.test").issue();
        upload("up", first);
        activate(document);
        assertEquals(first.leaf().getSerialNumber(), serial("up"));
        TestCertificate second = CA.leaf("a.test").issue();
        upload("up", second);
        awaitSerial("up", second);
        assertEquals(List.of("up"), changed);
    }

    @Test
    void whatCannotBeUsedIsNotKept() throws UnusableCertificateException {
        TestCertificate expired = CA.leaf("a.test").expired().issue();
        assertThrows(UnusableCertificateException.class, () -> upload("up", expired));
        assertTrue(kept.get(Origin.UPLOADED, "up").isEmpty());
        TestCertificate large = CA.leaf("a.test")
                .hosts(IntStream.range(0, 1500)
                        .mapToObj(i -> "h" + i + ".a-rather-long-name.test")
                        .toArray(String[]::new))
                .issue();
        UnusableCertificateException refused =
                assertThrows(UnusableCertificateException.class, () -> upload("up", large));
        assertEquals("has more than 46080 bytes", refused.reason());
    }

    private static GatewayConfig ordered(String more) {
        return document("{ name: shop, acme: { directory: \"https://acme.test/dir\", hosts: [a.test]" + more + " } }");
    }

    @Test
    void whatIsOrderedNeedNotBeThereYetAndIsTakenOverWhenItIs() throws Exception {
        activate(ordered(""));
        assertNull(certificates.current("shop"));
        TestCertificate issued = CA.leaf("a.test").issue();
        kept.store(Origin.ACME, "shop", issued.chainPem(), issued.keyPem(), new byte[0]);
        Await.until(() -> "it is there", () -> certificates.current("shop") != null);
        assertEquals(issued.leaf().getSerialNumber(), serial("shop"));
    }

    @Test
    void whatCannotBeOrderedOnThisNodeIsRefusedBeforeItIsLive() throws IOException {
        Files.writeString(folder.resolve("empty.pem"), "nothing");
        record Case(String fields, String reason) {}
        for (Case one : List.of(
                new Case(", trust: \"file:nowhere.pem\"", folder.resolve("nowhere.pem") + " does not exist"),
                new Case(", trust: \"file:empty.pem\"", "file:empty.pem has no certificate in PEM"),
                new Case(
                        ", external-account: { key-id: k, secret: \"env:NONE\" }",
                        "env:NONE is not set in the environment of this node"))) {
            StagingException refused = assertThrows(
                    StagingException.class, () -> certificates.stage(ordered(one.fields), Occasion.CHANGE));
            assertEquals("certificate shop: " + one.reason, refused.getMessage());
            certificates.stage(ordered(one.fields), Occasion.DECIDED).discard();
        }
    }

    @Test
    void withoutAClusterSecretNothingIsOrdered() {
        ClusterCertificateStore none = new ClusterCertificateStore(new MemoryVault(false), clock);
        try (NodeCertificates without = NodeCertificates.start(
                new LocalSecrets(folder, Map.of()),
                none,
                new NoChallenges(),
                new TestClock(clock),
                new PeriodicWork())) {
            for (Occasion occasion : Occasion.values()) {
                StagingException refused =
                        assertThrows(StagingException.class, () -> without.stage(ordered(""), occasion));
                assertEquals(
                        "certificate shop: ACME requires a cluster secret to encrypt its keys. "
                                + Sealer.NO_SECRET_MESSAGE,
                        refused.getMessage());
            }
        }
    }

    /** A node that starts again must not stay away because one of many certificates was forgotten. */
    @Test
    void whatHasExpiredIsRefusedInACandidateOnly() throws UnusableCertificateException {
        TestCertificate made = issue().write(folder, "a");
        upload("up", made);
        GatewayConfig document =
                document("{ name: a, chain: \"file:a.pem\", key: \"file:a.key\" }", "{ name: up, uploaded: true }");
        ahead = Duration.ofDays(91);
        StagingException refused =
                assertThrows(StagingException.class, () -> certificates.stage(document, Occasion.CHANGE));
        assertTrue(String.valueOf(refused.getMessage()).startsWith("certificate a: expired at "), refused.getMessage());
        certificates.stage(document, Occasion.DECIDED).activate();
        assertEquals(made.leaf().getSerialNumber(), serial("a"));
        assertEquals(made.leaf().getSerialNumber(), serial("up"));
    }

    private TestCertificate validInDays(int from, int until) {
        Instant now = Instant.now();
        return CA.leaf("a.test")
                .valid(now.plus(Duration.ofDays(from)), now.plus(Duration.ofDays(until)))
                .issue();
    }

    @Test
    void aRenewalThatArrivesEarlyIsUsedWhenItBecomesValid() {
        TestCertificate old = validInDays(-1, 9).write(folder, "a");
        activate(files("a", "a"));
        TestCertificate early = validInDays(1, 90).write(folder, "a");
        Await.until(
                () -> "it is seen",
                () -> certificates.live().stream()
                        .anyMatch(held -> held.problem().contains("is not valid before")));
        for (Occasion occasion : Occasion.values()) {
            certificates.stage(files("a", "a"), occasion).activate();
            assertEquals(old.leaf().getSerialNumber(), serial("a"), occasion.name());
        }

        ahead = Duration.ofDays(2);
        awaitSerial("a", early);
    }

    private TestCertificate orderValidIn(Duration wait) throws UnusableCertificateException {
        Instant start = clock.instant().plus(wait);
        TestCertificate issued =
                CA.leaf("a.test").valid(start, start.plus(Duration.ofDays(9))).issue();
        kept.store(Origin.ACME, "shop", issued.chainPem(), issued.keyPem(), new byte[0]);
        return issued;
    }

    @Test
    void anOrderedCertificateMayStartSlightlyInTheFuture() throws UnusableCertificateException {
        assertThrows(UnusableCertificateException.class, () -> orderValidIn(Duration.ofHours(2)));
        TestCertificate first = orderValidIn(Duration.ofMinutes(10));
        activate(ordered(""));
        assertEquals(first.leaf().getSerialNumber(), serial("shop"));

        ahead = Duration.ofMinutes(20);
        upload("wakes-the-watcher", issue());
        Await.until(
                () -> "its warning ends",
                () -> certificates.live().stream()
                        .allMatch(held -> held.problem().isEmpty()));
        TestCertificate second = orderValidIn(Duration.ofMinutes(10));
        activate(ordered(""));
        assertEquals(first.leaf().getSerialNumber(), serial("shop"));

        ahead = Duration.ofMinutes(40);
        upload("wakes-the-watcher", issue());
        awaitSerial("shop", second);
    }

    @Test
    void theOcspResponseOfThePreviousCertificateStopsNeitherARenewalNorARestart() throws IOException {
        TestCertificate old = issue().write(folder, "a");
        Files.write(
                folder.resolve("a.ocsp"), MadeByHand.ocsp(old, CA, Instant.now().plus(Duration.ofDays(1))));
        GatewayConfig document =
                document("{ name: a, chain: \"file:a.pem\", key: \"file:a.key\", ocsp: \"file:a.ocsp\" }");
        activate(document);
        TestCertificate renewed = issue().write(folder, "a");
        awaitSerial("a", renewed);
        assertEquals(0, Objects.requireNonNull(certificates.current("a")).ocsp().length);

        activate(document());
        assertThrows(StagingException.class, () -> activate(document));
        certificates.stage(document, Occasion.DECIDED).activate();
        assertEquals(renewed.leaf().getSerialNumber(), serial("a"));
        assertTrue(certificates.live().stream().allMatch(held -> held.problem().contains("about this certificate")));

        activate(document());
        Files.delete(folder.resolve("a.ocsp"));
        assertThrows(StagingException.class, () -> activate(document));
        certificates.stage(document, Occasion.DECIDED).activate();
        assertTrue(certificates.live().stream().allMatch(held -> held.problem().endsWith("a.ocsp does not exist")));
    }

    @Test
    void aCertificateThatAChangeLeavesAloneDoesNotRejectIt() throws Exception {
        TestCertificate live = validInDays(-1, 1).write(folder, "a");
        upload("up", validInDays(-1, 1));
        GatewayConfig document =
                document("{ name: a, chain: \"file:a.pem\", key: \"file:a.key\" }", "{ name: up, uploaded: true }");
        activate(document);

        ahead = Duration.ofDays(2);
        activate(document);
        assertEquals(2, certificates.outOfDate(document).size());
        Files.delete(folder.resolve("a.key"));
        activate(document);
        assertEquals(live.leaf().getSerialNumber(), serial("a"));
    }

    @Test
    void onlyARollbackMayBringAnExpiredCertificate() {
        TestCertificate expired = validInDays(-9, -1).write(folder, "a");
        assertThrows(StagingException.class, () -> activate(files("a", "a")));
        certificates.stage(files("a", "a"), Occasion.ROLLBACK).activate();
        assertEquals(expired.leaf().getSerialNumber(), serial("a"));
    }

    private static GatewayConfig used(String source, boolean byListener) {
        return ConfigReader.read("""
                        weir: 1
                        certificates: [{ name: a, %s }]
                        upstreams: [{ name: bank, endpoints: ["127.0.0.1:1"], tls: { certificate: a } }]
                        listeners: [{ name: public, address: "127.0.0.1:0"%s }]
                        """.formatted(source, byListener ? ", tls: { certificates: [a] }" : ""), "test.yaml")
                .orThrow();
    }

    private void awaitProblem(String part) {
        Await.until(
                () -> "a problem with " + part,
                () -> certificates.live().stream()
                        .anyMatch(held -> held.problem().contains(part)));
    }

    @Test
    void aClientCertificateIsNotReplacedByOneOnlyForServers() {
        TestCertificate first = CA.leaf("a.test").client().issue().write(folder, "a");
        GatewayConfig document = used("chain: 'file:a.pem', key: 'file:a.key'", false);
        activate(document);

        issue().write(folder, "a");
        awaitProblem("the new certificate is not for TLS clients");
        activate(document);
        assertEquals(Map.of("a", true), certificates.unusable());
        assertTrue(certificates.live().stream()
                .allMatch(held -> held.fault(certificates.uses()).text().contains("a restart will")));
        issue().write(folder, "b");
        assertThrows(StagingException.class, () -> activate(used("chain: 'file:b.pem', key: 'file:b.key'", false)));
        assertEquals(first.leaf().getSerialNumber(), serial("a"));

        awaitSerial("a", CA.leaf("a.test").both().issue().write(folder, "a"));
        assertEquals(Map.of("a", false), certificates.unusable());
    }

    @Test
    void aCertificateThatIsNotValidYetIsUnusableUnlessAValidOneServesItsNames() {
        CA.leaf("a.test").notYetValid().issue().write(folder, "early");
        CA.leaf("b.test").issue().write(folder, "other");
        issue().write(folder, "same");
        Map.of("early", true, "early, other", true, "early, same", false).forEach((served, unusable) -> {
            String text = """
                    weir: 1
                    certificates:
                      - { name: early, chain: "file:early.pem", key: "file:early.key" }
                      - { name: other, chain: "file:other.pem", key: "file:other.key" }
                      - { name: same, chain: "file:same.pem", key: "file:same.key" }
                    listeners: [{ name: public, address: "127.0.0.1:0", tls: { certificates: [%s] } }]
                    """.formatted(served);
            certificates
                    .stage(ConfigReader.read(text, "test.yaml").orThrow(), Occasion.DECIDED)
                    .activate();
            assertEquals(Map.of("early", unusable, "other", false, "same", false), certificates.unusable(), served);
        });
    }

    @Test
    void aCertificateThatNeverFitIsStillRenewed() {
        issue().write(folder, "a");
        activate(used("chain: 'file:a.pem', key: 'file:a.key'", false));
        assertEquals(Map.of("a", true), certificates.unusable());

        awaitSerial("a", issue().write(folder, "a"));
    }

    @Test
    void aRenewalThatFitsOnlyTheListenerIsUsedOnTheLastDay() throws Exception {
        Instant now = Instant.now();
        TestCertificate first = CA.leaf("a.test")
                .both()
                .valid(now.minusSeconds(60), now.plus(Duration.ofDays(5)))
                .issue();
        upload("a", first);
        activate(used("uploaded: true", true));

        TestCertificate second = issue();
        upload("a", second);
        awaitProblem("lacks clientAuth");
        assertEquals(first.leaf().getSerialNumber(), serial("a"));

        ahead = Duration.ofHours(100);
        upload("wakes-the-watcher", issue());
        awaitSerial("a", second);
    }
}
