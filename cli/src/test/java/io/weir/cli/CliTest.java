package io.weir.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.yaml.snakeyaml.Yaml;

/** The CLI against canned responses. {@code CliEndToEndTest} in the node's module has it against a cluster. */
class CliTest {
    private static final String HOSTILE = "a\033[2J\233\n\t" + (char) 0x202e + "ë";

    private record Result(int status, String out, String err) {}

    @TempDir
    private Path folder;

    private HttpServer server;
    private String url;
    private final Map<String, String> environment = new HashMap<>();
    private final List<String> requests = new CopyOnWriteArrayList<>();
    private final List<String> bodies = new CopyOnWriteArrayList<>();
    private volatile UnaryOperator<String> responses = _ -> "{}";
    private volatile int status = 200;
    private volatile String notFound = "";
    private String typed = "";

    @BeforeEach
    void start() throws IOException {
        server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        url = "http://127.0.0.1:" + server.getAddress().getPort();
        server.createContext("/", exchange -> {
            bodies.add(new String(exchange.getRequestBody().readAllBytes(), UTF_8));
            requests.add(exchange.getRequestMethod() + " " + exchange.getRequestURI() + " "
                    + exchange.getRequestHeaders().getFirst("Authorization"));
            if (status != 0) {
                exchange.getResponseHeaders().add("Location", url + "/moved");
                if (exchange.getRequestURI().getPath().equals(notFound)) {
                    exchange.getResponseHeaders().add("Content-Type", "application/problem+json");
                    exchange.sendResponseHeaders(404, 0);
                } else {
                    exchange.sendResponseHeaders(status, 0);
                }
                exchange.getResponseBody()
                        .write(responses
                                .apply(exchange.getRequestURI().toString())
                                .replace('\'', '"')
                                .getBytes(UTF_8));
            }
            exchange.close();
        });
        server.start();
        Files.writeString(folder.resolve("admin-token"), "t\n");
        environment.putAll(Map.of(
                "XDG_CONFIG_HOME",
                folder.toString(),
                "WEIR_NODE_DATA_DIR",
                ".",
                "WEIR_SERVER",
                url,
                "WEIR_TOKEN_FILE",
                "admin-token"));
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    private Terminal terminal(OutputStream out, OutputStream err) {
        return new Terminal(
                new ByteArrayInputStream(typed.getBytes(UTF_8)),
                new PrintStream(out, true, UTF_8),
                new PrintStream(err, true, UTF_8),
                environment,
                folder,
                !typed.isEmpty(),
                !typed.isEmpty());
    }

    @ParameterizedTest
    @CsvSource({"up, 1", "unreachable, at least 1"})
    void theNodesOfALostRegionAreALowerBound(String state, String expected) {
        var region = Json.object().put("state", state).put("nodes", 1);
        Kind.REGIONS.summarize(region);
        assertThat(Json.text(region, "nodeCount")).isEqualTo(expected);
    }

    @Test
    void listsALostNode() {
        responses = _ -> "{'members': [{'name': 'a', 'status': 'up', 'reachable': true}], 'lost': [{'name': 'b'}]}";
        assertThat(run("get nodes").out()).containsPattern("(?m)^a .* up ").containsPattern("(?m)^b .* lost ");
    }

    @Test
    void releaseSaysIfThereWasNoHold() {
        responses = _ -> "{'wasHeld': true, 'applied': ['a'], 'missing': []}";
        assertThat(run("release shop")).isEqualTo(new Result(0, "shop is released on a\n", ""));
        responses = _ -> "{'wasHeld': false, 'applied': ['a'], 'missing': []}";
        assertThat(run("release shop")).isEqualTo(new Result(0, "shop was not on hold\n", ""));
    }

    private Result run(String line) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        int exit = Cli.run(terminal(out, err), CurlLine.split(line).toArray(String[]::new));
        return new Result(exit, out.toString(UTF_8), err.toString(UTF_8));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {
                "get; KIND is missing",
                "get cats; expected nodes, regions, routes",
                "get routes -o xml; not one of json",
                "get routes --only-bad; does not apply",
                "status now; unexpected argument 'now'",
                "status hunter2; unexpected argument",
                "secret set a=hunter2; give its value on the standard input",
                "revoke hunter2; is not one of api-key",
                "status --token=hunter2; --token-file",
                "status --token-file hunter2hunter2hunter2; not the token itself",
                "status --server http://a:hunter2@127.0.0.1; without user",
                "logs --route; needs a value",
                "apply x -m --dry-run; --message needs a value",
                "apply x --part --confirm=5m; --part needs a value",
                "apply x --message -y; --message needs a value",
                "apply x -m=--dry-run; no such file",
                "apply x -m -new; no such file",
                "logs --route a --route b; twice",
                "apply x --yes=no; takes no value",
                "apply x --dry-run=false; takes no value",
                "apply x -y --yes; twice",
                "apply x --message=; needs a value",
                "apply @admin-token; cannot read @admin-token",
                "status --password hunter2; there is no option --password",
                "status -phunter2; there is no option -p",
                "explain --consumer curl GET; one URL",
                "apply x; no such file",
                "limit; weir limit reset",
                "drain orders; UPSTREAM/ADDRESS",
                "weight a/b 1001; 0 to 1000",
                "purge; give one of",
                "purge /a --all; give one of",
                "revoke api-key hunter2; SHA-256",
                "key new a --expires soon; not a time",
                "delete route ..; not a name",
                "delete node x; --yes",
                "delete revocation x -y --dry-run; do not apply",
                "explain curl -T a /; -T is not supported",
                "explain curl -F a=b -d c /; either --form or --data",
                "explain GET; one URL"
            })
    void rejectsMistakesBeforeAnyRequest(String line, String message) {
        Result result = run(line);
        assertThat(result.status).isEqualTo(2);
        assertThat(result.out).isEmpty();
        assertThat(result.err).contains(message).doesNotContain("hunter2");
        assertThat(requests).isEmpty();
    }

