package io.weir.policy.api.support;

import io.weir.policy.api.FilterContext;
import io.weir.protocol.http.RequestHead;
import io.weir.protocol.http.value.PercentEncoding;

/** The parts of the URL that the client asked for, as templates and redirects use them. They are percent-encoded as in a URL. */
public final class RequestUrl {
    private RequestUrl() {}

    public static String scheme(FilterContext exchange) {
        return exchange.isSecure() ? "https" : "http";
    }

    /** Empty if a request of HTTP/1.0 names none. */
    public static String host(RequestHead head) {
        return head.text(head.hostStart(), head.hostEnd());
    }

    /** The host, with the port if the client sent one. */
    public static String authority(RequestHead head) {
        return head.text(head.hostStart(), head.authorityEnd());
    }

    /** That of the authority, or else of the scheme. */
    public static String port(FilterContext exchange) {
        RequestHead head = exchange.head();
        String authority = head.text(head.hostEnd(), head.authorityEnd());
        String port = authority.substring(authority.indexOf(':') + 1);
        return authority.contains(":") && !port.isEmpty() ? port : defaultPort(scheme(exchange));
    }

    public static String defaultPort(String scheme) {
        return scheme.equals("https") ? "443" : "80";
    }

    public static String query(RequestHead head) {
        return head.text(head.queryStart(), head.queryEnd());
    }

    /** The path with the request's query, if it has one. */
    public static String withQuery(String path, RequestHead head) {
        return head.hasQuery() ? path + "?" + query(head) : path;
    }

    /** Path and query. */
    public static String uri(RequestHead head) {
        return withQuery(head.forwardedPath(), head);
    }

    public static String whole(FilterContext exchange) {
        return scheme(exchange) + "://" + authority(exchange.head()) + uri(exchange.head());
    }

    /** Escapes all but unreserved characters, for a value within a path segment or a query parameter. */
    public static String escaped(String bytes) {
        StringBuilder out = new StringBuilder(bytes.length() + 16);
        PercentEncoding.encodeBytes(out, bytes, PercentEncoding.UNRESERVED);
        return out.toString();
    }
}
