package io.weir.cli;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The checked arguments of one run of a command. Options have their long names, without the hyphens in front. */
public sealed class Arguments permits Invocation {
    private final Syntax syntax;
    private final List<String> operands;

    /** The value of a flag is empty. */
    private final Map<String, List<String>> options;

    Arguments(Syntax syntax, List<String> operands, Map<String, List<String>> options) {
        this.syntax = syntax;
        this.operands = operands;
        this.options = options;
    }

    Arguments(Arguments other) {
        this(other.syntax, other.operands, other.options);
    }

    public final CliException usage(String mistake) {
        return syntax.misused(mistake);
    }

    public final List<String> operands() {
        return operands;
    }

    /** Empty if it is absent. */
    public final String operand(int index) {
        return index < operands.size() ? operands.get(index) : "";
    }

    public final boolean has(String option) {
        return options.containsKey(option);
    }

    public final List<String> all(String option) {
        return options.getOrDefault(option, List.of());
    }

    /** As {@link #all}, for an option whose values may also be separated by commas. */
    public final List<String> list(String option) {
        return all(option).stream()
                .flatMap(value -> List.of(value.split(",")).stream())
                .toList();
    }

    public final Optional<String> option(String name) {
        return all(name).stream().findFirst();
    }

    public final Optional<Path> path(String option) {
        return option(option).map(Path::of);
    }

    public final Optional<Integer> number(String option) {
        try {
            return option(option).map(Integer::valueOf);
        } catch (NumberFormatException _) {
            throw usage("--" + option + " is '" + option(option).orElseThrow() + "' (expected a whole number)");
        }
    }
}
