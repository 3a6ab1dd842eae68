package io.weir.node.app;

import io.weir.cli.Arguments;
import io.weir.cli.EnvironmentText;
import io.weir.cli.Option;
import io.weir.cli.Syntax;
import io.weir.config.model.GatewayConfig;
import io.weir.config.parse.ConfigChecker;
import io.weir.config.parse.ConfigReader;
import io.weir.node.upgrade.ChangedRoutes;
import io.weir.policy.api.ConfigFiles;
import io.weir.policy.api.PolicyModule;
import io.weir.protocol.text.StoredText;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;

/** {@code weir check FILE}. */
final class CheckCommand implements Callable<Integer> {
    static final Syntax SYNTAX = new Syntax(
            "check",
            "FILE...",
            """
            Validates a configuration file and prints all errors, one per line.
            FILE: the configuration file, YAML or JSON; one for each part; or their folder.""",
            new Option("--env", "Replace ${NAME} and ${NAME:-default} from the environment."),
            new Option(
                    "--against OLD...",
                    "Say who gains access, and which counts are lost, compared with this file. Repeat it for each part."),
            new Option("--no-new-access", "With --against: fail if anyone gains access to a route."),
            new Option("--update", "Name the routes that can behave otherwise than in the release before."),
            PluginsOption.OPTION);

    private final List<Path> parts;
    private final boolean env;
    private final List<Path> against;
    private final boolean noNewAccess;
    private final boolean update;
    private final PluginsOption plugins;

    CheckCommand(Arguments given) {
        parts = given.operands().stream().map(Path::of).toList();
        env = given.has("env");
        against = given.all("against").stream().map(Path::of).toList();
        noNewAccess = given.has("no-new-access");
        update = given.has("update");
        plugins = new PluginsOption(given);
    }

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
            (changed.isEmpty() && status == 0 ? List.of("the update changes no route") : changed)
                    .forEach(System.out::println);
        }
        return status != 0 || against.isEmpty()
                ? status
                : ChangeCheck.run(against, this::fill, valid.getFirst(), noNewAccess, System.out);
    }

    private String fill(String text, Path source) {
        return env ? new EnvironmentText(System.getenv()).fill(text, source.toString()) : text;
    }
}