    @Test
    void showsTheNodesSuggestionForAMistypedName() {
        notFound = "/v1/config/routes/al";
        responses = _ -> "{'title': 'Not found', 'detail': 'There is no al in routes; did you mean all?'}";

        assertThat(run("get routes al").err).contains("there is no route 'al'; did you mean all?");
        assertThat(run("get routes other").err).contains("there is no route 'other'; see weir get routes");
    }

    @Test
    void encodesNamesAndReportsMissingNodes() {
        responses = _ -> "{'missing': ['c']}";
        assertThat(run("limit reset p 'ë &+'").err).contains("no reply from c");
        assertThat(run("drain a/unix:/run/x --sessions=move").status).isOne();
        assertThat(requests)
                .containsExactly(
                        "GET /v1/limits?policy=p&key=%C3%AB%20%26%2B Bearer t",
                        "DELETE /v1/limits?policy=p&key=%C3%AB%20%26%2B Bearer t",
                        "POST /v1/upstreams/a/endpoints/unix:%2Frun%2Fx/drain?sessions=move Bearer t",
                        "GET /v1/upstreams Bearer t");
    }

    @Test
    void escapesControlCharactersInEveryFormat() {
        responses = _ -> "{'path': '@', 'summary': '@', 'warnings': ['@'], 'routes': [{'name': '@', 'priority': 1}]}"
                .replace("@", Terminal.safe(HOSTILE));
        for (String line : List.of(
                "logs",
                "logs -o json",
                "explain /",
                "get routes",
                "get routes -o name",
                "get routes -o json",
                "get routes -o yaml")) {
            Result result = run(line);
            assertThat(result.out + result.err).as(line).contains("[2J").matches("[ -~\në]*");
        }
        for (String format : List.of("json", "yaml")) {
            assertThat(new Yaml().<Object>load(run("get routes -o " + format).out))
                    .isEqualTo(List.of(Map.of("name", HOSTILE, "priority", 1)));
        }
    }

    @Test
    void coloursProblemsOnTerminalsOnly() {
        responses = _ -> "{'members': [], 'problems': [{'text': 'down'}]}";
        assertThat(run("status").status).isOne();
        assertThat(run("status").out).contains("down").doesNotContain("\033");
        typed = "\n";
        assertThat(run("status").out).contains("\033[31m");
        environment.put("NO_COLOR", "1");
        assertThat(run("status").out).doesNotContain("\033");
    }

    @Test
    void deletesOnlyAfterYes() {
        typed = "\n";
        assertThat(run("delete node x").status).isEqualTo(2);
        assertThat(requests).isEmpty();
        typed = "y\n";
        assertThat(run("delete node x").status).isZero();
        assertThat(requests).hasSize(1);
    }

