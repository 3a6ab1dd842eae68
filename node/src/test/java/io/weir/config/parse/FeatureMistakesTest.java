package io.weir.config.parse;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.parse.ParseResult.Mistake;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Mistakes that involve the policies of several features. The tests of {@code cluster-config} have the others. */
class FeatureMistakesTest {
    @ParameterizedTest(name = "{0}: {1}")
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        policies: [{name: a, hsts: {max-age: soon}}]                                              | policies[0].hsts.max-age   | "soon"
        policies: [{name: a, hsts: {max-age: 30d, preload: true}}]                                | policies[0].hsts.preload   | requirements for preloading are not met
        policies: [{name: a, https-redirect: {status: 303}}]                                      | policies[0].https-redirect.status | "303"
        policies: [{name: a, https-redirect: {port: 0}}]                                          | policies[0].https-redirect.port | "0"
        policies: [{name: a, cors: {origins: ["https://a.org"]}, jwt: {}}]                        | policies[0].jwt            | is configured in another place
        routes: [{name: a, match: {path: /a}, respond: {}, cache: {}}]                            | routes[0].cache            | is configured in another place
        """)
    void eachMistakeIsFoundWhereItIs(String line, String where, String message) {
        List<Mistake> mistakes = ConfigReader.read("weir: 1\n" + line, "t.yaml").mistakes();

        assertThat(mistakes).anySatisfy(mistake -> {
            assertThat(mistake.path()).isEqualTo(where);
            assertThat(mistake.message()).contains(message);
            assertThat(mistake.line()).isEqualTo(2);
        });
    }

    @ParameterizedTest(name = "{0}, {1}: {2}")
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        x           | {path.id}           | ``
        x           | {path.idd}          | uses {path.idd}, but the path has no {idd}; did you mean id?
        x           | {jwt.sub}           | uses {jwt.sub}, but no policy here requires a token
        x, keys     | {jwt.sub}           | uses {jwt.sub}, but no policy here requires a token
        x, tokens   | {jwt.sub}           | ``
        x           | {consumer.name}     | uses {consumer.name}, but no policy here identifies a consumer
        x, keys     | {consumer.name}     | ``
        x           | {path.**}           | uses {path.**}, but its path has no remainder
        x           | {api.version}       | uses {api.version}, but a route is not an API version
        x, y        | {path.id}           | "x" and "y" are both of the kind rewrite
        x, grpc     | {path.id}           | changes which gRPC method is called
        x, store    | {path.id}           | ``
        x, store    | {query.a}           | ``
        x, store    | {query.b}           | ``
        x, store    | {request.header.x-tenant} | ``
        x, store    | {request.header.x}  | ``
        x, store    | {client.address}    | which "store" does not include in its cache key
        x, keys, store | {consumer.name}  | which "store" does not include in its cache key
        """)
    void whatIsAskedForHasToBeThere(String policies, String variable, String message) {
        String text = """
                weir: 1
                upstreams: [{ name: up, protocol: h2, endpoints: ["127.0.0.1:1"] }]
                routes: [{ name: r, match: { path: "/a/{id}" }, policies: [%s], to: up }]
                policies:
                  - { name: x, rewrite: { request: { path: "/b/%s" } } }
                  - { name: y, rewrite: { response: { status: 200 } } }
                  - { name: keys, authenticate: { any-of: [{ api-key: { header: X-Key } }] } }
                  - { name: tokens, authenticate: { any-of: [{ jwt: { issuer: "https://id.example.com", audience: a } }] } }
                  - { name: store, cache: { key: { query: [a], headers: [X-Tenant] } } }
                  - { name: grpc, transcode: { descriptors: "file:a.pb", services: [a.B] } }
                """.formatted(policies, variable);
        ParseResult result = ConfigReader.read(text, "t.yaml");
        if (message.isEmpty()) {
            assertThat(result.mistakes()).isEmpty();
        } else {
            assertThat(result.mistakes())
                    .anySatisfy(mistake -> assertThat(mistake.toString())
                            .contains("routes[0].policies: ")
                            .contains(message));
        }
    }
}
