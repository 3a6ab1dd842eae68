package io.weir.node.app;

import io.weir.config.formation.Formation;
import io.weir.config.formation.Isolated;
import io.weir.config.formation.NodeSettings;
import io.weir.config.formation.SettingsException;
import io.weir.config.formation.Sources;
import io.weir.config.parse.Check;
import io.weir.config.parse.Configuration;
import io.weir.config.parse.DocumentReader;
import io.weir.config.parse.NamedFiles;
import io.weir.config.parse.ParseResult;
import io.weir.node.telemetry.Logging;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code weir node}. */
@Command(name = "node", description = "Runs one node of the gateway.", mixinStandardHelpOptions = true)
final class NodeCommand implements Callable<Integer> {
    private static final int FAILED = 1;
    private static final int CALLED_WRONGLY = 2;

    @Option(
            names = "--config",
            paramLabel = "FILE",
            description = "Node settings (HOCON). Environment variables and --set take precedence.")
    private @Nullable Path config;

    @Option(names = "--set", paramLabel = "KEY=VALUE", description = "One setting, e.g. weir.node.name=gateway-1.")
    private List<String> sets = new ArrayList<>();

    @Option(
            names = {"--log-format", "--log"},
            paramLabel = "FORMAT",
            description = "text (default) or json.")
    private Logging.Form log = Logging.Form.TEXT;

    @Option(
            names = "--form-cluster",
            description =
                    "Forms a cluster without the other seeds: for the last node that is left. No other node may run.")
    private boolean formCluster;

    /** Returns when the node has stopped or failed to start. */
    @Override
    public Integer call() {
        Logging.use(log);
        try {
            NodeSettings settings = Formation.read(Sources.ofProcess(Optional.ofNullable(config), sets));
            Optional<Configuration> document = settings.document().map(NodeCommand::document);
            Rejoining node = new Rejoining(
                    new WeirNode(formCluster ? settings.alone() : settings, document),
                    settings.isolated() != Isolated.STOP);
            Signals.onTermination(node::stop);
            return node.run(() -> new WeirNode(settings, document));
        } catch (SettingsException e) {
            e.problems().forEach(System.err::println);
            return CALLED_WRONGLY;
        } catch (UnusableDocument e) {
            e.lines.forEach(System.err::println);
            return CALLED_WRONGLY;
        } catch (IOException | RuntimeException e) {
            System.err.println("weir: the node cannot start: " + reason(e));
            return FAILED;
        }
    }

    private static Configuration document(Path file) {
        try {
            String text = NamedFiles.text("weir.node.document", file);
            ParseResult result = DocumentReader.read(text, file.toString());
            return result.document()
                    .map(document -> new Configuration(text, document))
                    .orElseThrow(() -> new UnusableDocument(Check.lines(result, file.toString())));
        } catch (IOException e) {
            throw new UnusableDocument(List.of(String.valueOf(e.getMessage())));
        }
    }

    /** Describes the cause, without the wrapper exceptions that futures add. */
    private static String reason(Throwable failure) {
        Throwable cause = failure;
        while (cause instanceof CompletionException && cause.getCause() != null) {
            cause = cause.getCause();
        }
        return cause.getMessage() == null ? cause.toString() : cause.getMessage();
    }

    /** The configuration file named in the settings is missing or invalid. */
    private static final class UnusableDocument extends RuntimeException {
        private static final long serialVersionUID = 1L;
        private final transient List<String> lines;

        UnusableDocument(List<String> lines) {
            super(String.join("\n", lines));
            this.lines = List.copyOf(lines);
        }
    }
}
