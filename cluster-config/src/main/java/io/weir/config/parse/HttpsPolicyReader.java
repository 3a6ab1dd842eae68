package io.weir.config.parse;

import io.weir.config.model.HttpsPolicy;
import io.weir.config.parse.MappingReader.NumberFields;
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
                NumberFields.duration(fields, "max-age", YEAR, Duration.ZERO),
                truth(fields, "include-subdomains"),
                truth(fields, "preload"));
        fields.end();
        if (hsts.preload() && (!hsts.includeSubdomains() || hsts.maxAge().compareTo(YEAR) < 0)) {
            String expected = "include-subdomains: true and max-age: 365d as well";
            fields.mistake("preload", "is set, but the requirements for preloading are not met", expected);
        }
        return hsts;
    }

    private static boolean truth(MappingReader fields, String field) {
        return fields.value(field, ValueParsers::bool, ValueParsers.TRUTH).orElse(false);
    }

    static HttpsPolicy.Redirect redirect(String name, MappingReader fields) {
        int status = fields.value(
                        "status",
                        text -> ValueParsers.integer(text, 300, 399).filter(STATUSES::contains),
                        "301, 302, 307 or 308")
                .orElse(STATUS);
        HttpsPolicy.Redirect redirect =
                new HttpsPolicy.Redirect(name, status, NumberFields.integer(fields, "port", PORT, 1, 65_535));
        fields.end();
        return redirect;
    }
}
