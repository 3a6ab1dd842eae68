package io.weir.policy.validate;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SchemaRegistryConfig;
import com.networknt.schema.dialect.Dialect;
import com.networknt.schema.dialect.Dialects;
import com.networknt.schema.keyword.KeywordType;
import com.networknt.schema.path.PathType;
import com.networknt.schema.regex.RegularExpression;
import java.util.List;
import java.util.Locale;

/**
 * Compiles schemas checked by {@link SchemaChecker}. Uses the validator library, but without JDK regular expressions,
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
            dialect().formatKeywordFactory(SafeKeywords.FormatRule::new).build();

    private final Schema document;
    private final TokenRule.Compiler rules;

    /** Unknown keywords are ignored. */
    private static Dialect.Builder dialect() {
        return Dialect.builder(Dialects.getDraft202012())
                .keywords(List.of(
                        SafeKeywords.uniqueItems(),
                        SafeKeywords.oneOf(KeywordType.CONST),
                        SafeKeywords.oneOf(KeywordType.ENUM)))
                .unknownKeywordFactory((keyword, context) -> null);
    }

    private SchemaCompiler(Schema document, TokenRule.Compiler rules) {
        this.document = document;
        this.rules = rules;
    }

    /**
     * @param document a schema or a document with schemas, after {@link SchemaChecker}
     * @param formats whether the "format" keyword is enforced
     */
    static SchemaCompiler of(JsonNode document, boolean formats) {
        SchemaRegistry registry = SchemaRegistry.withDialect(
                formats ? WITH_FORMATS : DIALECT,
                builder -> builder.schemaRegistryConfig(CONFIG).schemaLoader(loader -> loader.block(any -> true)));
        return new SchemaCompiler(
                registry.getSchema(SchemaLocation.of(NAME), document), new TokenRule.Compiler(document, formats));
    }

    /** The root schema. */
    BodySchema root() {
        return new BodySchema(document, rules.compile(document.getSchemaNode()));
    }

    /** The subschema at a pointer. */
    BodySchema at(String pointer) {
        Schema inner = document.getSubSchema(SchemaLocation.Fragment.of("#" + pointer));
        inner.initializeValidators();
        return new BodySchema(inner, rules.compile(inner.getSchemaNode()));
    }

    /** A schema pattern matched in linear time. Lookaheads and backreferences are rejected at compile time. */
    static final class SafePattern implements RegularExpression {
        private static final int MAX_LENGTH = 1_000;
        private static final int MAX_SIZE = 10_000;

        private final Pattern pattern;

        private SafePattern(Pattern pattern) {
            this.pattern = pattern;
        }

        /** @throws IllegalArgumentException with the reason, if the pattern is unsupported */
        static SafePattern of(String text) {
            if (text.length() > MAX_LENGTH) {
                throw new IllegalArgumentException("is a pattern of more than " + MAX_LENGTH + " characters");
            }
            try {
                Pattern pattern = Pattern.compile(translated(text));
                if (pattern.programSize() > MAX_SIZE) {
                    throw new IllegalArgumentException("is a pattern that repeats too much");
                }
                return new SafePattern(pattern);
            } catch (PatternSyntaxException e) {
                throw new IllegalArgumentException(
                        "is a pattern that cannot be matched safely: " + e.getDescription()
                                + " (no look-around, no back-references)",
                        e);
            }
        }

        /** Translates ECMA-262 Unicode escapes to the engine's syntax. */
        private static String translated(String text) {
            StringBuilder out = new StringBuilder(text.length());
            for (int i = 0; i < text.length(); i++) {
                char c = text.charAt(i);
                boolean escape = c == '\\' && i + 1 < text.length();
                if (escape && text.charAt(i + 1) == 'u' && isHex(text, i + 2)) {
                    out.append("\\x{").append(text, i + 2, i + 6).append('}');
                    i += 5;
                } else if (escape) {
                    out.append(c).append(text.charAt(++i));
                } else {
                    out.append(c);
                }
            }
            return out.toString();
        }

        private static boolean isHex(String text, int from) {
            return text.length() >= from + 4
                    && text.substring(from, from + 4).chars().allMatch(c -> Character.digit(c, 16) >= 0);
        }

        @Override
        public boolean matches(String value) {
            ValidationBudget.spendOnThread(
                    1L + (long) value.length() * pattern.programSize() / ValidationBudget.PATTERN_UNITS);
            return pattern.matcher(value).find();
        }
    }
}
