package io.weir.config.parse;

import io.weir.config.model.BrowserPolicy.Csrf;
import io.weir.config.parse.CorsReader.Origins;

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
