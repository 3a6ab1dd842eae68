package io.weir.node.rewrite;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.testkit.NoLeaks;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.WireClient;
import io.weir.node.testkit.WireMessage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Values that have a structure of their own keep it in templates. */
@ExtendWith(NoLeaks.class)
@Tag("wire")
final class TemplateValuesTest {
    private static final String DOCUMENT = """
            weir: 1
            listeners: [{ name: public, address: "127.0.0.1:0" }]
            upstreams: [{ name: shop, endpoints: ["%s"] }]
            policies: [{ name: edit, rewrite: { %s } }]
            routes: [{ name: all, policies: [edit], to: shop }]
            """;

    @ParameterizedTest
    @CsvSource({
        "/v2{request.path}, /a%20b/c?x=1, /v2/a%20b/c?x=1",
        "/v2{request.uri}, /a//b/?x=1, /v2/a//b/?x=1",
        "/by-path/{request.path}, /a/b, /by-path/%2Fa%2Fb"
    })
    void thePathContinuesAPrefix(String template, String target, String forwarded) {
        assertThat(get("request: { path: '" + template + "' }", target).body()).isEqualTo(forwarded);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            Location | /in?next={request.uri}           | /a?x=1&y=2 | /in?next=%2Fa%3Fx%3D1%26y%3D2
            Location | /in?q={path.**}&{request.query}  | /a&b+c?x=1 | /in?q=a%26b%2Bc&x=1
            Location | /new{request.uri}?src=old        | /a?x=1     | /new/a?x=1&src=old
            Link     | </a?b>; rel=up, <{request.path}> | /a/b       | </a?b>; rel=up, </a/b>
            """)
    void valuesAreEscapedForTheirPartOfTheUrl(String header, String template, String target, String expected) {
        assertThat(get("response: { headers: { set: { " + header + ": '" + template + "' } } }", target)
                        .values(header))
                .containsExactly(expected);
    }

    @Test
    void eachCookieKeepsItsLine() {
        assertThat(get("response: { headers: { set: { Set-Cookie: '{response.header.Set-Cookie}; Secure' } } }", "/")
                        .values("Set-Cookie"))
                .containsExactly("a=1; Path=/; Secure", "b=2; Secure");
    }

    private static WireMessage get(String rewrite, String target) {
        try (TestBackend backend = TestBackend.answering(request -> TestBackend.ok(request.target())
                        .replaceFirst("\r\n", "\r\nSet-Cookie: a=1; Path=/\r\nSet-Cookie: b=2\r\n"));
                TestGateway gateway = TestGateway.start(DOCUMENT.formatted(backend.address(), rewrite));
                WireClient client = gateway.client()) {
            return client.get(target);
        }
    }
}
