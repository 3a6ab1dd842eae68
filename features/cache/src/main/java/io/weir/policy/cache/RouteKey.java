package io.weir.policy.cache;

import io.weir.config.parse.RequestInputs;
import io.weir.protocol.http.HeaderName;
import java.util.List;

/**
 * A route's addition to the cache key, needed because rules behind the cache transform messages. Immutable.
 *
 * @param route the route name and a digest of those rules; changing them hides all earlier entries
 * @param headers the headers that the rules read
 * @param query the parameters that the rules read
 * @param groups whether the rules read groups of the route's regular expressions
 * @param metadata whether the rules read the consumer's metadata
 * @param country whether the rules read the client's country
 * @param asn whether the rules read the client's ASN
 * @param changed whether responses are transformed
 * @param guardedElsewhere whether another server admits the callers, perhaps without naming them
 * @param sharesUrls whether another route with the same cache may serve its URLs
 */
public record RouteKey(
        String route,
        List<HeaderName> headers,
        List<String> query,
        boolean groups,
        boolean metadata,
        boolean country,
        boolean asn,
        boolean changed,
        boolean guardedElsewhere,
        boolean sharesUrls) {
    private static final char DIGEST = '~';

    /** @param digest of the rules; empty: there are none */
    public static RouteKey of(
            String name,
            String digest,
            RequestInputs inputs,
            boolean changed,
            boolean guardedElsewhere,
            boolean sharesUrls) {
        return new RouteKey(
                digest.isEmpty() ? name : name + DIGEST + digest,
                inputs.headers().stream().sorted().map(HeaderName::of).toList(),
                inputs.query().stream().sorted().toList(),
                inputs.groups(),
                inputs.metadata(),
                inputs.country(),
                inputs.asn(),
                changed,
                guardedElsewhere,
                sharesUrls);
    }

    /** The route's name alone. */
    static String name(String route) {
        int digest = route.indexOf(DIGEST);
        return digest < 0 ? route : route.substring(0, digest);
    }
}
