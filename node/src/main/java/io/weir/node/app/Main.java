package io.weir.node.app;

import io.weir.cli.Arguments;
import io.weir.cli.CliException;
import io.weir.cli.Syntax;
import io.weir.node.app.demo.DemoBackend.DemoBackendCommand;
import io.weir.node.app.demo.DemoCommand;
import io.weir.node.support.NetworkBudget;
import io.weir.node.support.NodeEnvironment;
import java.security.Security;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Function;

/** The command line. Each subcommand is a class of its own. */
public final class Main {
    private Main() {}

    /**
     * Shortens negative DNS caching, since the name of a starting pod may resolve a second later. The system property
     * has no effect because {@code java.security} sets the security property.
     */
    static void lookUpNamesAgain() {
        Security.setProperty("networkaddress.cache.negative.ttl", "1");
    }

    /**
     * On two cores the common pool would have one thread, so any slow task would delay the reply to every ask of an actor. Call before
     * the pool is used.
     */
    private static void usePoolForFutures() {
        if (Runtime.getRuntime().availableProcessors() <= 2) {
            System.getProperties().putIfAbsent("java.util.concurrent.ForkJoinPool.common.parallelism", "2");
        }
    }

    /** Exits with the command's status: 0 success, 1 failure, 2 usage error. */
    public static void main(String[] args) {
        run(args, NodeEnvironment.ofProcess());
    }

    /** @param environment that of {@code weir node} */
    static void run(String[] args, NodeEnvironment environment) {
        usePoolForFutures();
        lookUpNamesAgain();
        NetworkBudget.takeOver();
        if (args.length > 0 && args[0].equals("node")) {
            Preload.startControlPlane();
        }
        System.exit(execute(List.of(args), environment));
    }

    /** Loads only the class of the command that runs. */
    static int execute(List<String> words, NodeEnvironment environment) {
        return switch (words.isEmpty() ? "" : words.getFirst()) {
            case "node" -> execute(NodeCommand.SYNTAX, words, given -> new NodeCommand(given, environment));
            case "proxy" -> execute(ProxyCommand.SYNTAX, words, given -> new ProxyCommand(given, environment));
            case "join" -> execute(JoinCommand.SYNTAX, words, given -> new JoinCommand(given, environment));
            case "prepare" -> execute(PrepareCommand.SYNTAX, words, _ -> new PrepareCommand());
            case "check" -> execute(CheckCommand.SYNTAX, words, CheckCommand::new);
            case "schema" -> execute(SchemaCommand.SYNTAX, words, SchemaCommand::new);
            case "help" -> execute(HelpCommand.SYNTAX, words, HelpCommand::new);
            case "cert" -> execute(CertLocalCommand.SYNTAX, words, CertLocalCommand::new);
            case "hash" -> execute(HashCommand.SYNTAX, words, HashCommand::new);
            case "import" -> execute(ImportCommand.SYNTAX, words, ImportCommand::new);
            case "audit" -> execute(AuditCommand.SYNTAX, words, AuditCommand::new);
            case "doctor" -> execute(VerifyCommand.SYNTAX, words, VerifyCommand::new);
            case "recover" -> execute(RecoverCommand.SYNTAX, words, RecoverCommand::new);
            case "demo" -> execute(DemoCommand.SYNTAX, words, DemoCommand::new);
            case "demo-backend" -> execute(DemoBackendCommand.SYNTAX, words, DemoBackendCommand::new);
            default -> unknown();
        };
    }

    private static int execute(Syntax syntax, List<String> words, Function<Arguments, Callable<Integer>> command) {
        if (Collections.indexOfSubList(words, syntax.words()) != 0) {
            return unknown();
        }
        if (Syntax.asksForHelp(words)) {
            syntax.helpLines().forEach(System.out::println);
            return 0;
        }
        try {
            return command.apply(syntax.parse(words.subList(syntax.words().size(), words.size())))
                    .call();
        } catch (CliException e) {
            e.lines().forEach(System.err::println);
            return 2;
        } catch (Exception e) {
            System.err.print("weir: unexpected failure: ");
            e.printStackTrace(System.err);
            // For an import, 1 means that there is a result.
            return syntax.name().equals("import") ? 2 : 1;
        }
    }

    private static int unknown() {
        System.err.println("weir: expected a command of weir --help");
        return 2;
    }

    /** The version of this build, from the jar's manifest; {@code development} when run from class files. */
    static final class BuildVersion {
        static String text() {
            String version = Main.BuildVersion.class.getPackage().getImplementationVersion();
            return version == null ? "development" : version;
        }
    }
}
