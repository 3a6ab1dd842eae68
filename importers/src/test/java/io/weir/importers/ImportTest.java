package io.weir.importers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weir.config.model.EnumNames;
import io.weir.config.parse.ConfigReader;
import io.weir.config.parse.ConfigText;
import io.weir.importers.Conversion.Format;
import io.weir.node.auth.AuthFakes;
import io.weir.node.outbound.OutboundCalls;
import io.weir.node.testkit.FakePorts;
import io.weir.node.testkit.Repository;
import io.weir.node.testkit.SwitchedRevocations;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestClock;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.WireClient;
import io.weir.node.testkit.WireMessage;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.yaml.snakeyaml.Yaml;

/** Runs imported configurations. Each source lists requests with their results, as {@code #> METHOD HOST TARGET [HEADER] = RESULT}. */
@Tag("wire")
class ImportTest {
    @TempDir
    private Path folder;

    private static String source(Format format) throws IOException {
        return source(format, "");
    }

    private static String source(Format format, String suffix) throws IOException {
        return Files.readString(Repository.path(
                        "importers/src/test/resources/import/" + EnumNames.of(format) + suffix + ".txt"))
                .replace(
                        "@ROOT@",
                        Repository.path("importers/src/test/resources/import/site")
                                .toAbsolutePath()
                                .toString());
    }

    /** {@link ImportModelsTest} has the others. */
    static Stream<Format> formats() {
        return Stream.of(Format.values()).filter(format -> format != Format.LITELLM && format != Format.PRICES);
    }

    static Stream<Arguments> sources() {

        return Stream.of(
                        formats().map(format -> Arguments.of(format, "")),
                        Stream.of(Format.KONG, Format.OPENAPI).map(format -> Arguments.of(format, "-fields")),
                        Stream.of(Format.NGINX, Format.HAPROXY, Format.KONG)
                                .map(format -> Arguments.of(format, "-rules")),
                        Stream.of(Format.NGINX, Format.HAPROXY).map(format -> Arguments.of(format, "-site")))
                .flatMap(some -> some);
    }

    /** Responds with its name, the target and the user that the request names. */
    private static TestBackend backend(String name) {
        return TestBackend.answering(request -> {
            if (request.target().equals("/check")) {
                return "HTTP/1.1 " + (request.field("Authorization").isPresent() ? "200 OK" : "401 Unauthorized")
                        + "\r\nX-Name: ann\r\nContent-Length: 0\r\n\r\n";
            }
            String user = Stream.of("Cookie", "X-User", "X_User")
                    .filter(header ->
                            !header.equals("Cookie") || !request.target().equals("/"))
                    .flatMap(header -> request.field(header).stream())
                    .collect(Collectors.joining(" "));
            String lifetime = request.target().startsWith("/cached/")
                    ? "Cache-Control: public, max-age=600"
                    : "Last-Modified: Mon, 01 Jan 2001 00:00:00 GMT";
            return TestBackend.ok(name + " " + request.target() + " " + user)
                    .replaceFirst("\r\n", "\r\n" + lifetime + "\r\n");
        });
    }

    private Conversion convert(Format format, String text) throws IOException {
        return Conversion.of(format, Files.writeString(folder.resolve("source.yaml"), text), ImportOptions.NONE);
    }

