package io.weir.node.waf;

import static io.weir.node.waf.WafGateway.chunk;
import static io.weir.node.waf.WafGateway.head;
import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.state.RuleMatches;
import io.weir.node.testkit.DocumentedMetrics;
import io.weir.node.testkit.FrameClient;
import io.weir.node.testkit.Gzip;
import io.weir.node.testkit.WireClient;
import io.weir.node.testkit.WireMessage;
import io.weir.policy.api.testkit.Await;
import io.weir.protocol.admin.WafTuning;
import io.weir.protocol.hash.Sha256;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Requests through libmodsecurity and the installed Core Rule Set. */
@Tag("process")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class WafOnTheWireTest {
    private static final String INJECTION = "1' or 1=1--";
    private static final String ENCODED = "1%27%20or%201=1--";
    private static final String JSON = "application/json";
    private static final String FORM = "application/x-www-form-urlencoded";
    private static final String JAVA = "It+fails+at+java.lang.Runtime+in+line+12";
    private static final String GZIP = JSON + "\r\nContent-Encoding: gzip";
    private static final String ATTACK = "{\"q\":\"" + INJECTION + "\"}";

    private final WafGateway waf = new WafGateway("""
            block workers: 1, max-body: 1KiB
            detect mode: detect, max-body: 1KiB
            partial oversize: partial, max-body: 1KiB
            inflated oversize: partial, max-body: 1KiB
            unread max-body: 0
            no-access rules: [SecRequestBodyAccess Off, core-rule-set]
            paranoid paranoia: 4
            lenient threshold: 100
            by-id exclude: [{ rules: [942000-942999] }]
            by-tag exclude: [{ tags: [attack-sqli] }]
            by-target exclude: [{ targets: ["ARGS:q", "ARGS:/^free_/"] }]
            by-both exclude: [{ rules: [942100], targets: ["ARGS:q"] }, { tags: [attack-sqli], targets: ["ARGS:t"] }]
            any-view exclude: [{ targets: ["ARGS:text", "ARGS:json.text", "REQUEST_COOKIES:note"] }]
            odd-names exclude: [{ targets: ["ARGS:editor:body", "ARGS:a|b", "ARGS:json.@value", "ARGS:größe a\\"b", 'ARGS:/^clip\\[\\d+\\]$/'] }]
            by-name rules: [core-rule-set, 'SecRule REQUEST_HEADERS:X-A|REQUEST_HEADERS:X-B "@streq 1" "id:5,phase:1,deny"'], exclude: [{ rules: [943120], targets: ["ARGS_NAMES:session_id"] }, { rules: [5], targets: ["REQUEST_HEADERS:x-a"] }]
            by-place exclude: [{ path: /by-place/wiki/**, targets: ["ARGS:q"] }, { path: /by-place/wiki/raw, rules: [930120, 932160] }, { routes: [by-id], tags: [attack-sqli] }]
            grpc content-types: [application/grpc], methods: [POST]
            own rules: [SecRuleEngine Off, 'SecRule ARGS:a "@streq é" "id:1,phase:1,deny,status:418"', 'SecRule ARGS:to "@rx ." "id:2,phase:1,redirect:https://example.com/%{ARGS.to}"', 'SecRule &ENV:HOME "@gt 0" "id:3,phase:1,deny"']
            leaks responses: true, max-response-body: 1KiB, rules: [core-rule-set, 'SecRule RESPONSE_HEADERS:Content-Type "@contains sql" "id:4,phase:3,deny,status:502"']
            """);

    @AfterAll
    void stop() {
        waf.close();
    }

    private WireMessage post(String path, String type, String body) {
        return waf.send(head("POST " + path, "Content-Type: " + type, "Content-Length: " + body.length()) + body);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            GET /block?q=shoes | 200
            DELETE /block/1 | 200
            PROPFIND /block | 403
            GET /block?q=ATTACK | 403
            GET /block?a=%00%ff&q=x&q=ATTACK | 403
            GET /block/x/../y | 403
            GET /block/a%3F/.git/config | 403
            GET /block?q=a!b | 200
            GET /no-access?q=ATTACK | 403
            GET /paranoid?q=a!b | 403
            GET /lenient?q=ATTACK | 200
            GET /by-id?q=ATTACK | 200
            GET /by-id?q=/etc/passwd | 403
            GET /by-tag?q=ATTACK | 200
            GET /by-target?q=ATTACK&free_text=/etc/passwd | 200
            GET /by-target?r=ATTACK | 403
            GET /by-target?Q=ATTACK | 403
            GET /by-both?q=ATTACK&t=ATTACK | 200
            GET /by-both?q=/etc/passwd | 403
            GET /by-both?r=ATTACK | 403
            GET /any-view?text=see%20../../manual/start | 200
            GET /any-view?other=see%20../../manual/start&text=a | 403
            GET /any-view?../../manual=1&text=a | 403
            GET /any-view/a/%2e%2e/b?text=a | 403
            GET /odd-names?editor:body=ATTACK&clip[12]=ATTACK&gr%C3%B6%C3%9Fe+a%22b=ATTACK | 200
            GET /odd-names?a%7Cb=ATTACK | 200
            GET /odd-names?a=ATTACK | 403
            GET /odd-names?clip[x]=ATTACK | 403
            GET /odd-names?editor:body2=ATTACK | 403
            GET /by-name?session_id=7 | 200
            GET /by-name?phpsessid=7 | 403
            GET /by-place/wiki?q=ATTACK | 200
            GET /by-place/wiki/a?q=ATTACK | 200
            GET /by-place/wiki/a?r=/etc/passwd | 403
            GET /by-place/wiki/raw?q=ATTACK&r=/etc/passwd | 200
            GET /by-place/wikis?q=ATTACK | 403
            GET /by-place/x/./wiki?q=ATTACK | 403
            GET /by-place?q=ATTACK | 403
            GET /grpc | 403
            GET /own | 200
            GET /own?a=%C3%A9 | 418
            """)
    void policiesThatShareRulesKeepTheirOwnSettings(String request, int status) {
        assertThat(waf.send(head(request.replace("ATTACK", ENCODED))).status()).isEqualTo(status);
    }

    @Test
    void bothModesReportRulesAndVariables() {
        List<RuleMatches.Match> expected = List.of(
                new RuleMatches.Match(942100, "ARGS:q", "SQL Injection Attack Detected via libinjection"),
                new RuleMatches.Match(949110, "", "Inbound Anomaly Score Exceeded"));
        assertThat(waf.get("/block?q=" + ENCODED).problem()).isEqualTo("waf-denied");
        assertThat(waf.matches().matches()).containsAll(expected);
        assertThat(waf.get("/detect?q=" + ENCODED).status()).isEqualTo(200);
        assertThat(waf.matches().matches()).containsAll(expected);
        assertThat(waf.matches().attack()).isTrue();
        assertThat(waf.matches().outcome()).isEqualTo("detected");
    }

    @Test
    void eachFieldOfAMatchIsNamedInPlaceOfTheRawBody() {
        post("/detect", FORM, "editor%3Abody=" + JAVA + "&gr%C3%B6%C3%9Fe=" + JAVA + "&plain=a");

        assertThat(waf.matches().matches())
                .filteredOn(match -> match.rule() == 944100)
                .map(RuleMatches.Match::variable)
                .containsExactly("ARGS:editor:body", "ARGS:größe");
    }

    /** The first rule of the chain 931130 matches each URL, and the second one those of other hosts. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            931130 | a=https://other.example/&b=https://third.example/&c=https://example.com/ | ARGS:a ARGS:b
            933120 | a=auto_prepend_file%3D1&b=allow_url_fopen%3D1&c=allow_url_include | ARGS:a ARGS:b
            932200 | a=cat+/e?c/x&b=plain | ARGS:a
            943120 | session_id=7&b=plain | ARGS_NAMES:session_id
            944100 | java.lang.Runtime4711=1 | ARGS_NAMES REQUEST_BODY
            """)
    void aChainNamesTheFieldsThatAllOfItsRulesMatch(int rule, String form, String fields) {
        post("/paranoid", FORM, form);

        assertThat(waf.matches().matches())
                .filteredOn(match -> match.rule() == rule)
                .map(RuleMatches.Match::variable)
                .containsExactly(fields.split(" "));
    }

    @Test
    void aHeaderIsExcludedInAnyCaseAndAlone() {
        assertThat(waf.get("/by-name", "X-A: 1").status()).isEqualTo(200);
        assertThat(waf.get("/by-name", "x-A: 1").status()).isEqualTo(200);
        assertThat(waf.get("/by-name", "X-B: 1").status()).isEqualTo(403);
    }

    @Test
    void aChangeWarnsOfExclusionsWithoutEffect() {
        try (WafGateway mistaken = new WafGateway("app workers: 1, exclude: [{ rules: [94210] }]")) {
            assertThat(mistaken.firewall.warningsOf(WafModule.policies(
                            mistaken.gateway.snapshots().current().document())))
                    .containsExactly("policy app: exclude: no SecRule has the id 94210");
        }
    }

    @Test
    void credentialsThatTheGatewayRemovesAreNotJudged() {
        try (WafGateway guarded = new WafGateway("app workers: 1")) {
            guarded.gateway.change(guarded.document("app workers: 1")
                            .replace(
                                    "policies:\n",
                                    "policies:\n  - { name: key, authenticate: { any-of: [{ api-key: { header: X-Key } }] } }\n")
                            .replace("policies: [app]", "policies: [key, app]")
                    + "consumers: [{ name: a, api-keys: [{ sha256: '" + Sha256.hex("java.lang.Runtime") + "' }] }]\n");

            assertThat(guarded.get("/app", "X-Key: java.lang.Runtime").status()).isEqualTo(200);
            assertThat(guarded.get("/app", "X-Key: java.lang.Runtime", "X-Other: java.lang.Runtime")
                            .status())
                    .isEqualTo(403);
        }
    }

    @Test
    void aBrowserGetsAPageWithTheIdOfItsRequest() {
        String attack = head("GET /block?q=" + ENCODED);
        WireMessage denied = waf.send(attack.replace("*/*", "text/html,application/xhtml+xml,*/*;q=0.8"));

        assertThat(denied.status()).isEqualTo(403);
        assertThat(denied.field("Content-Type")).contains("text/html; charset=utf-8");
        assertThat(denied.body()).containsPattern("<code>[\\w-]+</code>");
        assertThat(waf.send(attack.replace("*/*", "text/html, image/gif, image/jpeg, */*"))
                        .problem())
                .isEqualTo("waf-denied");
    }

    @Test
    void anExcludedFieldIsHiddenInTheRawBodyToo() {
        String text = JAVA.replace('+', ' ');
        assertThat(post("/any-view", FORM, "text=" + JAVA).status()).isEqualTo(200);
        assertThat(post("/any-view", JSON, "{\"text\":\"" + text + "\"}").status())
                .isEqualTo(200);
        assertThat(post("/odd-names", JSON, "{\"@value\":\"" + text + "\"}").status())
                .isEqualTo(200);
        for (String header : List.of("Cookie", "cookie")) {
            assertThat(waf.get("/any-view", header + ": note=java.lang.Runtime").status())
                    .isEqualTo(200);
        }

        assertThat(post("/any-view", FORM, "text=a&other=" + JAVA).status()).isEqualTo(403);
        assertThat(post("/any-view", JSON, "{\"" + text + "\":1}").status()).isEqualTo(403);
        assertThat(post("/any-view", "application/xml", "<a>" + text + "</a>").status())
                .isEqualTo(403);
        assertThat(waf.get("/any-view", "Cookie: note=a; other=java.lang.Runtime")
                        .status())
                .isEqualTo(403);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "multipart/form-data; boundary=\"7f3a-90c1\"|0|200",
                "multipart/form-data;charset=UTF-8;boundary=7f3a-90c1|0|200",
                "multipart/form-data; boundary=7f3a-90c1;charset=UTF-8|0|200",
                "multipart/form-data; boundary=7f3a-90c1|1|200",
                "multipart/form-data; boundary=7f3a-90c1; boundary=other|0|400",
                "multipart/form-data; charset=ibm037; boundary=7f3a-90c1|0|403"
            })
    void uploadsOfCommonClientsPassWithTheirFieldsChecked(String type, int emptyLines, int status) {
        String padding = "\r\n".repeat(emptyLines);
        String body = padding
                + "--7f3a-90c1\r\nContent-Type: text/plain; charset=utf-8\r\nContent-Disposition: form-data; name=q\r\n\r\nVALUE\r\n"
                + "--7f3a-90c1\r\nContent-Disposition: form-data; name=f; filename=a.png; filename*=utf-8''a.png\r\n\r\n\0\377\r\n--7f3a-90c1--\r\n"
                + padding;

        assertThat(post("/block", type, body).status()).as("%s", waf.matches()).isEqualTo(status);
        assertThat(post("/block", type, body.replace("VALUE", INJECTION)).status())
                .isIn(403, Math.max(400, status));
    }

    @Test
    void theProposalsForFalseAlarmsLetThemPassAndNothingElse() {
        String note = "{\"items\":[{\"text\":\"" + JAVA.replace('+', ' ') + "\"}]}";
        try (WafGateway detecting = new WafGateway("wiki mode: detect, workers: 1")) {
            IntStream.range(0, 5).forEach(_ -> detecting.get("/wiki/page"));
            detecting.send(head("POST /wiki/save", "Content-Type: " + JSON, "Content-Length: " + note.length()) + note);
            WafTuning tuning = Await.result(
                    Object::toString,
                    () -> Tuning.of(
                            WafModule.policies(
                                    detecting.gateway.snapshots().current().document()),
                            List.of(detecting.firewall.falseAlarms.clients()),
                            List.of()),
                    found -> found.requests() == 6);
            WafTuning.Proposal only = tuning.proposals().getFirst();
            assertThat(tuning.proposals()).hasSize(1);
            assertThat(only.target()).isEqualTo("ARGS:/^json\\.items\\.array_\\d+\\.text$/");
            assertThat(tuning.toString()).doesNotContain("fails", "/save", "127.0.0.1");

            String rules =
                    only.rules().stream().map(WafTuning.Rule::id).toList().toString();
            try (WafGateway blocking =
                    new WafGateway("wiki workers: 1, exclude: [{ routes: [%s], rules: %s, targets: ['%s'] }]"
                            .formatted(only.route(), rules, only.target()))) {
                for (String body : List.of(
                        note, note.replace("[", "[1,"), note.replace("text", "name"), note.replace("It", INJECTION))) {
                    assertThat(blocking.send(head(
                                                    "POST /wiki/save",
                                                    "Content-Type: " + JSON,
                                                    "Content-Length: " + body.length())
                                            + body)
                                    .status())
                            .as("%s: %s", body, blocking.matches())
                            .isEqualTo(body.contains("\"text\":\"It") ? 200 : 403);
                }
            }
        }
    }

    @Test
    void clientsCannotPutDataOrRulesIntoTheLog() {
        waf.get("/block?wp-config.php.hunter2=1&q=/etc/passwd%20%5Bid%20%227777%22%5D");
        assertThat(waf.matches().rules()).contains("930120");
        assertThat(waf.matches().toString()).doesNotContain("hunter2", "7777", "passwd");
    }

    @Test
    void aRedirectCannotAddHeaders() {
        WireMessage response = waf.get("/own?to=a%0d%0aX:%20y");
        assertThat(waf.judged()).isEqualTo("turned away, CLIENT");
        assertThat(response.status()).isEqualTo(302);
        assertThat(response.field("Location")).contains("https://example.com/a%0D%0AX:%20y");
    }

    Stream<Arguments> bodies() {
        String binary = "\0\377";
        return Stream.of(
                Arguments.of(JSON, "{\"q\":\"VALUE\"}"),
                Arguments.of("application/merge-patch+json; charset=utf-8", "{\"a\":[{\"q\":\"VALUE\"}]}"),
                Arguments.of("application/soap+xml", "<a>VALUE</a>"),
                Arguments.of("application/x-www-form-urlencoded", "q=VALUE"),
                Arguments.of(
                        "multipart/form-data; boundary=b",
                        "--b\r\nContent-Disposition: form-data; name=\"f\"; filename=\"a.png\"\r\n\r\n" + binary
                                + "\r\n--b\r\nContent-Disposition: form-data; name=\"q\"\r\n\r\nVALUE\r\n--b--\r\n"));
    }

    @ParameterizedTest
    @MethodSource("bodies")
    void bodiesAreParsed(String type, String body) {
        assertThat(post("/block", type, body).status()).isEqualTo(200);
        assertThat(waf.forwardedBody()).isEqualTo(body);
        assertThat(post("/block", type, body.replace("VALUE", INJECTION)).status())
                .isEqualTo(403);
        assertThat(post("/unread", type, body.replace("VALUE", INJECTION)).status())
                .isEqualTo(200);
    }

    @Test
    void unreadableBodiesAreDenied() {
        assertThat(waf.get("/own", "Content-Encoding: gzip").status()).isEqualTo(200);
        waf.get("/detect", "Content-Encoding: gzip");
        assertThat(waf.matches().rules()).contains("920450");
        assertThat(post("/block", JSON, "{\"q\":").status()).isEqualTo(400);
        assertThat(post("/own", "text/plain\r\nContent-Encoding: gzip", "plain").status())
                .isEqualTo(415);
        assertThat(post("/own", JSON + "\r\nContent-Type: text/plain", "{}").status())
                .isEqualTo(400);
        assertThat(post("/detect", GZIP, "{").status()).isEqualTo(200);
    }

    @Test
    void compressedBodiesAreJudgedByTheirContent() {
        assertThat(post("/block", GZIP, Gzip.of("{}")).status()).isEqualTo(200);
        assertThat(waf.forwardedBody()).isEqualTo(Gzip.of("{}"));
        assertThat(post("/inflated", GZIP, Gzip.of("{}")).status()).isEqualTo(200);
        for (String path : List.of("/block", "/inflated")) {
            assertThat(post(path, GZIP, Gzip.of(ATTACK)).status()).isEqualTo(403);
            assertThat(waf.matches().targets()).contains("ARGS:json.q");
        }
        assertThat(post("/block", GZIP, Gzip.of(" ".repeat(500_000) + ATTACK)).status())
                .isEqualTo(413);
    }

    @Test
    void aLargeBodyIsDeniedOrCheckedInPart() {
        String large = "{\"q\":\"VALUE\",\"more\":\"" + "a".repeat(300_000) + "\"}";
        assertThat(post("/block", JSON, large.substring(0, 1025)).status()).isEqualTo(413);
        assertThat(post("/partial", JSON, large.replace("VALUE", INJECTION).substring(0, 2000))
                        .status())
                .isEqualTo(403);
        for (String path : List.of("/partial", "/detect")) {
            assertThat(post(path, JSON, large).status()).isEqualTo(200);
            assertThat(waf.forwardedBody().equals(large)).isTrue();
            assertThat(waf.matches())
                    .isEqualTo(new RuleMatches(false, path.equals("/detect") ? "too-large" : "partial", List.of()));
            try (WireClient client = waf.gateway.client()) {
                client.send(head(
                        "POST " + path, "Content-Type: " + JSON, "Transfer-Encoding: chunked", "Expect: 100-continue"));
                assertThat(client.head().status()).isEqualTo(100);
                assertThat(client.send(chunk(large) + chunk("")).answer().status())
                        .isEqualTo(200);
                assertThat(waf.forwardedBody().equals(large)).isTrue();
            }
        }
    }

    @Test
    void theStartOfABodyIsCheckedWhereverItIsCut() {
        String part = "--bound\r\nContent-Disposition: form-data; name=\"%s\r\n\r\n%s\r\n";
        for (int padding = 870; padding < 975; padding += 3) {
            for (String value : List.of("plain", "<script>")) {
                String body = part.formatted("q\"", value + " " + "a".repeat(padding))
                        + part.formatted("f\"; filename=\"a.png\"", "a".repeat(2_000)) + "--bound--\r\n";
                assertThat(post("/partial", "multipart/form-data; boundary=bound", body)
                                .status())
                        .as("%s %d", value, padding)
                        .isEqualTo(value.equals("plain") ? 200 : 403);
            }
        }
        for (int padding = 0; padding < 10; padding++) {
            String body = "{\"q\":\"<script>" + "a".repeat(padding) + "\\u0061\303\251\\\"".repeat(200) + "\"}";
            assertThat(post("/partial", JSON, body).status()).as("%d", padding).isEqualTo(403);
            assertThat(post(
                                    "/partial",
                                    "application/x-www-form-urlencoded",
                                    "q=" + "a".repeat(padding) + "%61".repeat(500))
                            .status())
                    .isEqualTo(200);
            assertThat(waf.matches().matches()).isEmpty();
        }
    }

    @Test
    void anUnreadBodyMayBeCompressed() {
        String body = Gzip.of("{}");
        assertThat(waf.send(head(
                                        "POST /unread",
                                        "Content-Type: " + JSON,
                                        "Content-Encoding: gzip",
                                        "Content-Length: " + body.length())
                                + body)
                        .status())
                .isEqualTo(200);
    }

    @Test
    void theManualListsTheMetrics() throws IOException {
        DocumentedMetrics.assertListed("weir_waf_", waf.firewall::reportTo);
    }

    @Test
    void chunksAndRepeatedHeadersHideNothing() {
        String chunks = chunk(ATTACK.substring(0, 10)) + chunk(ATTACK.substring(10)) + chunk("");
        assertThat(waf.send(head("POST /block", "Content-Type: " + JSON, "Transfer-Encoding: chunked") + chunks)
                        .status())
                .isEqualTo(403);
        assertThat(waf.get("/block", "Cookie: a=\377", "Cookie: b=" + INJECTION).status())
                .isEqualTo(403);
    }

    @Test
    void otherProtocolsMatchNoRule() {
        waf.send(head("GET /block").replace("1.1", "1.0"));
        assertThat(waf.matches().matches()).isEmpty();
        String[] upgrade = {
            "Connection: Upgrade",
            "Upgrade: websocket",
            "Sec-WebSocket-Version: 13",
            "Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA=="
        };
        waf.get("/block", upgrade);
        assertThat(waf.matches().matches()).isEmpty();
        assertThat(waf.get("/block?q=" + ENCODED, upgrade).status()).isEqualTo(403);
        try (FrameClient client = FrameClient.plain(waf.gateway.address("public"))) {
            for (String body : List.of("{}", ATTACK)) {
                int stream = client.request("POST", "/block", false, "content-type", JSON);
                client.data(stream, true, body);
                assertThat(client.answer(stream).status()).isEqualTo(body.equals(ATTACK) ? 403 : 200);
                assertThat(waf.matches().matches().isEmpty()).isEqualTo(!body.equals(ATTACK));
            }
        }
    }

    @Test
    void aGrpcStreamIsJudgedBeforeItsFirstMessage() {
        try (FrameClient client = FrameClient.plain(waf.gateway.address("public"))) {
            int unnamed = client.request("POST", "/block/Call", false, "content-type", "application/grpc");
            assertThat(client.head(unnamed).head().field("grpc-message").orElseThrow())
                    .contains("firewall");
            int attack = client.request(
                    "POST", "/grpc/Call", false, "content-type", "application/grpc", "cookie", "a=" + INJECTION);
            assertThat(client.head(attack).head().field("grpc-status")).contains("7");
            assertThat(waf.matches().rules()).startsWith("942100,949110");
        }
    }

    @Test
    void responsesAreCheckedOnlyOnRequest() {
        String leak =
                "X-Say: You have an error in your SQL syntax; check the manual that corresponds to your MySQL server version";
        assertThat(waf.get("/block", leak).status()).isEqualTo(200);
        assertThat(waf.get("/leaks").body()).isEqualTo("ok");
        assertThat(waf.get("/leaks", "X-Type: image/png").body()).isEqualTo("ok");
        assertThat(waf.get("/leaks", "X-Say: " + "a".repeat(3000)).body()).hasSize(3000);
        assertThat(waf.get("/leaks", "X-Type: application/sql").status()).isEqualTo(502);
        assertThat(waf.get("/leaks", leak).problem()).isEqualTo("waf-denied");
        assertThat(waf.get("/leaks", leak, "Accept-Encoding: gzip").problem()).isEqualTo("waf-denied");
        assertThat(waf.matches().outcome()).isEqualTo("response-denied");
        assertThat(waf.judged()).isEqualTo("passed on, GATEWAY");
        assertThat(waf.matches().attack()).isFalse();
    }

    @Test
    void withoutAccessToBodiesTheyPassUnread() {
        assertThat(post("/no-access", JSON, ATTACK).status()).isEqualTo(200);
        assertThat(PolicyRules.bodyExemption("SecAction \"id:1,phase:1,pass,ctl:requestBodyAccess=Off\""))
                .isPresent();
    }
}
