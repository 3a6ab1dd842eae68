package io.weir.node.protection;

import io.weir.config.parse.MappingReader;
import io.weir.config.parse.ValueType;
import java.time.Duration;
import java.util.List;

/** Reads the policies that keep clients on HTTPS. */
final class HttpsPolicyReader {
    private static final Duration YEAR = Duration.ofDays(365);

    private static final int STATUS = 308;
    private static final int PORT = 443;

    private HttpsPolicyReader() {}

    static HttpsPolicy.Hsts hsts(String name, MappingReader fields) {
        HttpsPolicy.Hsts hsts = new HttpsPolicy.Hsts(
                name,
                fields.about("How long browsers use only HTTPS for the host. `0` removes their entry.")
                        .duration("max-age", YEAR, Duration.ZERO),
                fields.about("This also applies to all hosts below this one.").flag("include-subdomains", false),
                fields.about("Browsers may include the host in their built-in list, which is hard to"
                                + " undo. It needs `include-subdomains` and a `max-age` of a year.")
                        .flag("preload", false));
        fields.end();
        if (hsts.preload() && (!hsts.includeSubdomains() || hsts.maxAge().compareTo(YEAR) < 0)) {
            String expected = "include-subdomains: true and max-age: 365d as well";
            fields.mistake("preload", "is set, but the requirements for preloading are not met", expected);
        }
        return hsts;
    }

    static HttpsPolicy.Redirect redirect(String name, MappingReader fields) {
        int status = fields.about("The status of the redirect.")
                .valueOr("status", ValueType.oneOf(List.of(301, 302, 307, 308), String::valueOf), STATUS);
        HttpsPolicy.Redirect redirect = new HttpsPolicy.Redirect(
                name, status, fields.about("The public port of HTTPS.").integer("port", PORT, 1, 65_535));
        fields.end();
        return redirect;
    }
}
