package io.weir.config.parse;

import io.weir.config.model.Credential;
import io.weir.config.model.Credential.Replay;
import io.weir.config.model.Credential.Signature;
import io.weir.config.model.SignatureAlgorithm;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** Reads a policy's {@code signature}. */
final class SignatureReader {
    private static final String COMPONENT =
            "@method, @target-uri, @authority, @scheme, @request-target, @path, @query or a header name in lower case";
    private static final String ALGORITHM = "one of "
            + String.join(
                    ", ",
                    Signature.ALGORITHMS.stream().map(SignatureAlgorithm::word).toList());

    private static final Set<String> DERIVED =
            Set.of("@method", "@target-uri", "@authority", "@scheme", "@request-target", "@path", "@query");
    private static final Pattern FIELDS = Pattern.compile("[!#$%&'*+.^_`|~0-9a-z-]{1,200}");
    private static final Pattern KEYS = Pattern.compile("[a-z*][a-z0-9_.*-]{0,63}");
    private static final Pattern QUOTABLE = Pattern.compile("[\\x20\\x21\\x23-\\x5b\\x5d-\\x7e]{1,200}");
    private static final Duration MAX_DURATION = Duration.ofDays(1);
    private static final Duration MAX_LEEWAY = Duration.ofMinutes(5);
    private static final int MAX_BODY_BYTES = 16 * 1024 * 1024;

    static final ValueType<Duration> AGE =
            ValueType.duration(Duration.ofSeconds(1), MAX_DURATION).expecting("a duration from 1s to 24h");
    static final ValueType<Integer> BODY = ValueType.size(1, MAX_BODY_BYTES)
            .parsedBy(SignatureReader::body, "a size from 1B to 16MiB")
            .spelledBy(bytes -> Units.size(bytes));

    private SignatureReader() {}

    static Optional<Credential> read(MappingReader fields) {
        boolean needsNonce = fields.about("Whether a signature needs a nonce.")
                .valueOr("nonce", ValueType.either("required", "optional"), false);
        Signature signature = new Signature(
                listed(
                        fields.about("What must be signed: `@method`, `@target-uri`, `@authority`, `@scheme`,"
                                + " `@request-target`, `@path`, `@query`, or headers in lower case. Equivalent"
                                + " components are accepted, such as `@authority`, `@path` and `@query` for"
                                + " `@target-uri`. `content-digest` is required only for requests with a body."),
                        "components",
                        ValueType.text("component", SignatureReader::component, COMPONENT),
                        Signature.COMPONENTS),
                listed(
                        fields.about("The accepted algorithms."),
                        "algorithms",
                        ValueType.oneOf(Signature.ALGORITHMS, SignatureAlgorithm::word)
                                .expecting(ALGORITHM),
                        Signature.ALGORITHMS),
                fields.about("A signature is rejected when this much time has passed since its"
                                + " `created`, which it must have. `expires` is checked too.")
                        .valueOr("max-age", AGE, Signature.MAX_AGE),
                fields.about("How far the client's clock may be from the node's.")
                        .valueOr("leeway", ValueType.duration(Duration.ZERO, MAX_LEEWAY), Signature.LEEWAY),
                fields.about("Only signatures with this tag are checked.", "any tag")
                        .value("tag", ValueType.text("text", SignatureReader::quotable, "printable ASCII text")),
                fields.about("Only the signature with this label is checked.", "the first signature with a known key")
                        .value("label", ValueType.matching("label", KEYS, "a label such as sig1")),
                needsNonce,
                fields.about("Which requests are accepted only once, over all nodes: none"
                                + " (`allow`), those with a nonce (`nonce`), or all (`refuse`).")
                        .valueOr("replay", ValueType.oneOf(Replay.values()), Replay.NONCE),
                fields.about("The largest body whose `Content-Digest` is checked. The"
                                + " body is held in memory, and a larger one gets 413.")
                        .valueOr("body", BODY, Signature.MAX_BODY_BYTES));
        fields.end();
        return Optional.of(signature);
    }

    /** The field's values, or the default if it is absent. */
    static <T> List<T> listed(MappingReader fields, String field, ValueType<T> type, List<T> usual) {
        List<T> words = fields.wordsOr(field, type, usual);
        if (words.isEmpty()) {
            fields.mistake(field, "is empty", type.expected());
        }
        return words;
    }

    private static Optional<String> component(String text) {
        return DERIVED.contains(text) ? Optional.of(text) : fieldName(text);
    }

    /** Lower case, as in the signature base. */
    static Optional<String> fieldName(String text) {
        return ValueParsers.matching(FIELDS, text);
    }

    private static Optional<Integer> body(String text) {
        return Units.size(text).stream()
                .filter(size -> size >= 1 && size <= MAX_BODY_BYTES)
                .mapToObj(size -> (int) size)
                .findFirst();
    }

    /** Text that can be quoted without escapes. */
    static Optional<String> quotable(String text) {
        return ValueParsers.matching(QUOTABLE, text);
    }
}
