package io.weir.policy.cache;

import io.weir.config.parse.RequestInputs;
import io.weir.protocol.http.FieldName;
import java.util.List;

/**
 * What a route adds to the keys of its cache policy, because rules behind the cache make other requests and responses of those that it
 * sees. Immutable.
 *
 * @param route its name, and a digest of these rules: when they change, nothing that was stored before is found
 * @param headers that they read
 * @param query names of parameters that they read
 * @param changed whether responses reach clients in another form than backends give them
 */
public record RouteKey(String route, List<FieldName> headers, List<String> query, boolean changed) {
    private static final char DIGEST = '~';

    /** @param digest of the rules; empty: there are none */
    public static RouteKey of(String name, String digest, RequestInputs inputs, boolean changed) {
        return new RouteKey(
                digest.isEmpty() ? name : name + DIGEST + digest,
                inputs.headers().stream().sorted().map(FieldName::of).toList(),
                inputs.query().stream().sorted().toList(),
                changed);
    }

    /** The route's name alone. */
    static String name(String route) {
        int digest = route.indexOf(DIGEST);
        return digest < 0 ? route : route.substring(0, digest);
    }
}
