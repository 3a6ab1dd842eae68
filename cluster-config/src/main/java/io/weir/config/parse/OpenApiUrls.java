package io.weir.config.parse;

/** Reads the URLs and paths of OpenAPI descriptions, so that imported routes and their validation agree. */
public final class OpenApiUrls {
    private OpenApiUrls() {}

    /** The path of a server's URL, which may lack scheme or host. Empty, or a path without a trailing slash. */
    public static String basePath(String url) {
        String path =
                url.replaceFirst("^(?:[^/]*//[^/]*|[^/]*:[^/]*|[^/]*\\.[A-Za-z][^/]*|localhost\\b|\\.(?=/|$))", "");
        return template(path).replaceFirst("/+$", "");
    }

    /** A path of a description with a leading slash, and without the query or fragment that tells operations apart. */
    public static String template(String path) {
        String plain = path.replaceFirst("(?s)\\{?[?#].*", "");
        return plain.startsWith("/") ? plain : "/" + plain;
    }
}
