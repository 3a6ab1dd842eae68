package io.weir.node.decide.signature;

import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A parsed, unverified {@code Authorization: hmac …} (Kong) or {@code Authorization: Signature …}
 * (draft-cavage-http-signatures §3).
 *
 * @param headers the signed headers, in lower case and in order
 */
public record HmacInput(String keyId, String algorithm, List<String> headers, byte[] signature) {
    private static final int MAX_LENGTH = 4 * 1024;
    private static final int MAX_HEADERS = 32;

    public HmacInput {
        headers = List.copyOf(headers);
    }

    /** Parses the text after the scheme. Null unless it has exactly the four parameters, each once. */
    public static @Nullable HmacInput parse(String text) {
        QuotedParameters parameters = text.length() > MAX_LENGTH ? null : QuotedParameters.parse(text);
        if (parameters == null) {
            return null;
        }
        String keyId = parameters.either("keyId", "username");
        String algorithm = parameters.get("algorithm");
        String headers = parameters.get("headers");
        byte[] signature = decode(parameters.get("signature"));
        if (keyId == null || algorithm == null || headers == null || signature == null || parameters.size() != 4) {
            return null;
        }
        List<String> names = List.of(headers.toLowerCase(Locale.ROOT).split(" ", -1));
        Set<String> once = new HashSet<>(names);
        return names.size() > MAX_HEADERS || once.size() != names.size() || once.contains("")
                ? null
                : new HmacInput(keyId, algorithm, names, signature);
    }

    private static byte @Nullable [] decode(@Nullable String text) {
        try {
            return text == null ? null : Base64.getDecoder().decode(text);
        } catch (IllegalArgumentException malformed) {
            return null;
        }
    }

    /** The signing string; null if the request lacks a signed header. */
    public byte @Nullable [] base(SignedRequest request) {
        StringBuilder base = new StringBuilder(256);
        for (String name : headers) {
            String line = line(name, request);
            if (line == null) {
                return null;
            }
            base.append(base.isEmpty() ? "" : "\n").append(line);
        }
        return base.toString().getBytes(StandardCharsets.ISO_8859_1);
    }

    private static @Nullable String line(String name, SignedRequest request) {
        String method = request.head().methodText();
        return switch (name) {
            case "request-line" -> method + " " + request.target() + " HTTP/1.1";
            case "(request-target)", "@request-target" ->
                name + ": " + method.toLowerCase(Locale.ROOT) + " " + request.target();
            default -> {
                String value = request.field(name);
                yield value == null ? null : name + ": " + value;
            }
        };
    }

    /** Whether the lower-case header is signed. */
    public boolean covers(String name) {
        return headers.contains(name);
    }

    /** Omits the signature. */
    @Override
    public String toString() {
        return "an HMAC";
    }

    /** {@code name="value", name="value"}: parameters of a credential, each once, each quoted and without escapes. */
    private static final class QuotedParameters {
        private final Map<String, String> values = new HashMap<>();

        private QuotedParameters() {}

        /** Null if malformed. */
        static @Nullable QuotedParameters parse(String text) {
            QuotedParameters parameters = new QuotedParameters();
            int at = 0;
            while (true) {
                int equals = text.indexOf("=\"", at);
                int end = equals < 0 ? -1 : text.indexOf('"', equals + 2);
                if (end < 0 || !parameters.add(text.substring(at, equals), text.substring(equals + 2, end))) {
                    return null;
                }
                at = skip(text, end + 1);
                if (at == text.length()) {
                    return parameters;
                }
                if (text.charAt(at) != ',') {
                    return null;
                }
                at = skip(text, at + 1);
            }
        }

        private static int skip(String text, int from) {
            int at = from;
            while (at < text.length() && (text.charAt(at) == ' ' || text.charAt(at) == '\t')) {
                at++;
            }
            return at;
        }

        private boolean add(String name, String value) {
            boolean letters = !name.isEmpty();
            for (int i = 0; i < name.length(); i++) {
                char c = name.charAt(i);
                letters &= c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z';
            }
            return letters && value.indexOf('\\') < 0 && values.put(name, value) == null;
        }

        @Nullable
        String get(String name) {
            return values.get(name);
        }

        /** The value of whichever parameter is present. */
        @Nullable
        String either(String name, String other) {
            String value = values.get(name);
            return value == null ? values.get(other) : value;
        }

        int size() {
            return values.size();
        }
    }

    /**
     * Coverage and time requirements for an HMAC.
     *
     * @param headers required in addition to a date; {@code digest} only with a body
     * @param skewSeconds the maximum age of the signed date
     * @param aheadSeconds how far it may be in the future
     */
    public record HmacRequirements(List<String> headers, long skewSeconds, long aheadSeconds) {
        /** Returned by {@link #date} for a missing or invalid date. */
        public static final long UNDATED = Long.MIN_VALUE;

        /** Checks the requirements without verifying the signature. */
        public boolean accept(HmacInput input, SignedRequest request, long nowSeconds) {
            long date = date(input, request);
            return date != UNDATED
                    && nowSeconds - date <= skewSeconds
                    && date - nowSeconds <= aheadSeconds
                    && headers.stream().allMatch(name -> isCovered(name, input, request));
        }

        /** The signed date in Unix seconds: {@code Date}, or {@code X-Date} for clients that cannot set it. */
        public static long date(HmacInput input, SignedRequest request) {
            String name = input.covers("x-date") ? "x-date" : "date";
            return input.covers(name) ? seconds(request.field(name)) : UNDATED;
        }

        private static long seconds(@Nullable String text) {
            try {
                return text == null
                        ? UNDATED
                        : DateTimeFormatter.RFC_1123_DATE_TIME
                                .parse(text, Instant::from)
                                .getEpochSecond();
            } catch (DateTimeException e) {
                return UNDATED;
            }
        }

        private static boolean isCovered(String name, HmacInput input, SignedRequest request) {
            return switch (name) {
                case "request-line" ->
                    input.covers("request-line") || input.covers("@request-target") || input.covers("(request-target)");
                case "digest" -> input.covers("digest") || input.covers("content-digest") || !request.hasBody();
                default -> input.covers(name);
            };
        }
    }
}
