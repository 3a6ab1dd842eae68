package io.weir.cli;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Shell completion. The scripts only call {@code weir completion words}, so they never get out of date. */
final class Completion {
    /** The commands that the launcher gives to other programs. */
    private static final List<String> OTHERS =
            List.of("demo", "node", "check", "schema", "help", "import", "hash", "audit", "recover", "cert local");

    private static final String BASH = """
            _weir() {
                local IFS=$'\\n'
                COMPREPLY=($("${1/#\\~/$HOME}" completion words -- "${COMP_WORDS[@]:0:COMP_CWORD+1}" 2>/dev/null))
            }
            complete -o default -F _weir weir
            """;
    private static final String ZSH = """
            #compdef weir
            _weir() {
                local -a found
                found=(${(f)"$(${~words[1]} completion words -- "${(@)words[1,CURRENT]}" 2>/dev/null)"})
                if (( $#found )); then compadd -a found; else _files; fi
            }
            if [[ $funcstack[1] == _weir ]]; then _weir; else compdef _weir weir; fi
            """;
    private static final String FISH = """
            function __weir
                set -l words (commandline -opc)
                set -l current (commandline -ct)
                $words[1] completion words -- $words "$current" 2>/dev/null; or __fish_complete_path "$current"
            end
            complete -c weir -f -a '(__weir)'
            """;

    private Completion() {}

    static List<Command> all() {
        return List.of(
                new Command(
                        "completion",
                        "bash|zsh|fish",
                        "Prints a completion script.\nbash, zsh: source <(weir completion bash)\nfish: weir completion fish | source",
                        call -> {
                            call.terminal()
                                    .printLines(
                                            switch (call.operand(0)) {
                                                case "bash" -> BASH;
                                                case "zsh" -> ZSH;
                                                default -> FISH;
                                            });
                            return 0;
                        }),
                new Command(
                        "completion words",
                        "WORD...",
                        "Completes the last word of a command line; the scripts call it.",
                        Completion::words));
    }

    private static int words(Invocation call) {
        int last = Math.max(1, call.operands().size() - 1);
        String begun = call.operand(last);
        List<String> found = candidates(call.operands().subList(1, last), begun).stream()
                .filter(word -> word.startsWith(begun))
                .distinct()
                .sorted()
                .toList();
        found.forEach(call.terminal()::print);
        return found.isEmpty() ? 1 : 0;
    }

    private static List<String> candidates(List<String> before, String begun) {
        List<String> found = new ArrayList<>();
        Stream.concat(
                        OTHERS.stream(),
                        Cli.commands().stream().map(command -> command.syntax().name()))
                .map(name -> List.of(name.split(" ")))
                .filter(name -> name.size() > before.size()
                        && name.subList(0, before.size()).equals(before))
                .forEach(name -> found.add(name.get(before.size())));
        Cli.find(before).map(Command::syntax).ifPresent(command -> {
            for (Option option : command.options()) {
                if (begun.startsWith("-")) {
                    found.add("--" + option.name());
                } else if (option.spellings().contains(before.getLast())) {
                    found.addAll(Syntax.choices(option.value()));
                }
            }
            if (before.equals(command.words()) && !command.labels().isEmpty()) {
                String label = command.labels().getFirst();
                found.addAll(label.equals("KIND") ? Kind.names() : Syntax.choices(label));
            }
        });
        return found;
    }
}
