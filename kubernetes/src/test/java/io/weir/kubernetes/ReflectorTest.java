package io.weir.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.weir.config.controller.ControllerProblem;
import io.weir.kubernetes.translate.Capacity;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** What a real API server does only under load or after minutes, played by a script. */
class ReflectorTest implements Reflector.Sink<JsonNode> {
    /** The server sends the rest of a response only after the client has passed on an item. */
    private static final String UNTIL_TRIMMED = "@WAIT@";

    private static final String THROTTLED = "429 Too many requests";

    private final CountDownLatch trimmed = new CountDownLatch(1);
    private final BlockingQueue<String> requests = new LinkedBlockingQueue<>();
    private final BlockingQueue<String> seen = new LinkedBlockingQueue<>();
    private final BlockingQueue<String> script = new LinkedBlockingQueue<>();
    private final BlockingQueue<String> problems = new LinkedBlockingQueue<>();
    private final BlockingQueue<Duration> pauses = new LinkedBlockingQueue<>();
    private final Problems failures = new Problems(
            InstantSource.system(),
            problem -> problems.add(problem.map(ControllerProblem::text).orElse("none")));
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    private volatile String validToken = "first";

    @TempDir
    Path folder;

    ReflectorTest() throws IOException {}

    @BeforeEach
    void start() throws IOException {
        server.createContext("/things", this::respond);
        server.setExecutor(threads);
        server.start();
        writeKubeconfig();
        ApiClient api = ApiClient.connect(Optional.of(folder.resolve("kubeconfig")));
        threads.submit(() -> {
            try (api) {
                new Reflector<>(
                                api,
                                new Reflector.Resource("/things", "", false),
                                this,
                                failures,
                                new Backoff(pauses::add))
                        .run();
                return api;
            }
        });
    }

    @AfterEach
    void stop() {
        threads.shutdownNow();
        server.stop(0);
    }

    @Test
    void pagesFormOneListAndTheWatchContinuesAfterItsLastEvent() throws Exception {
        play(
                page("5", "a/b", "one"),
                page("5", "", "two"),
                "200 " + event("ADDED", "three", 6) + event("DELETED", "one", 7) + event("BOOKMARK", "", 9));
        assertThat(take(seen, 3)).containsExactly("all [one, two]", "put three", "remove one");
        assertThat(take(requests, 4))
                .containsExactly("continue=", "continue=a/b", "resourceVersion=5", "resourceVersion=9");
    }

    @Test
    void itemsAreReducedBeforeTheirPageIsComplete() throws Exception {
        play("200 {\"items\": [{\"name\": \"one\"}, " + UNTIL_TRIMMED
                + "{\"name\": \"two\"}], \"metadata\": {\"resourceVersion\": \"5\"}}");

        assertThat(take(seen, 1)).containsExactly("all [one, two]");
        assertThat(take(requests, 2)).endsWith("resourceVersion=5");
    }

    @Test
    void anExpiredWatchOrPageLeadsToANewList() throws Exception {
        play(
                page("5", "", "one"),
                "200 {\"type\": \"ERROR\", \"object\": {\"code\": 410}}\n",
                page("8", "more", "half"),
                "410 {}",
                page("9", "", "two"));
        assertThat(take(seen, 2)).containsExactly("all [one]", "all [two]");
        assertThat(take(requests, 6))
                .containsExactly(
                        "continue=",
                        "resourceVersion=5",
                        "continue=",
                        "continue=more",
                        "continue=",
                        "resourceVersion=9");
    }

    @Test
    void throttlingAndFailuresLeaveTheObjectsAlone() throws Exception {
        play(
                "429 {}",
                page("5", "", "one"),
                "403 {}",
                "200 {\"type\": \"ADD",
                "500 no",
                "200 " + event("MODIFIED", "one", 6));
        assertThat(take(seen, 2)).containsExactly("all [one]", "put one");
    }

    @Test
    void aFailureIsReportedUntilAWatchOpensEvenWithoutEvents() throws Exception {
        play(page("5", "", "one"), "403 {\"message\": \"forbidden\"}", "200 ");
        assertThat(take(problems, 2))
                .containsExactly(
                        "the controller lacks the right to list and watch things in all namespaces: their changes are not applied, and once the controller has restarted, only those of pods are (403 forbidden)",
                        "none");
    }

    @Test
    void objectsThatDoNotFitAreReportedAndListedAgainAfterALongPause() throws Exception {
        play(page("5", "", "one"), "200 " + event("ADDED", "huge", 6), page("7", "", "two"), "200 ");
        assertThat(take(seen, 3)).containsExactly("all [one]", "full", "all [two]");
        assertThat(pauses.take()).hasSeconds(30);
        assertThat(problems.take())
                .startsWith("changes of Kubernetes objects are refused")
                .contains("a quarter of the heap");
        assertThat(problems.take()).isEqualTo("none");
    }

    @Test
    void aKindThatIsNotInstalledIsNoFailure() throws Exception {
        play("403 {}", "404 {}");
        assertThat(take(problems, 2)).endsWith("none");
    }

    @Test
    void anOutageKeepsItsStartAndLastsUntilAllResourcesAreRead() {
        AtomicLong seconds = new AtomicLong();
        List<Optional<ControllerProblem>> reported = new ArrayList<>();
        Problems outage = new Problems(() -> Instant.ofEpochSecond(seconds.incrementAndGet()), reported::add);
        List.of("/a", "/b", "/a").forEach(path -> outage.failed(path, new IOException("refused")));
        List.of("/a", "/b").forEach(outage::succeeded);
        assertThat(reported)
                .map(problem -> problem.map(one -> one.since().getEpochSecond()).orElse(0L))
                .containsExactly(1L, 1L, 1L, 2L, 0L);
    }

