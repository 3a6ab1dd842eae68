package io.weir.policy.transform;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.testkit.Documents;
import io.weir.node.testkit.NoLeaks;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.WireClient;
import io.weir.node.testkit.WireMessage;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What the steps and formats of a route do not change reaches the other side as it was sent. */
@ExtendWith(NoLeaks.class)
@Tag("wire")
final class UnchangedOnTheWireTest {
    private static final String DOCUMENT = """
          - { name: steps, match: { path: /steps }, policies: [steps], to: backend }
          - { name: formats, match: { path: /formats }, policies: [formats], to: backend }
          - { name: requests, match: { path: /requests }, policies: [requests], to: backend }
          - { name: plain, match: { path: /plain }, to: backend }
          - { name: adds, match: { path: /adds }, policies: [adds], to: backend }
          - { name: patches, match: { path: /patches }, policies: [patches], to: backend }
          - { name: projects, match: { path: /projects }, policies: [projects], to: backend }
          - { name: same, match: { path: /same }, policies: [same], to: backend }
          - { name: deletes, match: { path: /deletes }, policies: [deletes], to: backend }
          - { name: only200, match: { path: /only200 }, policies: [only200], to: backend }
          - { name: only404, match: { path: /only404 }, policies: [only404], to: backend }
        policies:
          - { name: same, transform: { request: { body: [ { project: "$" } ] } } }
          - { name: deletes, transform: { request: { body: [ { project: "$ ~> |$|{},['internal']|" } ] } } }
          - { name: only200, transform: { response: { body: [ { when: { status: 200 }, merge: { internal: null } } ] } } }
          - { name: only404, transform: { response: { body: [ { when: { status: 404 }, merge: { internal: null } } ] } } }
          - name: adds
            transform:
              request: { body: [ { merge: { source: "=gw", o: { old: null } } } ] }
              response:
                body:
                  - merge: { who: "{request.header.X-Who}" }
                  - { when: { status: 404 }, merge: { internal: null } }
          - name: patches
            transform:
              request: { body: [ { patch: [ { op: remove, path: /l/0 } ], on-failure: skip }, { patch: [ { op: remove, path: /internal } ], on-failure: skip } ] }
          - { name: projects, transform: { request: { body: [ { project: "{ 'mode': mode, 'phone': tel }" } ] } } }
          - name: steps
            transform:
              xml: { types: inferred }
              request: { body: [ { merge: { internal: null } } ] }
              response: { body: [ { merge: { internal: null } } ] }
          - name: formats
            transform:
              max-body: 1KiB
              request: { accept: [application/x-www-form-urlencoded] }
              response: { formats: [application/xml, application/json] }
          - { name: requests, transform: { xml: { types: inferred }, request: { body: [ { merge: { internal: null } } ] } } }
        """;
    private static final String DATE = "Thu, 01 Jan 2015 00:00:00 GMT";
    private static final String JSON = "Content-Type: application/json\r\n";

    private volatile String response = TestBackend.ok("");
    private final TestBackend backend = TestBackend.answering(_ -> response);
    private final TestGateway gateway =
            TestGateway.single(Documents.to(backend).more(DOCUMENT).toString());
    private final WireClient client = gateway.client();

    @AfterEach
    void close() {
        client.close();
        gateway.close();
        backend.close();
    }

    private WireMessage send(String line, String fields, String body) {
        return client.send(line + " HTTP/1.1\r\nHost: a\r\n" + fields + "Content-Length: " + body.length() + "\r\n\r\n"
                        + body)
                .answer();
    }

    private void respond(int status, String fields, String body) {
        response = "HTTP/1.1 " + status + " X\r\n" + fields + "Content-Length: " + body.length() + "\r\n\r\n" + body;
    }

    private WireMessage last() {
        return backend.requests().getLast();
    }

