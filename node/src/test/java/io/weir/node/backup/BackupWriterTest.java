package io.weir.node.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weir.config.model.BackupSchedule;
import io.weir.config.parse.ConfigReader;
import io.weir.node.outbound.OutboundCalls;
import io.weir.node.state.HttpCalls;
import io.weir.node.state.LocalSecrets;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestClock;
import io.weir.node.testkit.WireMessage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.commons.codec.digest.DigestUtils;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class BackupWriterTest {
    private static final Instant TIME = Instant.parse("2027-01-20T03:00:00Z");
    private static final String START = "daily-" + DigestUtils.sha256Hex("ours").substring(0, 8) + "-";
    private static final String NEW = START + "20270120T030000Z.weir";
    private static final String S3 =
            "s3: { region: eu-central-1, access-key-id: 'env:ID', secret-access-key: 'env:KEY', ";
    private static final Map<String, String> SECRETS =
            Map.of("PASS", "a long passphrase\r\n", "SHORT", "short", "ID", "id\n", "KEY", "very-secret");

    @TempDir
    private Path folder;

    private static String document(String fields) {
        return "weir: 1\nbackups: [{ name: daily, " + fields + " }]";
    }

    private static BackupSchedule schedule(String fields) {
        return ConfigReader.read(document(fields), "test.yaml")
                .orThrow()
                .backups()
                .getFirst();
    }

    private BackupWriter writer(String target) throws IOException {
        return new BackupWriter(
                schedule("keep: 2, passphrase: 'env:PASS', " + target),
                "ours",
                new LocalSecrets(folder, SECRETS),
                new OutboundCalls(new TestClock())::send,
                folder);
    }

    private static void write(BackupWriter writer) throws IOException {
        Deque<BackupLine> lines = new ArrayDeque<>(List.of(BackupLine.END));
        writer.deleteOld(
                writer.write(TIME, () -> Optional.ofNullable(lines.poll())).file());
    }

    private List<String> files() throws IOException {
        return new FolderStore(folder).list("");
    }

    @Test
    void keepsTheLatestOfItsOwnFilesAndAllOthers() throws IOException {
        List<String> staying = List.of(
                START + "20290101T000000Z.weir",
                START + "20270101T000000Z.weir.copy",
                "daily-00000000-20270101T000000Z.weir",
                "notes.txt");
        for (String name : staying) {
            Files.createFile(folder.resolve(name));
        }
        Files.createFile(folder.resolve(START + "20280101T000000Z.weir"));
        Files.createFile(folder.resolve("." + START + "20270119T030000Z.weir.new"));

        write(writer("folder: " + folder));

        assertThat(files()).hasSize(5).containsAll(staying).contains(NEW);
    }

    @Test
    void aFailureLeavesNoFile() throws IOException {
        BackupWriter writer = writer("folder: " + folder);

        assertThatThrownBy(() -> writer.write(TIME, () -> {
                    throw new UncheckedIOException(new IOException("a table is damaged"));
                }))
                .hasMessage("a table is damaged");
        assertThatThrownBy(() -> write(writer("folder: " + folder.resolve("unmounted"))))
                .hasMessageContaining("unmounted is not a folder");
        assertThat(files()).isEmpty();
    }

    @Test
    void uploadsAndReadsEveryPageOfTheBucket() throws IOException {
        try (TestBackend bucket =
                TestBackend.answering(request -> request.method().equals("PUT")
                        ? "HTTP/1.1 200 OK\r\nETag: \"1\"\r\nContent-Length: 0\r\n\r\n"
                        : TestBackend.ok(
                                request.target().contains("continuation-token=a%2Bb")
                                        ? listing("20270118", "")
                                        : listing("20270119", "<NextContinuationToken>a+b</NextContinuationToken>")))) {
            write(writer(S3 + "bucket: saved, prefix: prod, endpoint: 'http://" + bucket.address() + "' }"));

            assertThat(bucket.requests())
                    .extracting(request -> request.method() + " " + request.target())
                    .containsExactly(
                            "PUT /saved/prod/" + NEW,
                            "GET /saved?list-type=2&prefix=prod%2F" + START,
                            "GET /saved?list-type=2&prefix=prod%2F" + START + "&continuation-token=a%2Bb",
                            "DELETE /saved/prod/" + START + "20270118T030000Z.weir");
            WireMessage put = bucket.requests().getFirst();
            assertThat(put.body()).startsWith("weir-backup");
            assertThat(put.field("Content-MD5"))
                    .contains(Base64.getEncoder()
                            .encodeToString(DigestUtils.md5(put.body().getBytes(StandardCharsets.ISO_8859_1))));
            assertThat(put.field("Authorization").orElseThrow())
                    .contains("Credential=id/", "/eu-central-1/s3/", "SignedHeaders=content-md5;host;");
            assertThat(files()).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "<html>It works</html>", "<p>Sign in", "<Error><Code>InternalError</Code></Error>"})
    void status200AloneIsNoBackup(String page) {
        try (TestBackend server = TestBackend.saying(page)) {
            assertThatThrownBy(() -> write(writer(S3 + "bucket: saved, endpoint: 'http://" + server.address() + "' }")))
                    .hasMessageContaining("the file is not listed");
        }
    }

    @Test
    void anUploadWithoutAnETagCountsIfItIsListed() throws IOException {
        try (TestBackend bucket = TestBackend.answering(
                request -> TestBackend.ok(request.method().equals("PUT") ? "" : listing("20270120", "")))) {
            write(writer(S3 + "bucket: saved, prefix: prod, endpoint: 'http://" + bucket.address() + "' }"));

            assertThat(bucket.requests()).extracting(WireMessage::method).containsExactly("PUT", "GET", "GET");
        }
    }

    private static String listing(String day, String more) {
        return "<ListBucketResult xmlns='http://s3.amazonaws.com/doc/2006-03-01/'><Contents><Key>prod/" + START + day
                + "T030000Z.weir</Key></Contents>" + more + "</ListBucketResult>";
    }

    @Test
    void ofAnErrorOfTheBucketOnlyTheCodeIsShown() {
        String error = "<Error><Code>InvalidToken</Code><Token-0>very-secret</Token-0></Error>";
        try (TestBackend bucket = TestBackend.answering(
                _ -> "HTTP/1.1 403 Forbidden\r\nContent-Length: " + error.length() + "\r\n\r\n" + error)) {
            assertThatThrownBy(() -> write(writer(S3 + "bucket: saved, endpoint: 'http://" + bucket.address() + "' }")))
                    .hasMessageEndingWith(NEW + " got status 403 (InvalidToken)");
            assertThat(bucket.requests()).hasSize(1);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "saved,   https://saved.s3.eu-central-1.amazonaws.com/key",
        "a.saved, https://s3.eu-central-1.amazonaws.com/a.saved/key"
    })
    void findsTheAddressAtAws(String bucket, String address) {
        BackupSchedule schedule = schedule("passphrase: 'env:PASS', " + S3 + "bucket: " + bucket + " }");

        assertThat(S3Store.address((BackupSchedule.S3) schedule.target(), "key"))
                .hasToString(address);
    }

    @Test
    void callsAStoreWhoseHostHasAnUnderscore() throws IOException {
        BackupSchedule schedule =
                schedule("passphrase: 'env:P', s3: { endpoint: 'http://shop_minio:9000', bucket: backups,"
                        + " region: r, access-key-id: 'env:P', secret-access-key: 'env:P' }");
        List<HttpCalls.Call> calls = new ArrayList<>();
        S3Store.Http http = (call, _) -> {
            calls.add(call);
            return CompletableFuture.completedFuture(new HttpCalls.Reply(204, Map.of(), new byte[0]));
        };

        new S3Store((BackupSchedule.S3) schedule.target(), new LocalSecrets(folder, Map.of("P", "word")), http, folder)
                .delete("old");

        assertThat(calls).singleElement().hasToString("DELETE http://shop_minio:9000/backups/old");
    }

    @Test
    void rejectsAShortPassphrase() {
        assertThatThrownBy(() -> new BackupWriter(
                        schedule("passphrase: 'env:SHORT', folder: /x"),
                        "ours",
                        new LocalSecrets(folder, SECRETS),
                        new OutboundCalls(new TestClock())::send,
                        folder))
                .hasMessage("env:SHORT must have at least 12 characters");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            folder: /x                                                 | backups[0].passphrase
            passphrase: my own passphrase, folder: /x                  | backups[0].passphrase
            passphrase: 'env:P'                                        | an absolute path, or s3
            passphrase: 'env:P', folder: x                             | an absolute path
            passphrase: 'env:P', folder: /x, s3: {}                    | cannot be combined with folder
            passphrase: 'env:P', folder: /x, every: 10s                | backups[0].every
            passphrase: 'env:P', folder: /x, every: 1h, offset: 3h     | is not shorter than every
            passphrase: 'env:P', folder: /x, keep: 0                   | backups[0].keep
            passphrase: 'env:P', s3: { prefix: ../x }                  | backups[0].s3.prefix
            passphrase: 'env:P', s3: { endpoint: 'https://a/bucket' }  | without user, path or query
            """)
    void mistakesAreNamed(String fields, String message) {
        assertThatThrownBy(() -> schedule(fields)).hasMessageContaining(message).hasMessageNotContaining("my own");
    }
}
