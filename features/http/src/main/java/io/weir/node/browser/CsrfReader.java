package io.weir.node.browser;

import io.weir.config.parse.MappingReader;
import io.weir.config.parse.ValueType;
import io.weir.node.browser.CorsReader.Origins;
import io.weir.node.browser.decide.BrowserPolicy.Csrf;

/** Reads {@code csrf}. */
final class CsrfReader {
    private CsrfReader() {}

    static Csrf read(String name, MappingReader fields) {
        Csrf csrf = new Csrf(
                name,
                fields.about("The origins that are accepted besides the request's own. They are written as"
                                + " for [cors](reference/policies/cors.md), but without `*` and `null`.")
                        .oneOrMore("origins", ValueType.text("origin", Origins::pattern, Origins.ORIGIN)),
                fields.about("Also rejects requests whose origin is unknown."
                                + " Programs send such requests, and browsers do not.")
                        .flag("require", false));
        fields.end();
        return csrf;
    }
}