    @ParameterizedTest
    @ValueSource(strings = {"rev1", "\"1\"", "W/\"1\""})
    void theBackendGetsBackItsOwnTag(String own) {
        respond(200, JSON + "ETag: " + own + "\r\n", "{\"internal\":1}");
        for (String path : List.of("/steps", "/formats", "/requests")) {
            String tag = client.get(path).field("ETag").orElseThrow();

            client.get(path, "If-None-Match: " + tag + "\r\n");
            assertThat(last().values("If-None-Match")).as(path).containsExactly(own);
            for (String sent : List.of(tag, own)) {
                send("PUT " + path, "If-Match: " + sent + "\r\nIf-None-Match: " + sent + "\r\n", "");
                assertThat(last().values("If-Match")).as(path).containsExactly(own);
                assertThat(last().values("If-None-Match")).as(path).containsExactly(own);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"\"open", ",", "W/\"date-x\"", "W/\"date-1~abcdefgh\", W/\"date-2~abcdefgh\""})
    void aConditionThatCannotBeReadStaysOne(String condition) {
        send("PUT /steps", "If-Match: " + condition + "\r\n", "");

        assertThat(last().values("If-Match")).containsExactly(condition);
    }

    @Test
    void aDigestStaysTheSameThroughReleases() {
        String tag = "W/\"1~XcAT3lX9\"";
        client.get("/steps", "If-None-Match: " + tag + "\r\nIf-Match: " + tag + "\r\n");

        assertThat(last().values("If-None-Match")).containsExactly("\"1\"");
        assertThat(last().values("If-Match")).containsExactly("\"1\"");
    }

    @Test
    void stepsForRequestsLeaveValidatorsAlone() {
        respond(200, JSON + "ETag: \"1\"\r\n", "{}");

        assertThat(client.get("/requests", "If-Modified-Since: " + DATE + "\r\n")
                        .values("ETag"))
                .containsExactly("\"1\"");
        assertThat(last().values("If-Modified-Since")).containsExactly(DATE);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        image/svg+xml    | <svg><rect/><circle/><rect/><internal/></svg>
        image/svg+xml    | <svg><text>Tea <tspan>time</tspan></text></svg>
        application/xml  | <a><b/> <!-- c --> <d/><b/></a>
        application/json | { "a" : [ 1.0 ] }
        text/yaml        | a:   1 # one
        """)
    void aBodyThatNoStepChangesKeepsItsBytes(String type, String body) {
        String fields = "Content-Type: " + type + "\r\nContent-Digest: sha-256=:x:\r\n";
        respond(200, fields, body);

        WireMessage download = send("PUT /steps", fields, body);

        for (WireMessage message : List.of(last(), download)) {
            assertThat(message.body()).isEqualTo(body);
            assertThat(message.values("Content-Digest")).containsExactly("sha-256=:x:");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        /steps    | x-www-form-urlencoded | tag=a&internal=1&b=%2c+&tag=b&c | tag=a&b=%2c+&tag=b&c
        /steps    | x-www-form-urlencoded | d[0]=x&d[1]=y&e[]=1&internal[a]=1 | d[0]=x&d[1]=y&e[]=1
        /adds     | x-www-form-urlencoded | source=x&o[old]=1&o[a]=1&o[a]=2 | source=%3Dgw&o[a]=1&o[a]=2
        /adds     | x-www-form-urlencoded | source=x&t=a&source=y | t=a&source=%3Dgw
        /patches  | x-www-form-urlencoded | l=a&x=1&l=b&l=c       | l=b&x=1&l=c
        /patches  | x-www-form-urlencoded | l[0][a]=1&l[1][a]=2   | l[0][a]=2
        /projects | x-www-form-urlencoded | mode=a&x=1&mode=b     | mode=a&mode=b
        /adds     | csv  | name,tel\\nBo,+41 79 1                  | name,tel,source\\nBo,+41 79 1,'=gw\\n
        /adds     | csv  | a\\r\\n=gw                              | a,source\\r\\n=gw,'=gw\\r\\n
        /steps    | csv  | sep=;\\n-a;"b";internal\\n;"";1\\n"";;2 | sep=;\\n-a;"b"\\n;""\\n"";\\n
        /steps    | csv  | a,internal\\n,1                         | a\\n""\\n
        /projects | csv  | mode,tel\\n,+41 79 1                    | mode,phone\\n,+41 79 1\\n
        /steps    | yaml | {mode: 0644, on: yes, "no": 'no', <<: {a: ~}, internal: 1} | mode: 0644\\non: yes\\n"no": 'no'\\n<<:\\n  a: ~\\n
        /patches  | yaml | l: [010, 10, 010, yes, "yes", True]    | l:\\n  - 10\\n  - 010\\n  - yes\\n  - "yes"\\n  - True\\n
        /projects | yaml | {mode: 0644, tel: 1:30}                | mode: 0644\\nphone: 1:30\\n
        /steps    | json | [{"a":"\\uD83D","internal":1}]          | [{"a":"\\uD83D"}]
        /steps    | json | {"a":[-0,-0.0,1e3,0.0000001],"internal":1} | {"a":[-0,-0.0,1e3,0.0000001]}
        /deletes  | json | {"a":[1.10,20.00,1.1,-0,1e3],"internal":1} | {"a":[1.10,20.00,1.1,-0,1e3]}
        /deletes  | json | [ {"a": 1.10} ]                        | [ {"a": 1.10} ]
        /deletes  | csv  | a,b\\n                                 | a,b\\n
        /deletes  | csv  | "a",internal\\n"1.10",1\\n              | "a"\\n"1.10"\\n
        /deletes  | yaml | {200: {v: 1.10, l: [010, 10]}, internal: 1} | 200:\\n  v: 1.10\\n  l:\\n    - 010\\n    - 10\\n
        /same     | json | { "a": 1.10, "b": [null, {}, [], [[1]]] } | { "a": 1.10, "b": [null, {}, [], [[1]]] }
        /same     | json | [ 20.00 ]                              | [ 20.00 ]
        /same     | csv  | a,b\\n                                 | a,b\\n
        /same     | yaml | 200: a # b                             | 200: a # b
        /same     | xml  | <o> <version>1.10</version> </o>       | <o> <version>1.10</version> </o>
        /projects | json | {"mode":20.00,"tel":1.10}              | {"mode":20.00,"phone":1.10}
        /projects | json | {"phone":1,"mode":2}                   | {"mode":2}
        /projects | xml  | <mode><version>1.10</version><a/></mode> | <mode><version>1.10</version><a/></mode>
        /projects | yaml | {mode: 1.10, tel: 010}                 | mode: 1.10\\nphone: 010\\n
        /steps    | json | null                                   | null
        /steps    | json | [ "a", true ]                          | [ "a", true ]
        /steps    | xml  | <o><a>1</a><internal>S</internal></o>  | <o><a>1</a></o>
        /patches  | xml  | <o><a>1</a><internal>S</internal></o>  | <o><a>1</a></o>
        /adds     | xml  | <o><a>1</a><old>S</old></o>            | <o><a>1</a><source>=gw</source></o>
        /adds     | xml  | <p/>                                   | <p><source>=gw</source></p>
        """)
    void aStepChangesOnlyWhatItNames(String path, String subtype, String sent, String expected) {
        String type = "Content-Type: " + (subtype.equals("csv") ? "text/" : "application/") + subtype + "\r\n";
        respond(200, type, lines(sent));

        WireMessage download = send("PUT " + path, type, lines(sent));

        for (WireMessage message : path.equals("/steps") ? List.of(last(), download) : List.of(last())) {
            assertThat(message.body().replaceFirst("<\\?xml.*?>\\s*", "")).isEqualTo(lines(expected));
        }
    }

    /** Each has the text AQ, the byte that base64url writes so, an empty byte string and one of 256 bytes. */
    @ParameterizedTest
    @CsvSource({"cbor, a2, a1, 68, 616184624151410140590100", "msgpack, 82, 81, a8, a16194a24151c40101c400c50100"})
    void byteStringsStayByteStrings(
            String subtype, String twoMembers, String oneMember, String eightBytes, String member) {
        String kept = bytes(member) + "x".repeat(256);

        send(
                "PUT /steps",
                "Content-Type: application/" + subtype + "\r\n",
                bytes(twoMembers + eightBytes) + "internal\1" + kept);

        assertThat(last().body()).isEqualTo(bytes(oneMember) + kept);
    }

    private static String bytes(String hex) {
        return new String(HexFormat.of().parseHex(hex), StandardCharsets.ISO_8859_1);
    }

    private static String lines(String row) {
        return row.replace("\\n", "\n").replace("\\r", "\r");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        /steps   | application/json     | 0-0/7         | 206 | 0-0/7         | [{}]
        /steps   | application/json     | items 0-0/7   | 206 | items 0-0/7   | [{}]
        /steps   | application/json     |               | 206 |               | [{}]
        /steps   | application/json     | bytes 0-15/16 | 206 | bytes 0-3/4   | [{}]
        /steps   | application/json     | bytes 0-15/17 | 502 |               |
        /steps   | application/json     | bytes 1-16/17 | 502 |               |
        /steps   | application/json     | bytes 0-15/*  | 502 |               |
        /steps   | multipart/byteranges |               | 502 |               |
        /steps   | application/zip      | bytes 0-15/17 | 206 | bytes 0-15/17 | [{"internal":1}]
        /only200 | application/json     | items 0-0/7   | 206 | items 0-0/7   | [{}]
        /only200 | application/json     | bytes 0-15/17 | 502 |               |
        /only404 | application/json     | bytes 0-15/17 | 206 | bytes 0-15/17 | [{"internal":1}]
        /only404 | multipart/byteranges |               | 206 |               | [{"internal":1}]
        /formats | application/json     | bytes 0-15/17 | 206 | bytes 0-15/17 | [{"internal":1}]
        """)
    void partialContentIsEditedOrWithheld(
            String path, String type, String range, int status, String rangeAfter, String body) {
        String field = range == null ? "" : "Content-Range: " + range + "\r\n";
        respond(206, "Content-Type: " + type + "\r\n" + field, "[{\"internal\":1}]");

        WireMessage got = client.get(path);

        assertThat(got.status()).isEqualTo(status);
        assertThat(got.values("Content-Range")).isEqualTo(rangeAfter == null ? List.of() : List.of(rangeAfter));
        assertThat(got.body()).matches(text -> body == null ? !text.contains("internal") : text.equals(body));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"text/plain | application/json", "application/json | application/json, application/json; malformed"
            })
    void aRepeatedTypeIsReadAsClientsReadIt(String first, String second) {
        respond(200, "Content-Type: " + first + "\r\nContent-Type: " + second + "\r\n", "{\"internal\":1}");

        assertThat(client.get("/steps").body()).isEqualTo("{}");
    }

    @ParameterizedTest
    @CsvSource({"items 0-0/7, 206", "bytes 0-35/36, 200"})
    void compressedPartialContentIsEdited(String range, int status) throws IOException {
        ByteArrayOutputStream coded = new ByteArrayOutputStream();
        try (GZIPOutputStream out = new GZIPOutputStream(coded)) {
            out.write("[{\"internal\":1}]".getBytes(StandardCharsets.UTF_8));
        }
        String fields = JSON + "Content-Encoding: gzip\r\nContent-Range: " + range + "\r\n";
        respond(206, fields, coded.toString(StandardCharsets.ISO_8859_1));

        WireMessage got = client.get("/steps");

        assertThat(got.status()).isEqualTo(status);
        assertThat(got.values("Content-Range")).isEqualTo(status == 206 ? List.of(range) : List.of());
        assertThat(got.body()).isEqualTo("[{}]");
    }

    @ParameterizedTest
    @CsvSource({"GET, items=0-9", "GET, 6-8", "PUT, bytes=512-1023"})
    void otherRangesReachTheBackend(String method, String range) {
        send(method + " /steps", "Range: " + range + "\r\n", "");

        assertThat(last().values("Range")).containsExactly(range);
    }

    @Test
    void aReadDoesNotMatchATagOfOtherRules() {
        client.get("/steps", "If-Match: \"1~abcdefgh\"\r\nRange: bytes=1-\r\n");

        assertThat(last().values("If-Match")).containsExactly("\"1~abcdefgh\"");
    }

    @Test
    void aResponseVariesByTheHeadersThatStepsPutIntoIt() {
        respond(200, JSON, "{}");

        assertThat(client.get("/adds").field("Vary").orElseThrow()).isEqualToIgnoringCase("X-Who");
    }

    @Test
    void stepsApplyToProblems() {
        respond(404, "Content-Type: application/problem+json\r\n", "{\"title\":\"a\",\"internal\":1}");

        assertThat(client.get("/adds").body()).isEqualTo("{\"title\":\"a\"}");
    }

    @ParameterizedTest
    @CsvSource({
        "/formats, Accept: application/xml, Accept: application/json, ETag: \"1\"",
        "/formats, Accept: application/json, Accept: */*, 'Last-Modified: Thu, 01 Jan 2015 00:00:00 GMT'",
        "/adds, X-Who: a, X-Who: b, ETag: \"1\""
    })
    void aTagValidatesOnlyItsOwnRepresentation(String path, String one, String other, String validator) {
        respond(200, JSON + validator + "\r\n", "{\"a\":1}");
        String tag = client.get(path, one + "\r\n").field("ETag").orElseThrow();

        client.get(path, one + "\r\nIf-None-Match: " + tag + "\r\n");
        assertThat(last().fields()).anyMatch(line -> line.startsWith("if-"));
        client.get(path, other + "\r\nIf-None-Match: " + tag + "\r\n");
        assertThat(last().fields()).noneMatch(line -> line.regionMatches(true, 0, "if-", 0, 3));
        send("PUT " + path, other + "\r\nIf-Match: " + tag + "\r\n", "");
        assertThat(last().fields()).containsAnyOf("if-match: \"1\"", "if-unmodified-since: " + DATE);
    }