    @Test
    void neitherFollowsRedirectsNorRepeatsChanges() {
        status = 307;
        assertThat(run("status").err).contains("returned 307");
        status = 401;
        assertThat(run("confirm").err).contains("rejects the credentials");
        status = 0;
        assertThat(run("confirm").err).contains("a change may have been made");
        assertThat(requests).hasSize(3);
    }

    @Test
    void sendsTheTokenOfAContextToItsServerOnly() throws IOException {
        Path file = Files.createDirectory(folder.resolve("weir")).resolve("config.yaml");
        Files.writeString(
                file, "current: a\ncontexts: { a: { server: '" + url + "/a', token-file: own }, b: { token: x } }");
        Files.writeString(file.resolveSibling("own"), "own");
        run("--context a token whoami");
        environment.keySet().removeAll(Set.of("WEIR_SERVER", "WEIR_TOKEN_FILE"));
        run("token whoami");
        assertThat(run("status --server " + url).err).contains("no token");
        assertThat(run("status --context b").err).contains("unknown field 'token'");
        assertThat(run("status --context c").err).contains("[a, b]");
        assertThat(requests).hasSize(2).containsOnly("GET /a/v1/whoami Bearer own");
    }

    @Test
    void theNamesOfContextsStayAsTheyAreWritten() throws IOException {
        Path file = Files.createDirectory(folder.resolve("weir")).resolve("config.yaml");
        Files.writeString(file, "contexts: { no: &a { server: '" + url + "' }, 1.10: { <<: *a } }");
        assertThat(run("status --context c").err).contains("[1.10, no]");
        assertThat(run("status --context 1.10").err).doesNotContain("<<", "is missing");
    }

    @Test
    void readsATokenBehindAByteOrderMark() throws IOException {
        Files.writeString(folder.resolve("admin-token"), "\ufefft\r\n");
        run("token whoami");
        assertThat(requests).containsExactly("GET /v1/whoami Bearer t");
    }

    @Test
    void namesTheFileOfAnInvalidContext() throws IOException {
        Path file = Files.createDirectory(folder.resolve("weir")).resolve("config.yaml");
        Files.writeString(file, "contexts: { a: { server: '" + url + "', ca-file: ~ } }");
        assertThat(run("status --context a").err).contains(file + ": a: ca-file has no value");
        Files.writeString(file, "current: a\1");
        assertThat(run("status --context a").err).contains(file + ": ").doesNotContain("unexpected");
    }

    @Test
    void ignoresTheUrlOfANodeThatHasEnded() throws IOException {
        environment.keySet().removeAll(Set.of("WEIR_SERVER", "WEIR_TOKEN_FILE"));
        Files.writeString(folder.resolve("admin-url-a"), url + "\n\n");
        assertThat(run("status").err).contains("no running node");
        assertThat(requests).isEmpty();
    }

    @Test
    void readsAllPages() {
        responses = target -> "{'revocations': ["
                + (target.endsWith("after=b") ? "{'id': 'c'}" : "{'id': 'a'},".repeat(999) + "{'id': 'b'}") + "]}";
        assertThat(run("get revocations -o name").out).hasLineCount(1001);
    }

    @Test
    void watchPrintsChangesOnly() {
        Iterator<String> names = List.of("'a'", "'a'", "'b'", "broken").iterator();
        responses = _ -> "{'routes': [{'name': " + names.next() + "}]}";
        assertThat(run("get routes -w -o name").out).isEqualTo("a\nb\n");
    }

    @Test
    void readsCurlLines() {
        Terminal terminal = terminal(OutputStream.nullOutputStream(), OutputStream.nullOutputStream());
        assertThat(Json.text(CurlLine.request(
                        CurlLine.split("-sSXPUT 'a.test/x y' \\\n -H \"A: \\\"1\\\"\" -H a:2 -u a:b --json {} -o out"),
                        terminal)))
                .isEqualTo(
                        "body={}, url=http://a.test/x y, method=PUT, headers=A=\"1\", 2, accept=application/json, authorization=Basic YTpi, content-type=application/json");
        assertThat(Json.text(CurlLine.request(CurlLine.split("-G /x?a --data-urlencode 'q=b c'"), terminal)))
                .startsWith("url=/x?a&q=b%20c, method=GET");
        assertThatThrownBy(() -> CurlLine.split("curl 'x")).hasMessageContaining("within quotes");
    }

