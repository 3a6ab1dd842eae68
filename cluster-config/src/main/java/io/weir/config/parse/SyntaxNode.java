package io.weir.config.parse;

import io.weir.config.parse.ConfigLocation.ConfigPath;
import io.weir.config.parse.ConfigLocation.Position;
import java.util.List;
import java.util.Map;

/** A syntax tree of mappings, sequences and scalars with positions. Duplicate keys are already removed. */
public sealed interface SyntaxNode {
    Position at();

    /** A description for error messages. */
    String kind();

    /** Like {@link #kind}, but hides a scalar's text unless it is a file or environment reference. */
    default String hidden() {
        boolean word = this instanceof Scalar scalar && !scalar.absent() && !scalar.text.matches("(file|env):.*");
        return word ? "something else, which is not shown" : kind();
    }

    /** Keys in the order of the text. */
    record Mapping(Position at, Map<String, Entry> entries) implements SyntaxNode {
        @Override
        public String kind() {
            return "a mapping";
        }
    }

    /** A value and the position of its key. */
    record Entry(Position keyAt, SyntaxNode value) {}

    record Sequence(Position at, List<SyntaxNode> items) implements SyntaxNode {
        @Override
        public String kind() {
            return "a list";
        }
    }

    /** A scalar. Most readers use only its text; {@link JsonValues} also uses its form. */
    record Scalar(Position at, String text, Form form) implements SyntaxNode {
        /** The type implied by YAML or JSON syntax. */
        public enum Form {
            TEXT,
            NUMBER,
            TRUTH,
            /** Written as nothing, {@code null} or {@code ~}, without quotes. */
            NOTHING
        }

        boolean absent() {
            return form == Form.NOTHING;
        }

        @Override
        public String kind() {
            return absent() ? "nothing" : "\"" + shortened() + "\"";
        }

        private String shortened() {
            return text.length() <= 60 ? text : text.substring(0, 57) + "...";
        }
    }

    /** The text is not YAML or JSON at all, or too large or deep to be read. */
    final class SyntaxException extends Exception {
        private static final long serialVersionUID = 1L;

        private final transient Position at;

        SyntaxException(Position at, String message) {
            super(message);
            this.at = at;
        }

        Position at() {
            return at;
        }

        String reason() {
            return String.valueOf(getMessage());
        }
    }

    /**
     * Receives the items of top-level lists one by one during parsing. A tree of the whole text would need several times
     * the memory of the model.
     */
    interface ListItemSink {
        /** Streams nothing; all items stay in the tree. */
        ListItemSink NONE = new ListItemSink() {
            @Override
            public boolean takes(String field) {
                return false;
            }

            @Override
            public void take(String field, SyntaxNode item, ConfigPath path, int offset) {
                throw new IllegalStateException(field);
            }
        };

        /** Signals a YAML anchor or merge key, which makes one part of the text depend on another. */
        default void anchor() {}

        /** Whether the list under {@code field} is streamed. The tree then has an empty list in its place. */
        boolean takes(String field);

        /**
         * In the order of the text.
         *
         * @param offset where the item begins in the text, in characters
         */
        void take(String field, SyntaxNode item, ConfigPath path, int offset);
    }
}
