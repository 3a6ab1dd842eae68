package io.weir.protocol.http.value;

import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Structured fields (RFC 9651 §3). Values are stored in their canonical serialization (§4.1). */
public final class StructuredField {
    private StructuredField() {}

    /** Parsing options on which implementations differ. */
    public enum Rules {
        /**
         * RFC 9651, except that duplicate dictionary or parameter keys are malformed: signed content must not depend on
         * which one a parser picks.
         */
        UNIQUE_KEYS,
        /** RFC 8941, without dates and display strings. The last duplicate key wins. */
        LAST_KEY_COUNTS
    }

    /** Null when it is malformed. */
    public static @Nullable Map<String, Member> dictionary(String text, Rules rules) {
        try {
            return new StructuredParser(text, rules).dictionary();
        } catch (StructuredParser.Malformed _) {
            return null;
        }
    }

    /** Null when it is malformed. */
    public static @Nullable List<Member> list(String text, Rules rules) {
        try {
            return new StructuredParser(text, rules).list();
        } catch (StructuredParser.Malformed _) {
            return null;
        }
    }

    /** Null when it is malformed. */
    public static @Nullable Item item(String text, Rules rules) {
        try {
            return new StructuredParser(text, rules).single();
        } catch (StructuredParser.Malformed _) {
            return null;
        }
    }

    public enum Kind {
        INTEGER,
        DECIMAL,
        STRING,
        TOKEN,
        BYTES,
        BOOLEAN,
        DATE,
        DISPLAY
    }

    /**
     * A bare item.
     *
     * @param text its serialized form
     */
    public record Bare(Kind kind, String text) {
        public static final Bare TRUE = new Bare(Kind.BOOLEAN, "?1");

        public boolean isString() {
            return kind == Kind.STRING;
        }

        public boolean isTrue() {
            return equals(TRUE);
        }

        /** The unescaped value of a string. */
        public String string() {
            StringBuilder said = new StringBuilder(text.length());
            for (int i = 1; i < text.length() - 1; i++) {
                if (text.charAt(i) == '\\') {
                    i++;
                }
                said.append(text.charAt(i));
            }
            return said.toString();
        }

        public boolean isBytes() {
            return kind == Kind.BYTES;
        }

        /** An integer, of 15 digits at most. */
        public long integer() {
            return Long.parseLong(text);
        }

        public byte[] bytes() {
            return Base64.getDecoder().decode(text.substring(1, text.length() - 1));
        }
    }

    /** A member of a list or dictionary. */
    public sealed interface Member {
        Map<String, Bare> parameters();

        /** Appends it with its parameters. */
        void write(StringBuilder out);

        default String serialized() {
            StringBuilder out = new StringBuilder();
            write(out);
            return out.toString();
        }
    }

    public record Item(Bare bare, Map<String, Bare> parameters) implements Member {
        @Override
        public void write(StringBuilder out) {
            out.append(bare.text());
            writeParameters(out, parameters);
        }
    }

    public record InnerList(List<Item> items, Map<String, Bare> parameters) implements Member {
        @Override
        public void write(StringBuilder out) {
            out.append('(');
            for (int i = 0; i < items.size(); i++) {
                if (i > 0) {
                    out.append(' ');
                }
                items.get(i).write(out);
            }
            out.append(')');
            writeParameters(out, parameters);
        }
    }

    private static void writeParameters(StringBuilder out, Map<String, Bare> parameters) {
        parameters.forEach((key, value) -> {
            out.append(';').append(key);
            if (!value.isTrue()) {
                out.append('=').append(value.text());
            }
        });
    }

    /** A list (§4.1.1). */
    public static String write(List<Member> list) {
        StringBuilder out = new StringBuilder();
        for (Member member : list) {
            out.append(out.isEmpty() ? "" : ", ");
            member.write(out);
        }
        return out.toString();
    }

    /** A dictionary (§4.1.2). */
    public static String write(Map<String, Member> dictionary) {
        StringBuilder out = new StringBuilder();
        dictionary.forEach((key, member) -> {
            out.append(out.isEmpty() ? "" : ", ").append(key);
            if (member instanceof Item item && item.bare().isTrue()) {
                writeParameters(out, item.parameters());
            } else {
                out.append('=');
                member.write(out);
            }
        });
        return out.toString();
    }
}
