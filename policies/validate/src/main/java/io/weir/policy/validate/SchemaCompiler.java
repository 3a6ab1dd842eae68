package io.weir.policy.validate;

import com.fasterxml.jackson.databind.JsonNode;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SchemaRegistryConfig;
import com.networknt.schema.dialect.Dialect;
import com.networknt.schema.dialect.Dialects;
import com.networknt.schema.keyword.KeywordType;
import com.networknt.schema.path.PathType;
import java.util.List;
import java.util.Locale;

/**
 * Compiles schemas checked by {@link SchemaReview}. Uses the validator library, but without JDK regular expressions,
 * hash-based equality or remote fetches. Must not run on a loop.
 */
final class SchemaCompiler {
    static final SchemaRegistryConfig CONFIG = SchemaRegistryConfig.builder()
            .regularExpressionFactory(SafePattern::of)
            .pathType(PathType.JSON_POINTER)
            .locale(Locale.ROOT)
            .formatAssertionsEnabled(false)
            .cacheRefs(true)
            .preloadSchema(true)
            .build();

    private static final String NAME = "urn:weir:contract";

    private static final Dialect DIALECT = dialect().build();
    private static final Dialect WITH_FORMATS =
            dialect().formatKeywordFactory(OwnKeywords.FormatRule::new).build();

    private final Schema document;

    /** Unknown keywords are ignored. */
    private static Dialect.Builder dialect() {
        return Dialect.builder(Dialects.getDraft202012())
                .keywords(List.of(
                        OwnKeywords.uniqueItems(),
                        OwnKeywords.oneOf(KeywordType.CONST),
                        OwnKeywords.oneOf(KeywordType.ENUM)))
                .unknownKeywordFactory((keyword, context) -> null);
    }

    private SchemaCompiler(Schema document) {
        this.document = document;
    }

    /**
     * @param document a schema or a document with schemas, after {@link SchemaReview}
     * @param formats whether the "format" keyword is enforced
     */
    static SchemaCompiler of(JsonNode document, boolean formats) {
        SchemaRegistry registry = SchemaRegistry.withDialect(
                formats ? WITH_FORMATS : DIALECT,
                builder -> builder.schemaRegistryConfig(CONFIG).schemaLoader(loader -> loader.block(any -> true)));
        return new SchemaCompiler(registry.getSchema(SchemaLocation.of(NAME), document));
    }

    /** The root schema. */
    BodySchema root() {
        return new BodySchema(document);
    }

    /** The subschema at a pointer. */
    BodySchema at(String pointer) {
        Schema inner = document.getSubSchema(SchemaLocation.Fragment.of("#" + pointer));
        inner.initializeValidators();
        return new BodySchema(inner);
    }
}
