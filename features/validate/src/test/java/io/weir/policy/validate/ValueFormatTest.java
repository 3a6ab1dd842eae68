package io.weir.policy.validate;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.json.BoundedJsonParser;
import io.weir.config.json.JsonLimits;
import io.weir.node.testkit.Documents;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.WireClient;
import io.weir.node.testkit.WireMessage;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.node.ObjectNode;

/** What {@code format} asks for, where a policy takes it for a rule. */
@Tag("wire")
final class ValueFormatTest {
    private static ObjectNode json(String text) {
        return (ObjectNode) Objects.requireNonNull(
                BoundedJsonParser.read(text.getBytes(StandardCharsets.UTF_8), JsonLimits.DEFAULT, true)
                        .tree());
    }

    private static boolean holds(String format, String value, boolean formats) {
        BodySchema schema = SchemaCompiler.of(json("{\"properties\":{\"v\":{\"format\":\"" + format + "\"}}}"), formats)
                .root();
        return Objects.requireNonNull(schema.check(json("{\"v\":" + value + "}"), 100_000))
                .isEmpty();
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            date          | "2026-12-23" ~ "2024-02-29" | "2026-13-45" ~ "2026-02-29" ~ "26-1-1" ~ "2026-12-23T" ~ ""
            time          | "23:59:60Z" ~ "12:00:00.123+01:00" | "24:00:00Z" ~ "12:00:00" ~ "12:00Z" ~ "12:60:00Z" ~ "12:00:00+24:00"
            date-time     | "2026-12-23T12:00:00Z" ~ "2026-12-23t12:00:00.1-05:30" | "soon" ~ "2026-12-23 12:00:00Z" ~ "2026-12-23" ~ "2026-12-23T12:00:00" ~ "2026-02-30T12:00:00Z"
            duration      | "P3Y6M4DT12H30M5S" ~ "PT0.5S" ~ "P2W" ~ "P1D" | "P" ~ "PT" ~ "P1DT" ~ "1D" ~ "P1S" ~ "P1W2D"
            uuid          | "2eb8aa08-aa98-11ea-b4aa-73b441d16380" | "1234" ~ "2eb8aa08aa9811eab4aa73b441d16380" ~ "2eb8aa08-aa98-11ea-b4aa-73b441d1638g"
            email         | "joe.bloggs+x@example.com" ~ "a@b" ~ "\\"a b\\"@example.com" | "not-an-email" ~ "a@@b.c" ~ "@b.c" ~ "a@" ~ ".a@b.c" ~ "a..b@c.d" ~ "a b@c.d" ~ "a@-b.c" ~ "ä@b.c"
            idn-email     | "ä@bücher.example" | "ä"
            hostname      | "www.example.com" ~ "a" ~ "xn--4gbwdl.xn--wgbh1c" ~ "1.2" | "-a.b" ~ "a_b" ~ "a..b" ~ "a.b." ~ "" ~ "ä.b"
            ipv4          | "127.0.0.1" | "127.0.0.256" ~ "1.2.3" ~ "01.2.3.4.5" ~ "::1"
            ipv6          | "::1" ~ "2001:db8::1" ~ "::ffff:1.2.3.4" | "1.2.3.4" ~ ":::" ~ "12345::" ~ "::1%eth0" ~ "[::1]"
            uri           | "https://example.com/a?b#c" ~ "urn:isbn:1" | "/a" ~ "a b" ~ "https://exa mple.com" ~ "https://example.com/ä" ~ "//a"
            uri-reference | "/a" ~ "?b" ~ "https://example.com" | "a b" ~ "%zz"
            byte          | "aGVsbG8=" ~ "" | "aGVsbG8" ~ "a b=" ~ "a-_="
            json-pointer  | "" ~ "/a/b~1c" | "a" ~ "/~2"
            int32         | 2147483647 ~ -2147483648 ~ 1.0 ~ "a text is not asked" | 3000000000 ~ 1.5 ~ 2147483648
            int64         | 9223372036854775807 ~ -9223372036854775808 | 9223372036854775808 ~ 0.1
            float         | 1.5 ~ 3e38 | 3.5e38
            double        | 1e308 | 1e309
            colour        | "anything" ~ 1 ~ null |
            date          | 7 ~ null ~ true ~ {} |
            """)
    void holdsOrNot(String format, String good, @Nullable String bad) {
        for (String value : good.split(" ~ ")) {
            assertThat(holds(format, value, true)).as(value).isTrue();
        }
        for (String value : bad == null ? new String[0] : bad.split(" ~ ")) {
            assertThat(holds(format, value, true)).as(value).isFalse();
            assertThat(holds(format, value, false))
                    .as("%s, where it is no rule", value)
                    .isTrue();
        }
    }

    @Test
    void parametersAndBodiesOfADescriptionAreHeldToThem() {
        String api = """
                openapi: 3.0.3
                paths:
                  /orders:
                    get: { parameters: [ { name: since, in: query, schema: { type: string, format: date } }, { name: n, in: query, schema: { type: integer, format: int32 } } ] }
                    post: { requestBody: { content: { application/json: { schema: { properties: { email: { type: string, format: email } } } } } } }
                """.indent(8);
        String document = Documents.toAddresses("127.0.0.1:1")
                .more("  - { name: v1, match: { path: \"/v1/**\" }, policies: [api], respond: { body: ok } }\n"
                        + "policies:\n"
                        + "  - name: api\n"
                        + "    validate:\n"
                        + "      formats: true\n"
                        + "      base-path: /v1\n"
                        + "      openapi:\n"
                        + api)
                .toString();
        try (TestGateway gateway = TestGateway.single(document);
                WireClient client = gateway.client()) {
            assertThat(client.get("/v1/orders?since=2026-12-23&n=7").status()).isEqualTo(200);
            assertThat(client.get("/v1/orders?since=yesterday").body()).contains("query:since", "format");
            assertThat(client.get("/v1/orders?n=3000000000").status()).isEqualTo(400);
            String post = WireMessage.lines(
                    "POST /v1/orders HTTP/1.1", "Host: a", "Content-Type: application/json", "Content-Length: 13", "");
            assertThat(client.send(post + "{\"email\":\"a\"}").answer().body())
                    .contains("/email", "format \\\"email\\\"");
        }
    }
}
