package io.weir.policy.validate;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.parse.ContractText;
import io.weir.policy.validate.BodyCheckRunner.BodyCheck;
import io.weir.policy.validate.ContentReader.BodyContent;
import io.weir.protocol.http.value.MediaType;
import io.weir.protocol.json.DataFormat;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What cannot be checked is passed on with a warning, and the rest is still checked. */
final class DescriptionsAsWrittenTest {
    private static final String SCHEMAS = """
            definitions:
              Text: { type: string }
              Id: { type: integer, readOnly: true }
              Base: { properties: { id: { $ref: "#/definitions/Id" } } }
              Whole: { required: [id, title] }
              Named: { properties: { name: { type: string }, note: { type: string, x-nullable: true } } }
              Kind: { required: [kind], properties: { kind: { enum: [a, b] } } }
              Pet: { oneOf: [{ $ref: "#/definitions/Cat" }, { $ref: "#/definitions/Dog" }] }
              Cat: { allOf: [{ $ref: "#/definitions/Pet" }], required: [claws] }
              Dog: { allOf: [{ $ref: "#/definitions/Pet" }], required: [bark] }
            """;

    private final ContractErrors faults = new ContractErrors();

    private ContractReader.Operation operation(String version, String operation) throws Exception {
        String yaml = "\n" + (version.equals("2.0") ? "swagger: " : "openapi: ") + version + "\npaths: { /a: { post: "
                + operation + " } }\n" + SCHEMAS;
        ContractPaths.Match match = Objects.requireNonNull(
                ContractReaderTest.read(yaml, Optional.empty(), faults).find("/a"));
        return Objects.requireNonNull(match.operation("POST"));
    }

    private static boolean passes(BodyContent content, String type, String body) {
        BodyContent.Kind kind = content.kind(Objects.requireNonNull(MediaType.parse(type)), () -> type);
        BodyCheck check = kind == null ? null : kind.check();
        return kind != null && (check == null || check.check(body.getBytes(StandardCharsets.UTF_8), 10_000) == null);
    }

    private void assertWarning(String warning) {
        if (warning.isEmpty()) {
            assertThat(faults.warnings()).isEmpty();
        } else {
            assertThat(faults.warnings()).anyMatch(line -> line.contains(warning));
        }
    }

