package io.weir.node.log;

import java.lang.ref.WeakReference;

/**
 * Shares the result of a {@link Change} of a long text. The proposer, the voter and the client of a node would each make and keep a copy of
 * a configuration, which may have megabytes. A result is found by its content, so it does not matter who has made it. Thread-safe.
 */
final class LongTexts {
    private static final int MIN_LENGTH = 64 * 1024;

    /** Of the proposer. It is kept apart, because a change with several spans makes other texts on the way. */
    private static volatile WeakReference<String> expected = new WeakReference<>(null);

    private static volatile WeakReference<String> last = expected;

    private LongTexts() {}

    /** Call with a text that a change is going to make. */
    static void expect(String text) {
        if (text.length() >= MIN_LENGTH) {
            expected = new WeakReference<>(text);
        }
    }

    /** The first {@code keepStart} characters of {@code before}, then {@code middle}, and its last {@code keepEnd} ones. */
    static String splice(String before, int keepStart, String middle, int keepEnd) {
        for (String known : new String[] {expected.get(), last.get()}) {
            if (known != null
                    && known.length() == keepStart + middle.length() + keepEnd
                    && known.startsWith(middle, keepStart)
                    && known.regionMatches(0, before, 0, keepStart)
                    && known.regionMatches(known.length() - keepEnd, before, before.length() - keepEnd, keepEnd)) {
                return known;
            }
        }
        // Unlike the operator, join copies a long text only once.
        String made =
                String.join("", before.substring(0, keepStart), middle, before.substring(before.length() - keepEnd));
        if (made.length() >= MIN_LENGTH) {
            last = new WeakReference<>(made);
        }
        return made;
    }
}
