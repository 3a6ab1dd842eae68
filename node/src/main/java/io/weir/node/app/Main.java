package io.weir.node.app;

import io.weir.protocol.text.StoredText;
import io.weir.cli.EnvironmentText;
import io.weir.config.formation.Setting;
import io.weir.config.formation.SettingHelp;
import io.weir.config.model.GatewayConfig;
import io.weir.config.parse.ConfigChecker;
import io.weir.config.parse.ConfigReader;
import io.weir.config.parse.ConfigurationSchema;
import io.weir.config.parse.Field;
import io.weir.config.parse.FieldHelp;
import io.weir.node.app.demo.DemoBackend.DemoBackendCommand;
import io.weir.node.app.demo.DemoCommand;
import io.weir.node.audit.AuditCheck;
import io.weir.node.certificates.local.CertCommand;
import io.weir.node.plugins.Plugins;
import io.weir.node.support.NetworkBudget;
import io.weir.node.support.NodeEnvironment;
import io.weir.node.upgrade.ChangedRoutes;
import io.weir.policy.api.ConfigFiles;
import io.weir.policy.api.PolicyModule;
import java.io.IOException;
import java.nio.file.Path;
import java.security.Security;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.IVersionProvider;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The command line. Each subcommand is a class of its own. */
@Command(
        name = "weir",
        description = "A clustered API gateway and load balancer.",
        mixinStandardHelpOptions = true,
        versionProvider = Main.BuildVersion.class,
        subcommands = {
            NodeCommand.class,
            ProxyCommand.class,
            JoinCommand.class,
            PrepareCommand.class,
            Main.CheckCommand.class,
            Main.SchemaCommand.class,
            Main.HelpCommand.class,
            CertCommand.class,
            HashCommand.class,
            ImportCommand.class,
            Main.AuditCommand.class,
            VerifyCommand.class,
            RecoverCommand.class,
            DemoCommand.class,
            DemoBackendCommand.class
        })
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
        // No option has a type of JDBC, whose converters would load its classes.
        System.setProperty("picocli.converters.excludes", "java.sql.*");
        if (args.length > 0 && args[0].equals("node")) {
            Preload.startControlPlane();
            // Otherwise picocli would first inspect all other commands.
            System.exit(new CommandLine(new NodeCommand(environment))
                    .setCommandName("weir node")
                    .execute(Arrays.copyOfRange(args, 1, args.length)));
        }
        System.exit(new CommandLine(new Main()).execute(args));
    }

    /** {@code weir audit FILE...}. */
    @Command(
            name = "audit",
            description = "Verifies the integrity of a node's audit log. List rotated files first: audit.jsonl.2 "
                    + "audit.jsonl.1 audit.jsonl",
            mixinStandardHelpOptions = true)
    static final class AuditCommand implements Callable<Integer> {
        private static final int BROKEN = 1;

        @Parameters(paramLabel = "FILE", arity = "1..*", description = "DATA-DIR/audit/audit.jsonl")
        private List<Path> files = new ArrayList<>();

        @Override
        public Integer call() {
            try {
                return AuditCheck.run(files, System.out) ? 0 : BROKEN;
            } catch (IOException e) {
                System.err.println(e.getMessage());
                return BROKEN;
            }
        }
    }

    /** {@code weir check FILE}. */
    @Command(
            name = "check",
            description = "Validates a configuration file and prints all errors, one per line.",
            mixinStandardHelpOptions = true)
    static final class CheckCommand implements Callable<Integer> {
        @Parameters(
                paramLabel = "FILE",
                arity = "1..*",
                description = "The configuration file, YAML or JSON; one for each part; or their folder.")
        private List<Path> parts = new ArrayList<>();

        @Option(names = "--env", description = "Replace $${NAME} and $${NAME:-default} from the environment.")
        private boolean env;

        @Option(
                names = "--against",
                paramLabel = "OLD",
                description =
                        "Say who gains access, and which counts are lost, compared with this file. Repeat it for each part.")
        private List<Path> against = new ArrayList<>();

        @Option(names = "--no-new-access", description = "With --against: fail if anyone gains access to a route.")
        private boolean noNewAccess;

        @Option(
                names = "--update",
                description = "Name the routes that can behave otherwise than in the release before.")
        private boolean update;

        @Mixin
        private PluginsOption plugins = new PluginsOption();

        private static ConfigChecker.Findings contracts(GatewayConfig document, Path file) {
            Path folder = file.toAbsolutePath().getParent();
            return checkFiles(folder == null ? Path.of("") : folder, document);
        }

        /** Checks the files that policies name, such as OpenAPI descriptions. */
        static ConfigChecker.Findings checkFiles(Path folder, GatewayConfig document) {
            ConfigFiles files = new ConfigFiles(folder);
            List<String> mistakes = new ArrayList<>();
            List<String> warnings = new ArrayList<>();
            for (PolicyModule module : PolicyModule.all()) {
                ConfigChecker.Findings found = StoredText.rejectingNew(() -> module.checkFiles(document, files));
                mistakes.addAll(found.mistakes());
                warnings.addAll(found.warnings());
            }
            return new ConfigChecker.Findings(mistakes, warnings);
        }

        @Override
        public Integer call() {
            if (noNewAccess && against.isEmpty()) {
                System.err.println("--no-new-access needs --against with the earlier configuration");
                return 2;
            }
            if (!plugins.load()) {
                return 2;
            }
            List<GatewayConfig> valid = new ArrayList<>();
            int status = ConfigChecker.run(
                    parts,
                    this::fill,
                    System.out,
                    update ? ConfigReader::readBeforeUpdate : ConfigReader::read,
                    (document, main) -> {
                        valid.add(document);
                        return contracts(document, main);
                    });
            if (update && !valid.isEmpty()) {
                List<String> changed = ChangedRoutes.of(valid.getFirst());
                (changed.isEmpty() ? List.of("the update changes no route") : changed).forEach(System.out::println);
            }
            return status != 0 || against.isEmpty()
                    ? status
                    : ChangeCheck.run(against, this::fill, valid.getFirst(), noNewAccess, System.out);
        }

        private String fill(String text, Path source) {
            return env ? new EnvironmentText(System.getenv()).fill(text, source.toString()) : text;
        }
    }

    /** {@code weir schema}. */
    @Command(
            name = "schema",
            description = "Prints the JSON Schema of the configuration, for editors.",
            mixinStandardHelpOptions = true)
    static final class SchemaCommand implements Callable<Integer> {
        @Mixin
        private PluginsOption plugins = new PluginsOption();

        @Override
        public Integer call() {
            if (!plugins.load()) {
                return 2;
            }
            System.out.print(ConfigurationSchema.text());
            return 0;
        }
    }

    /** {@code weir help FIELD}. */
    @Command(
            name = "help",
            description =
                    "Explains a field of the configuration or a node setting: its type, its default, its meaning and the fields below it.",
            mixinStandardHelpOptions = true)
    static final class HelpCommand implements Callable<Integer> {
        @Parameters(
                paramLabel = "FIELD",
                description =
                        "A path such as routes, upstreams.retry.attempts or rate-limit.burst; or a setting such as weir.admin.")
        private String path = "";

        @Option(names = "--markdown", description = "Print all fields below it as a table.")
        private boolean markdown;

        @Mixin
        private PluginsOption plugins = new PluginsOption();

        @Override
        public Integer call() {
            if (!plugins.load()) {
                return 2;
            }
            try {
                System.out.print(SettingHelp.isSetting(path) ? ofSettings() : ofField());
                return 0;
            } catch (IllegalArgumentException e) {
                System.err.println("weir: " + e.getMessage());
                return 2;
            }
        }

        private String ofField() {
            Field field = FieldHelp.find(Field.root(), path);
            return markdown ? FieldHelp.markdown(field) : FieldHelp.text(field);
        }

        private String ofSettings() {
            List<Setting<?>> settings = SettingHelp.find(path);
            return markdown ? SettingHelp.markdown(settings, UnaryOperator.identity()) : SettingHelp.text(settings);
        }
    }

    /** For commands that read policies without a node. */
    static final class PluginsOption {
        @Option(
                names = "--plugins",
                paramLabel = "DIR",
                defaultValue = "${env:WEIR_PLUGINS_DIR}",
                description = "The folder with the jars of plugins. Default: WEIR_PLUGINS_DIR.")
        private @Nullable Path folder;

        /** False after it has printed an error. */
        boolean load() {
            try {
                if (folder != null) {
                    Plugins.load(folder);
                }
                return true;
            } catch (IOException e) {
                System.err.println("weir: " + e.getMessage());
                return false;
            }
        }
    }

    /** The version of this build, from the jar's manifest; {@code development} when run from class files. */
    static final class BuildVersion implements IVersionProvider {
        static String text() {
            String version = Main.BuildVersion.class.getPackage().getImplementationVersion();
            return version == null ? "development" : version;
        }

        @Override
        public String[] getVersion() {
            return new String[] {"weir " + text()};
        }
    }
}
