package io.weir.config.adapt;

/**
 * The method and path of a request in one API version.
 *
 * @param path percent-encoded, after the version prefix; empty or starting with a slash
 * @param partial whether the body is a partial update (RFC 7396)
 */
public record Operation(String method, String path, boolean partial) {
    private static final String PATCH = "PATCH";

    public static Operation of(String method, String path) {
        return new Operation(method, path, method.equals(PATCH));
    }

    public Operation asPartial() {
        return new Operation(method, path, true);
    }

    Operation at(String otherPath) {
        return new Operation(method, otherPath, partial);
    }
}
