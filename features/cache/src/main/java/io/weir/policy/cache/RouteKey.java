package io.weir.policy.cache;

import io.weir.config.parse.RequestInputs;
import io.weir.protocol.http.HeaderName;
import java.util.List;

/**
 * A route's addition to the cache key, needed because rules behind the cache transform messages. Immutable.
 *
 * @param route the route name and a digest of those rules and of its upstream; changing them hides all earlier entries
 * @param headers the headers that the rules read
 * @param query the parameters that the rules read
 * @param groups whether the rules read groups of the route's regular expressions
 * @param metadata whether the rules read the consumer's metadata
 * @param country whether the rules read the client's country
 * @param asn whether the rules read the client's ASN
 * @param changed whether responses are transformed
 * @param guardedElsewhere whether another server admits the callers, perhaps without naming them
 * @param sharesUrls whether another route with the same cache may serve its URLs
 * @param split whether the route has several upstreams or branches, each of which has its own responses
 * @param editsLifetime whether a rule may give a lifetime that the backend has not given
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
        boolean sharesUrls,
        boolean split,
        boolean editsLifetime) {
    private static final char DIGEST = '~';

    public static RouteKey of(
            String name,
            String digest,
            RequestInputs inputs,
            boolean changed,
            boolean guardedElsewhere,
            boolean sharesUrls,
            boolean split,
            boolean editsLifetime) {
        return new RouteKey(
                name + DIGEST + digest,
                inputs.headers().stream().sorted().map(HeaderName::of).toList(),
                inputs.query().stream().sorted().toList(),
                inputs.groups(),
                inputs.metadata(),
                inputs.country(),
                inputs.asn(),
                changed,
                guardedElsewhere,
                sharesUrls,
                split,
                editsLifetime);
    }

    /** The route's name alone. */
    static String name(String route) {
        int digest = route.indexOf(DIGEST);
        return digest < 0 ? route : route.substring(0, digest);
    }
}
