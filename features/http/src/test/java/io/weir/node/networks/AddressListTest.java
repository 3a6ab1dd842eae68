package io.weir.node.networks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weir.config.model.AddressPolicy;
import io.weir.node.outbound.OutboundCalls;
import io.weir.node.state.DataSource;
import io.weir.node.state.DataSources;
import io.weir.node.state.HttpCalls;
import io.weir.node.state.SourceCopies;
import io.weir.node.support.FilePoller;
import io.weir.node.testkit.Documents;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestClock;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.WireClient;
import io.weir.policy.api.testkit.Await;
import io.weir.protocol.http.value.IpAddress;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("wire")
final class AddressListTest {
    private static final Duration HOUR = Duration.ofHours(1);

    @TempDir
    Path folder;

    private volatile String response = "HTTP/1.1 200 OK\r\nETag: \"1\"\r\nContent-Length: 10\r\n\r\n10.0.0.0/8";
    private final TestBackend server = TestBackend.playing(connection -> {
        connection.write((connection.request().target().startsWith("/old")
                        ? "HTTP/1.1 302 Found\r\nLocation: /new\r\nContent-Length: 5\r\n\r\nmoved"
                        : response)
                .replaceFirst("\r\n", "\r\nConnection: close\r\n"));
        connection.socket().close();
    });
    private static final OutboundCalls CALLS = new OutboundCalls(new TestClock());

    @AfterEach
    void close() {
        server.close();
    }

    /** Its downloads end within the call, so that one poll has their result. */
    private DownloadedList download(String path, DataSource.Purpose purpose) {
        String url = "http://" + server.address() + path + "?key=hush";
        DownloadedList list = new DownloadedList(
                AddressPolicy.shown(url),
                URI.create(url),
                folder.resolve("copy"),
                (call, body) -> {
                    CompletableFuture<HttpCalls.Reply> reply =
                            CALLS.download(call, body).toCompletableFuture();
                    reply.handle((_, _) -> true).join();
                    return reply;
                },
                new SourceCopies(),
                InstantSource.system());
        list.open(purpose);
        return list;
    }

    private static boolean has(AddressList list, String address) {
        return list.networks().contains(Objects.requireNonNull(IpAddress.parse(address)));
    }

