package io.weir.policy.validate;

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
import tools.jackson.databind.JsonNode;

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

    static final Dialect DIALECT = dialect().build();
    private static final Dialect WITH_FORMATS =
            dialect().formatKeywordFactory(SafeKeywords.FormatRule::new).build();

    private final Schema document;
    private final TokenRule.Compiler rules;

    /** Unknown keywords are ignored. */
    private static Dialect.Builder dialect() {
        return Dialect.builder(Dialects.getDraft202012())
                .keywords(List.of(
                        SafeKeywords.uniqueItems(),
                        SafeKeywords.bound(KeywordType.MINIMUM, order -> order >= 0),
                        SafeKeywords.bound(KeywordType.MAXIMUM, order -> order <= 0),
                        SafeKeywords.bound(KeywordType.EXCLUSIVE_MINIMUM, order -> order > 0),
                        SafeKeywords.bound(KeywordType.EXCLUSIVE_MAXIMUM, order -> order < 0),
                        SafeKeywords.oneOf(KeywordType.CONST),
                        SafeKeywords.oneOf(KeywordType.ENUM)))
                .unknownKeywordFactory((_, _) -> null);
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
                builder -> builder.schemaRegistryConfig(CONFIG).schemaLoader(loader -> loader.block(_ -> true)));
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

    /** A schema pattern. It is matched in linear time, unless it needs a {@link BacktrackingPattern}. */
    static final class SafePattern implements RegularExpression {
        private static final int MAX_LENGTH = 1_000;
        private static final int MAX_SIZE = 10_000;
        /** Of two Unicode escapes. */
        private static final int PAIR_LENGTH = 12;

        /**
         * The ranges of {@code \s} and {@code \S} (ECMA-262 §22.2.2.9); the engine's are ASCII. They begin and end with a class, so that a
         * hyphen beside them makes no range.
         */
        private static final String SPACE = "\\s\\x{b}\\x{a0}\\x{1680}\\x{2000}-\\x{200a}\\x{2028}\\x{2029}\\x{202f}"
                + "\\x{205f}\\x{3000}\\x{feff}\\s";

        private static final String NOT_SPACE = "\\w\\x{0}-\\x{8}\\x{e}-\\x{1f}\\x{21}-\\x{9f}\\x{a1}-\\x{167f}"
                + "\\x{1681}-\\x{1fff}\\x{200b}-\\x{2027}\\x{202a}-\\x{202e}\\x{2030}-\\x{205e}\\x{2060}-\\x{2fff}"
                + "\\x{3001}-\\x{fefe}\\x{ff00}-\\x{10ffff}\\w";

        private final RegularExpression engine;

        private SafePattern(RegularExpression engine) {
            this.engine = engine;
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
                return new SafePattern(value -> {
                    ValidationBudget.spendOnThread(
                            1L + (long) value.length() * pattern.programSize() / ValidationBudget.PATTERN_UNITS);
                    return pattern.matcher(value).find();
                });
            } catch (PatternSyntaxException e) {
                return new SafePattern(BacktrackingPattern.of(translated(text))
                        .orElseThrow(() -> new IllegalArgumentException(
                                "is a pattern that cannot be read: " + e.getDescription(), e)));
            }
        }

        /** Translates the Unicode escapes and the white space of ECMA-262 to the engine's syntax. */
        private static String translated(String text) {
            StringBuilder out = new StringBuilder(text.length());
            // Where the members of the open class begin. The engine takes a bracket there for a member.
            int members = -1;
            for (int i = 0; i < text.length(); i++) {
                char c = text.charAt(i);
                boolean escape = c == '\\' && i + 1 < text.length();
                int pairs = escape ? surrogatePairs(text, i, members >= 0) : 0;
                if (pairs > 0) {
                    out.append(codePoint(text, i)).append(pairs == 1 ? "" : "-" + codePoint(text, i + PAIR_LENGTH + 1));
                    i += pairs * (PAIR_LENGTH + 1) - 2;
                } else if (escape && text.charAt(i + 1) == 'u' && isHex(text, i + 2)) {
                    out.append("\\x{").append(text, i + 2, i + 6).append('}');
                    i += 5;
                } else if (escape && "sS".indexOf(text.charAt(i + 1)) >= 0) {
                    String ranges = text.charAt(++i) == 's' ? SPACE : NOT_SPACE;
                    out.append(members < 0 ? "[" + ranges + "]" : ranges);
                } else if (escape) {
                    out.append(c).append(text.charAt(++i));
                } else if (members >= 0 && text.startsWith("[:", i) && text.indexOf(":]", i + 2) > 0) {
                    int last = text.indexOf(":]", i + 2) + 1;
                    out.append(text, i, last + 1);
                    i = last;
                } else {
                    if (c == '[' && members < 0) {
                        members = text.startsWith("[^", i) ? i + 2 : i + 1;
                    } else if (c == ']' && i > members) {
                        members = -1;
                    }
                    out.append(c);
                }
            }
            return out.toString();
        }

        /** 1 for an escaped surrogate pair, 2 for a range of two, otherwise 0. In a class, half of a pair may be the bound of a range. */
        private static int surrogatePairs(String text, int at, boolean inClass) {
            if (!isPair(text, at) || inClass && text.charAt(at - 1) == '-') {
                return 0;
            }
            if (!inClass || !text.startsWith("-", at + PAIR_LENGTH)) {
                return 1;
            }
            return isPair(text, at + PAIR_LENGTH + 1) ? 2 : 0;
        }

        private static boolean isPair(String text, int at) {
            return Character.isSurrogatePair(escaped(text, at), escaped(text, at + PAIR_LENGTH / 2));
        }

        private static String codePoint(String text, int at) {
            return Character.toString(Character.toCodePoint(escaped(text, at), escaped(text, at + PAIR_LENGTH / 2)));
        }

        /** The character of the Unicode escape at this place; 0 if there is none. */
        private static char escaped(String text, int at) {
            return text.startsWith("\\u", at) && isHex(text, at + 2)
                    ? (char) Integer.parseInt(text, at + 2, at + 6, 16)
                    : 0;
        }

        private static boolean isHex(String text, int from) {
            return text.length() >= from + 4
                    && text.substring(from, from + 4).chars().allMatch(c -> Character.digit(c, 16) >= 0);
        }

        @Override
        public boolean matches(String value) {
            return engine.matches(value);
        }
    }
}