    @ParameterizedTest
    @MethodSource("sources")
    void requestsGoWhereTheSourceSendsThem(Format format, String suffix) throws IOException {
        try (TestBackend one = backend("one");
                TestBackend two = backend("two")) {
            String yaml = convert(
                            format,
                            source(format, suffix)
                                    .replace("127.0.0.1:9001", one.address())
                                    .replace("127.0.0.1:9002", two.address()))
                    .yaml();
            String listener = ConfigReader.read(yaml, "weir.yaml")
                    .orThrow()
                    .listeners()
                    .getFirst()
                    .name();
            try (TestGateway gateway = TestGateway.start(
                    AuthFakes.asking(
                            new OutboundCalls(new TestClock()),
                            FakePorts.NO_SECRETS,
                            new SwitchedRevocations(),
                            Runnable::run),
                    yaml.replaceFirst("[0-9.]+:80[08]0", "127.0.0.1:0"))) {
                List<String> expected = source(format, suffix)
                        .lines()
                        .filter(line -> line.startsWith("#> "))
                        .toList();
                assertThat(expected.stream()
                                .map(line -> result(
                                        line.substring(
                                                0,
                                                line.replaceFirst(" =$", " = ").lastIndexOf(" = ")),
                                        gateway.address(listener))))
                        .isNotEmpty()
                        .containsExactlyElementsOf(expected);
            }
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '#', textBlock = """
            proxy_pass_request_headers # 501 # proxy_pass_request_headers off; location / { PASS }
            proxy_pass_request_body    # 501 # location / { proxy_pass_request_body off; PASS }
            proxy_set_body             # 501 # location / { proxy_set_body a; PASS }
            proxy_method               # 501 # location / { proxy_method GET; PASS }
            add_header                 # 404 # root /srv; location / { try_files $uri /a.html; } location /b { return 404; } location = /a.html { add_header X-Frame-Options DENY; }
            """)
    void whatNginxWithholdsOrDoesInternallyIsReported(String directive, int status, String rules) throws IOException {
        Conversion result = convert(
                Format.NGINX,
                "server { listen 8080; " + rules.replace("PASS", "proxy_pass http://127.0.0.1:9001;") + " }");

        assertThat(result.report())
                .filteredOn(line -> line.verdict() == Conversion.Verdict.NOT_POSSIBLE)
                .map(Conversion.Line::statement)
                .containsExactly(directive);
        assertThat(result.yaml()).contains("status: " + status);
    }

    @Test
    void aLimitThatNginxOnlyLogsIsAShadowLimit() throws IOException {
        Conversion result = convert(Format.NGINX, """
                limit_req_zone $binary_remote_addr zone=all:1m rate=1r/s;
                server { listen 8080; limit_req zone=all; limit_req_dry_run on; location / { proxy_pass http://127.0.0.1:9001; } }
                """);

        assertThat(result.yaml()).contains("mode: shadow");
        assertThat(result.outcome(List.of())).isEqualTo("The site will work.");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '#', textBlock = """
            max_ranges 1; location / { PASS }
            include absent/*.conf; location / { PASS }
            location / { allow unix:; allow 10.0.0.0/8; deny all; PASS }
            root /srv; location / { try_files $uri /index.html; } location = /index.html { expires -1; }
            """)
    void linesWithLittleEffectLeaveASiteWorking(String rules) throws IOException {
        Conversion result = convert(
                Format.NGINX,
                "server { listen 8080; " + rules.replace("PASS", "proxy_pass http://127.0.0.1:9001;") + " }");

        assertThat(result.outcome(List.of())).as("%s", result.report()).isEqualTo("The site will work.");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '#', textBlock = """
            NGINX # location / { auth_request /a; PASS } location = /a { proxy_pass https://a:1; } # verify: false
            NGINX # location / { auth_request /a; PASS } location = /a { proxy_pass https://a:1; proxy_ssl_verify on; proxy_ssl_trusted_certificate /ca.pem; } # file:/ca.pem
            NGINX # location / { proxy_set_header X-Request-Id $request_id; PASS } # trust: false
            NGINX # location /api/ { proxy_set_header Host $host; proxy_pass http://a:1/; } # redirects: keep
            NGINX # location /api/ { proxy_pass http://a:1/; } # redirects: rewrite
            HAPROXY # http-request set-header X-Request-Id %[uuid()] # trust: false
            """)
    void theResultTurnsOffDefaultsThatTheOriginalLacks(Format format, String rules, String field) throws IOException {
        Conversion result = convert(
                format,
                format == Format.NGINX
                        ? "server { listen 8080; " + rules.replace("PASS", "proxy_pass http://b:1;") + " }"
                        : "listen web\nmode http\nbind :80\n" + rules + "\nserver a a:1\n");

        assertThat(result.yaml()).contains(field);
        assertThat(result.outcome(List.of())).isEqualTo("The site will work.");
    }

    @Test
    void anUpstreamOfKongThatNoServiceUsesIsNotNeeded() throws IOException {
        Conversion result = convert(Format.KONG, """
                _format_version: "3.0"
                services: [{ name: a, url: "http://a:1", routes: [{ name: a, paths: [/a] }] }]
                upstreams: [{ name: spare, algorithm: round-robin, targets: [{ target: "b:1" }] }]
                """);

        assertThat(result.outcome(List.of())).isEqualTo("The site will work.");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '#', textBlock = """
            on  # A.test pool; b.test 10.0.0.2:443; default 10.0.0.3:443; # {to=10.0.0.3-443, sni={a.test=pool, b.test=10.0.0.2-443}}
            on  # hostnames; .a.test pool; *.b.test pool; default "";     # {sni={a.test=pool, *.a.test=pool, *.b.test=pool}}
            on  # ~^a pool; default pool;                                 # ''
            on  # "" pool; default 10.0.0.3:443;                          # ''
            on  # a.test ""; default pool;                                # ''
            on  # *.a.test pool;                                          # ''
            on  # include absent; default pool;                           # ''
            off # a.test pool;                                            # ''
            """)
    void aMapOfServerNamesRoutesTcp(String preread, String entries, String expected) throws IOException {
        Conversion result = convert(Format.NGINX, """
                stream {
                  map $ssl_preread_server_name $name { %s }
                  upstream pool { server 10.0.0.1:443; }
                  server { listen 443; listen [::]:443; ssl_preread %s; proxy_pass $name; }
                }
                """.formatted(entries, preread));

        Map<String, List<Map<String, Object>>> document = new Yaml().load(result.yaml());
        assertThat(document.getOrDefault("listeners", List.of()).stream()
                        .map(listener -> String.valueOf(listener.get("tcp")))
                        .collect(Collectors.joining()))
                .isEqualTo(expected);
        assertThat(result.outcome(List.of())).endsWith(expected.isEmpty() ? "a listener is left out." : "will work.");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '#', textBlock = """
            http-request deny unless { hdr(X-Key) "$KEY" }                       # 0
            http-request deny unless { hdr(X-Key) "${KEY-other}" }               # 0
            http-request deny unless { env(KEY) -m str k } { hdr(X-Key) k }      # 0
            http-request deny unless { hdr(X-Key) "$UNSET" }                     # 1
            http-request deny unless { hdr(X-Key) "${UNSET-k}" }                 # 1
            http-request deny unless { env(WEIR_UNSET) -m bool }                 # 1
            use_backend %[path,map_beg(/absent/paths.map)]                       # 1
            """)
    void haproxyRulesUseTheVariablesOfTheImport(String rule, int blocked) throws IOException {
        Conversion result = Conversion.of(
                Format.HAPROXY,
                Files.writeString(
                        folder.resolve("source"), "listen web\nmode http\nbind :80\n" + rule + "\nserver a a:1\n"),
                new ImportOptions(Optional.of(Map.of("KEY", "k")), "", "", "", false));

        assertThat(result.blocked()).isEqualTo(blocked);
        assertThat(result.yaml().contains("^k$")).isEqualTo(blocked == 0);
    }

    private static String result(String request, InetSocketAddress address) {
        String[] words = request.split(" ", 5);
        String headers = words.length < 5 ? "" : words[4].replaceAll(" ?\\[(.*?)]", "$1\r\n");
        try (WireClient client = new WireClient(address)) {
            WireMessage response = client.send(
                            words[1] + " " + words[3] + " HTTP/1.1\r\nHost: " + words[2] + "\r\n" + headers + "\r\n")
                    .answer();
            String result = response.status() == 200
                    ? response.body()
                    : response.status() + " " + response.field("Location").orElse("");
            return (request + " = " + result).strip();
        }
    }

    @ParameterizedTest
    @MethodSource("sources")
    void exactlyTheMarkedLinesAreNotPossible(Format format, String suffix) throws IOException {
        List<String> lines = source(format, suffix).lines().toList();
        Conversion result = convert(format, source(format, suffix));
        assertThat(result.report().stream()
                        .filter(line -> line.verdict() == Conversion.Verdict.DIFFERENT)
                        .map(line -> lines.get(Integer.parseInt(line.place().replaceFirst(".*:", "")) - 1)))
                .containsAll(lines.stream()
                        .filter(line -> line.endsWith("# differs"))
                        .toList());
        assertThat(result.report().stream()
                        .filter(line -> line.verdict() == Conversion.Verdict.NOT_POSSIBLE)
                        .map(line -> lines.get(Integer.parseInt(line.place().replaceFirst(".*:", "")) - 1))
                        .distinct())
                .containsExactlyElementsOf(lines.stream()
                        .filter(line -> line.endsWith("# not possible"))
                        .toList());
        assertThat(result.toString()).doesNotContain("secret-of");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    location / { deny all; add_header X-A a always; add_header X-A b; } | / | X-A | 403 [a]
                    location / { allow 10.0.0.1; deny all; add_header X-A a always; } | / | X-A | 403 [a]
                    location / { internal; add_header X-A $host always; error_page 404 /; } | http://b.test/ | X-A | 404 [b.test]
                    location / { add_header X-A $arg_a; return 204; } | /?a=1 | X-A | 204 [1]
                    location / { add_header X-A "is $upstream_cache_status"; proxy_cache z; proxy_pass http://BACKEND; } | / | X-A | 200 [is MISS]
                    location / { add_header X-A $upstream_cache_status; proxy_cache z; proxy_pass http://BACKEND; } | / | X-A | 200 [MISS]
                    location / { proxy_set_header Early-Data $ssl_early_data; proxy_pass http://BACKEND; } | / | X-A | 200 []
                    location / { try_files $uri $uri/ /index.html; } | /assets/ | Location | 403 []
                    location / { try_files $uri $uri/ /index.html; } | /assets | Location | 301 [/assets/]
                    location / { try_files $uri /index.html; } | /assets/ | Location | 200 []
                    location / { try_files $uri @top; } location @top { rewrite ^ / break; } | /room | Location | 200 []
                    location = /favicon.ico { alias ROOT/assets/a.css; } | /favicon.ico | Content-Type | 200 [image/x-icon]
                    location = /a { alias ROOT/assets/a.css; default_type text/x-a; } | /a | Content-Type | 200 [text/x-a]
                    default_type text/plain; charset koi8-r; | /php/index.php | Content-Type | 200 [text/plain; charset=koi8-r]
                    location / { auth_request /a; auth_request_set $u $upstream_http_x_name; add_header X-A $u; proxy_pass http://BACKEND; } location = /a { proxy_pass http://BACKEND/check; } | / | X-A | 200 [ann]
                    location / { try_files $uri $uri/ =404; } location = /index.html { add_header X-A a; } | / | X-A | 200 [a]
                    location / { add_header X-A a; } location = /index.html { expires -1; } | / | X-A | 200 []
                    location /a/ { add_header X-A a; proxy_pass http://BACKEND; } | /a | X-A | 301 [a]
                    charset koi8-r; | / | Content-Type | 200 [text/html; charset=koi8-r]
                    """)
    void nginxResponsesKeepTheirStatusAndHeaders(String rules, String target, String header, String expected)
            throws IOException {
        try (TestBackend backend = backend("one")) {
            Conversion result = convert(
                    Format.NGINX,
                    ("timer_resolution 1s; server { listen 8080; root ROOT; " + rules + " }")
                            .replace(
                                    "ROOT",
                                    Repository.path("importers/src/test/resources/import/site")
                                            .toAbsolutePath()
                                            .toString())
                            .replace("BACKEND", backend.address()));
            try (TestGateway gateway = TestGateway.start(
                            AuthFakes.asking(
                                    new OutboundCalls(new TestClock()),
                                    FakePorts.NO_SECRETS,
                                    new SwitchedRevocations(),
                                    Runnable::run),
                            result.yaml().replace("0.0.0.0:8080", "127.0.0.1:0"));
                    WireClient client = new WireClient(gateway.address("http-8080"))) {
                WireMessage response = client.get(target, rules.contains("auth_request") ? "Authorization: a\r\n" : "");

                assertThat(result.report()).noneMatch(line -> line.verdict() == Conversion.Verdict.NOT_POSSIBLE);
                assertThat(response.status() + " " + response.values(header))
                        .as("%s", response.body())
                        .isEqualTo(expected);
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        "'', 60s, false",
        "proxy_read_timeout 7;, 7s, false",
        "proxy_read_timeout 1d;, 600s, true",
        "proxy_read_timeout 5ms;, 100ms, true"
    })
    void anAuthServerHasAsMuchTimeAsInNginx(String directive, String timeout, boolean differs) throws IOException {
        Conversion result = convert(
                Format.NGINX,
                "server { listen 8080; location / { auth_request /a; proxy_pass http://b:1; }"
                        + " location = /a { internal; " + directive + " proxy_pass http://a:1; } }");

        assertThat(result.yaml().replace("\"", "")).contains(" timeout: " + timeout);
        assertThat(result.report().toString().contains("auth_request has " + timeout))
                .isEqualTo(differs);
        assertThat(ConfigReader.read(result.yaml(), "weir.yaml").orThrow().policies())
                .isNotEmpty();
    }

    @Test
    void aProxyHeaderIsSentEvenIfItsChosenFieldsAreLost() throws IOException {
        Conversion result = haproxy("server a 10.0.0.1:1 send-proxy-v2 proxy-v2-options crc32c");
        assertThat(result.yaml()).contains("proxy-protocol: v2");
        assertThat(result.count(Conversion.Verdict.NOT_POSSIBLE)).isOne();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '#', textBlock = """
            .if defined(A); server a one:1; .else; server a two:1; .endif # one
            .if !defined(A); server a one:1; .else; server a two:1; .endif # two
            .if streq("$A",b); server a one:1; .elif streq("${A}",a); server a two:1; .else; server a three:1; .endif # two
            .if streq("$A",a); server a one:1; .elif defined(A); server a two:1; .else; server a three:1; .endif # one
            .if strneq("$A",a) && defined(A) || streq(b,c); server a one:1; .elif !defined(A); .else; server a three:1; .endif # three
            .if !defined(A); .if defined(A); server a one:1; .endif; .endif; server a two:1 # two
            .if !defined(A); server a one:1; .elif defined(UNSET); server a two:1; .else; server a three:1; .endif # ''
            """)
    void haproxyBlocksAreDecidedByVariablesThatAreSet(String lines, String server) throws IOException {
        Conversion result = Conversion.of(
                Format.HAPROXY,
                Files.writeString(folder.resolve("source"), ("listen db; bind :5432; " + lines).replace(';', '\n')),
                new ImportOptions(Optional.of(Map.of("A", "a")), "", "", "", false));
        assertThat(Stream.of("one", "two", "three")
                        .filter(name -> result.yaml().contains(name + ":1"))
                        .collect(Collectors.joining()))
                .isEqualTo(server);
        assertThat(result.count(Conversion.Verdict.NOT_POSSIBLE) > 0).isEqualTo(server.isEmpty());
    }

    @Test
    void theTypesOfALocationKeepUploadsFromRunningInBrowsers() throws IOException {
        String yaml = convert(Format.NGINX, source(Format.NGINX, "-site")).yaml();
        assertThat(yaml.replace("\"", ""))
                .contains("html: application/x-upload")
                .contains("svg: application/x-upload", "css: text/plain");
    }

    @ParameterizedTest
    @MethodSource("formats")
    void readsFilesAsWindowsSavesThem(Format format) throws IOException {
        Conversion plain = convert(format, source(format));
        for (Charset charset : List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16LE)) {
            assertThat(Conversion.of(
                            format,
                            Files.writeString(
                                    folder.resolve("source.yaml"),
                                    "\uFEFF" + source(format).replace("\n", "\r\n"),
                                    charset),
                            ImportOptions.NONE))
                    .isEqualTo(plain);
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "NGINX | server { listen 80 } | unexpected }",
                "NGINX | server { | ends too early",
                "NGINX | '' | is empty",
                "HAPROXY | '' | is empty",
                "NGINX | include source.yaml; | includes itself",
                "HAPROXY | bind :80 | outside a section",
                "KONG | a: [ | expected YAML",
                "KONG | a: b | _format_version",
                "OPENAPI | swagger: 1.2 | not an API description"
            })
    void mistakesNameTheLine(Format format, String text, String cause) {
        assertThatThrownBy(() -> convert(format, text))
                .isInstanceOf(IOException.class)
                .hasMessageContainingAll("source.yaml:1: ", cause);
    }

    @Test
    void queryAndAdditionalOperationsGetRoutes() throws IOException {
        String source = "openapi: 3.2.0\nservers: [{ url: 'http://orders.test' }]\n"
                + "paths: { /a: { query: {}, additionalOperations: { COPY: {} } } }";
        assertThat(convert(Format.OPENAPI, source).yaml()).contains("QUERY", "COPY");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "server { listen 80; } | true",
                "underscores_in_headers on; server { listen 80; } | false",
                "server { listen 80; ignore_invalid_headers off; } | false",
                "server { listen 80; } server { listen 80; server_name a; underscores_in_headers on; } | true"
            })
    void nginxListenersDropUnderscoresUnlessTheDefaultServerKeepsThem(String source, boolean drops) throws IOException {
        assertThat(convert(Format.NGINX, source).yaml().contains("underscore-headers: drop"))
                .isEqualTo(drops);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        server { sendfile on; return 204; } | The site will work.
        server { location /files/ { internal; root /srv; } location / { proxy_pass http://a; } } | The site will work.
        server { location /files/ { autoindex on; root /srv; } } | The site will work only if it can do without the line that was not possible.
        server { location / { auth_ldap a; } location = /a { return 204; } } | The site will not work yet: 1 of 2 routes respond with 501.
        stream { server { listen 53 udp; proxy_pass 10.0.0.1:53; } } | The site will not work yet: a listener is left out.
        events {} | The site will not work yet: the result has no route and no listener.
        """)
    void theLastLineSaysWhetherTheSiteWillWork(String source, String outcome) throws IOException {
        Conversion result = convert(Format.NGINX, source);
        assertThat(result.outcome(List.of())).isEqualTo(outcome);
        assertThat(result.outcome(List.of("a mistake"))).endsWith("weir check rejects the result.");
    }

    @Test
    void wildcardsDoNotIncludeHiddenFiles() throws IOException {
        Path sites = Files.createDirectory(folder.resolve("sites"));
        Files.writeString(sites.resolve("new"), "server { listen 81; }");
        Files.writeString(sites.resolve(".old"), "server { listen 82; }");
        assertThat(convert(Format.NGINX, "include sites/*;").yaml())
                .contains(":81")
                .doesNotContain(":82");
    }

    private Conversion haproxy(String lines) throws IOException {
        return convert(Format.HAPROXY, ("listen db; bind :5432; " + lines).replace(';', '\n'));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            option httpchk; server a 10.0.0.1:1 check port 8008 | path: /, method: OPTIONS, port: 8008,
            option httpchk; server a 10.0.0.1:1 check port 8008; server b 10.0.0.1:2 check port 8009 | probe-port: 8009 health:
            server a 10.0.0.1:1 send-proxy-v2-ssl-cn | proxy-protocol: v2-tls
            server a 10.0.0.1:1 check | panic-threshold: 0% passive: {consecutive-failures: 0}
            default-server on-marked-down shutdown-sessions; default-server check; server a 10.0.0.1:1 | close-connections: true
            option httpchk GET /healthz; server a 10.0.0.1:1 check check-ssl verify none | path: /healthz tls: {verify: false}
            option httpchk GET /; server a 10.0.0.1:1 ssl verify none check port 80 | port: 80, tls: false
            option httpchk /primary; http-check expect status 200; server a 10.0.0.1:1 check | path: /primary, method: OPTIONS, status: 200
            option httpchk GET /; http-check expect rstatus ^2; server a 10.0.0.1:1 check | status: 200-299
            option httpchk GET /; http-check expect string master; server a 10.0.0.1:1 check | body: master
            option httpchk; http-check send meth HEAD uri /h hdr Host db.test hdr X-A b; server a 10.0.0.1:1 check | path: /h method: HEAD host: db.test headers: {X-A: b}
            option httpchk GET /; http-check connect port 81; server a 10.0.0.1:1 check | port: 81
            server a 10.0.0.1:1 ssl verify required ca-file ca.pem verifyhost app.internal | server-name: app.internal
            server a 10.0.0.1:1 ssl verify required ca-file ca.pem sni str(app.internal) | server-name: app.internal
            option allbackups; server a 10.0.0.1:1; server b 10.0.0.2:1 backup | backup: true
            """)
    void haproxyServersKeepTheirChecksAndNames(String lines, String fields) throws IOException {
        Conversion result = haproxy(lines);
        assertThat(result.report()).noneMatch(line -> line.verdict() == Conversion.Verdict.NOT_POSSIBLE);
        assertThat(words(result.yaml())).contains(words(fields), "tcp: to: db");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            bind ::1:80 | '[::1]:80'
            bind tcp4@:80,ipv6@:81 | 0.0.0.0:80 0.0.0.0:81
            bind 127.0.0.1:80-82 | 127.0.0.1:80 127.0.0.1:81 127.0.0.1:82
            bind :80; bind :::80 v6only | 0.0.0.0:80
            bind *:443 ssl crt a.pem; bind quic4@:443 ssl crt a.pem alpn h3 | 0.0.0.0:443
            bind :$PORT | 0.0.0.0:81
            frontend old *:80; mode http | 0.0.0.0:80
            bind :$UNSET | ''
            bind :1-1000 | ''
            bind abns@web | ''
            bind unix@/run/web.sock | ''
            """)
    void haproxyBindsBecomeListeners(String lines, String addresses) throws IOException {
        Conversion result = Conversion.of(
                Format.HAPROXY,
                Files.writeString(folder.resolve("source"), ("frontend web; mode http; " + lines).replace(';', '\n')),
                new ImportOptions(Optional.of(Map.of("PORT", "81")), "", "", "", false));
        assertThat(Pattern.compile("address: '?([^\\s',}]+)")
                        .matcher(result.yaml())
                        .results()
                        .map(found -> found.group(1))
                        .collect(Collectors.joining(" ")))
                .isEqualTo(addresses);
        assertThat(result.outcome(List.of())).endsWith(addresses.isEmpty() ? "a listener is left out." : "will work.");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            a.pem | '' | true
            a.pem [alpn h2] a.test | '' | true
            a.pem a.test | strict-sni | false
            a.pem [verify required ca-file ca.pem] | '' | false
            """)
    void aListOfCertificatesIsReadUnlessItRestrictsClients(String entry, String option, boolean read)
            throws IOException {
        Path list = Files.writeString(folder.resolve("list"), "# sites\n" + entry + "\n");
        String yaml = haproxy(
                        "server a 10.0.0.1:1; frontend web; mode http; bind :443 ssl crt-list " + list + " " + option)
                .yaml();
        assertThat(List.of(yaml.contains(":443"), yaml.contains("file:a.pem"))).containsOnly(read);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            HAPROXY | mode http; timeout queue 30s; default-server maxconn 8 maxqueue 5; server a a:1; server b b:1 | endpoint-concurrency: 8 queue: 10 wait: 30s
            HAPROXY | mode http; timeout connect 50; server a a:1 maxconn 4; server b b:1 maxconn 9 | endpoint-concurrency: 4 queue: 1000000 wait: 100ms
            HAPROXY | mode http; server a a:1 maxconn 4; server b b:1 maxconn 1 backup | endpoint-concurrency: 4 queue: 1000000 wait: 1d
            HAPROXY | mode http; server a a:1 maxconn 4 | endpoint-concurrency: 4 queue: 1000000 wait: 1d
            HAPROXY | mode http; timeout queue 30s; server a a:1 maxconn 0 | ''
            HAPROXY | timeout queue 30s; server a a:1 maxconn 4 | connections: 4
            NGINX | upstream u { server a:1 max_conns=4; } server { location / { proxy_pass http://u; } } | endpoint-concurrency: 4 queue: 0
            NGINX | stream { upstream u { server a:1 max_conns=4; } server { listen 81; proxy_pass u; } } | connections: 4
            """)
    void limitsOfServersApplyToEachEndpoint(Format format, String lines, String limits) throws IOException {
        Conversion result = format == Format.HAPROXY ? haproxy(lines) : convert(format, lines);
        assertThat(result.outcome(List.of())).as("%s", result.report()).isEqualTo("The site will work.");
        assertThat(words(result.yaml())).contains(limits);
        assertThat(result.yaml().contains("limits:")).isEqualTo(!limits.isEmpty());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            proxy_set_header X-Original-URI $request_uri; | true
            proxy_set_header X-Role guest; | false
            proxy_pass_request_headers off; | false
            """)
    void theAuthServerGetsAllHeadersUnlessNginxReplacesOne(String line, boolean all) throws IOException {
        Conversion result = convert(
                Format.NGINX,
                "server { location / { auth_request /a; auth_request_set $c $upstream_http_set_cookie; add_header Set-Cookie $c;"
                        + " proxy_pass http://app; } location = /a { internal; proxy_pass http://auth; " + line
                        + " } }");
        assertThat(result.outcome(List.of())).as("%s", result.report()).isEqualTo("The site will work.");
        assertThat(words(result.yaml())).contains("client-response-headers: [Set-Cookie]");
        assertThat(words(result.yaml()).contains("copy-request-headers: ['*']")).isEqualTo(all);
    }

    /** Without the layout, which depends on the nesting. */
    private static String words(String yaml) {
        return yaml.replaceAll("[\\s{},]+", " ").strip();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "option httpchk; server a 10.0.0.1:1 check port 8008; server b 10.0.0.1:2 check",
                "server a 10.0.0.1:1 check addr 10.0.0.2",
                "server a 10.0.0.1:1 track other/a",
                "server a 10.0.0.1:1 check agent-check agent-port 9",
                "server a 10.0.0.1:1 ssl ca-file ca.pem; server b 10.0.0.2:1",
                "option tcp-check; tcp-check expect string role:master; server a 10.0.0.1:1 check",
                "option httpchk; http-check expect ! string replica; server a 10.0.0.1:1 check"
            })
    void aTcpBackendWhoseChecksCannotBeRepeatedGetsNoListener(String lines) throws IOException {
        Conversion result = haproxy(lines);
        assertThat(result.yaml()).isEqualTo("weir: 1\n");
        assertThat(result.report()).anyMatch(line -> line.reason().contains("the backend is left out"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            NGINX   | server { listen 80 ${EMPTY}; location / { proxy_set_header X-User "${V}"; proxy_pass http://a:1; } }
            NGINX   | server { listen 80; location / { proxy_set_header X-User ${V}; proxy_pass http://a:1; } }
            HAPROXY | listen web~mode http~bind :80 ${EMPTY}~http-request set-header X-User "${V}"~server a a:1
            HAPROXY | listen web~mode http~bind :80~http-request set-header X-User "$V"~server a a:1
            HAPROXY | global~setenv OWN ${V}~listen web~mode http~bind :80~http-request set-header X-User "${OWN}"~server a a:1
            KONG    | {_format_version: "3.0", services: [{url: "http://a", routes: [{paths: [/]}], plugins: [{name: request-transformer, config: {add: {headers: ["X-User:$V"]}}}]}]}
            """)
    void aValueIsNeverReadAsSyntax(Format format, String source) throws IOException {
        String value = "CORP\\tom\\\\ \"a\"; b' # c, ]";
        Conversion result = Conversion.of(
                format,
                Files.writeString(folder.resolve("source"), source.replace('~', '\n')),
                new ImportOptions(Optional.of(Map.of("V", value, "EMPTY", "")), "", "", "", false));

        assertThat(ConfigText.json(result.yaml(), ConfigText.Secrets.SHOWN))
                .contains("\"" + value.replace("\\", "\\\\").replace("\"", "\\\"") + "\"", "0.0.0.0:80");
    }

    @Test
    void fillsVariablesInIncludedFilesToo() throws IOException {
        Files.writeString(folder.resolve("site"), "server { listen ${PORT}; return 301 https://${host}/; }");
        Path main = Files.writeString(folder.resolve("main"), "include site;");
        assertThat(Conversion.of(
                                Format.NGINX,
                                main,
                                new ImportOptions(Optional.of(Map.of("PORT", "81")), "", "", "", false))
                        .yaml())
                .contains("0.0.0.0:81", "https://{request.host}/");
    }

    @Test
    void tcpIsRoutedByServerName() throws IOException {
        Conversion result = haproxy(
                "tcp-request inspect-delay 5s; tcp-request content accept if { req_ssl_hello_type 1 }; acl sub req.ssl_sni -m end .b.test;"
                        + " use_backend b if { req.ssl_sni -i A.test } || sub; server a 10.0.0.1:1; backend b; server b 10.0.0.2:1");
        assertThat(words(result.yaml())).contains("to: db sni: a.test: b '*.b.test': b");
        assertThat(result.outcome(List.of())).isEqualTo("The site will work.");
    }

    @Test
    void aDisabledFrontendGetsNoListener() throws IOException {
        assertThat(haproxy("disabled; server a 10.0.0.1:1").yaml()).isEqualTo("weir: 1\n");
    }

    @Test
    void reportsThatTheNameOfABackendIsNowVerified() throws IOException {
        assertThat(haproxy("server a 10.0.0.1:1 ssl verify required ca-file ca.pem")
                        .report())
                .anyMatch(line -> line.verdict() == Conversion.Verdict.DIFFERENT
                        && line.reason().contains("tls.server-name"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '#',
            value = {
                "NGINX # listen 443 ssl; listen 443 quic reuseport; http3 on; # true",
                "NGINX # listen 443 quic; listen 443 ssl proxy_protocol; set_real_ip_from 10.0.0.1; # false",
                "HAPROXY # bind :443 ssl crt a.pem alpn h2,http/1.1; bind quic4@:443 ssl crt a.pem alpn h3 # true",
                "HAPROXY # bind :443 ssl crt a.pem; bind quic4@:443 ssl crt a.pem verify required ca-file b.pem # false"
            })
    void importsHttp3WhereOneListenerCanServeIt(Format format, String lines, boolean imported) throws IOException {
        Conversion result = convert(
                format,
                format == Format.NGINX
                        ? "server { " + lines + " ssl_certificate a.pem; ssl_certificate_key a.key; return 204; }"
                        : ("frontend web; mode http; " + lines + "; http-request return status 204")
                                .replace(';', '\n'));

        assertThat(ConfigReader.read(result.yaml(), "weir.yaml").orThrow().listeners())
                .singleElement()
                .matches(listener -> listener.tls().orElseThrow().hasHttp3() == imported);
        assertThat(result.report().stream().noneMatch(line -> line.verdict() == Conversion.Verdict.NOT_POSSIBLE))
                .as("%s", result.report())
                .isEqualTo(imported);
    }

    @Test
    void aSourceWithoutProxiesGivesAnEmptyConfiguration() throws IOException {
        assertThat(convert(Format.HAPROXY, "global\n").yaml()).isEqualTo("weir: 1\n");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '#',
            value = {
                "NGINX # location /a/ { location ~ ^.+php$ { PASS } } location /b/ { deny all; } # /b/x.php",
                "NGINX # location /a/ { location ~ \\.php$ { PASS } } location /ab/ { deny all; } # /ab/x.php",
                "NGINX # location / { location ~ \\.php$ { PASS } } location /b/ { deny all; } # /b/x.php",
                "NGINX # location /a/ { PASS location ~ /a/b { deny all; } } # /a/b",
                "NGINX # location /a { PASS } location /a-b { deny all; } # /a-b.php",
                "NGINX # location /a { PASS } location /a/ { deny all; } # /a/b",
                "NGINX # location /a { deny all; } location /a/ { PASS } # /a",
                "NGINX # location / { auth_ldap closed; PASS } # /",
                "HAPROXY # http-request set-src hdr(X-A); http-request deny if { src 10.0.0.1 }; default_backend app # /",
                "HAPROXY # http-request return status 200; tcp-request connection reject if { src 127.0.0.1 } # /",
                "HAPROXY # .if defined(A); http-request deny; .endif; default_backend app # /",
                "NGINX # root /; location / { deny all; if (!-f $request_filename) { PASS } } # /a",
                "NGINX # root /; deny all; location / { if (!-f $request_filename) { PASS } } # /a",
                "NGINX # location / { if (-f /a) { return 403; } PASS } # /",
                "NGINX # location / { allow 10.0.0.1; deny 127.0.0.0/8; allow all; PASS } # /",
                "HAPROXY # http-request deny if { src office.test }; default_backend app # /",
                "HAPROXY # http-request deny if { hdr(X-A) $BLOCKED }; default_backend app # /",
                "HAPROXY # bind :$PORT; http-request deny if { path /a }; default_backend app # /a",
                "NGINX # root /; location ~ ^/a/.*html$ { deny all; } # /a/",
                "NGINX # root /; location = /a/ { index b; } location / { return 403; } # /a/",
                "HAPROXY # http-response deny if { status 200 }; default_backend app # /",
                "HAPROXY # http-request deny if { hdr(host) -i b.test:81 }; default_backend app # http://b.test:81/",
                "HAPROXY # http-request del-header X-A; use_backend app if { hdr(X-A) yes } # /",
                "HAPROXY # http-request deny if { hdr_reg(X-A) ^(?!no) }; default_backend app # /"
            })
    void whatTheSourceClosesStaysClosed(Format format, String rules, String path) throws IOException {
        try (TestBackend backend = TestBackend.saying("open")) {
            String source = format == Format.NGINX
                    ? "server { listen 8080; " + rules.replace("PASS", "proxy_pass http://" + backend.address() + ";")
                            + " }"
                    : ("frontend http-8080; mode http; bind :8080; " + rules + "; backend app; server a "
                                    + backend.address())
                            .replace(';', '\n');
            try (TestGateway gateway =
                            TestGateway.start(convert(format, source).yaml().replace("0.0.0.0:8080", "127.0.0.1:0"));
                    WireClient client = new WireClient(gateway.address("http-8080"))) {
                assertThat(client.get(path, "X-A: yes\r\n").status()).isIn(403, 501);
            }
        }
    }
}