    @ParameterizedTest
    @CsvSource({"Accept, false", "'Origin, Cookie', false", "'Origin, Accept-Encoding', true"})
    void aDateGivesNoTagToWhatTheBackendNegotiates(String vary, boolean hasTag) {
        respond(200, JSON + "Vary: " + vary + "\r\nLast-Modified: " + DATE + "\r\n", "{}");

        assertThat(client.get("/steps").field("ETag").isPresent()).isEqualTo(hasTag);
    }

    @Test
    void onlyABodyThatPassesUnchangedHasRanges() {
        String fields = "Accept-Ranges: bytes\r\nETag: \"1\"\r\n";
        respond(200, "Content-Type: application/zip\r\n" + fields, "a".repeat(3_000_000) + "bcd" + "e".repeat(500_000));

        WireMessage part = client.get("/steps", "Range: bytes=3000000-3000002\r\n");
        assertThat(part.status()).isEqualTo(206);
        assertThat(part.values("Content-Range")).containsExactly("bytes 3000000-3000002/3500003");
        assertThat(part.body()).isEqualTo("bcd");
        String resume = "Range: bytes=-2\r\nIf-Range: " + part.field("ETag").orElseThrow() + "\r\n";
        assertThat(client.get("/steps", resume).body()).isEqualTo("ee");
        assertThat(client.get("/steps", "Range: bytes=3500003-\r\n").status()).isEqualTo(416);

        respond(200, "Content-Type: application/zip\r\n" + fields.replace('1', '2'), "newer");
        assertThat(client.get("/steps", resume).body()).isEqualTo("newer");

        respond(200, JSON + fields, "{\"internal\":1}");
        assertThat(client.get("/steps", resume).body()).isEqualTo("{}");
        assertThat(backend.requests())
                .allMatch(request -> request.field("Range").isEmpty());
    }

