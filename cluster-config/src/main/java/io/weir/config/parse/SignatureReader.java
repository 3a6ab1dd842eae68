package io.weir.config.parse;

import io.weir.config.model.Credential;
import io.weir.config.model.Credential.Replay;
import io.weir.config.model.Credential.Signature;
import io.weir.config.model.EnumNames;
import io.weir.config.model.SignatureAlgorithm;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;

/** Reads a policy's {@code signature}. */
final class SignatureReader {
    private static final String COMPONENT =
            "@method, @target-uri, @authority, @scheme, @request-target, @path, @query or a header name in lower case";
    private static final String ALGORITHM = "one of "
            + String.join(
                    ", ",
                    Signature.ALGORITHMS.stream().map(SignatureAlgorithm::word).toList());
    static final String BODY = "a size from 1B to 16MiB";
    private static final Set<String> DERIVED =
            Set.of("@method", "@target-uri", "@authority", "@scheme", "@request-target", "@path", "@query");
    private static final Pattern FIELDS = Pattern.compile("[!#$%&'*+.^_`|~0-9a-z-]{1,200}");
    private static final Pattern KEYS = Pattern.compile("[a-z*][a-z0-9_.*-]{0,63}");
    private static final Pattern QUOTABLE = Pattern.compile("[\\x20\\x21\\x23-\\x5b\\x5d-\\x7e]{1,200}");
    private static final Duration MAX_DURATION = Duration.ofDays(1);
    private static final Duration MAX_LEEWAY = Duration.ofMinutes(5);
    private static final int MAX_BODY_BYTES = 16 * 1024 * 1024;

    private SignatureReader() {}

    static Optional<Credential> read(MappingReader fields) {
        boolean needsNonce = fields.value("nonce", ValueParsers.either("required", "optional"), "required or optional")
                .orElse(false);
        Signature signature = new Signature(
                listed(fields, "components", COMPONENT, SignatureReader::component, Signature.COMPONENTS),
                listed(fields, "algorithms", ALGORITHM, SignatureReader::algorithm, Signature.ALGORITHMS),
                fields.value("max-age", SignatureReader::age, "a duration from 1s to 24h")
                        .orElse(Signature.MAX_AGE),
                fields.value("leeway", SignatureReader::leeway, "a duration of at most 5m")
                        .orElse(Signature.LEEWAY),
                fields.value("tag", SignatureReader::quotable, "printable ASCII text"),
                fields.value("label", text -> ValueParsers.matching(KEYS, text), "a label such as sig1"),
                needsNonce,
                fields.value("replay", text -> replay(text, List.of(Replay.values())), "allow, nonce or refuse")
                        .orElse(Replay.NONCE),
                fields.value("body", SignatureReader::body, BODY).orElse(Signature.MAX_BODY_BYTES));
        fields.end();
        return Optional.of(signature);
    }

    /** The field's values, or the default if it is absent. */
    static <T> List<T> listed(
            MappingReader fields, String field, String expected, Function<String, Optional<T>> parse, List<T> usual) {
        List<T> words = fields.words(field, expected, parse);
        if (fields.has(field) && words.isEmpty()) {
            fields.mistake(field, "is empty", expected);
        }
        return fields.has(field) ? words : usual;
    }

    private static Optional<String> component(String text) {
        return DERIVED.contains(text) ? Optional.of(text) : fieldName(text);
    }

    /** Lower case, as in the signature base. */
    static Optional<String> fieldName(String text) {
        return ValueParsers.matching(FIELDS, text);
    }

    private static Optional<SignatureAlgorithm> algorithm(String text) {
        return SignatureAlgorithm.of(text).filter(Signature.ALGORITHMS::contains);
    }

    static Optional<Duration> age(String text) {
        return Units.duration(text).filter(age -> age.toSeconds() >= 1 && age.compareTo(MAX_DURATION) <= 0);
    }

    private static Optional<Duration> leeway(String text) {
        return Units.duration(text).filter(leeway -> leeway.compareTo(MAX_LEEWAY) <= 0);
    }

    static Optional<Replay> replay(String text, List<Replay> possible) {
        return possible.stream().filter(one -> EnumNames.of(one).equals(text)).findFirst();
    }

    static Optional<Integer> body(String text) {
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
