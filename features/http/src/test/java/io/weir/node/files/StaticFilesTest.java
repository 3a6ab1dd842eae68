package io.weir.node.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.weir.node.testkit.FakePorts;
import io.weir.node.testkit.NoLeaks;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.WireClient;
import io.weir.node.testkit.WireMessage;
import io.weir.policy.api.testkit.Await;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Routes with files, on a gateway with sockets. */
@ExtendWith(NoLeaks.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("wire")
final class StaticFilesTest {
    private static final String LARGE =
            IntStream.range(0, 200_000).mapToObj(i -> i + ",").collect(Collectors.joining());
    private static final String MODIFIED = "Thu, 01 Jan 2026 00:00:00 GMT";

    private Path folder;
    private Path root;
    private TestBackend backend;
    private TestGateway gateway;

    @BeforeAll
    void start(@TempDir Path temporary) throws IOException {
        folder = temporary;
        root = folder.resolve("site");
        for (String name :
                "index.html app.js about.html docs/index.html empty/other.txt .env .git/config .well-known/security.txt @private/plan.txt a.css a.css.gz a.css.br model.glb ..data/mounted.txt"
                        .split(" ")) {
            write(name, name);
        }
        write("large.txt", LARGE);
        write("nothing.txt", "");
        Files.writeString(Path.of(URI.create(root.toUri() + "b%C3%BCro%20plan.txt")), "accents");
        Files.writeString(folder.resolve("secret"), "secret");
        Files.writeString(Files.createDirectory(folder.resolve("site-old")).resolve("x"), "secret");
        link("out", "../secret");
        link("up", "..");
        link("old", "../site-old");
        link("env", ".env");
        link("loop", "loop");
        link("latest.js", "app.js");
        link("mounted.txt", "..data/mounted.txt");
        Files.createSymbolicLink(folder.resolve("current"), root);
        backend = TestBackend.answering(_ -> "HTTP/1.1 200 OK\r\nContent-Length: 3\r\n\r\napp");
        gateway = TestGateway.single(
                """
                weir: 1
                listeners: [{ name: public, address: "127.0.0.1:0" }]
                upstreams: [{ name: app, endpoints: ["127.0.0.1:@APP@"] }]
                policies: [{ name: open, authorize: { anyone: true } }, { name: small, compress: {} }, { name: manual, rewrite: { request: { path: /docs/ } } }]
                routes:
                  - { name: site, files: { root: "@ROOT@", suffixes: .html, types: { glb: model/gltf-binary } } }
                  - { name: private, match: { path: /@private/** }, respond: { status: 403 } }
                  - { name: spa, match: { path: /spa/** }, policies: [open], path-rewrite: { strip-prefix: /spa }, files: { root: "file:@ROOT@", fallback: /index.html, cache-control: max-age=60 } }
                  - { name: app, match: { path: /app/** }, policies: [open], path-rewrite: { strip-prefix: /app }, timeouts: { response: 1m }, files: { root: "@ROOT@", index: [], fallback: app } }
                  - { name: bare, match: { path: /bare/** }, path-rewrite: { prefix: /bare/, replacement: /docs }, files: { root: "@ROOT@" } }
                  - { name: slash, match: { path: /slash/** }, path-rewrite: { prefix: /slash, replacement: /docs/ }, files: { root: "@ROOT@" } }
                  - { name: exact, match: { path: /exact }, policies: [manual], files: { root: "@ROOT@" } }
                  - { name: regex, match: { path: { regex: '^/regex$' } }, policies: [manual], files: { root: "@ROOT@" } }
                  - { name: gone, match: { path: /gone/** }, files: { root: "@ROOT@/missing", fallback: 410 } }
                  - { name: coded, match: { path: /coded/** }, path-rewrite: { strip-prefix: /coded }, policies: [small, open], files: { root: "@ROOT@", precompressed: true } }
                  - { name: current, match: { path: /current/** }, path-rewrite: { strip-prefix: /current }, files: { root: "@ROOT@/../current" } }
                """.replace("@ROOT@", root.toString()).replace("@APP@", String.valueOf(backend.port())));
    }

    @AfterAll
    void stop() {
        gateway.close();
        backend.close();
    }

    private void write(String name, String text) throws IOException {
        Files.createDirectories(root.resolve(name).getParent());
        Files.setLastModifiedTime(
                Files.writeString(root.resolve(name), text), FileTime.from(Instant.parse("2026-01-01T00:00:00Z")));
    }

    private void link(String name, String target) throws IOException {
        Files.createSymbolicLink(root.resolve(name), Path.of(target));
    }

    private WireMessage get(String path, String... headers) {
        try (WireClient client = gateway.client()) {
            return client.get(path, headers.length == 0 ? "" : WireMessage.lines(headers));
        }
    }

    private WireMessage send(String method, String path) {
        try (WireClient client = gateway.client()) {
            return client.send(method + " " + path + " HTTP/1.1\r\nHost: a\r\nContent-Length: 0\r\n\r\n")
                    .answer();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "/, index.html, text/html; charset=utf-8",
        "/app.js?v=1, app.js, text/javascript; charset=utf-8",
        "/about, about.html, text/html; charset=utf-8",
        "/docs/, docs/index.html, text/html; charset=utf-8",
        "/docs//index.html, docs/index.html, text/html; charset=utf-8",
        "/b%C3%BCro%20plan.txt, accents, text/plain; charset=utf-8",
        "/.well-known/security.txt, .well-known/security.txt, text/plain; charset=utf-8",
        "/latest.js, app.js, text/javascript; charset=utf-8",
        "/mounted.txt, ..data/mounted.txt, text/plain; charset=utf-8",
        "/nothing.txt, '', text/plain; charset=utf-8",
        "/model.glb, model.glb, model/gltf-binary",
        "/spa/orders/7, index.html, text/html; charset=utf-8",
        "/spa/, index.html, text/html; charset=utf-8",
        "/app/app.js, app.js, text/javascript; charset=utf-8"
    })
    void aPathNamesAFile(String path, String body, String type) {
        for (WireMessage got : new WireMessage[] {get(path), get(path)}) {
            assertThat(got.status()).isEqualTo(200);
            assertThat(got.body()).isEqualTo(body);
            assertThat(got.field("Content-Type")).contains(type);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/missing",
                "/empty/",
                "/empty",
                "/app.js/",
                "/app.js/x",
                "/.env",
                "/%2eenv",
                "/.git/config",
                "/..data/mounted.txt",
                "/env",
                "/out",
                "/up/secret",
                "/old/x",
                "/loop",
                "/../secret",
                "/%2e%2e/secret",
                "/..%2Fsecret",
                "/..%5Csecret",
                "/docs%2Findex.html",
                "/app.js%00",
                "/%ff",
                "/%252e%252e/secret",
                "/@private/plan.txt",
                "/%40private/plan.txt",
                "//@private/plan.txt"
            })
    void nothingElseIsServed(String path) {
        assertThat(get(path).status()).isIn(400, 403, 404);
    }

    @Test
    void aFolderGetsItsSlash() {
        assertThat(get("/docs?page=2").status()).isEqualTo(301);
        assertThat(get("/docs?page=2").field("Location")).contains("/docs/?page=2");
        assertThat(get("//spa/docs").field("Location")).contains("/spa/docs/");
        assertThat(get("/spa?page=2").field("Location")).contains("/spa/?page=2");
        assertThat(get("/app").body()).as("without an index").isEqualTo("app");
    }

    @ParameterizedTest
    @CsvSource({"/bare, /bare/", "/bare/,", "/slash, /slash/", "/slash/,", "/exact,", "/regex,"})
    void theSlashOfARewrittenFolderIsThatOfTheClient(String path, String location) {
        WireMessage response = get(path);
        assertThat(response.field("Location").orElse(null)).isEqualTo(location);
        assertThat(response.body()).isEqualTo(location == null ? "docs/index.html" : "");
    }

    @Test
    void whatIsNoFileGetsTheFallback() {
        assertThat(get("/gone/x").status()).isEqualTo(410);
        assertThat(get("/missing").body()).contains("no-file");
        assertThat(get("/app/orders").body()).isEqualTo("app");
        assertThat(get("/app/docs/").body()).isEqualTo("app");
        assertThat(send("POST", "/app/app.js").body()).isEqualTo("app");
        assertThat(send("POST", "/app.js").status()).isEqualTo(405);
        assertThat(get("/spa/app.js").field("Cache-Control")).contains("max-age=60");
        assertThat(get("/spa/next.js").field("Cache-Control")).contains("no-cache");
    }

    @ParameterizedTest
    @ValueSource(strings = {"/about.html", "/large.txt"})
    void conditionsAndRangesApply(String path) {
        WireMessage whole = get(path);
        String tag = whole.field("ETag").orElseThrow();
        int length = whole.body().length();
        assertThat(whole.field("Last-Modified")).contains(MODIFIED);
        assertThat(get(path, "If-None-Match: \"x\", W/" + tag).status()).isEqualTo(304);
        assertThat(get(path, "If-Modified-Since: " + MODIFIED).status()).isEqualTo(304);
        assertThat(get(path, "If-None-Match: \"x\"", "If-Modified-Since: " + MODIFIED)
                        .status())
                .isEqualTo(200);
        assertThat(get(path, "If-Match: W/" + tag).status()).isEqualTo(412);
        assertThat(get(path, "If-Unmodified-Since: " + MODIFIED.replace("2026", "2025"))
                        .status())
                .isEqualTo(412);
        WireMessage part = get(path, "Range: bytes=2-5", "If-Range: " + tag, "If-Match: " + tag);
        assertThat(part.status()).isEqualTo(206);
        assertThat(part.body()).isEqualTo(whole.body().substring(2, 6));
        assertThat(part.field("Content-Range")).contains("bytes 2-5/" + length);
        assertThat(get(path, "Range: bytes=-3").body()).isEqualTo(whole.body().substring(length - 3));
        assertThat(get(path, "Range: bytes=2-5", "If-Range: \"x\"").status()).isEqualTo(200);
        assertThat(get(path, "Range: bytes=" + length + "-").status()).isEqualTo(416);
        try (WireClient client = gateway.client()) {
            WireMessage head =
                    client.send("HEAD " + path + " HTTP/1.1\r\nHost: a\r\n\r\n").answerToHead();
            assertThat(head.field("Content-Length")).contains(String.valueOf(length));
            assertThat(client.get(path).body().equals(whole.body())).isTrue();
        }
    }

    @Test
    void aLargeFileArrivesWhole() {
        assertThat(get("/large.txt").body().equals(LARGE)).isTrue();
    }

    @ParameterizedTest
    @CsvSource({
        "'gzip, br', a.css.br",
        "'gzip, zstd', a.css.gz",
        "'gzip, br;q=0.5', a.css.gz",
        "zstd, a.css",
        "identity, a.css"
    })
    void theBestSiblingIsSent(String accepted, String file) {
        WireMessage got = get("/coded/a.css", "Accept-Encoding: " + accepted);
        assertThat(got.body()).isEqualTo(file);
        assertThat(got.field("Content-Encoding").isPresent()).isEqualTo(!file.equals("a.css"));
        assertThat(got.field("Content-Type")).contains("text/css; charset=utf-8");
        assertThat(got.field("Vary")).contains("Accept-Encoding");
        assertThat(get("/a.css", "Accept-Encoding: " + accepted).body()).isEqualTo("a.css");
    }

    @Test
    void thePolicyCompressesAFileWithoutSibling() throws IOException {
        WireMessage got = get("/coded/large.txt", "Accept-Encoding: gzip");
        byte[] plain = new GZIPInputStream(new ByteArrayInputStream(got.body().getBytes(StandardCharsets.ISO_8859_1)))
                .readAllBytes();
        assertThat(new String(plain, StandardCharsets.UTF_8).equals(LARGE)).isTrue();
        assertThat(got.field("ETag")).isNotEqualTo(get("/coded/large.txt").field("ETag"));
    }

    @Test
    void changedFilesAndANewRootAreNoticed() throws IOException {
        write("news.txt", "one");
        assertThat(get("/news.txt").body()).isEqualTo("one");
        assertThat(get("/current/app.js").body()).isEqualTo("app.js");
        Files.writeString(root.resolve("news.txt"), "two");
        Path next = Files.createDirectory(folder.resolve("next"));
        Files.writeString(next.resolve("app.js"), "next");
        Files.move(
                Files.createSymbolicLink(folder.resolve("link"), next),
                folder.resolve("current"),
                StandardCopyOption.ATOMIC_MOVE);
        Await.until(
                () -> "the new content",
                () -> get("/news.txt").body().equals("two")
                        && get("/current/app.js").body().equals("next"));
    }

    @Test
    void aFileThatIsCutShortAbortsItsResponse() throws IOException {
        write("shrinks.bin", "x".repeat(32 << 20));
        try (WireClient client = gateway.client()) {
            assertThat(client.send("GET /shrinks.bin HTTP/1.1\r\nHost: a\r\n\r\n")
                            .head()
                            .status())
                    .isEqualTo(200);
            write("shrinks.bin", "");
            assertThat(client.toTheEnd().length()).isLessThan(32 << 20);
        }
    }

    @ParameterizedTest
    @CsvSource({"overwritten, false", "longer, false", "appended, true", "renamed, true", "removed, true"})
    void anOpenFileNeverGivesTheBytesOfAnotherVersion(String change, boolean readable) throws IOException {
        write(change, "old");
        Path path = root.resolve(change);
        RootFolder site = new RootFolder(root, FakePorts.UNSERVED);
        try (OpenFile open = new OpenFile(site, Objects.requireNonNull(site.file(List.of(change))))) {
            switch (change) {
                case "overwritten" -> Files.writeString(path, "new");
                case "longer" -> Files.writeString(path, "newer");
                case "appended" -> Files.writeString(path, "er", StandardOpenOption.APPEND);
                case "renamed" ->
                    Files.move(Files.writeString(root.resolve("upload"), "new"), path, StandardCopyOption.ATOMIC_MOVE);
                default -> Files.delete(path);
            }
            if (readable) {
                assertThat(StandardCharsets.UTF_8.decode(open.read(0, 3)).toString())
                        .isEqualTo("old");
            } else {
                assertThatIOException().isThrownBy(() -> open.read(0, 3));
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"2, sibling", "60, edited"})
    void theSiblingOfAnEarlierVersionIsIgnored(int secondsOlder, String body) throws IOException {
        String name = "edited-" + secondsOlder + ".css";
        write(name, "edited");
        write(name + ".gz", "sibling");
        Instant modified = Files.getLastModifiedTime(root.resolve(name)).toInstant();
        Files.setLastModifiedTime(root.resolve(name + ".gz"), FileTime.from(modified.minusSeconds(secondsOlder)));
        assertThat(get("/coded/" + name, "Accept-Encoding: gzip").body()).isEqualTo(body);
    }

    @Test
    void aFileThatIsReplacedAfterTheLookUpIsNotTakenForTheOldOne() throws IOException {
        write("replaced", "old");
        RootFolder site = new RootFolder(root, FakePorts.UNSERVED);
        RootFolder.Entry found = Objects.requireNonNull(site.file(List.of("replaced")));
        Files.move(Files.writeString(root.resolve("upload"), "new"), found.path(), StandardCopyOption.ATOMIC_MOVE);

        assertThatIOException()
                .isThrownBy(() -> new OpenFile(site, found).close())
                .isInstanceOf(RootFolder.ReplacedException.class);
        assertThatIOException().isThrownBy(() -> FileDigests.of(site, found));
    }

    @Test
    void aConditionOnATagThatIsNotKnownYetIsNotJudged() throws IOException {
        try (RandomAccessFile file =
                new RandomAccessFile(root.resolve("new.bin").toFile(), "rw")) {
            file.setLength(FileDigests.MAX_AWAITED + 1);
        }

        WireMessage early = get("/new.bin", "If-Match: \"x\"");

        assertThat(early.status()).isEqualTo(503);
        assertThat(early.field("Retry-After")).contains("1");
        Await.until(() -> "a decision", () -> get("/new.bin", "If-Match: \"x\"").status() == 412);
    }

    @Test
    void aLinkThatReplacesAFolderAfterTheLookUpIsNotFollowed() throws IOException {
        write("swapped/secret", "public");
        RootFolder site = new RootFolder(root, FakePorts.UNSERVED);
        RootFolder.Entry found = Objects.requireNonNull(site.file(List.of("swapped", "secret")));
        Files.move(root.resolve("swapped"), root.resolve("away"));
        link("swapped", "..");
        assertThatIOException().isThrownBy(() -> site.open(found).close());
    }

    @ParameterizedTest
    @ValueSource(ints = {10, 300_000})
    void theTagFollowsTheContentAndNotTheDate(int size) throws IOException {
        String name = "release-" + size + ".txt";
        write(name, "a".repeat(size));
        String before = get("/" + name).field("ETag").orElseThrow();
        Files.writeString(root.resolve("copy-" + name), "a".repeat(size));
        assertThat(get("/copy-" + name).field("ETag")).contains(before);

        write(name, "b".repeat(size));
        Await.until(
                () -> "the new content",
                () -> get("/" + name, "If-None-Match: " + before, "If-Modified-Since: " + MODIFIED)
                        .body()
                        .startsWith("b"));
    }

    @Test
    void aLargeFileGetsItsTagInTheBackground() throws IOException {
        try (RandomAccessFile file =
                new RandomAccessFile(root.resolve("huge.bin").toFile(), "rw")) {
            file.setLength(FileDigests.MAX_AWAITED + 1);
        }
        assertThat(get("/huge.bin", "Range: bytes=0-0").field("ETag")).isEmpty();
        Await.until(
                () -> "a tag",
                () -> get("/huge.bin", "Range: bytes=0-0").field("ETag").isPresent());
    }

    @Test
    void onlyARealAndEqualDateIsAValidator() throws IOException {
        assertThat(get("/app.js", "If-Modified-Since: Fri, 02 Jan 2026 00:00:00 GMT")
                        .status())
                .isEqualTo(200);
        write("built.js", "built");
        Files.setLastModifiedTime(root.resolve("built.js"), FileTime.from(Instant.parse("1980-01-01T00:00:01Z")));
        WireMessage response = get("/built.js", "If-Modified-Since: Tue, 01 Jan 1980 00:00:01 GMT");
        assertThat(response.body()).isEqualTo("built");
        assertThat(response.field("Last-Modified")).isEmpty();
    }

    @Test
    void aRangeMayEndAtAnyNumber() {
        assertThat(get("/app.js", "Range: bytes=4-9223372036854775807").body()).isEqualTo("js");
        assertThat(get("/app.js", "Range: bytes=-99999999999999999999999").status())
                .isEqualTo(206);
    }

    @ParameterizedTest
    @CsvSource({
        "/docs/index.html, /docs/, 400",
        "/docs/index.html, /docs/index.html, 403",
        "/docs/index.html, /, 200",
        "/docs/, /docs/index.html, 400",
        "/about.html, /about, 400",
        "/about, /about.html, 400",
        "/about.html, /app.js, 200",
        "/index.html, /nothing, 400",
        "/a.css, /a.css.gz, 400",
        "/a.css.gz, /a.css, 400"
    })
    void aFileMeetsTheGuardOfItsOwnPath(String guarded, String path, int status) {
        for (String prefix : List.of("", "/site")) {
            String files = (prefix.isEmpty() ? "" : "path-rewrite: { strip-prefix: /site }, ") + "files: { root: '"
                    + root + "', suffixes: .html, fallback: /index.html, precompressed: true }";
            try (TestGateway own = TestGateway.single("""
                            weir: 1
                            listeners: [{ name: public, address: "127.0.0.1:0" }]
                            policies: [{ name: office, address: { allow: [10.0.0.0/8] } }]
                            routes:
                              - { name: site, match: { path: %s/** }, %s }
                              - { name: guarded, match: { path: %1$s%3$s }, policies: [office], %2$s }
                            """.formatted(prefix, files, guarded));
                    WireClient client = own.client()) {
                assertThat(client.get(prefix + path, "Accept-Encoding: gzip\r\n")
                                .status())
                        .as(prefix + path)
                        .isEqualTo(status);
            }
        }
    }
}
