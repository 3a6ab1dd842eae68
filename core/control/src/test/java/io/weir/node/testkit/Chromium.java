package io.weir.node.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.policy.api.testkit.Await;
import io.weir.protocol.json.DataFormat;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Headless Chromium, driven through the {@code chromedriver} on the path (W3C WebDriver). Elements are named by XPath. */
public final class Chromium implements AutoCloseable {
    public static final String ENTER = "\uE007";
    public static final String ESCAPE = "\uE00C";
    private static final ObjectMapper JSON = DataFormat.JSON.mapper();

    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final Process driver;
    private String address;

    /** @param folder for the profile and downloads */
    public Chromium(Path folder) throws IOException {
        this(folder, List.of("--disable-quic"));
    }

    public Chromium(Path folder, List<String> moreFlags) throws IOException {
        TestKind.PROCESS.requireTag();
        int port = Ports.lasting(1).getFirst();
        Path log = folder.resolve("chromedriver.log");
        address = "http://127.0.0.1:" + port;
        List<String> flags = new ArrayList<>(List.of(
                "--headless",
                "--disable-gpu",
                "--no-first-run",
                "--disable-background-networking",
                "--disable-component-update",
                "--disable-sync",
                "--disable-dev-shm-usage",
                "--hide-scrollbars",
                "--no-proxy-server",
                "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1",
                "--user-data-dir=" + folder.resolve("profile")));
        flags.addAll(moreFlags);
        if (System.getProperty("user.name").equals("root")) {
            flags.add("--no-sandbox");
        }
        Map<String, ?> wanted = Map.of(
                "goog:chromeOptions",
                Map.of("args", flags, "prefs", Map.of("download.default_directory", folder.toString())),
                "goog:loggingPrefs",
                Map.of("browser", "WARNING"));
        driver = new ProcessBuilder("chromedriver", "--port=" + port)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            Await.until(() -> "chromedriver listens", () -> isListening(port));
            address += "/session/"
                    + command("/session", Map.of("capabilities", Map.of("alwaysMatch", wanted)))
                            .path("sessionId")
                            .asString();
        } catch (RuntimeException | AssertionError e) {
            close();
            throw e;
        }
    }

    private static boolean isListening(int port) {
        try (Socket socket = new Socket("127.0.0.1", port)) {
            return socket.isConnected();
        } catch (IOException _) {
            return false;
        }
    }

    public void open(URI page) {
        command("/url", Map.of("url", page.toString()));
    }

    /** Runs the steps within the page's frame. */
    public void inFrame(Runnable steps) {
        Await.until(
                () -> "a frame in\n" + text(),
                () -> !post("/frame", Map.of("id", 0)).has("error"));
        steps.run();
        command("/frame/parent", Map.of());
    }

    public void reload() {
        command("/refresh", Map.of());
    }

    /** Runs the body of a function, and waits if it returns a promise. */
    public JsonNode run(String script) {
        return command("/execute/sync", Map.of("script", script, "args", List.of()));
    }

    public String text() {
        return run("return new Promise(done => setTimeout(() => done(document.body.innerText), 50))")
                .asString();
    }

    public void awaitText(String... parts) {
        Await.until(
                () -> List.of(parts) + " in\n" + text() + "\n" + consoleErrors(),
                () -> Stream.of(parts).allMatch(text()::contains));
    }

    public void click(String xpath) {
        act(xpath, "/click", Map.of());
    }

    public void type(String xpath, String keys) {
        act(xpath, "/value", Map.of("text", keys));
    }

    /** Types where the focus and the cursor are. */
    public void keys(String text) {
        List<Map<String, String>> strokes = text.chars()
                .mapToObj(Character::toString)
                .flatMap(key -> Stream.of("keyDown", "keyUp").map(type -> Map.of("type", type, "value", key)))
                .toList();
        command("/actions", Map.of("actions", List.of(Map.of("type", "key", "id", "keyboard", "actions", strokes))));
    }

    /** Drags with the mouse from the middle of an element to the right. */
    public void drag(String xpath, int pixels) {
        JsonNode element = command("/element", Map.of("using", "xpath", "value", xpath));
        List<Map<String, ?>> steps = List.of(
                Map.of("type", "pointerMove", "origin", element, "x", 0, "y", 0),
                Map.of("type", "pointerDown", "button", 0),
                Map.of("type", "pointerMove", "origin", "pointer", "x", pixels, "y", 0),
                Map.of("type", "pointerUp", "button", 0));
        command("/actions", Map.of("actions", List.of(Map.of("type", "pointer", "id", "mouse", "actions", steps))));
    }

    /** Tries again while the element is missing, or is replaced by an update of the page. */
    private void act(String xpath, String action, Map<String, ?> body) {
        Await.until(() -> xpath + " in\n" + text() + "\n" + consoleErrors(), () -> {
            JsonNode found = post("/element", Map.of("using", "xpath", "value", xpath));
            return !found.has("error")
                    && !post("/element/" + found.values().iterator().next().asString() + action, body)
                            .has("error");
        });
    }

    /** @param scheme {@code light} or {@code dark} */
    public void emulate(int width, int height, String scheme) {
        devTools(
                "Emulation.setDeviceMetricsOverride",
                Map.of("width", width, "height", height, "deviceScaleFactor", 1, "mobile", false));
        devTools(
                "Emulation.setEmulatedMedia",
                Map.of("features", List.of(Map.of("name", "prefers-color-scheme", "value", scheme))));
        run("return new Promise(done => requestAnimationFrame(() => requestAnimationFrame(done)))");
    }

    public byte[] screenshot() {
        return Base64.getDecoder()
                .decode(devTools("Page.captureScreenshot", Map.of("optimizeForSpeed", true))
                        .path("data")
                        .asString());
    }

    /** What axe-core finds on the page. */
    public JsonNode accessibilityViolations() throws IOException {
        if (run("return !window.axe").asBoolean()) {
            try (InputStream axe = Objects.requireNonNull(Chromium.class.getResourceAsStream("/axe.min.js"))) {
                devTools(
                        "Runtime.evaluate",
                        Map.of("expression", new String(axe.readAllBytes(), StandardCharsets.UTF_8)));
            }
        }
        return run("""
    return axe.run({ preload: false, resultTypes: ['violations'] }).then(result =>
      result.violations.flatMap(rule => rule.nodes.map(node => `${rule.id}: ${node.html}`)))
    """);
    }

    /** Warnings and errors since the last call, including failed requests and violations of the CSP. */
    public List<String> consoleErrors() {
        return command("/se/log", Map.of("type", "browser")).findValuesAsString("message");
    }

    private JsonNode devTools(String name, Map<String, ?> parameters) {
        return command("/goog/cdp/execute", Map.of("cmd", name, "params", parameters));
    }

    private JsonNode command(String path, Map<String, ?> body) {
        JsonNode value = post(path, body);
        assertThat(value.has("error")).as("%s: %s", path, value.path("message")).isFalse();
        return value;
    }

    private JsonNode post(String path, Map<String, ?> body) {
        HttpRequest request = HttpRequest.newBuilder(URI.create(address + path))
                .timeout(Duration.ofSeconds(Await.SECONDS))
                .POST(HttpRequest.BodyPublishers.ofString(JSON.writeValueAsString(body)))
                .build();
        return JSON.readTree(client.sendAsync(request, HttpResponse.BodyHandlers.ofString())
                        .join()
                        .body())
                .path("value");
    }

    @Override
    public void close() {
        driver.descendants().toList().forEach(ProcessHandle::destroyForcibly);
        driver.destroyForcibly().onExit().join();
    }
}