    @ParameterizedTest
    @CsvSource({"application/zip, 2015, 304", "application/zip, 2009, 200", "application/json, 2015, 200"})
    void aDateValidatesOnlyWhatNoStepReads(String type, String year, int status) {
        respond(200, "Content-Type: " + type + "\r\nLast-Modified: " + DATE + "\r\n", "{}");

        assertThat(client.get("/steps", "If-Modified-Since: " + DATE.replace("2015", year) + "\r\n")
                        .status())
                .isEqualTo(status);
    }

    @ParameterizedTest
    @ValueSource(strings = {"application/json;q=0,5", "application/xml;q=0,0, */*;q=0,1"})
    void aWeightMayHaveADecimalComma(String accept) {
        respond(200, JSON, "{}");

        assertThat(client.get("/formats", "Accept: " + accept + "\r\n").body()).isEqualTo("{}");
    }

    @ParameterizedTest
    @CsvSource({"UTF-8, 200", "latin1, 415"})
    void aCharsetMayBeRepeated(String second, int status) {
        String type = "Content-Type: application/json; charset=utf-8; charset=" + second + "\r\n";

        assertThat(send("PUT /steps", type, "{}").status()).isEqualTo(status);
    }

    @ParameterizedTest
    @CsvSource({"/formats, 302, 1", "/only200, 401, 1", "/only200, 429, 1", "/formats, 401, 1", "/formats, 503, 1000"})
    void anErrorToWhichNoStepAppliesPasses(String path, int status, int repeats) {
        String text = "no ".repeat(repeats);
        String head = "HTTP/1.1 " + status + " X\r\n" + JSON + "Retry-After: 7\r\n";
        for (String rest : List.of(
                "Content-Length: " + text.length() + "\r\n\r\n" + text,
                "Transfer-Encoding: chunked\r\n\r\n" + Integer.toHexString(text.length()) + "\r\n" + text
                        + "\r\n0\r\n\r\n")) {
            response = head + rest;

            WireMessage error = client.get(path);

            assertThat(error.status()).isEqualTo(status);
            assertThat(error.values("Retry-After")).containsExactly("7");
            assertThat(error.body()).isEqualTo(text);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "/steps, ''",
        "/formats, ''",
        "/steps, Content-Type: application/json",
        "/formats, Content-Type: text/plain"
    })
    void emptyChunksAreNoBody(String path, String type) {
        String head = "POST " + path + " HTTP/1.1\r\nHost: a\r\n" + (type.isEmpty() ? "" : type + "\r\n")
                + "Transfer-Encoding: chunked\r\n\r\n";

        assertThat(client.send(head + "0\r\n\r\n").answer().status()).isEqualTo(200);
        assertThat(last().values("Content-Length")).containsExactly("0");
        assertThat(last().values("Transfer-Encoding")).isEmpty();
        assertThat(client.send(head + "1\r\nx\r\n0\r\n\r\n").answer().status()).isIn(400, 415);
    }