    @Test
    void aRotatedTokenIsReadAgain() throws Exception {
        take(requests, 1);
        validToken = "second";
        writeKubeconfig();
        play(page("5", "", "one"), "200 " + event("ADDED", "two", 6));
        assertThat(take(seen, 2)).containsExactly("all [one]", "put two");
    }

    @Test
    void theServerSetsThePauseAfterItHasThrottledAListOrAWatch() throws Exception {
        play(
                THROTTLED,
                page("5", "", "one"),
                "200 {\"type\": \"ERROR\", \"object\": {\"code\": 429, \"details\": {\"retryAfterSeconds\": 7}}}\n",
                "429 {\"details\": {\"retryAfterSeconds\": 86400}}");

        assertThat(List.of(pauses.take(), pauses.take(), pauses.take()))
                .map(Duration::toSeconds)
                .containsExactly(30L, 7L, 60L);
    }

    @Test
    void aTokenFileIsReadBesideTheKubeconfigAndAgainAfterARotation() throws Exception {
        server.createContext("/token", exchange -> {
            try (exchange) {
                seen.add(exchange.getRequestHeaders().getFirst("Authorization"));
                exchange.sendResponseHeaders(200, -1);
            }
        });
        String text = Files.readString(folder.resolve("kubeconfig")).replace("token: first", "tokenFile: token");
        Optional<Path> kubeconfig = Optional.of(Files.writeString(folder.resolve("other"), text));
        Path token = folder.resolve("token");
        assertThatThrownBy(() -> ApiClient.connect(kubeconfig)).hasMessageContainingAll("tokenFile", token.toString());

        Files.writeString(token, "old\n");
        try (ApiClient api = ApiClient.connect(kubeconfig)) {
            for (String content : List.of("old\n", "new", "")) {
                Files.writeString(token, content);
                api.get("/token", Reflector.OBJECTS);
            }
        }

        assertThat(take(seen, 3)).containsExactly("Bearer old", "Bearer new", "Bearer new");
    }

    @Test
    void aBrokenKubeconfigIsNamedButNotQuoted() throws IOException {
        Path broken = Files.writeString(folder.resolve("broken"), "users: [{ user: { token: hidden");
        assertThatThrownBy(() -> ApiClient.connect(Optional.of(broken)))
                .hasMessageContaining("weir.kubernetes.kubeconfig: " + broken)
                .hasMessageNotContaining("hidden");
    }

    private void writeKubeconfig() throws IOException {
        Files.writeString(
                folder.resolve("kubeconfig"), """
                current-context: test
                contexts: [{ name: test, context: { cluster: test, user: test } }]
                clusters: [{ name: test, cluster: { server: "http://127.0.0.1:%d" } }]
                users: [{ name: test, user: { token: %s } }]
                """.formatted(server.getAddress().getPort(), validToken));
    }

    private void respond(HttpExchange exchange) throws IOException {
        try (exchange) {
            if (!("Bearer " + validToken).equals(exchange.getRequestHeaders().getFirst("Authorization"))) {
                exchange.sendResponseHeaders(401, -1);
                return;
            }
            requests.add(exchange.getRequestURI().getQuery().replaceFirst(".*&", ""));
            String response = script.take();
            if (response.equals(THROTTLED)) {
                exchange.getResponseHeaders().set("Retry-After", "30");
            }
            exchange.sendResponseHeaders(Integer.parseInt(response.substring(0, 3)), 0);
            String[] pieces = response.substring(4).split(UNTIL_TRIMMED, -1);
            for (int i = 0; i < pieces.length; i++) {
                if (i > 0) {
                    trimmed.await();
                }
                exchange.getResponseBody().write(pieces[i].getBytes(StandardCharsets.UTF_8));
                exchange.getResponseBody().flush();
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private void play(String... responses) {
        script.addAll(List.of(responses));
    }

    private static String page(String version, String next, String name) {
        return "200 {\"metadata\": {\"resourceVersion\": \"%s\", \"continue\": \"%s\"}, \"items\": [{\"name\": \"%s\"}]}"
                .formatted(version, next, name);
    }

    private static String event(String type, String name, int version) {
        return "{\"type\": \"%s\", \"object\": {\"name\": \"%s\", \"metadata\": {\"resourceVersion\": \"%d\"}}}\n"
                .formatted(type, name, version);
    }

    private static List<String> take(BlockingQueue<String> queue, int count) throws InterruptedException {
        List<String> taken = new ArrayList<>();
        while (taken.size() < count) {
            taken.add(queue.take());
        }
        return taken;
    }

    @Override
    public JsonNode trim(ObjectNode object) {
        trimmed.countDown();
        return object.path("name");
    }

    @Override
    public void replaceAll(List<JsonNode> objects) {
        seen.add("all " + objects.stream().map(JsonNode::asString).toList());
    }

    @Override
    public void put(JsonNode object) {
        new Capacity(1000).checkObjects(object.asString().equals("huge") ? 1000 : 1);
        seen.add("put " + object.asString());
    }

    @Override
    public void full() {
        seen.add("full");
    }

    @Override
    public void remove(JsonNode object) {
        seen.add("remove " + object.path("name").asString());
    }

    @Override
    public void notFound(boolean lasting) {
        seen.add("not found");
    }
}