    @Test
    void curlLinesReadFilesAsCurlDoes() throws IOException {
        Terminal terminal = terminal(OutputStream.nullOutputStream(), OutputStream.nullOutputStream());
        Files.writeString(folder.resolve("page.txt"), "a é");
        Files.write(folder.resolve("a.png"), new byte[] {-119, 'P', 0});

        assertThat(CurlLine.request(
                                CurlLine.split("/x --data-urlencode text@page.txt --data-urlencode to=a@b"), terminal)
                        .path("body")
                        .asString())
                .isEqualTo("text=a%20%C3%A9&to=a%40b");
        assertThat(CurlLine.request(
                                CurlLine.split("/x -F 'f=@./a.png;type=image/png' -F 't=<page.txt' --form-string u=@a"),
                                terminal)
                        .path("body")
                        .asString())
                .containsSubsequence(
                        "name=\"f\"; filename=\"a.png\"\r\nContent-Type: image/png\r\n\r\n.P.\r\n",
                        "name=\"t\"\r\n\r\na é\r\n",
                        "name=\"u\"\r\n\r\n@a\r\n")
                .endsWith("--\r\n");
    }

    @Test
    void proposedExclusionsArePrintedAsYaml() {
        responses = _ -> """
                {'detecting': ['fw'], 'requests': 9, 'detected': 2, 'considered': 1, 'others': [], 'missing': [], 'proposals': [
                  {'policy': 'fw', 'route': 'wiki', 'target': 'ARGS:a: b', 'requests': 1, 'clients': 1, 'freeText': true, 'rules': [{'id': 941100, 'message': 'XSS'}]}]}""";

        assertThat(run("waf tune").out).isEqualTo("""
                # For waf of the policy fw
                exclude:
                  # 1 request from 1 client
                  #   941100 XSS
                  - { routes: ["wiki"], rules: [941100], targets: ["ARGS:a: b"] }
                  # If this field holds any text, more rules will match. Then hide it from all instead:
                  # - { routes: ["wiki"], targets: ["ARGS:a: b"] }
                """);
    }

    @Test
    void completesCommandsOptionsAndKinds() {
        assertThat(run("completion words -- weir dr").out).isEqualTo("drain\n");
        assertThat(run("completion words -- weir limit ''").out).isEqualTo("reset\nshow\n");
        assertThat(run("completion words -- weir get rou").out).isEqualTo("routes\n");
        assertThat(run("completion words -- weir get routes -o w").out).isEqualTo("wide\n");
        assertThat(run("completion words -- weir apply x --dr").out).isEqualTo("--dry-run\n");
    }

    @Test
    void backupNeedsAPassphraseAndACompleteResponse() {
        assertThat(run("backup saved").err).contains("no passphrase");
        environment.put("WEIR_BACKUP_PASSPHRASE", "short");
        assertThat(run("backup saved").err).contains("at least 12");
        assertThat(requests).isEmpty();

        environment.put("WEIR_BACKUP_PASSPHRASE", "a passphrase for tests");
        responses = _ -> "{'head':{'format':1}}\n";
        assertThat(run("backup saved").err).contains("no complete backup");
        assertThat(folder).isDirectoryNotContaining("glob:**{saved,.new}");
    }

    @Test
    void restoreSendsNothingOfADamagedFile() throws IOException {
        Path file = folder.resolve("saved");
        BackupFile.write(
                file,
                "secret",
                1,
                lines -> new Random(1).longs(30_000).forEach(line -> lines.accept("{\"usage\":" + line + "}")));
        Files.write(file, new byte[1], StandardOpenOption.APPEND);
        Files.writeString(folder.resolve("phrase"), "\uFEFFsecret\r\n");
        assertThat(run("restore saved --yes --passphrase-file phrase").err)
                .contains("is damaged")
                .doesNotContain("passphrase");
        assertThat(requests).isEmpty();
    }

    @Test
    void everyCommandIsInTheLauncherAndTheManual() throws IOException {
        String launcher = Files.readString(Path.of("../weir"));
        String manual = Files.readString(Path.of("../docs/reference/cli.md"));
        for (Command command : Cli.commands()) {
            assertThat(launcher.substring(launcher.indexOf("case $command")))
                    .containsPattern(" " + command.syntax().words().getFirst() + "( \\||\\))");
            assertThat(manual).contains("`" + command.syntax().name());
            assertThat(run(command.syntax().name() + " --help").out)
                    .startsWith("usage: weir " + command.syntax().name());
        }
        assertThat(run("get --help").out).contains(Kind.names());
    }

