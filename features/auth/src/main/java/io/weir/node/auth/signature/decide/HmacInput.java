package io.weir.node.auth.signature.decide;

import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A parsed, unverified {@code Authorization: hmac …} (Kong) or {@code Authorization: Signature …}
 * (draft-cavage-http-signatures §3).
 *
 * @param algorithm empty for that of the key
 * @param headers the signed headers, as written and in order
 * @param created Unix seconds; empty if absent, likewise {@code expires}
 */
public record HmacInput(
        String keyId, String algorithm, List<String> headers, byte[] signature, String created, String expires) {
    private static final Set<String> PARAMETERS =
            Set.of("keyId", "username", "algorithm", "headers", "signature", "created", "expires");
    private static final Pattern SECONDS = Pattern.compile("[0-9]{0,12}");
    /** The two parameters that the draft writes without quotes. */
    private static final Pattern UNQUOTED = Pattern.compile("(created|expires)=([0-9]+)");

    private static final List<String> VERSIONS = List.of("HTTP/1.1", "HTTP/1.0", "HTTP/2.0");
    private static final int MAX_LENGTH = 4 * 1024;
    private static final int MAX_HEADERS = 32;

    public HmacInput {
        headers = List.copyOf(headers);
    }

    /** Parses the text after the scheme. Null if a parameter is missing, unknown or repeated. */
    public static @Nullable HmacInput parse(String text) {
        QuotedParameters parameters = text.length() > MAX_LENGTH ? null : QuotedParameters.parse(text);
        if (parameters == null) {
            return null;
        }
        String keyId = parameters.either("keyId", "username");
        // Revision 12 §2.1.3: hs2019 leaves the algorithm to the key.
        String algorithm = parameters.values.getOrDefault("algorithm", "hs2019");
        String created = parameters.values.getOrDefault("created", "");
        String expires = parameters.values.getOrDefault("expires", "");
        String headers = parameters.values.getOrDefault("headers", created.isEmpty() ? "date" : "(created)");
        byte[] signature = decode(parameters.get("signature"));
        if (keyId == null
                || algorithm.isEmpty()
                || signature == null
                || !SECONDS.matcher(created).matches()
                || !SECONDS.matcher(expires).matches()
                || !PARAMETERS.containsAll(parameters.values.keySet())) {
            return null;
        }
        List<String> names = List.of(headers.split(" ", -1));
        Set<String> once =
                new HashSet<>(List.of(headers.toLowerCase(Locale.ROOT).split(" ", -1)));
        return names.size() > MAX_HEADERS || once.size() != names.size() || once.contains("")
                ? null
                : new HmacInput(keyId, algorithm.equals("hs2019") ? "" : algorithm, names, signature, created, expires);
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
        return base(request, false, VERSIONS.getFirst());
    }

    /** Other signing strings of the same request. Clients of Kong sign names as they write them, and their own HTTP version, which a proxy in between may have changed. */
    public List<byte[]> otherBases(SignedRequest request) {
        boolean capitals = headers.stream().anyMatch(name -> !name.equals(name.toLowerCase(Locale.ROOT)));
        List<byte[]> bases = new ArrayList<>();
        for (String version : covers("request-line") ? VERSIONS : VERSIONS.subList(0, 1)) {
            bases.add(Objects.requireNonNull(base(request, false, version)));
            if (capitals) {
                bases.add(Objects.requireNonNull(base(request, true, version)));
            }
        }
        return bases.subList(1, bases.size());
    }

    private byte @Nullable [] base(SignedRequest request, boolean asWritten, String version) {
        StringBuilder base = new StringBuilder(256);
        for (String name : headers) {
            String line = line(asWritten ? name : name.toLowerCase(Locale.ROOT), request, version);
            if (line == null) {
                return null;
            }
            base.append(base.isEmpty() ? "" : "\n").append(line);
        }
        return base.toString().getBytes(StandardCharsets.ISO_8859_1);
    }

    private @Nullable String line(String name, SignedRequest request, String version) {
        String lower = name.toLowerCase(Locale.ROOT);
        String method = request.head().methodText();
        return switch (lower) {
            case "request-line" -> method + " " + request.target() + " " + version;
            case "(created)" -> created.isEmpty() ? null : name + ": " + created;
            case "(expires)" -> expires.isEmpty() ? null : name + ": " + expires;
            case "(request-target)", "@request-target" ->
                name + ": " + method.toLowerCase(Locale.ROOT) + " " + request.target();
            default -> {
                String value = request.field(lower);
                yield value == null ? null : name + ": " + value;
            }
        };
    }

    /** Whether the lower-case header is signed. */
    public boolean covers(String name) {
        return headers.stream().anyMatch(name::equalsIgnoreCase);
    }

    /** Omits the signature. */
    @Override
    public String toString() {
        return "an HMAC";
    }

    /** {@code name="value", name="value"}: parameters of a credential, each once and without escapes. */
    private static final class QuotedParameters {
        private final Map<String, String> values = new HashMap<>();

        private QuotedParameters() {}

        /** Null if malformed. */
        static @Nullable QuotedParameters parse(String text) {
            QuotedParameters parameters = new QuotedParameters();
            int at = 0;
            while (true) {
                int end = parameters.read(text, at);
                if (end < 0) {
                    return null;
                }
                at = skip(text, end);
                if (at == text.length()) {
                    return parameters;
                }
                if (text.charAt(at) != ',') {
                    return null;
                }
                at = skip(text, at + 1);
            }
        }

        /** Reads one parameter and returns its end, or -1. */
        private int read(String text, int at) {
            Matcher number = UNQUOTED.matcher(text).region(at, text.length());
            if (number.lookingAt()) {
                return add(number.group(1), number.group(2)) ? number.end() : -1;
            }
            int equals = text.indexOf("=\"", at);
            int end = equals < 0 ? -1 : text.indexOf('"', equals + 2);
            return end >= 0 && add(text.substring(at, equals), text.substring(equals + 2, end)) ? end + 1 : -1;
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

        /** The value of whichever parameter is present; null if both are. */
        @Nullable
        String either(String name, String other) {
            String value = values.get(name);
            return value == null ? values.get(other) : values.containsKey(other) ? null : value;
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
                    && (input.expires.isEmpty() || nowSeconds <= Long.parseLong(input.expires))
                    && nowSeconds - date <= skewSeconds
                    && date - nowSeconds <= aheadSeconds
                    && headers.stream().allMatch(name -> isCovered(name, input, request));
        }

        /** The signed date in Unix seconds: {@code (created)}, {@code Date}, or {@code X-Date} for clients that cannot set it. */
        public static long date(HmacInput input, SignedRequest request) {
            if (input.covers("(created)")) {
                return input.created.isEmpty() ? UNDATED : Long.parseLong(input.created);
            }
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
            } catch (DateTimeException _) {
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
