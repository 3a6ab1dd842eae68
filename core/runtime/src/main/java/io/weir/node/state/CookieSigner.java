package io.weir.node.state;

import org.jspecify.annotations.Nullable;

/** Signs and reads the cookie of a sticky session. Thread-safe. */
public interface CookieSigner {
    /** A cookie value (token characters only) that names the endpoint. */
    String sign(String upstream, String endpoint);

    /** The endpoint in a cookie signed with one of the cluster's keys, or null. */
    @Nullable
    String verify(String upstream, String value);
}