    @Test
    void theDefaultAcceptOfJavaGetsTheFirstFormat() {
        respond(200, JSON, "{\"a\":1}");

        WireMessage got = client.get("/formats", "Accept: text/html, image/gif, image/jpeg, *; q=.2, */*; q=.2\r\n");

        assertThat(got.values("Content-Type")).containsExactly("application/xml; charset=utf-8");
    }

    @Test
    void aFormIsReadInItsCharset() {
        String type = "Content-Type: application/x-www-form-urlencoded; charset=";

        send("POST /formats", type + "ISO-8859-1\r\n", "city=K%F6ln");
        assertThat(last().body().getBytes(StandardCharsets.ISO_8859_1))
                .asString(StandardCharsets.UTF_8)
                .isEqualTo("{\"city\":\"Köln\"}");

        send("POST /steps", type + "ISO-8859-1\r\n", "city=K%F6ln&internal=1");
        assertThat(last().body()).isEqualTo("city=K%C3%B6ln");
        assertThat(last().field("Content-Type")).contains("application/x-www-form-urlencoded; charset=utf-8");

        assertThat(send("POST /formats", type + "UTF-16\r\n", "a=1").status()).isEqualTo(415);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/plain", "/requests"})
    void aWriteOnAnotherRouteHasTheBackendsTag(String path) {
        respond(200, JSON + "ETag: \"7\"\r\n", "{\"internal\":1}");
        String tag = client.get("/steps").field("ETag").orElseThrow();

        send("PUT " + path, "If-Match: " + tag + "\r\n", "");
        assertThat(last().values("If-Match")).containsExactly("\"7\"");
        client.get(path, "If-None-Match: " + tag + "\r\n");
        assertThat(last().values("If-None-Match")).containsExactly(tag);
    }
}
