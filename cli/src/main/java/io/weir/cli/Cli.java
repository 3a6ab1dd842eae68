package io.weir.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/** Finds and runs a command. Exit status: 0 done, same or healthy; 1 different, unhealthy or incomplete; 2 error. */
public final class Cli {
    private static final int ERROR = 2;
    static final char UNDECODABLE = 0xFFFD;

    private Cli() {}

    public static void main(String[] arguments) {
        // Set by the launcher: Java cannot test one stream alone.
        String terminals = System.getProperty("weir.terminal", "");
        System.exit(run(
                new Terminal(
                        System.in,
                        new PrintStream(
                                new BufferedOutputStream(new FileOutputStream(FileDescriptor.out)), false, UTF_8),
                        new PrintStream(new FileOutputStream(FileDescriptor.err), true, UTF_8),
                        System.getenv(),
                        Path.of(""),
                        terminals.contains("0"),
                        terminals.contains("1")),
                arguments));
    }

    static List<Command> commands() {
        List<Command> all = new ArrayList<>(HealthCommands.all());
        all.addAll(ResourceCommands.all());
        all.addAll(ConfigCommands.all());
        all.addAll(ExplainCommands.all());
        all.add(AccessCommand.COMMAND);
        all.addAll(TrafficCommands.all());
        all.addAll(RuntimeCommands.all());
        all.addAll(SessionCommands.all());
        all.addAll(BanCommands.all());
        all.add(WafCommand.COMMAND);
        all.addAll(BudgetCommands.all());
        all.add(BillCommand.COMMAND);
        all.addAll(RolloutCommands.all());
        all.addAll(CredentialCommands.all());
        all.add(SecretCommand.COMMAND);
        all.addAll(InviteCommands.all());
        all.addAll(KeyCommands.all());
        all.addAll(ConsumerCommands.all());
        all.addAll(BackupCommands.all());
        all.addAll(EventCommands.all());
        all.addAll(Completion.all());
        return all;
    }

    /** Returns the exit status. */
    public static int run(Terminal terminal, String... arguments) {
        try {
            int status = dispatch(terminal, commandFirst(List.of(arguments)));
            return terminal.flush() ? status : ERROR;
        } catch (CliException e) {
            e.lines().forEach(terminal::note);
        } catch (RuntimeException e) {
            // Uncaught, it would end with status 1, which means "different".
            terminal.note("weir: unexpected failure: " + e);
        }
        return ERROR;
    }

    /** Allows {@code weir --context prod status}. */
    private static List<String> commandFirst(List<String> words) {
        int start = 0;
        while (start < words.size() && words.get(start).startsWith("--")) {
            start += words.get(start).contains("=") ? 1 : 2;
        }
        if (start == 0 || start >= words.size()) {
            return words;
        }
        List<String> ordered = new ArrayList<>(words.subList(start, words.size()));
        ordered.addAll(
                find(ordered).map(command -> command.syntax().words().size()).orElse(1), words.subList(0, start));
        return ordered;
    }

    /** The command with the longest name that the words start with. */
    static Optional<Command> find(List<String> words) {
        Command found = null;
        for (Command command : commands()) {
            if (Collections.indexOfSubList(words, command.syntax().words()) == 0
                    && (found == null || command.syntax().words().size() > 1)) {
                found = command;
            }
        }
        return Optional.ofNullable(found);
    }

    private static int dispatch(Terminal terminal, List<String> words) {
        if (String.join("", words).indexOf(UNDECODABLE) >= 0) {
            throw new CliException("an argument is not valid in this locale; set LC_ALL=C.UTF-8");
        }
        boolean help = Syntax.asksForHelp(words);
        Optional<Command> found = find(words);
        if (found.isPresent() && !help) {
            Command command = found.get();
            Syntax syntax = command.syntax();
            Arguments given = syntax.parse(words.subList(syntax.words().size(), words.size()));
            return command.action().applyAsInt(new Invocation(given, terminal));
        }
        String name = found.map(command -> command.syntax().name()).orElse(words.isEmpty() ? "" : words.getFirst());
        List<String> below = commands().stream()
                .map(Command::syntax)
                .filter(command -> command.name().startsWith(name + " "))
                .map(command -> String.format(
                        "%-36s %s", command.synopsis(), command.help().split("\n")[0]))
                .toList();
        if (found.isEmpty() && below.isEmpty()) {
            throw new CliException("expected a command of weir --help");
        }
        if (!help) {
            throw new CliException(0, "expected one of these commands:", below);
        }
        found.ifPresent(command -> command.syntax().helpLines().forEach(terminal::print));
        if (found.isPresent() && !below.isEmpty()) {
            terminal.print("");
        }
        below.forEach(terminal::print);
        if (name.equals("cert")) {
            terminal.print(String.format("%-36s %s", "weir cert local", "Creates a local authority and certificates."));
        }
        return 0;
    }
}
