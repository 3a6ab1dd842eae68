package io.weir.config.parse;

import io.weir.config.model.Template;
import io.weir.config.parse.ConfigLocation.ConfigPath;
import io.weir.config.parse.ConfigLocation.Position;
import java.util.Optional;

/** Parses templates inside JSON values, which the configuration stores as text. Stateless. */
public final class TemplateText {
    private TemplateText() {}

    /** Parses a template known to be valid. */
    public static Template of(String text) {
        return read(text).orElseThrow(() -> new IllegalArgumentException("not a template: " + text));
    }

    /** Empty if invalid. */
    public static Optional<Template> read(String text) {
        return TemplateReader.read(
                new Mistakes(""), new ConfigLocation(new Position(1, 1), ConfigPath.ROOT), text, true);
    }
}
