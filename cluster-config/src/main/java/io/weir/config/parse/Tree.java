package io.weir.config.parse;

import java.util.List;
import java.util.Map;

/** A syntax tree of mappings, sequences and scalars with positions. Duplicate keys are already removed. */
public sealed interface Tree {
    Position at();

    /** A description for error messages. */
    String kind();

    /** Like {@link #kind}, but hides a scalar's text unless it is a file or environment reference. */
    default String hidden() {
        boolean word = this instanceof Scalar scalar && !scalar.absent() && !scalar.text.matches("(file|env):.*");
        return word ? "something else, which is not shown" : kind();
    }

    /** Keys in the order of the text. */
    record Mapping(Position at, Map<String, Entry> entries) implements Tree {
        @Override
        public String kind() {
            return "a mapping";
        }
    }

    /** A value and the position of its key. */
    record Entry(Position keyAt, Tree value) {}

    record Sequence(Position at, List<Tree> items) implements Tree {
        @Override
        public String kind() {
            return "a list";
        }
    }

    /** A scalar. Most readers use only its text; {@link JsonValues} also uses its form. */
    record Scalar(Position at, String text, Form form) implements Tree {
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
}
