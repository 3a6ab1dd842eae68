package io.weir.config.parse;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.OwnKinds;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What is wrong with an adaptation is said with its place, before anything is live. */
@ExtendWith(OwnKinds.class)
final class AdaptationMistakesTest {
    private static final String HEAD = """
            weir: 1
            listeners: [ { name: public, address: 127.0.0.1:8080 } ]
            upstreams: [ { name: orders, endpoints: [ "127.0.0.1:9001" ] } ]
            apis:
              - name: orders
                path: /orders
                versions:
                  - { name: v2, to: orders }
            """;

    private static String mistakes(String versions) {
        return ConfigReader.read(HEAD + versions, "weir.yaml").mistakes().stream()
                .map(mistake -> mistake.line() + " " + mistake.path().replaceFirst("^apis\\[0].versions", "") + ": "
                        + mistake.message())
                .collect(Collectors.joining("; "));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            { from: v3 }                                           | 9 [1].adapt.from: there is no version "v3"; did you mean v2? | a version that is not there
            { from: v1 }                                           | 9 [1].adapt.from: forms a cycle: v1, v1          | itself
            {}                                                     | 9 [1].adapt.from: is missing                        | of which one
            { from: v2, rules: [] }                                | 9 [1].adapt.rules: is not a known field             | another word
            { from: v2, request: [ {} ] }                          | 9 [1].adapt.request[0]: has no operation                | a rule without a word
            { from: v2, request: [ { drop: /a, set: { at: /b, value: 1 } } ] } | 9 [1].adapt.request[0]: has more than one operation | one rule each
            { from: v2, request: [ { rename: { from: /a } } ] }    | 9 [1].adapt.request[0].rename.to: is missing        | where to
            { from: v2, request: [ { rename: { from: a, to: /b } } ] } | 9 [1].adapt.request[0].rename.from: is "a"      | no pointer
            { from: v2, request: [ { rename: { from: /a~2, to: /b } } ] } | 9 [1].adapt.request[0].rename.from: is "/a~2" | nor this
            { from: v2, request: [ { rename: { from: /a, to: /x/b } } ] } | 9 [1].adapt.request[0].rename.to: is in another object | that is a move
            { from: v2, request: [ { rename: { from: /a, to: /a } } ] } | 9 [1].adapt.request[0].rename.to: is the same as the source | nothing would happen
            { from: v2, request: [ { drop: /a, when: {} } ] }      | 9 [1].adapt.request[0].when: has no condition      | for none
            { from: v2, request: [ { drop: /a, when: { methods: [] } } ] } | 9 [1].adapt.request[0].when: has no condition | likewise
            { from: v2, request: [ { drop: /a, when: { methods: [post] } } ] } | 9 [1].adapt.request[0].when.methods[0]: is "post" | a method is in capitals
            { from: v2, request: [ { drop: /a, when: { path: a } } ] } | 9 [1].adapt.request[0].when.path: is "a"        | no path
            { from: v2, request: [ { when: { path: /a } } ] }      | 9 [1].adapt.request[0]: has no operation                | a condition for nothing
            { from: v2, request: [ { move: { from: "/l/*/a", to: /b } } ] } | 9 [1].adapt.request[0].move.to: refers to different array elements | which of them
            { from: v2, request: [ { move: { from: "/l/*/a", to: "query:b" } } ] } | 9 [1].adapt.request[0].move.from: selects multiple values | which of them
            { from: v2, request: [ { move: { from: /a, to: "header:Host" } } ] } | 9 [1].adapt.request[0].move.to: header:Host cannot be used in rules | the gateway's own business
            { from: v2, request: [ { move: { from: /a, to: "path:id" } } ] } | 9 [1].adapt.request: path:id is not a parameter of a path rule | there is no such parameter
            { from: v2, request: [ { path: { from: /a, to: "/b/{id}" } } ] } | 9 [1].adapt.request: no rule gives {id} of the path /b/{id} a value | a parameter from nowhere
            { from: v2, request: [ { path: { from: a, to: /b } } ] } | 9 [1].adapt.request[0].path.from: is "a"          | no path
            { from: v2, request: [ { status: { 200: 201 } } ] }    | 9 [1].adapt.request[0].status: does not apply to requests      | requests have none
            { from: v2, response: [ { status: { 200: 304 } } ] }   | 9 [1].adapt.response[0].status: changes nothing; 9 [1].adapt.response[0].status.200: is not a status that can be changed | it says that there is no body
            { from: v2, response: [ { drop: "query:a" } ] }        | 9 [1].adapt.response[0].drop: a response has no query:a | answers have none
            { from: v2, request: [ { compute: { at: /a, value: "{b" } } ] } | 9 [1].adapt.request[0].compute.value: is not a template | a brace that is open
            { from: v2, request: [ { convert: { at: /a, to: int } } ] } | 9 [1].adapt.request[0].convert.to: is "int"     | no form
            { from: v2, request: [ { map: { at: /a } } ] }         | 9 [1].adapt.request[0].map.values: is missing       | no table
            { from: v2, request: [ { default: { at: "", value: 1 } } ] } | 9 [1].adapt.request[0].default.at: is the whole body | a place in it
            { from: v2, max-body: 1GiB }                           | 9 [1].adapt.max-body: is "1GiB"                     | more than anybody can hold
            { from: v2, request: [ { default: { at: /a, value: 1 }, when: { methods: [PUT], path: "/{id}" } } ], examples: [ { method: PUT, path: /7, request: {}, becomes: { a: 1 } }, { path: /7, request: {}, becomes: {} }, { method: PUT, request: {}, becomes: {} } ] } | | examples say of which request they are
            { from: v2, response: [ { drop: /a, when: { methods: GET } } ], examples: [ { response: { a: 1 }, becomes: {} }, { method: PATCH, response: { a: 1 }, becomes: {} } ] } | 9 [1].adapt.examples[1].becomes: the example does not match the result: at /a expected nothing, got 1 | of answers, too
            { from: v2, examples: [ { becomes: 1 } ] }             | 9 [1].adapt.examples[0]: needs one of request and response; 9 [1].adapt.examples[0].response: is missing | an example of nothing
            """)
    void anAdaptation(String adapt, @Nullable String expected, String because) {
        assertThat(mistakes("      - { name: v1, adapt: " + adapt + " }\n"))
                .as(because)
                .isEqualTo(expected == null ? "" : expected);
    }

    @Test
    void aCircleIsRefusedOnceForEachOfItsVersions() {
        assertThat(mistakes("""
                              - { name: v1, adapt: { from: v0 } }
                              - { name: v0, adapt: { from: v1 } }
                              - { name: v00, adapt: { from: v1 } }
                        """))
                .isEqualTo("9 [1].adapt.from: forms a cycle: v1, v0, v1; 10 [2].adapt.from: forms a cycle: v0, v1, v0");
    }

    @Test
    void whatTheOtherVersionRewritesHasToBeKnownOfTheClients() {
        String document = HEAD.replace("apis:", """
                        policies:
                          - { name: tenant, rewrite: { request: { headers: { set: { X-Tenant: "{consumer.name}" } } } } }
                          - { name: known, authenticate: { any-of: [ { api-key: { header: X-Key } } ] } }
                        apis:""").replace("to: orders }", "to: orders, policies: [known, tenant] }");
        assertThat(ConfigReader.read(document + "      - { name: v1, adapt: { from: v2 } }\n", "weir.yaml")
                        .mistakes())
                .singleElement()
                .satisfies(mistake -> assertThat(mistake.toString()).contains("{consumer.name}, but no policy here"));
        assertThat(ConfigReader.read(
                                document + "      - { name: v1, policies: [known], adapt: { from: v2 } }\n",
                                "weir.yaml")
                        .mistakes())
                .isEmpty();
    }

    @Test
    void anAdaptationHasNoTargetsOfItsOwn() {
        assertThat(mistakes(
                        "      - { name: v1, to: orders, rewrite: { strip-prefix: /orders }, adapt: { from: v2 } }\n"))
                .isEqualTo("9 [1].to: cannot be combined with adapt; 9 [1].rewrite: cannot be combined with adapt");
    }

    @Test
    void examplesAreProvedWithLineAndDifference() {
        assertThat(mistakes("""
                              - name: v1
                                adapt:
                                  from: v2
                                  request: [ { rename: { from: /customer, to: /customerId } }, { convert: { at: /n, to: number } } ]
                                  response: [ { rename: { from: /customerId, to: /customer } }, { drop: /links } ]
                                  errors: [ { rename: { from: /fault, to: /error } } ]
                                  examples:
                                    - { request: { customer: 1.0 }, becomes: { customerId: 1 } }
                                    - { request: { customer: 1 }, becomes: { customer: 1 } }
                                    - { request: { n: x }, becomes: {} }
                                    - { response: { links: [], a: [1, 2] }, becomes: { a: [1, 3] } }
                                    - { response: { fault: x }, status: 404, becomes: { error: x } }
                                    - { response: { fault: x }, becomes: { error: x } }
                        """))
                .isEqualTo(
                        "17 [1].adapt.examples[1].becomes: the example does not match the result: at /customer expected "
                                + "1, got nothing; 18 [1].adapt.examples[2].becomes: the example cannot be adapted: /n is not a "
                                + "number; 19 [1].adapt.examples[3].becomes: the example does not match the result: at /a/1 "
                                + "expected 3, got 2; 21 [1].adapt.examples[5].becomes: the example does not match the result: at "
                                + "/error expected \"x\", got nothing");
    }

    @Test
    void rulesThatUndoEachOtherHaveToDoSoInTheRightOrder() {
        String swap = """
                      - name: v1
                        adapt:
                          from: v2
                          request:
                            - move: { from: /a, to: /tmp }
                            - move: { from: /b, to: /a }
                            - move: { from: /tmp, to: /b }
                          response:
                            - move: { from: %s }
                            - move: { from: /a, to: /b }
                            - move: { from: %s }
                """;
        assertThat(mistakes(swap.formatted("/b, to: /tmp", "/tmp, to: /a"))).isEmpty();
        assertThat(mistakes(swap.formatted("/tmp, to: /a", "/b, to: /tmp")))
                .startsWith(
                        "17 [1].adapt.response: reverses the request rules but does not restore the body: after a round "
                                + "trip, at /a expected \"value-1\"");
    }
}
