package io.weir.node.decide.signature;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Coverage and time requirements for an HMAC.
 *
 * @param headers required in addition to a date; {@code digest} only with a body
 * @param skewSeconds the maximum age of the signed date
 * @param aheadSeconds how far it may be in the future
 */
public record HmacTerms(List<String> headers, long skewSeconds, long aheadSeconds) {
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
