package io.weir.policy.validate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weir.config.json.BoundedJsonParser;
import io.weir.config.json.JsonLimits;
import io.weir.config.model.JsonSource;
import io.weir.config.parse.ContractText;
import io.weir.policy.validate.BodyCheckRunner.BodyCheck;
import io.weir.policy.validate.ContentReader.BodyContent;
import io.weir.policy.validate.ContractErrors.SchemaException;
import io.weir.protocol.http.Problem;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.node.ObjectNode;

final class ContractReaderTest {
    private static ContractPaths read(String yaml) throws Exception {
        return read(yaml, Optional.empty());
    }

    private static ContractPaths read(String yaml, Optional<String> basePath) throws Exception {
        return read(yaml, basePath, new ContractErrors());
    }

    static ContractPaths read(String yaml, Optional<String> basePath, ContractErrors faults) throws Exception {
        byte[] json = ContractText.json("--- " + yaml, "api.yaml").getBytes(StandardCharsets.UTF_8);
        ObjectNode tree = (ObjectNode) Objects.requireNonNull(
                BoundedJsonParser.read(json, JsonLimits.DEFAULT, true).tree());
        return ContractReader.read(
                tree,
                new Validation.OpenApi(new JsonSource.Inline("{}"), basePath, List.of(), false),
                JsonLimits.DEFAULT,
                faults);
    }

    @ParameterizedTest(name = "{0}: {1}")
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            { openapi: 2.0.0, paths: { /a: {} } }                               | #/openapi: is not OpenAPI 3.0 to 3.2
            { openapi: 3.1.0 }                                                  | #/paths: describes no path
            { openapi: 3.1.0, paths: { "/{a": { get: {} } } }                   | has an unmatched brace
            { openapi: 3.1.0, servers: [{ url: "https://{h}/{v}" }], paths: { /a: { get: {} } } } | has a variable without a default
            """)
    void aDescriptionThatCannotBeUsedIsRefused(String document, String message) {
        assertThatThrownBy(() -> read(document))
                .isInstanceOf(SchemaException.class)
                .hasMessageContaining(message);
    }

    @ParameterizedTest(name = "{0} {1}: {2}")
    @CsvSource({
        "https://a.org/v1, /v1/a, true,  the path of the URL",
        "https://a.org/v1, /a,    false, which is needed",
        "https://a.org,    /a,    true,  a URL without one",
        "/api/,            /api/a, true, a path alone",
        "/api,             /apix/a, false, not what it begins with",
        "/api,             /api,  false, and nothing besides",
    })
    void pathsBeginWhereTheServerSays(String server, String path, boolean found, String reason) throws Exception {
        String document = "{ openapi: 3.1.0, servers: [{ url: \"" + server + "\" }], paths: { /a: { get: {} } } }";
        assertThat(read(document).find(path) != null).as(reason).isEqualTo(found);
        assertThat(read(document, Optional.of("/own")).find("/own/a"))
                .as("the policy says otherwise")
                .isNotNull();
    }

    @ParameterizedTest(name = "{0} of {1}: {2}, {3}")
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            { type: string, nullable: true }                                  | null          | true  | nullable
            { type: string }                                                  | null          | false | not nullable
            { nullable: true, minimum: 1 }                                    | 0             | false | without a type it means nothing
            { type: number, minimum: 1, exclusiveMinimum: true }              | 1             | false | a truth beside the bound
            { type: number, minimum: 1, exclusiveMinimum: true }              | 1.1           | true  | a truth beside the bound
            { type: number, maximum: 1, exclusiveMaximum: false }             | 1             | true  | not exclusive
            { type: object, required: [id, a], properties: { id: { type: integer, readOnly: true } } } | {"a":1} | true | requests need not have what is read only
            { type: object, required: [id, a], properties: { id: { type: integer } } } | {"a":1} | false  | others they need
            { $ref: "#/components/schemas/Text", maxLength: 1 }               | "abc"         | true  | siblings of a reference mean nothing
            { allOf: [{ $ref: "#/components/schemas/Text" }], maxLength: 1 }  | "abc"         | false | beside allOf they do
            { type: array, items: { type: integer, nullable: true } }         | [null]        | true  | within
            """)
    void schemasOfOpenApi30MeanWhatTheyMeantThere(String schema, String body, boolean good, String reason)
            throws Exception {
        String document =
                "{ openapi: 3.0.3, paths: { /a: { post: { requestBody: { content: { application/json: { schema: "
                        + schema + " } } } } } }, components: { schemas: { Text: { type: string } } } }";
        ContractPaths.Match match = Objects.requireNonNull(read(document).find("/a"));
        BodyContent content = Objects.requireNonNull(match.operation("POST")).content();
        BodyCheck check = Objects.requireNonNull(content.kinds().getFirst().check());
        Problem problem = check.check(body.getBytes(StandardCharsets.UTF_8), 10_000);
        assertThat(problem == null).as(reason).isEqualTo(good);
    }
}
