package io.weir.config.access;

import com.google.re2j.Pattern;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.regex.Matcher;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Makes up texts that a valid regex may match: one for each alternative, and for each filler that fits into a repetition. */
final class RegexSamples {
    /** A result of this size lacks some. */
    static final int MAX = 4_096;

    private static final java.util.regex.Pattern GROUP =
            java.util.regex.Pattern.compile("\\((\\?(P?<\\w+>|[a-zA-Z-]*:?))?");
    private static final java.util.regex.Pattern CLASS = java.util.regex.Pattern.compile(
            "\\[\\^?]?(\\[:\\^?\\w+:]|\\\\.|[^]])*+]|\\\\([pPx]\\{[^}]*}|[pP].|x..|[0-7]{1,3}|.)|\\.");
    private static final java.util.regex.Pattern QUOTED = java.util.regex.Pattern.compile("\\\\Q(.*?)(\\\\E|$)");
    private static final java.util.regex.Pattern REPETITION =
            java.util.regex.Pattern.compile("([*+?]|\\{(\\d+)(,\\d*)?})\\??");

    /** Letters first, so that samples look like paths. */
    private static final List<String> CHARACTERS =
            "xabcdefghijklmnopqrstuvwyz/.-_~%!$&'()*+,;=:@XABCDEFGHIJKLMNOPQRSTUVWYZ0123456789"
                    .chars()
                    .mapToObj(Character::toString)
                    .toList();

    private final String regex;
    private final Collection<String> fillers;
    private int at;

    private RegexSamples(String regex, Collection<String> fillers) {
        this.regex = regex;
        this.fillers = fillers;
    }

    static List<String> of(String regex, Collection<String> fillers) {
        return new RegexSamples(regex, fillers).alternatives();
    }

    /** Reads up to the end of the current group. */
    private List<String> alternatives() {
        List<String> all = new ArrayList<>();
        List<String> current = List.of("");
        while (at < regex.length() && !skip(')')) {
            if (skip('|')) {
                all.addAll(current);
                current = List.of("");
            } else {
                List<String> next = piece();
                current = current.stream()
                        .flatMap(start -> next.stream().map(start::concat))
                        .limit(MAX)
                        .toList();
            }
        }
        all.addAll(current);
        return all.stream().limit(MAX).toList();
    }

    private List<String> piece() {
        int start = at;
        List<String> once = atom();
        Matcher repetition = matcher(REPETITION);
        if (!skip(repetition)) {
            return once;
        }
        int least = repetition.group(2) != null
                ? Integer.parseInt(repetition.group(2))
                : repetition.group().startsWith("+") ? 1 : 0;
        Pattern whole = Pattern.compile("(?i)" + regex.substring(start, at));
        return Stream.of(
                        once.stream().map(text -> text.repeat(least)),
                        once.stream().filter(_ -> least == 0),
                        fillers.stream().filter(whole::matches))
                .flatMap(some -> some)
                .distinct()
                .toList();
    }

    private List<String> atom() {
        Matcher quoted = matcher(QUOTED);
        Matcher set = matcher(CLASS);
        if (skip(matcher(GROUP))) {
            return alternatives();
        } else if (skip(quoted)) {
            return List.of(quoted.group(1));
        } else if (skip(set)) {
            List<String> members = CHARACTERS.stream()
                    .filter(Pattern.compile(set.group())::matches)
                    .toList();
            return members.isEmpty()
                    ? List.of("")
                    : IntStream.of(0, members.size() - 1)
                            .distinct()
                            .mapToObj(members::get)
                            .toList();
        }
        return List.of(skip('^') || skip('$') ? "" : String.valueOf(regex.charAt(at++)));
    }

    private Matcher matcher(java.util.regex.Pattern syntax) {
        return syntax.matcher(regex).region(at, regex.length());
    }

    private boolean skip(Matcher syntax) {
        boolean found = syntax.lookingAt();
        at = found ? syntax.end() : at;
        return found;
    }

    private boolean skip(char wanted) {
        boolean found = regex.charAt(at) == wanted;
        at += found ? 1 : 0;
        return found;
    }
}