    private AddressList inFile(byte[] content) throws IOException {
        AddressList list = new FileList(
                "list", Files.write(folder.resolve("list"), content), folder.resolve("copy"), InstantSource.system());
        list.open(DataSource.Purpose.CHANGE);
        return list;
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "; DROP\n192.0.2.0/24 ; SBL1\n",
                "\ufeff#\r\n# netset\r\n192.0.2.7\u00a0\r\n",
                "\r192.0.2.7\r",
                "# address, score\n192.0.2.7\t9\n",
                "ExitNode 0A\nPublished 2027-01-01 10:00:00\nLastStatus 2027-01-01 11:00:00\nExitAddress 192.0.2.7 2027-01-01 11:02:00\n",
                "{\"cidr\":\"192.0.2.0/24\",\"sblid\":\"SBL1\"}\n{\"type\":\"metadata\",\"records\":1}"
            })
    void readsPublishedFormatsInEachEncoding(String text) throws IOException {
        ByteArrayOutputStream packed = new ByteArrayOutputStream();
        try (GZIPOutputStream out = new GZIPOutputStream(packed)) {
            out.write(text.getBytes(StandardCharsets.UTF_8));
        }
        for (byte[] content : List.of(
                text.getBytes(StandardCharsets.UTF_8), text.getBytes(StandardCharsets.UTF_16), packed.toByteArray())) {
            AddressList list = inFile(content);
            assertThat(has(list, "192.0.2.7")).isTrue();
            assertThat(has(list, "192.0.3.7")).isFalse();
        }
        assertThatThrownBy(() -> inFile(Arrays.copyOf(packed.toByteArray(), packed.size() - 3)))
                .hasMessageContaining("truncated");
    }

    @Test
    void otherEncodingsAreNamedUnlessTheyAreInAComment() throws IOException {
        assertThat(has(inFile("# f\u00fcr alle\n192.0.2.7".getBytes(StandardCharsets.ISO_8859_1)), "192.0.2.7"))
                .isTrue();
        assertThatThrownBy(() -> inFile("\n192.0.2.7\u00b2".getBytes(StandardCharsets.ISO_8859_1)))
                .hasMessageEndingWith("line 2 is not UTF-8 text. Save the file as UTF-8");
        assertThatThrownBy(() -> inFile("192.0.2.7".getBytes(StandardCharsets.UTF_16LE)))
                .hasMessageEndingWith("line 1 is not UTF-8 text. Save the file as UTF-8");
    }

    private AddressList restartAfter(Duration sinceWritten) throws IOException {
        Path file = folder.resolve("list");
        Instant now = Files.getLastModifiedTime(file).toInstant().plus(sinceWritten);
        AddressList list = new FileList("list", file, folder.resolve("copy"), () -> now);
        list.open(DataSource.Purpose.DECIDED);
        return list;
    }

    @Test
    void aNodeThatStartsWhileTheFileIsWrittenBeginsWithItsCopy() throws IOException {
        inFile("10.0.0.1\n10.0.0.2\n".getBytes(StandardCharsets.UTF_8));
        Files.writeString(folder.resolve("list"), "10.0.0.1\n");

        AddressList list = restartAfter(Duration.ofSeconds(5));
        poll(list, FilePoller.QUIET_POLLS);
        list.reopen();
        assertThat(has(list, "10.0.0.2")).isTrue();
        poll(list, 1);
        assertThat(has(list, "10.0.0.2")).isFalse();
    }

    private static void poll(AddressList list, int times) {
        for (int i = 0; i < times; i++) {
            list.poll(Instant.EPOCH, HOUR);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"10.0.0.1\n", "10.0.0.1\n10.0.0.4\n10.0.0.5\n"})
    void aFileThatIsRewrittenInPlaceWaitsAndOthersDoNot(String text) throws IOException {
        AddressList list = inFile("10.0.0.1\n10.0.0.2\n".getBytes(StandardCharsets.UTF_8));
        Path file = Files.writeString(folder.resolve("list"), text);
        poll(list, FilePoller.QUIET_POLLS);
        list.reopen();
        assertThat(has(list, "10.0.0.2")).isTrue();
        poll(list, 1);
        assertThat(has(list, "10.0.0.2")).isFalse();

        Files.writeString(file, text + "10.0.0.3\n");
        poll(list, 2);
        assertThat(has(list, "10.0.0.3")).isTrue();

        Files.move(Files.writeString(folder.resolve("next"), "10.0.0.1\n"), file, StandardCopyOption.ATOMIC_MOVE);
        poll(list, 2);
        assertThat(has(list, "10.0.0.3")).isFalse();
    }

    @Test
    void aBlankFileGrantsNothingAndGoesOnDenying() throws IOException {
        AddressList list = inFile(new byte[0]);
        List<String> states = new ArrayList<>();
        for (String text : List.of("10.0.0.1\n", "", "192.0.2.0/2", "11.0.0.1\noops\n", "# empty\n")) {
            Files.writeString(folder.resolve("list"), text);
            poll(list, 1 + FilePoller.QUIET_POLLS);
            AddressList restarted = restartAfter(Duration.ofMinutes(1));
            assertThat(has(restarted, "10.0.0.1")).isEqualTo(has(list, "10.0.0.1"));
            assertThat(restarted.status().problem()).isEqualTo(list.status().problem());
            assertThat(restarted.granting().networks().size())
                    .isEqualTo(list.granting().networks().size())
                    .isEqualTo(text.equals("10.0.0.1\n") ? 1 : 0);
            states.add((has(list, "10.0.0.1") ? "listed" : "free")
                    + (list.status().problem().isPresent() ? ", failing" : ""));
        }
        assertThat(states).containsExactly("listed", "listed, failing", "listed, failing", "listed, failing", "free");
    }

    @Test
    void aBlankDownloadGrantsNothingAfterARestart() {
        DownloadedList list = download("/list", DataSource.Purpose.CHANGE);
        response = "HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n";
        Await.until(() -> "the blank list", () -> {
            list.poll(Instant.now().plus(HOUR), HOUR);
            return list.isBlank();
        });

        DownloadedList restarted = download("/list", DataSource.Purpose.DECIDED);

        assertThat(has(restarted, "10.0.0.1")).as("denied").isTrue();
        assertThat(restarted.granting().networks().size()).isZero();
    }

    @Test
    void followsRedirectsAndRefreshesConditionallyWhenDue() {
        DownloadedList list = download("/old", DataSource.Purpose.CHANGE);
        list.open(DataSource.Purpose.CHANGE);
        list.poll(Instant.now(), HOUR);
        assertThat(server.requests()).hasSize(2);
        response = "HTTP/1.1 304 Not Modified\r\n\r\n";
        list.poll(Instant.now().plus(HOUR), HOUR);
        assertThat(server.requests().get(3).field("If-None-Match")).contains("\"1\"");
        assertThat(has(list, "10.0.0.1")).isTrue();
        assertThat(list.status().problem()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "200 OK\r\n\r\n<html>hush</html>\n",
                "200 OK\r\n\r\nwrong key hush\n",
                "200 OK\r\nContent-Length: 0\r\n\r\n",
                "200 OK\r\nContent-Length: 99\r\n\r\n11.0.0.1\n",
                "200 OK\r\nTransfer-Encoding: chunked\r\n\r\n9\r\n11.0.0.1\n\r\n",
                "200 OK\r\n\r\n192.0.2.0/2",
                "503 Busy\r\n\r\n11.0.0.1\n",
                "302 Found\r\nLocation: /again\r\n\r\n",
                "302 Found\r\nLocation: /a hush\r\n\r\n"
            })
    void aBrokenDownloadKeepsTheLastGoodListAlsoOverARestart(String broken) {
        DownloadedList list = download("/", DataSource.Purpose.CHANGE);
        response = "HTTP/1.1 " + broken;
        Instant later = Instant.now().plus(HOUR);
        list.poll(later, HOUR);
        assertThat(has(list, "10.0.0.1")).isTrue();
        assertThat(list.status().problem().orElseThrow()).contains("last good").doesNotContain("hush");
        assertThat(has(download("/", DataSource.Purpose.DECIDED), "10.0.0.1")).isTrue();

        response = TestBackend.ok("# empty");
        list.poll(later.plusSeconds(30), HOUR);
        assertThat(has(list, "10.0.0.1")).isFalse();
        assertThat(list.status().problem()).isEmpty();
    }

    @Test
    void aFailingServerRejectsAChangeAndKeepsANewNodeUnready() {
        response = "HTTP/1.1 404 Not Found\r\n\r\n";
        download("/", DataSource.Purpose.REPLAY);
        assertThat(server.requests()).isEmpty();
        assertThatThrownBy(() -> download("/", DataSource.Purpose.CHANGE)).hasMessageContaining("status 404");
        DownloadedList lacking = download("/", DataSource.Purpose.DECIDED);
        assertThat(lacking.status().problem().orElseThrow()).contains("no earlier contents");
        assertThat(lacking.isComplete()).as("the node is ready").isFalse();
        response = TestBackend.ok("10.0.0.1\n");
        lacking.poll(Instant.now().plus(HOUR), HOUR);
        assertThat(lacking.isComplete()).isTrue();
    }

    @Test
    void copiesStayUntilTheFirstRevisionHasClaimedItsOwn() throws IOException {
        Path copy = Files.writeString(folder.resolve("abc-FileList"), "10.0.0.1\n");

        new DataSources(folder).deleteUnusedCopies();

        assertThat(copy).exists();
    }

    @Test
    void policiesAndRevisionsShareAListUntilNoneUsesIt() {
        DataSources sources = new DataSources(folder);
        String document = Documents.to(server)
                .more("""
    - { name: r, match: { path: /r }, policies: [a, b], respond: { body: ok } }
  policies: [{ name: a, address: { deny: ["URL"] } }, { name: b, address: { allow: ["URL"], refresh: 5m } }]
  """.replace("URL", "http://" + server.address() + "/list"))
                .toString();
        try (TestGateway gateway = TestGateway.start(
                ports -> ports.with(DataSources.class, sources).with(HttpCalls.Downloads.class, CALLS), document)) {
            gateway.snapshots().onActivate(sources::activate);
            gateway.change(document.replace("5m", "6m"));
            sources.deleteUnusedCopies();
            assertThat(server.requests()).hasSize(1);
            assertThat(gateway.snapshots().current().sources().values())
                    .extracting(DataSources.Used::refresh)
                    .containsExactly(Duration.ofMinutes(6));
            assertThat(folder).isNotEmptyDirectory();

            gateway.change(Documents.to(server).toString());
            sources.deleteUnusedCopies();
            assertThat(sources.poll(Instant.now())).isFalse();
            assertThat(folder).isEmptyDirectory();
        }
    }

    @Test
    void proxiesAndRoutesFollowTheirListsOnAnOpenConnection() throws IOException {
        DataSources sources = new DataSources(folder.resolve("copies"));
        Path proxies = Files.writeString(folder.resolve("proxies"), "10.0.0.0/8\n");
        Path staff = Files.writeString(folder.resolve("staff"), "192.0.2.0/24\n");
        String document = Documents.to(server)
                .listener("trusted: [\"file:" + proxies + "\"]")
                .more("  - { name: staff, match: { path: /r, address: \"file:" + staff
                        + "\" }, respond: { body: staff } }\n"
                        + "  - { name: others, match: { path: /r }, respond: { body: others } }")
                .toString();
        try (TestGateway gateway = TestGateway.start(ports -> ports.with(DataSources.class, sources), document);
                WireClient client = gateway.client()) {
            sources.activate(gateway.snapshots().current());
            Consumer<String> awaitRoute = name -> Await.until(() -> name, () -> {
                sources.poll(Instant.now());
                return client.get("/r", "X-Forwarded-For: 192.0.2.1\r\n").body().equals(name);
            });
            awaitRoute.accept("others");
            Files.writeString(proxies, "10.0.0.0/8\n127.0.0.1\n");
            awaitRoute.accept("staff");
            Files.writeString(staff, "198.51.100.0/24\n");
            awaitRoute.accept("others");
        }
    }

    @Test
    void asksNoSoonerThanTheServerAndTheDateOfItsCopyAllow() {
        download("/list", DataSource.Purpose.CHANGE);
        DownloadedList restarted = download("/list", DataSource.Purpose.DECIDED);
        Instant start = restarted.status().date();
        restarted.poll(start.plusSeconds(60), HOUR);
        assertThat(server.requests()).hasSize(1);

        response = "HTTP/1.1 429 Too Many Requests\r\nRetry-After: 7200\r\nContent-Length: 0\r\n\r\n";
        for (int hours = 1; hours <= 2; hours++) {
            restarted.poll(start.plus(HOUR.multipliedBy(hours)), HOUR);
        }
        assertThat(server.requests()).hasSize(2);
        restarted.poll(start.plus(HOUR.multipliedBy(3)), HOUR);
        assertThat(server.requests()).hasSize(3);
    }

    @ParameterizedTest
    @ValueSource(strings = {"AS64496 ; a name", "{\"asn\":64496,\"rir\":\"ripencc\"}"})
    void saysWhereAutonomousSystemsBelong(String line) {
        assertThatThrownBy(() -> inFile(line.getBytes(StandardCharsets.UTF_8))).hasMessageContaining("asn:NUMBER");
    }
}
