package io.weir.config.parse;

import org.jspecify.annotations.Nullable;

/** A location in the configuration: text position and field path. */
public record ConfigLocation(Position at, ConfigPath path) {
    /** For items reused from an earlier text. An error there is located by a full parse. */
    static final ConfigLocation NOWHERE = new ConfigLocation(Position.START, ConfigPath.ROOT);

    /** A 1-based position in a text. The part is empty if the configuration is a single text. */
    public record Position(int line, int column, String part) {
        static final Position START = new Position(1, 1);

        Position(int line, int column) {
            this(line, column, "");
        }

        /** For messages that refer to it. */
        String lineAndPart() {
            return part.isEmpty() ? Integer.toString(line) : line + " of part " + part;
        }
    }

    /** A field's path, e.g. {@code upstreams[2].timeouts.connect}. Formatted only when an error needs it. */
    public static final class ConfigPath {
        static final ConfigPath ROOT = new ConfigPath(null, "", -1);

        private final @Nullable ConfigPath parent;
        private final String name;
        private final int index;

        private ConfigPath(@Nullable ConfigPath parent, String name, int index) {
            this.parent = parent;
            this.name = name;
            this.index = index;
        }

        public ConfigPath field(String field) {
            return new ConfigPath(this, field, -1);
        }

        public ConfigPath item(int position) {
            return new ConfigPath(this, "", position);
        }

        @Override
        public String toString() {
            return appendTo(new StringBuilder(64)).toString();
        }

        private StringBuilder appendTo(StringBuilder text) {
            if (parent == null) {
                return text;
            }
            parent.appendTo(text);
            return index >= 0
                    ? text.append('[').append(index).append(']')
                    : text.append(text.isEmpty() ? "" : ".").append(name);
        }
    }
}