    @Test
    void applyFillsInVariablesOnlyWithEnv() throws IOException {
        Files.writeString(folder.resolve("a.yaml"), "a: ${PORT}");
        responses = _ -> "{'diff': '+a'}";

        assertThat(run("apply a.yaml --env -y").err).contains("a.yaml:1: the environment variable PORT is not set");
        assertThat(requests).noneMatch(request -> request.startsWith("PUT"));
        environment.put("PORT", "81");
        run("apply a.yaml --env -y");
        assertThat(bodies).contains("a: 81").doesNotContain("a: ${PORT}");
        run("apply a.yaml -y");
        assertThat(bodies).contains("a: ${PORT}");
    }

    @Test
    void asksBeforeItAppliesAViewersCopy() throws IOException {
        Files.writeString(folder.resolve("a.yaml"), "weir: 1");
        responses = _ -> "{'diff': '+a', 'hiddenValues': ['routes/a.request-headers.set.X-Key']}";

        assertThat(run("apply a.yaml").err).contains("--yes to set values to \"hidden\"");
        assertThat(requests)
                .filteredOn(request -> request.startsWith("PUT"))
                .singleElement()
                .asString()
                .contains("dry-run");
    }

    @ParameterizedTest
    @CsvSource({"5, /v1/config/revisions/4/restore", "7, does not have the revision before 9"})
    void rollsBackPastTheControllerButNoMissingRevision(int previousManual, String expected) {
        responses = _ -> "{'revisions': [{'id': '9', 'byController': true, 'previousManual': " + previousManual
                + "}, {'id': '5', 'by': 'kubernetes'}, {'id': '4'}], 'from': '4', 'diff': '--- a/main'}";

        assertThat(run("rollback --yes").err + requests).contains(expected);
    }

    @Test
    void doesNotUndoTheControllerOfTheLastRelease() {
        responses = _ ->
                "{'revisions': [{'id': '6', 'by': 'kubernetes'}, {'id': '5'}], 'from': '5', 'diff': '--- a/kubernetes'}";

        assertThat(run("rollback --yes").err).contains("revision 6 may be one of the Kubernetes controller");
        assertThat(requests).allMatch(request -> request.startsWith("GET"));
    }

    @Test
    void rollsBackToNoRevisionButTheBase() {
        responses = _ -> "{'revisions': [{'id': '3'}, {'id': '2'}], 'from': '1', 'diff': '+a'}";

        assertThat(run("rollback").err).contains("does not have the revision before 3");
        assertThat(requests).allMatch(request -> request.startsWith("GET"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {"revoke consumer c8", "usage --consumer c8", "errors --consumer c8", "top --consumer c8"})
    void failsForAnUnknownName(String line) {
        responses = _ -> "{'unknown': ['There is no consumer c8']}";

        Result result = run(line);
        assertThat(result.status).isEqualTo(1);
        assertThat(result.err).contains("There is no consumer c8");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {"rollback 3", "rollback", "apply a.yaml", "delete revocation x"})
    void asksBeforeAccessIsGivenBack(String line) throws IOException {
        Files.writeString(folder.resolve("a.yaml"), "weir: 1");
        responses =
                _ -> "{'diff': '+a', 'pending': {'parts': ['main']}, 'restoredAccess': ['make the key valid again'],"
                        + " 'revocations': [{'id': 'x', 'matches': ['key']}]}";

        assertThat(run(line).err).contains("add --yes to", "make the key valid again");
        assertThat(requests).allMatch(request -> request.matches("GET .*|.*dry-run.*|POST /v1/what-if.*"));
        assertThat(run(line + " --yes").status).isZero();
    }

    @ParameterizedTest
    @CsvSource({"-----BEGIN PRIVATE KEY-----", "{"})
    void theFirstLineOfAPastedTextIsNoSecret(String line) {
        assertThatThrownBy(() -> SecretCommand.typed(line)).hasMessageContaining("one line");
        assertThat(SecretCommand.typed(line + "a")).asString(UTF_8).isEqualTo(line + "a");
    }
}
