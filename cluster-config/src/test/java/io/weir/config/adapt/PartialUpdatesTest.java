package io.weir.config.adapt;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.adapt.AdaptationChain.AdaptationException;
import io.weir.config.adapt.AdaptedMessage.VersionOperation;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A body that has only what changes stays one, and what cannot be told of it alone is refused; so is what a drop would lose. */
final class PartialUpdatesTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            PATCH | { default: { at: /a, value: 1 } }                                     | {"b":2}        | {"b":2}       | no default in a partial update
            PUT   | { default: { at: /a, value: 1 } }                                     | {"b":2}        | {"b":2,"a":1} | but in a whole one
            PATCH | { default: { at: /a, value: 1 }, when: { methods: [POST, PATCH] } }   | {"b":2}        | {"b":2,"a":1} | unless the rule says so
            PATCH | { set: { at: /a, value: 1 } }                                         | {"a":2}        | {"a":2}       | no value whatever was there
            PATCH | { set: { at: /a, value: 1 }, when: { methods: PATCH } }               | {"a":2}        | {"a":1}       | one method alone
            PATCH | { set: { at: /x/a, value: 1 }, when: { methods: [PATCH] } }           | {"x":null}     | !/x/a is inside a value that is replaced as a whole | null takes away all behind it
            PATCH | { compute: { at: /a, value: web } }                                   | {"b":2}        | {"b":2}       | a text without values is one that is set
            POST  | { default: { at: /a, value: 1 }, when: { methods: [PUT] } }           | {}             | {}            | another method
            HEAD  | { default: { at: /a, value: 1 }, when: { methods: [GET] } }           | {}             | {"a":1}       | HEAD is as GET
            POST  | { default: { at: /a, value: 1 }, when: { path: "/{id}" } }            | {}             | {}            | another path
            POST  | { default: { at: /a, value: 1 }, when: { path: "/7/**" } }            | {}             | {"a":1}       | this path
            PATCH | { compute: { at: /n, value: "{/f} {/l}" } }, { drop: [/f, /l] }       | {"f":"E"}      | !/n cannot be computed: some of its inputs are missing | half a name
            PATCH | { compute: { at: /n, value: "{/f} {/l}" } }, { drop: [/f, /l] }       | {"f":"E","l":null} | !/n cannot be computed: some of its inputs are missing | a name without its end
            PATCH | { compute: { at: /n, value: "{/x/f} {/x/l}" } }, { drop: /x }         | {"x":null}     | !/n cannot be computed: some of its inputs are missing | without anything
            PATCH | { compute: { at: /n, value: "{/f} {/l}" } }                           | {"f":"E"}      | !/n cannot be computed: some of its inputs are missing | also when nothing is dropped: the text would be old
            PATCH | { compute: { at: /n, value: "{/f} {/l}" } }, { drop: [/f, /l] }       | {"f":"E","l":"M"} | {"n":"E M"} | a whole name
            PATCH | { compute: { at: /n, value: "{/f} {/l}" } }, { drop: [/f, /l] }       | {"b":1}        | {"b":1}       | none at all
            POST  | { compute: { at: /n, value: "{/f} {/l}" } }, { drop: [/f, /l] }       | {"f":"E"}      | !/f would be lost: the value computed from it lacks other inputs | an order without a customer
            POST  | { compute: { at: /n, value: "{/f} {/l}" } }, { drop: [/f, /l] }       | {"f":"E","l":null} | !/f would be lost: the value computed from it lacks other inputs | likewise
            PUT   | { compute: { at: /n, value: "{/x/f} {/x/l}" } }, { drop: /x }         | {"x":{"f":"E"}} | !/x/f would be lost: the value computed from it lacks other inputs | within what is dropped
            POST  | { compute: { at: /n, value: "{/f} {/l}" } }, { drop: [/f, /l] }       | {"f":null}     | {}            | nothing is lost with null
            POST  | { compute: { at: /n, value: "{/f} {/l}" } }                           | {"f":"E"}      | {"f":"E"}     | nor where it stays
            POST  | { compute: { at: "/l/*/n", value: "{/l/*/f} {/l/*/g}" } }, { drop: ["/l/*/f", "/l/*/g"] } | {"l":[{"f":1,"g":2},{"f":3}]} | !/l/*/f would be lost: the value computed from it lacks other inputs | of one element
            POST  | { compute: { at: /n, value: "{/f}" }, when: { methods: [PUT] } }, { drop: /f } | {"f":"E"} | !/f would be lost: the value computed from it lacks other inputs | a rule that is not for this request
            POST  | { copy: { from: /f, to: "/l/*/f" } }, { drop: /f }                    | {"f":"E","l":[]} | !/f would be lost: the value computed from it lacks other inputs | a copy to none
            POST  | { copy: { from: /f, to: "/l/*/f" } }, { drop: /f }                    | {"f":"E","l":[{}]} | {"l":[{"f":"E"}]} | to one
            PATCH | { copy: { from: /f, to: "/l/*/f" } }                                  | {"f":"E"}      | !only one of /f and /l/*/f is present | those that are not sent keep the old one
            PATCH | { copy: { from: /f, to: "/l/*/f" } }                                  | {"l":[{}]}     | !only one of /f and /l/*/f is present | those that are sent lose theirs
            PATCH | { copy: { from: /f, to: "/l/*/f" } }                                  | {"b":1}        | {"b":1}       | neither
            PATCH | { drop: /f }                                                          | {"f":"E","b":1} | {"b":1}      | what no rule uses is dropped on purpose
            PATCH | { move: { from: /f, to: /x/f } }                                      | {"f":null}     | {"x":{"f":null}} | null removes there as well
            PATCH | { move: { from: /x/f, to: /f } }                                      | {"x":null}     | !/x/f is inside a value that is replaced as a whole | of which /f is a part no more
            PATCH | { rename: { from: /x/f, to: /x/g } }                                  | {"x":null}     | {"x":null}    | but what goes as a whole goes as a whole
            PATCH | { move: { from: /f, to: /x/f } }                                      | {"f":1,"x":null} | !/x/f is inside a value that is replaced as a whole | the rest of /x is to go
            PATCH | { move: { from: /f, to: /l/0/f } }                                    | {"f":1}        | !/l/0/f is in an array that does not exist | the array would be replaced
            PATCH | { move: { from: /f, to: "query:f" } }                                 | {"f":null}     | !/f is null, but query:f must not be null | a parameter removes nothing
            PATCH | { map: { at: /s, values: { a: b }, default: c } }                     | {"s":null}     | {"s":null}    | null removes, whatever the default
            POST  | { map: { at: /s, values: { a: b }, default: c } }                     | {"s":null}     | {"s":"c"}     | and is a value otherwise
            PATCH | { rename: { from: /f, to: /g } }                                      | [{"op":"remove","path":"/f"}] | !the body is a JSON Patch | whose paths are not looked into
            PATCH | { map: { at: "/*/path", values: { /f: /g } } }                        | [{"op":"remove","path":"/f"}] | [{"op":"remove","path":"/g"}] | unless rules do
            POST  | { move: { from: /p, to: /p/amount } }                                 | {"p":3}        | {"p":{"amount":3}} | into an object that takes its place
            """)
    void losesNothing(String method, String rules, String body, String becomes, String because) throws Exception {
        AdaptationChain chain = AdaptationChain.of(List.of(RulesTest.adaptation("[ " + rules + " ]", "[]")));
        AdaptedMessage message = AdaptedMessage.request(
                VersionOperation.of(method, "/7/x"), "", _ -> null, JsonBody.constant(body), true);
        String became;
        try {
            chain.request(message);
            became = String.valueOf(message.body());
        } catch (AdaptationException e) {
            became = "!" + e.reason();
        }
        assertThat(became).as(because).isEqualTo(becomes);
    }
}
