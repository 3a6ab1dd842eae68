package io.weir.importers;

import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Decides the condition of HAProxy's {@code .if}. A variable that is not set during the import is unknown, because
 * HAProxy may have it.
 */
record HaproxyPredicate(Function<String, Optional<String>> variables) {
    private static final Pattern TERM =
            Pattern.compile("(!?) ?(?:defined\\((\\w+)\\)|str(n?)eq\\(([^(),]*),([^(),]*)\\))");

    /** Empty if it is not known. */
    Optional<Boolean> decide(Statement line) {
        if (line.arguments.size() == 1 && line.value().matches("(feature|version_atleast)\\([^()]*\\)")) {
            line.differs("it is taken to hold");
            return Optional.of(true);
        }
        boolean any = false;
        for (String alternative : String.join(" ", line.arguments).split("\\|\\|", -1)) {
            boolean all = true;
            for (String term : alternative.split("&&", -1)) {
                Optional<Boolean> holds = term(term.strip());
                if (holds.isEmpty()) {
                    return holds;
                }
                all &= holds.get();
            }
            any |= all;
        }
        line.differs("it is " + any + " with the variables of the import");
        return Optional.of(any);
    }

    private Optional<Boolean> term(String text) {
        Matcher term = TERM.matcher(text);
        if (!term.matches()) {
            return Optional.empty();
        }
        Optional<Boolean> holds = term.group(2) != null
                ? variables.apply(term.group(2)).map(_ -> true)
                : text(term.group(4))
                        .flatMap(left -> text(term.group(5))
                                .map(right ->
                                        left.equals(right) == term.group(3).isEmpty()));
        return holds.map(value -> value == term.group(1).isEmpty());
    }

    /** The parser has replaced the variables that are known. */
    private static Optional<String> text(String argument) {
        return Optional.of(argument).filter(text -> !text.contains("$"));
    }
}
