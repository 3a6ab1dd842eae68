package io.weir.node.protection;

import io.weir.config.parse.MappingReader;
import io.weir.config.parse.ValueParsers;
import java.time.Duration;
import java.util.Set;

/** Reads the policies that keep clients on HTTPS. */
final class HttpsPolicyReader {
    private static final Duration YEAR = Duration.ofDays(365);
    private static final Set<Integer> STATUSES = Set.of(301, 302, 307, 308);
    private static final int STATUS = 308;
    private static final int PORT = 443;

    private HttpsPolicyReader() {}

    static HttpsPolicy.Hsts hsts(String name, MappingReader fields) {
        HttpsPolicy.Hsts hsts = new HttpsPolicy.Hsts(
                name,
                fields.duration("max-age", YEAR, Duration.ZERO),
                fields.flag("include-subdomains", false),
                fields.flag("preload", false));
        fields.end();
        if (hsts.preload() && (!hsts.includeSubdomains() || hsts.maxAge().compareTo(YEAR) < 0)) {
            String expected = "include-subdomains: true and max-age: 365d as well";
            fields.mistake("preload", "is set, but the requirements for preloading are not met", expected);
        }
        return hsts;
    }

    static HttpsPolicy.Redirect redirect(String name, MappingReader fields) {
        int status = fields.value(
                        "status",
                        text -> ValueParsers.integer(text, 300, 399).filter(STATUSES::contains),
                        "301, 302, 307 or 308")
                .orElse(STATUS);
        HttpsPolicy.Redirect redirect = new HttpsPolicy.Redirect(name, status, fields.integer("port", PORT, 1, 65_535));
        fields.end();
        return redirect;
    }
}
