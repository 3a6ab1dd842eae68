package io.weir.node.browser;

import io.weir.config.parse.MappingReader;
import io.weir.node.browser.CorsReader.Origins;
import io.weir.node.browser.decide.BrowserPolicy.Csrf;

/** Reads {@code csrf}. */
final class CsrfReader {
    private CsrfReader() {}

    static Csrf read(String name, MappingReader fields) {
        Csrf csrf = new Csrf(
                name, fields.oneOrMore("origins", Origins.ORIGIN, Origins::pattern), fields.flag("require", false));
        fields.end();
        return csrf;
    }
}