    @ParameterizedTest(name = "{0} {1}")
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            3.0.3 | { enum: [18:00, yes, 0x10], example: 18:00 }                         | "18:00"    | true       | ``
            3.0.3 | { maximum: 1.7976931348623157E+308, minimum: .5 }                    | 1          | 0.25       | ``
            3.0.3 | { <<: { type: string, maxLength: 1 }, maxLength: 2 }                 | "ab"       | 1          | ``
            3.0.3 | { const: 1, examples: { a: 1 } }                                     | 1          | 2          | ``
            3.0.3 | { type: string, enum: [a], nullable: true }                          | null       | "b"        | ``
            3.0.3 | { $ref: "#/definitions/Text", nullable: true }                       | null       | 1          | ``
            3.0.3 | { allOf: [{ $ref: "#/definitions/Text" }], nullable: true }          | null       | 1          | ``
            3.1.0 | { type: number, minimum: 1, exclusiveMinimum: true, nullable: true } | null       | 1          | ``
            3.2.0 | { $id: a, $schema: "http://json-schema.org/draft-07/schema#", type: string } | "a" | 1         | ``
            2.0   | { required: [a], properties: { a: { type: string }, b: { $ref: "#/definitions/Text" } } } | {"a":"","b":null} | {"a":null} | ``
            3.0.3 | { allOf: [{ $ref: "#/definitions/Base" }, { required: [id, title] }] } | {"title":1} | {"id":1} | ``
            3.0.3 | { allOf: [{ $ref: "#/definitions/Base" }], required: [id, title], nullable: true } | {"title":1} | {"id":1} | ``
            3.1.0 | { $ref: "#/definitions/Base", required: [id, title] }                | {"title":1} | {"id":1}  | ``
            3.0.3 | { required: [id, title], properties: { id: { allOf: [{ $ref: "#/definitions/Id" }] } } } | {"title":1} | {"id":1} | ``
            3.0.3 | { properties: { new: { allOf: [{ $ref: "#/definitions/Base" }, { $ref: "#/definitions/Whole" }] }, old: { $ref: "#/definitions/Whole" } } } | {"new":{"title":1}} | {"old":{"title":1}} | ``
            3.0.3 | { discriminator: { propertyName: kind }, oneOf: [{ $ref: "#/definitions/Kind" }, { allOf: [{ $ref: "#/definitions/Kind" }], required: [x] }] } | {"kind":"a"} | {"kind":"b","x":1} | branch 1 can match branch 0
            3.0.3 | { discriminator: { propertyName: kind }, oneOf: [{ allOf: [{ $ref: "#/definitions/Kind" }], properties: { kind: { enum: [a] } } }, { properties: { kind: { const: b } } }] } | {"kind":"a"} | {"kind":"c"} | ``
            3.0.3 | { discriminator: { propertyName: kind }, oneOf: [{ required: [x] }, { required: [y] }] } | {"x":1} | {} | ``
            3.0.3 | { pattern: '^[\\w\\s-]+$' }                                          | "a\\u00a0-\\u3000" | "a." | ``
            3.0.3 | { pattern: '^\\S+$' }                                                | "é😀"      | "a\\u00a0" | ``
            3.0.3 | { pattern: '^[^\\S\\n]\\s[[:digit:]\\S]$' }                          | "\\u2003\\ufeffx" | "\\n x" | ``
            3.0.3 | { pattern: '^\\ud83d\\udc32+[\\ud83d\\ude00-\\ud83d\\ude4f]$' }      | "🐲🐲😁"   | "🐲a"      | ``
            2.0   | { allOf: [{ $ref: "#/definitions/Named" }, { required: [name, note] }] } | {"name":"","note":null} | {"name":null,"note":""} | ``
            2.0   | { properties: { old: { $ref: "#/definitions/Named" }, list: { items: { items: { allOf: [{ $ref: "#/definitions/Named" }], required: [name] } } } } } | {"old":{"name":null},"list":[[{"name":""}]]} | {"list":[[{"name":null}]]} | ``
            3.0.3 | { pattern: '^(?=.*[A-Z])(?=.*\\d)(?!.*\\s).{4,}$' }                  | "Abc1"     | "abc1"     | ``
            3.0.3 | { pattern: '^(?!b)[a[&&]+$' }                                        | "a[&"      | "a\\n"     | ``
            3.0.3 | { pattern: '^(a+)+(?<!b)\\1$' }                                      | "aa"       | "aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa!" | ``
            3.0.3 | { type: string, maxlength: 1 }                                       | "ab"       | 1          | /maxlength: is not a keyword
            3.0.3 | { type: strong, maxLength: 1 }                                       | 1          | "ab"       | /type: is not valid
            3.0.3 | { properties: { a: { type: string, required: true }, b: text } }     | {"b":1}    | {"a":1}    | /a/required: is not valid
            3.0.3 | { type: string, pattern: "(?=a" }                                   | "b"        | 1          | /pattern: is a pattern that cannot
            3.0.3 | { type: array, items: { $ref: "other.yaml#/A" } }                    | [1]        | 1          | is an external reference
            3.0.3 | { type: array, items: { $ref: "#/definitions/None" } }               | [1]        | 1          | cannot be resolved
            3.0.3 | { type: array, items: [{ type: string }] }                           | [1]        | 1          | /items: is not a schema
            3.0.3 | { $ref: "#/definitions/Pet" }                                        | {"bark":1} | {}         | is a circular reference
            3.0.3 | { type: string, not: { pattern: "(?=a" } }                          | "b"        | 1          | /not: depends on
            3.0.3 | { type: string, oneOf: [{ pattern: "(?=a" }, { pattern: b }] }      | "b"        | 1          | /oneOf: depends on
            3.1.0 | { type: object, patternProperties: { "(?=a": {} }, additionalProperties: false } | {"a":1} | 1  | /additionalProperties: depends on
            """)
    void schemas(String version, String schema, String good, String bad, String warning) throws Exception {
        BodyContent content = operation(
                        version,
                        version.equals("2.0")
                                ? "{ parameters: [{ name: b, in: body, schema: " + schema + " }] }"
                                : "{ requestBody: { content: { application/json: { schema: " + schema + " } } } }")
                .content();
        assertThat(passes(content, "application/json", good)).isTrue();
        assertThat(passes(content, "application/json", bad)).isFalse();
        assertWarning(warning);
    }

    @ParameterizedTest(name = "{1} {2}")
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            3.0.3 | requestBody: { content: { application/xml: { schema: { type: object } } } }     | application/xml  | <a/> | true  | describes application/xml
            3.0.3 | requestBody: { content: { application/xml: { schema: { type: object } } } }     | application/json | {}   | false | describes application/xml
            3.0.3 | requestBody: { content: { "*/*": { schema: { type: object } } } }               | application/json | 1    | false | only for application/json
            3.0.3 | requestBody: { content: { "application/*+json": { schema: { type: object } } } } | application/a+json | {} | true | ``
            3.0.3 | requestBody: { content: { "a/b+json; v=1": { schema: false }, "a/b+json;V=2": {} } } | a/b+json; charset=utf-8; v="2" | 1 | true | ``
            3.0.3 | requestBody: { content: { a/b+json: {}, "a/b+json; v=2": { schema: false } } }  | a/b+json; v=2    | 1    | false | ``
            3.0.3 | requestBody: { content: { "a/b+json; v=2": { schema: false }, a/b+json: {} } }  | a/b+json; v=3    | 1    | true  | ``
            3.0.3 | requestBody: { content: { "a/b+json; v=1": {}, "a/b+json; v=2": {} } }          | a/b+json;v=1;v=2 | 1    | false | ``
            3.0.3 | requestBody: { content: { FORM: { schema: { oneOf: [{ properties: { a: { type: integer } } }, { required: [b], properties: { a: {} } }] } } } } | FORM | a=1 | true | ``
            3.0.3 | requestBody: { content: { FORM: { schema: { anyOf: [{ properties: { a: { type: integer } } }, { properties: { a: { enum: [1] } } }] } } } } | FORM | a=b | false | ``
            3.0.3 | requestBody: { content: { FORM: { schema: { anyOf: [{ properties: { a: { type: integer } } }, { properties: { a: { type: string } } }] } } } } | FORM | a=x | true | ``
            3.0.3 | requestBody: { content: { FORM: { schema: { required: [b], anyOf: [{ properties: { a: { type: object } } }] } } } } | FORM | c=1 | false | ``
            3.0.3 | requestBody: { content: { FORM: { schema: { additionalProperties: { type: integer } } } } } | FORM | a=1  | true  | ``
            3.0.3 | requestBody: { $ref: other.yaml }                                               | text/plain       | a    | true  | is an external reference
            3.0.3 | requestBody: { content: { FORM: { schema: { properties: { a: { type: object } } } } } } | FORM     | a=1  | true  | not supported for form fields
            3.0.3 | requestBody: { content: { FORM: { schema: { required: [b] }, encoding: { a: {} } } } }  | FORM     | a=1  | true  | with an encoding
            2.0   | consumes: [FORM], parameters: [{ name: a, in: formData, type: integer }]        | FORM             | a=1  | true  | ``
            2.0   | consumes: [FORM], parameters: [{ name: a, in: formData, type: integer }]        | FORM             | a=b  | false | ``
            2.0   | parameters: [{ name: a, in: formData, type: file, required: true }]             | multipart/form-data | -- | true | describes multipart/form-data
            """)
    void bodies(String version, String fields, String type, String body, boolean passes, String warning)
            throws Exception {
        String form = "application/x-www-form-urlencoded";
        BodyContent content =
                operation(version, "{ " + fields.replace("FORM", form) + " }").content();
        assertThat(passes(content, type.replace("FORM", form), body)).isEqualTo(passes);
        assertWarning(warning);
    }

    @ParameterizedTest(name = "{1}")
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            3.0.3 | { name: a, in: query, schema: { type: array, nullable: true, items: { type: integer } } } | ``
            3.1.0 | { name: a, in: query, schema: { anyOf: [{ type: array, items: { type: integer } }, { type: "null" }] } } | ``
            3.0.3 | { name: a, in: query, schema: { nullable: true, oneOf: [{ type: integer }] } }  | ``
            2.0   | { name: a, in: query, type: integer, required: true, description: b }           | ``
            2.0   | { name: a, in: query, type: array, collectionFormat: pipes, items: { type: integer } } | /style: is not form
            3.0.3 | { name: a, in: query, content: { application/json: {} } }                       | has no schema
            3.0.3 | { name: a, in: query, style: deepObject, schema: { type: object } }             | /style: is not form
            3.0.3 | { name: a, in: query, schema: { type: object } }                                | has the types [object]
            3.0.3 | { name: a, in: query, schema: {} }                                              | does not declare its type
            3.0.3 | { name: a, in: path, required: true, schema: { type: integer } }                | of a segment
            3.0.3 | { $ref: "#/components/parameters/None" }                                        | cannot be resolved
            """)
    void parametersAreCheckedOrNamed(String version, String parameter, String warning) throws Exception {
        List<OpenApiParameter> checked =
                operation(version, "{ parameters: [" + parameter + "] }").parameters();
        assertThat(checked).hasSize(warning.isEmpty() ? 1 : 0).allSatisfy(one -> {
            assertThat(one.check(List.of("1"), 1000)).isEmpty();
            assertThat(one.check(List.of("b"), 1000)).isNotEmpty();
        });
        assertWarning(warning);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            servers: [{ url: "{s}://{h}/{v}", variables: { v: { default: v1 } } }], paths: { /a: { get: {} } } | /v1/a | ``
            servers: [{ url: v1 }], paths: { a: { get: {} } }                        | /v1/a  | ``
            servers: [{ url: a.example/v1 }], paths: { "/a#b": { get: {} } }         | /v1/a  | ``
            servers: [{ url: /v1 }, { url: /v2 }], paths: { /a: { get: {} } }        | /v1/a  | have different paths
            paths: { /a: { servers: [{ url: "https://b" }], get: {} } }              | /a     | ``
            paths: { /a: { servers: [{ url: /b }], get: {} } }                       | /a     | has a path of its own
            servers: [{ url: /v1/weather }], paths: { /: { get: {} } }               | /v1/weather  | ``
            servers: [{ url: /v1/weather }], paths: { /: { get: {} } }               | /v1/weather/ | ``
            paths: { "/{a}.{b}": { get: {} } }                                       | /x.y   | ``
            paths: { "/{a}": { get: {} }, "/{b}": { get: {} } }                      | /x     | same requests as another
            paths: { /a: { $ref: a.yaml } }                                          | /a     | is an external reference
            """)
    void paths(String fields, String path, String warning) throws Exception {
        ContractPaths paths = ContractReaderTest.read("{ openapi: 3.0.3, " + fields + " }", Optional.empty(), faults);
        assertThat(Objects.requireNonNull(paths.find(path)).operation("GET")).isNotNull();
        assertWarning(warning);
    }

    @Test
    void queryAndAdditionalOperationsAreChecked() throws Exception {
        String operation = "{ parameters: [{ name: a, in: query, schema: { type: integer } }] }";
        ContractPaths.Match match = Objects.requireNonNull(ContractReaderTest.read(
                        "{ openapi: 3.2.0, paths: { /a: { put: {}, query: %s, additionalOperations: { COPY: %1$s } } } }"
                                .formatted(operation),
                        Optional.empty(),
                        faults)
                .find("/a"));

        assertThat(List.of("QUERY", "COPY"))
                .allSatisfy(method -> assertThat(
                                Objects.requireNonNull(match.operation(method)).parameters())
                        .hasSize(1));
        assertThat(match.operation("MOVE")).isNull();
        assertThat(match.allow()).isEqualTo("PUT, COPY, QUERY");
        assertWarning("");
    }

    @Test
    void unknownKeywordsOfAPlainSchemaAreNamed() throws Exception {
        String schema = "{ title: a, x-own: 1, max-body: 1MiB, properties: { requried: { requried: [a] } } }";
        new SchemaChecker(DataFormat.JSON.mapper().readTree(ContractText.json("--- " + schema, "a.yaml")), faults)
                .schema("");

        assertThat(faults.warnings())
                .containsExactly(
                        "#/max-body: is not a keyword of JSON Schema 2020-12; it is not checked",
                        "#/properties/requried/requried: is not a keyword of JSON Schema 2020-12; it is not checked");
    }
}
