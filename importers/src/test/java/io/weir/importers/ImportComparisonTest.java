package io.weir.importers;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.parse.ConfigReader;
import io.weir.importers.Conversion.Format;
import io.weir.node.auth.AuthFakes;
import io.weir.node.auth.Revocations;
import io.weir.node.outbound.OutboundCalls;
import io.weir.node.state.HttpCalls;
import io.weir.node.testkit.FakePorts;
import io.weir.node.testkit.Ports;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestClock;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.WireClient;
import io.weir.node.testkit.WireMessage;
import io.weir.policy.api.testkit.Await;
import io.weir.policy.api.testkit.Scale;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Sends the same requests to the real nginx or HAProxy and to Weir with the imported configuration. */
@Tag("process")
class ImportComparisonTest {
    private static final List<String> HEADERS = List.of(
            "Host", "X-Real-IP", "X-Forwarded-For", "X-Forwarded-Proto", "X-Forwarded-Host", "X-Test", "Cookie");
    private static final String LOST_RULE = ".*http-after-response [\\w-]+: not possible.*";
    private static final int REQUESTS = 40;

    /** A difference is announced if the report has the text, and the part is equal after the change. */
    private record Announced(String text, String part, UnaryOperator<String> change) {}

    private static final List<Announced> ANNOUNCED = List.of(
            new Announced("Host as the client sent it, with its port", "Host", host -> host.replace(":81", "")),
            new Announced("ends with the proxy's address", "X-Forwarded-For", chain -> chain.split(",", -1)[0]),
            new Announced("one slash instead of two", "path", path -> path.replace("//", "/")),
            new Announced(
                    "new parameters come after it",
                    "query",
                    query -> Stream.of(query.split("&", -1)).sorted().collect(Collectors.joining("&"))));

    @TempDir
    private Path folder;

    private final HttpCalls calls = new OutboundCalls(new TestClock());
    private int blocked;

    /** Describes the request in its body. The status is 404 for the parameter {@code r}. */
    private static TestBackend backend(String name) {
        return TestBackend.answering(request -> {
            if (request.target().equals(RandomProxyConfigs.AUTH)) {
                return "HTTP/1.1 " + (request.values("X-Role").contains("guest") ? "403 Forbidden" : "200 OK")
                        + "\r\nContent-Length: 0\r\n\r\n";
            }
            String body = "backend=" + name + "\npath=" + request.target().replace("?", "\nquery=") + "\nbody="
                    + request.body() + "\n"
                    + HEADERS.stream()
                            .filter(header -> !request.values(header).isEmpty())
                            .map(header -> header + "=" + String.join(", ", request.values(header)) + "\n")
                            .collect(Collectors.joining());
            return "HTTP/1.1 " + (request.target().contains("r=1") ? "404 Not Found" : "200 OK") + "\r\nX-Backend: "
                    + name
                    + (request.target().contains(RandomProxyConfigs.DOWNLOAD)
                            ? "\r\nX-Accel-Redirect: /internal/x.css"
                            : "")
                    + "\r\nContent-Length: " + body.length() + "\r\n\r\n" + body;
        });
    }

    @ParameterizedTest
    @EnumSource(names = {"NGINX", "HAPROXY"})
    void everyDifferenceIsAnnounced(Format format) throws Exception {
        for (String name : RandomProxyConfigs.FILES) {
            Path file = folder.resolve("root").resolve(name);
            Files.createDirectories(file.getParent());
            Files.writeString(file, "file=" + name);
        }
        for (Map.Entry<String, String> map : RandomProxyConfigs.MAPS.entrySet()) {
            Files.writeString(folder.resolve("root").resolve(map.getKey()), map.getValue());
        }
        Files.writeString(folder.resolve("root/users"), RandomProxyConfigs.USERS);
        long first = Long.getLong("weir.seed", 0);
        int seeds = Integer.getInteger("weir.seeds", Scale.of(12, 1000));
        int port = Ports.lasting(1).getFirst();
        List<String> differences = new ArrayList<>();
        try (TestBackend one = backend("one");
                TestBackend two = backend("two")) {
            for (long seed = first; seed < first + seeds; seed++) {
                RandomProxyConfigs random = new RandomProxyConfigs(seed);
                String source = (format == Format.NGINX ? random.nginx() : random.haproxy())
                        .replace("ONE", one.address())
                        .replace("TWO", two.address())
                        .replace("PORT", String.valueOf(port))
                        .replace("ROOT", folder.resolve("root").toString());
                String label = "seed " + seed + ": ";
                compare(
                                format,
                                source,
                                port,
                                Stream.generate(random::request).limit(REQUESTS).toList())
                        .stream()
                        .limit(1)
                        .forEach(difference -> differences.add(label + difference + "\n" + source));
            }
        }
        assertThat(differences).isEmpty();
        assertThat(blocked).as("requests with 501").isLessThan(seeds * REQUESTS / 10);
    }

