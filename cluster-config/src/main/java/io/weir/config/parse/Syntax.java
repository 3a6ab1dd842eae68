package io.weir.config.parse;

import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;

/** One way to write a scalar, as the reference names it and as editors check it. */
public sealed interface Syntax {

    /** In Markdown. Empty for a spelling that is accepted but not offered. */
    String label();

    record Words(List<String> words) implements Syntax {
        @Override
        public String label() {
            return words.stream().map(word -> "`" + word + "`").collect(Collectors.joining(", "));
        }
    }

    record WholeNumber(long from, long to) implements Syntax {
        @Override
        public String label() {
            return from == to ? "`" + from + "`" : from + " to " + to;
        }
    }

    record DurationRange(Duration from, Duration to) implements Syntax {
        @Override
        public String label() {
            return "duration"
                    + bounds(
                            from.toMillis() > 1 ? Units.duration(from) : "",
                            to.equals(Units.MAX_DURATION) ? "" : Units.duration(to));
        }
    }

    record SizeRange(long from, long to) implements Syntax {
        @Override
        public String label() {
            return "size" + bounds(from > 1 ? Units.size(from) : "", to == Units.MAX_SIZE ? "" : Units.size(to));
        }
    }

    /**
     * @param pattern matches at least all valid values, and means the same in Java and in JavaScript. Empty for any text
     */
    record Text(String label, String pattern) implements Syntax {}

    /** Of a parser that is no {@link ValueType}, so that only its error message is known. */
    record Undeclared(String label) implements Syntax {}

    private static String bounds(String from, String to) {
        return (from.isEmpty() ? "" : " from " + from)
                + (to.isEmpty() ? "" : (from.isEmpty() ? " up to " : " to ") + to);
    }
}
