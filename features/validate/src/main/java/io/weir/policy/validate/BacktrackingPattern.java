package io.weir.policy.validate;

import com.networknt.schema.regex.RegularExpression;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/**
 * A pattern with look-around or back-references, which only a backtracking engine can match. That may take exponential time, so each
 * character that it reads is charged to the {@link ValidationBudget}. Thread-safe.
 */
final class BacktrackingPattern implements RegularExpression {
    private static final Pattern NEEDED = Pattern.compile("\\(\\?<?[=!]|\\\\[1-9k]");
    /** About the time of one step. */
    private static final int READS_PER_STEP = 8;

    private final Pattern pattern;

    private BacktrackingPattern(Pattern pattern) {
        this.pattern = pattern;
    }

    /** Empty if the pattern needs no backtracking, or is malformed. */
    static Optional<RegularExpression> of(String text) {
        try {
            return NEEDED.matcher(text).find() && !text.contains("[:")
                    ? Optional.of(new BacktrackingPattern(Pattern.compile(forJdk(text))))
                    : Optional.empty();
        } catch (PatternSyntaxException _) {
            return Optional.empty();
        }
    }

    /** Unlike ECMA-262, the JDK lets {@code $} match before a last line end, and has nested classes and their intersections. */
    private static String forJdk(String text) {
        StringBuilder out = new StringBuilder(text.length() + 8);
        boolean inClass = false;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == '\\' && i + 1 < text.length()) {
                out.append(c).append(text.charAt(++i));
            } else if (inClass) {
                out.append(c == '[' || c == '&' ? "\\" : "").append(c);
                inClass = c != ']';
            } else {
                out.append(c == '$' ? "\\z" : String.valueOf(c));
                inClass = c == '[';
            }
        }
        return out.toString();
    }

    @Override
    public boolean matches(String value) {
        return pattern.matcher(new Metered(value)).find();
    }

    private static final class Metered implements CharSequence {
        private final String text;
        private int reads;

        Metered(String text) {
            this.text = text;
        }

        @Override
        public char charAt(int index) {
            if (reads++ % READS_PER_STEP == 0) {
                ValidationBudget.spendOnThread(1);
            }
            return text.charAt(index);
        }

        @Override
        public int length() {
            return text.length();
        }

        @Override
        public CharSequence subSequence(int start, int end) {
            return text.subSequence(start, end);
        }

        @Override
        public String toString() {
            return text;
        }
    }
}
