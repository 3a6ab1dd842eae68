package io.weir.cli;

import java.util.Locale;
import java.util.regex.Pattern;

/** Recognizes what people write into a cell in place of a value. Pure. */
final class Placeholders {
    private static final Pattern NOTHING = Pattern.compile(
            "[\\p{Punct}\\p{Pd}…\\s]+|#?n[/.]a\\.?|none|null|nil|nan|tbd|tba|todo|unknown|undefined|pending|#\\w+[!?]|\\\\n");

    /** Masked or shortened keys, and variables of templates. */
    private static final Pattern MASK = Pattern.compile("\\*{3}|x{6}|\\.{3}|[…•●]|^[<\\[{(]|^\\$[{(]|://");

    private static final Pattern WORDS = Pattern.compile("\\p{L}+([-_./:]\\p{L}+)*");
    private static final Pattern HINT = Pattern.compile(
            "(^|[-_./:])(see|ask|vault|manager|your|here|same|not|to.be|redacted|hidden|removed|placeholder|change.?me|replace.?me)($|[-_./:])");
    private static final int MIN_DISTINCT = 4;

    private Placeholders() {}

    /** Such as {@code n/a}, {@code -}, or an error of a spreadsheet. */
    static boolean meansNothing(String cell) {
        return NOTHING.matcher(cell.toLowerCase(Locale.ROOT)).matches();
    }

    /** Also such as {@code sk_****1234} or {@code see-password-manager}. */
    static boolean standsForKey(String word) {
        String lower = word.toLowerCase(Locale.ROOT);
        return meansNothing(lower)
                || word.chars().distinct().limit(MIN_DISTINCT).count() < MIN_DISTINCT
                || MASK.matcher(lower).find()
                || WORDS.matcher(lower).matches() && HINT.matcher(lower).find();
    }
}