    @Test
    void anExactLocationDecidesAboutTheRedirectToItsPrefix() throws Exception {
        int port = Ports.lasting(1).getFirst();
        String source = """
                server {
                  listen 127.0.0.1:%1$d;
                  location /a/ { proxy_pass http://%2$s; }
                  location = /a/ { internal; proxy_pass http://%2$s; }
                }
                """;

        List<String> requests = List.of("GET /a HTTP/1.1\r\nHost: a.test\r\n\r\n");
        try (TestBackend one = backend("one")) {
            assertThat(compare(Format.NGINX, source.formatted(port, one.address()), port, requests))
                    .isEmpty();
        }
        assertThat(blocked).isZero();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "location ~ ^/internal/(.*) { internal; try_files /$1 =404; }",
                "location /internal/ { internal; alias ROOT/; add_header X-Out inside; }",
                "location /internal/ { internal; proxy_set_header X-Test a; proxy_pass http://ONE/new/; }",
                "location /internal/ { internal; rewrite ^/internal/(.*) /public/$1 last; } location /public/ { alias ROOT/; }",
                "location /internal/ { internal; return 302 https://b.test$uri; }",
                "location /internal/ { internal; deny all; }"
            })
    void backendsHandRequestsOverToInternalLocations(String location) throws Exception {
        int port = Ports.lasting(1).getFirst();
        Path root = Files.createDirectory(folder.resolve("root"));
        Files.writeString(root.resolve("x.css"), "file=x.css");
        List<String> requests = Stream.of(RandomProxyConfigs.DOWNLOAD, "/internal/x.css")
                .flatMap(path -> Stream.of(
                        "GET " + path + "?q=1 HTTP/1.1\r\nHost: a.test\r\n\r\n",
                        "POST " + path + " HTTP/1.1\r\nHost: a.test\r\nContent-Length: 2\r\n\r\nab"))
                .toList();
        try (TestBackend one = backend("one")) {
            String source = "server { listen 127.0.0.1:" + port + "; root ROOT; add_header X-Out outside always;"
                    + " if ($http_x_old) { return 301 https://b.test$request_uri; }"
                    + " location / { proxy_pass http://ONE; } " + location + " }";
            source = source.replace("ROOT", root.toString()).replace("ONE", one.address());
            assertThat(compare(Format.NGINX, source, port, requests)).isEmpty();
        }
        assertThat(blocked).isZero();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '#', textBlock = """
            HAPROXY # http-request redirect location https://%[hdr(host),field(1,:)]:8443%[capture.req.uri] code 301
            HAPROXY # http-request redirect location https://%[req.hdr(Host),regsub(:\\d+$,,)]%[pathq]
            HAPROXY # http-request redirect location https://%[base]
            HAPROXY # http-request set-var(txn.h) hdr(host),host_only; http-request redirect prefix https://%[var(txn.h)]
            HAPROXY # http-request redirect prefix https://%[hdr(host),regsub(^www\\.,,i)] code 301
            HAPROXY # http-request redirect prefix https://%[hdr(host),regsub(^www\\.,,i)] if { hdr_beg(host) -i www. }
            HAPROXY # http-request redirect location %[path,regsub(^/old,/new)]
            HAPROXY # http-request redirect location https://b.test%[url,regsub(^/old/,/,)] if { path_beg /old/ }
            HAPROXY # http-request redirect location /b if { base_beg www.a.test/old/ }
            HAPROXY # redirect location /b set-cookie seen=1
            HAPROXY # redirect prefix https://b.test clear-cookie sid=
            NGINX # if ($ssl_protocol = "") { return 301 https://$host$request_uri; }
            NGINX # location / { if ($is_args) { return 403; } PASS }
            NGINX # location / { if ($content_type !~ ^text/) { return 415; } PASS }
            NGINX # location / { if ($request_filename ~* \\.(css|js)$) { return 403; } PASS }
            NGINX # location / { if ($request_uri ~ "^/old/(.*)$") { return 301 https://b.test/$1; } PASS }
            NGINX # location /old/ { if ($request_uri ~* "/old/(.*)") { proxy_pass http://ONE/new/$1; } }
            NGINX # location / { proxy_set_header X-Test a; if (!-f $request_filename) { PASS break; } }
            NGINX # location /old/ { alias ROOT/; location ~ ^/old/a$ { expires 30d; } }
            NGINX # rewrite ^/old/(.*)$ /new/$1 break; location / { proxy_pass http://ONE/v2/; }
            HAPROXY # http-request set-var(txn.p) path; http-request set-path /b; http-response set-header X-Out %[var(txn.p)] if { var(txn.p) -m beg /old/ } { status 200 }
            NGINX # location /old/a { alias ROOT/a.css; }
            NGINX # location /old { alias ROOT/a.css; } location /a.c { alias ROOT/a.c; }
            NGINX # location / { proxy_set_header X-Forwarded-Host $http_host/docs; PASS }
            NGINX # location / { if ($typed = 0) { return 403; } PASS }
            HAPROXY # http-request set-header X-Forwarded-Host %[req.hdr(host)]/docs
            NGINX # location / { if (!-e $request_filename) { rewrite ^(.*)$ /a.css last; } }
            """)
    void usualRulesGiveTheSameResponses(Format format, String rules) throws Exception {
        int port = Ports.lasting(1).getFirst();
        Path root = Files.createDirectory(folder.resolve("root"));
        Files.writeString(root.resolve("a.css"), "file=a.css");
        Files.writeString(root.resolve("a"), "file=a");
        List<String> requests = Stream.of(
                        "/old/a?b=1 HTTP/1.1\r\nHost: www.a.test",
                        "/old/a/b HTTP/1.1\r\nHost: a.test:81\r\nContent-Type: text/plain",
                        "/a.css HTTP/1.1\r\nHost: www.a.test")
                .map(request -> "GET " + request + "\r\n\r\n")
                .toList();
        try (TestBackend one = backend("one")) {
            String source = format == Format.NGINX
                    ? "map $content_type $typed { ~.* 1; default 0; } server { listen 127.0.0.1:" + port + "; root "
                            + root + "; " + rules.replace("ROOT", root.toString()) + " }"
                    : ("listen web; mode http; bind 127.0.0.1:" + port + "; " + rules + "; server a ONE\n")
                            .replace(';', '\n');
            assertThat(compare(
                            format,
                            source.replace("PASS", "proxy_pass http://ONE;").replace("ONE", one.address()),
                            port,
                            requests))
                    .isEmpty();
        }
        assertThat(blocked).isZero();
    }

    private List<String> compare(Format format, String source, int port, List<String> requests)
            throws IOException, InterruptedException {
        Path file = Files.writeString(folder.resolve("source"), source);
        Conversion result = Conversion.of(format, file, ImportOptions.NONE);
        String listener = ConfigReader.read(result.yaml(), "weir.yaml")
                .orThrow()
                .listeners()
                .getFirst()
                .name();
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
        List<String> differences = new ArrayList<>();
        Process original = start(format, file);
        try (TestGateway gateway = TestGateway.start(
                AuthFakes.asking(calls, FakePorts.NO_SECRETS, Revocations.NONE, Runnable::run),
                result.yaml().replace("127.0.0.1:" + port, "127.0.0.1:0"))) {
            Await.until(() -> format + " listens", () -> !original.isAlive() || accepts(address));
            assertThat(original.isAlive())
                    .as("%s%s", source, Files.readString(folder.resolve("log")))
                    .isTrue();
            for (String request : requests) {
                Map<String, String> expected = outcome(address, request);
                Map<String, String> actual = outcome(gateway.address(listener), request);
                if ("501".equals(actual.get("status"))
                        && result.outcome(List.of()).contains("respond with 501")) {
                    blocked++;
                } else if (!agree(
                        source, request, expected, actual, result.report().toString())) {
                    differences.add(
                            request.replace("\r\n", " ") + "\n" + format + ": " + expected + "\nWeir: " + actual);
                }
            }
        } finally {
            original.destroyForcibly().waitFor();
        }
        return differences;
    }

    private static boolean agree(
            String source, String request, Map<String, String> original, Map<String, String> weir, String report) {
        if (request.startsWith("POST")
                && Stream.of(original, weir).anyMatch(side -> "405".equals(side.get("status")))
                && (!original.containsKey("backend") || report.contains("paths without a file get 501"))) {
            return report.contains("other methods than GET and HEAD get 405");
        }
        if ("413".equals(original.get("status")) && !weir.containsKey("backend") && !weir.containsKey("file")) {
            return report.contains("instead of 413");
        }
        if ("500".equals(original.get("status"))) {
            return true; // nginx rejects some of the generated combinations only when a request meets them
        }
        if (request.contains(RandomProxyConfigs.DOWNLOAD) && "502".equals(weir.get("status"))) {
            return report.contains("leads only to internal locations") && source.contains("location ^~ / ");
        }
        Map<String, String> expected = new HashMap<>(original);
        Map<String, String> actual = new HashMap<>(weir);
        if (request.contains(RandomProxyConfigs.DOWNLOAD) && report.contains("drops the request's body")) {
            expected.computeIfPresent("body", (_, _) -> "");
        }
        if (explainsCaching(weir, report)) {
            expected.remove("Cache-Control");
            actual.remove("Cache-Control");
        }
        if (explainsResponseHeader(original, report)) {
            expected.remove("X-Out");
            actual.remove("X-Out");
        }
        for (Announced one : ANNOUNCED) {
            if (report.contains(one.text)) {
                Stream.of(expected, actual)
                        .forEach(side -> side.computeIfPresent(one.part, (_, value) -> one.change.apply(value)));
            }
        }
        if (report.contains("a header is always removed")) {
            expected.keySet().removeIf(part -> part.startsWith("X-") && !actual.containsKey(part));
        }
        if (report.contains("Weir always sets X-Forwarded-For")) {
            actual.keySet().removeIf(part -> part.startsWith("X-Forwarded") && !expected.containsKey(part));
        }
        return expected.equals(actual);
    }

    private static boolean explainsCaching(Map<String, String> weir, String report) {
        return "no-cache".equals(weir.get("Cache-Control")) && report.contains("has Cache-Control: no-cache")
                || weir.getOrDefault("file", "").endsWith("index.html") && report.contains("the index of a folder");
    }

    private static boolean explainsResponseHeader(Map<String, String> original, String report) {
        boolean fails = original.getOrDefault("status", "").matches("[45]..");
        return fails && report.contains("it is added whatever the status")
                || original.getOrDefault("file", "").endsWith("index.html")
                        && (report.contains("the index of a folder") || report.contains("the fallback of try_files"))
                || report.contains("files and responses of the backend get the same added headers")
                || !original.containsKey("backend") && report.matches(LOST_RULE);
    }

    private Process start(Format format, Path file) throws IOException {
        String name = format == Format.NGINX ? "nginx" : "haproxy";
        List<String> command =
                new ArrayList<>(List.of(Files.isExecutable(Path.of("/usr/sbin", name)) ? "/usr/sbin/" + name : name));
        if (format == Format.NGINX) {
            String temporary = Stream.of("client_body", "proxy", "fastcgi", "uwsgi", "scgi")
                    .map(kind -> kind + "_temp_path " + kind + ";")
                    .collect(Collectors.joining());
            Path main = Files.writeString(
                    folder.resolve("nginx.conf"),
                    "daemon off; master_process off; pid pid; events {} http { access_log off; " + temporary
                            + " include " + file + "; }");
            command.addAll(List.of("-p", folder.toString(), "-e", "stderr", "-c", main.toString()));
        } else {
            command.addAll(List.of("-db", "-n", "100", "-f", file.toString()));
        }
        return new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("log").toFile())
                .start();
    }

    private static boolean accepts(InetSocketAddress address) {
        try {
            new WireClient(address).close();
            return true;
        } catch (UncheckedIOException notYet) {
            return false;
        }
    }

    private static Map<String, String> outcome(InetSocketAddress address, String request) {

        try (WireClient client = new WireClient(address)) {
            WireMessage response = client.send(request).answer();

            Map<String, String> parts = new TreeMap<>(Map.of("status", String.valueOf(response.status())));
            // nginx makes a path absolute, with the port that it listens on.
            response.field("Location").ifPresent(url -> parts.put("location", url.replaceFirst("^http://[^/]+", "")));
            response.field("Set-Cookie").ifPresent(cookie -> parts.put("cookie", cookie));
            if (response.status() == 200 && !response.values("Cache-Control").isEmpty()) {
                parts.put("Cache-Control", String.join(", ", response.values("Cache-Control")));
            }
            if (!response.values("X-Out").isEmpty()) {
                parts.put("X-Out", String.join(", ", response.values("X-Out")));
            }
            if (response.status() == 200 || response.field("X-Backend").isPresent()) {
                response.body()
                        .lines()
                        .map(line -> line.split("=", 2))
                        .forEach(pair -> parts.put(pair[0], pair[pair.length - 1]));
            }
            return parts;
        }
    }
}
