package io.weir.kubernetes.translate;

/**
 * An item of the generated part.
 *
 * @param section such as {@code routes}
 */
public record Item(String section, String name) {
    static final String LISTENERS = "listeners";
    static final String CERTIFICATES = "certificates";
    static final String UPSTREAMS = "upstreams";
    static final String POLICIES = "policies";
    static final String ROUTES = "routes";
}
