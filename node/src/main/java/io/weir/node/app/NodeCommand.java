package io.weir.node.app;

import io.weir.cli.Arguments;
import io.weir.cli.Option;
import io.weir.cli.Syntax;
import io.weir.config.formation.InvitedSettings;
import io.weir.config.formation.NodeSettings;
import io.weir.config.formation.NodeSettingsReader;
import io.weir.config.formation.NodeSettingsReader.SettingSources;
import io.weir.config.formation.NodeSettingsReader.SettingsException;
import io.weir.config.parse.NamedFiles;
import io.weir.node.configuration.StartFile;
import io.weir.node.invitations.Enrolment;
import io.weir.node.invitations.InvitationsModule;
import io.weir.node.invitations.JoinException;
import io.weir.node.plugins.Plugins;
import io.weir.node.support.EssentialThreads;
import io.weir.node.support.Failures;
import io.weir.node.support.NodeEnvironment;
import io.weir.node.telemetry.Logging;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** {@code weir node}. */
final class NodeCommand implements Callable<Integer> {
    static final Syntax SYNTAX = new Syntax(
            "node",
            "[FILE]",
            """
            Runs one node of the gateway.
            FILE: the configuration, such as weir.yaml, or a folder of parts. A change is applied by weir reload, and at the next start.""",
            new Option("--watch", "Applies the configuration whenever it has changed."),
            new Option("--config FILE", "Node settings (HOCON). Environment variables and --set take precedence."),
            new Option("--set KEY=VALUE...", "One setting, e.g. weir.node.name=gateway-1."),
            new Option("--log-format text|json", "Default: text."),
            new Option(
                    "--form-cluster",
                    "Forms a cluster without the other seeds: for the last node that is left. No other node may run."));

    private static final int FAILED = 1;
    private static final int CALLED_WRONGLY = 2;
    private static final int ENDED_BY_FORCE = 130;

    /** The first line of a configuration that counts. No file of settings has it. */
    private static final Pattern CONFIGURATION = Pattern.compile("(?m)^(?:weir|\\{?\\s*\"weir\")\\s*:\\s*1\\b");

    private final @Nullable Path file;
    private final boolean watch;
    private final @Nullable Path config;
    private final List<String> sets;
    private final Logging.Format log;
    private final boolean formCluster;
    private final NodeEnvironment environment;

    NodeCommand(Arguments given, NodeEnvironment environment) {
        file = given.operands().isEmpty() ? null : Path.of(given.operand(0));
        watch = given.has("watch");
        config = given.path("config").orElse(null);
        sets = given.all("set");
        log = given.option("log-format").equals(Optional.of("json")) ? Logging.Format.JSON : Logging.Format.TEXT;
        formCluster = given.has("form-cluster");
        this.environment = new NodeEnvironment(
                environment.clock(),
                environment.variables(),
                status -> {
                    try {
                        Logging.flush();
                    } finally {
                        environment.halt().accept(status);
                    }
                },
                environment.peerRoutes());
    }

    /** Returns when the node has stopped or failed to start. */
    @Override
    public Integer call() {
        Logging.use(log);
        EssentialThreads.endProcessOnFailure(environment.halt());
        Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> LoggerFactory.getLogger(NodeCommand.class)
                .error("a task of the thread {} failed", thread.getName(), failure));
        return run(NodeCommand::printAfterLog, NodeCommand::handleSignals);
    }

    private static void printAfterLog(String error) {
        Logging.flush();
        System.err.println(error);
    }

    private static void handleSignals(NodeProcess node) {
        onTermination(node::stop);
        handleSignal("USR1", node::reopenLogs);
        if (!hasTerminal()) { // at a terminal, HUP means that it was closed
            handleSignal("HUP", node::reopenLogs);
        }
    }

    /**
     * Runs the node, and leaves the process as it is.
     *
     * @param errors gets the reasons why it cannot start
     * @param beforeStart gets the node if its settings are valid
     */
    int run(Consumer<String> errors, Consumer<NodeProcess> beforeStart) {
        try {
            NodeSettings settings = settings();
            Optional<String> renamed =
                    isNamedAfterHost(settings) ? DataDirectory.warnIfRenamed(settings.dataDir()) : Optional.empty();
            if (Enrolment.concerns(settings)) {
                DataDirectory held = DataDirectory.open(settings.dataDir());
                try (held) {
                    enrolment(settings).beforeStart();
                } catch (JoinException e) {
                    errors.accept("weir: the node cannot start: " + e.getMessage() + ".");
                    // A supervisor should try again only if that can help.
                    return settings.cluster().joinTokenFile().isPresent() ? FAILED : CALLED_WRONGLY;
                }
                settings = settings();
            }
            if (formCluster && settings.role() == NodeSettings.Role.EDGE) {
                errors.accept(
                        "weir: --form-cluster: an edge node cannot form a cluster (expected weir.node.role = auto or core)");
                return CALLED_WRONGLY;
            }
            if (settings.pluginsDir().isPresent()) {
                Plugins.load(settings.pluginsDir().get());
                Plugins.describe()
                        .forEach(plugin ->
                                LoggerFactory.getLogger(NodeCommand.class).info("plugin {}", plugin));
            }
            Optional<StartFile.Initial> document = StartFile.initial(settings);
            NodeProcess node = new NodeProcess(settings, document, formCluster, environment);
            renamed.ifPresent(
                    warning -> LoggerFactory.getLogger(NodeCommand.class).warn("this node reports that {}", warning));
            node.startWarning = renamed;
            node.settingsFile = Optional.ofNullable(config);
            node.options = new InvitationsModule.Options(InvitedSettings.kept(sets));
            if (settings.cluster().invited()) {
                node.askWhileOutside(enrolment(settings)::revocation);
            }
            beforeStart.accept(node);
            return node.run();
        } catch (SettingsException e) {
            e.problems().forEach(errors);
            return CALLED_WRONGLY;
        } catch (StartFile.InvalidConfigException e) {
            e.lines.forEach(errors);
            if (file != null && file.toString().matches(".*\\.(?:conf|cfg)")) {
                errors.accept(
                        "weir: settings of the node go after --config. For a file of nginx or HAProxy, see weir import --help");
            }
            return CALLED_WRONGLY;
        } catch (IOException | RuntimeException e) {
            errors.accept("weir: the node cannot start: " + reason(e));
            return FAILED;
        }
    }

    private boolean isNamedAfterHost(NodeSettings settings) {
        return settings.isSingle()
                && settings.portOffset() == 0
                && settings.dataDir().equals(Path.of("weir-data", settings.name()))
                && Files.notExists(settings.dataDir())
                && !NodeSettingsReader.isSet(
                        SettingSources.of(Optional.ofNullable(config), sets, environment.variables()),
                        "weir.node.name");
    }

    private Enrolment enrolment(NodeSettings settings) {
        return new Enrolment(
                settings,
                Main.BuildVersion.text(),
                environment.clock(),
                LoggerFactory.getLogger(NodeCommand.class)::info);
    }

    /** Other gateways take their configuration with {@code --config}, so that works too. */
    private NodeSettings settings() throws SettingsException {
        Optional<Path> named = Optional.ofNullable(config);
        Optional<Path> document = Optional.ofNullable(file).or(() -> named.filter(NodeCommand::isConfiguration));
        Optional<Path> settingsFile = file == null && document.isPresent() ? Optional.empty() : named;
        List<String> all = new ArrayList<>(sets);
        document.ifPresent(path -> all.add("weir.node.document=" + path));
        if (watch) {
            all.add("weir.node.document-mode=always");
        }
        NodeSettings settings = NodeSettingsReader.read(SettingSources.of(settingsFile, all, environment.variables()));
        if (document.isEmpty() || settings.documentMode() != NodeSettings.DocumentMode.START) {
            return settings;
        }
        all.add(0, "weir.node.document-mode=restart");
        return NodeSettingsReader.read(SettingSources.of(settingsFile, all, environment.variables()));
    }

    private static boolean isConfiguration(Path path) {
        try {
            return CONFIGURATION.matcher(NamedFiles.read(path)).find();
        } catch (IOException _) {
            return false; // reading the settings reports it
        }
    }

    @SuppressWarnings("SystemConsoleNull") // null without a terminal
    private static boolean hasTerminal() {
        return System.console() != null;
    }

    /** Describes the cause, without the wrapper exceptions that futures add. */
    private static String reason(Throwable failure) {
        Throwable cause = Failures.unwrap(failure);
        return cause.getMessage() == null ? cause.toString() : cause.getMessage();
    }

    /**
     * Handles SIGTERM and SIGINT: the first signal shuts down gracefully, the second immediately.
     *
     * @param orderly run once, on a thread of its own, on the first signal; it ends the process
     */
    private static void onTermination(Runnable orderly) {
        AtomicBoolean ending = new AtomicBoolean();
        for (String name : new String[] {"TERM", "INT"}) {
            handleSignal(name, () -> {
                if (ending.compareAndSet(false, true)) {
                    new Thread(orderly, "weir-shutdown").start();
                } else {
                    Runtime.getRuntime().halt(ENDED_BY_FORCE);
                }
            });
        }
    }

    /**
     * The only way to tell a second signal from the first is {@code sun.misc.Signal}, which jdk.unsupported keeps for
     * such use; by reflection, because the compiler's warning about it cannot be suppressed.
     */
    private static void handleSignal(String name, Runnable action) {
        try {
            Class<?> signal = Class.forName("sun.misc.Signal");
            Class<?> handler = Class.forName("sun.misc.SignalHandler");
            Object proxy =
                    Proxy.newProxyInstance(handler.getClassLoader(), new Class<?>[] {handler}, (_, method, _) -> {
                        if (method.getDeclaringClass() == handler) {
                            action.run();
                        }
                        return null;
                    });
            signal.getMethod("handle", signal, handler)
                    .invoke(null, signal.getConstructor(String.class).newInstance(name), proxy);
        } catch (ReflectiveOperationException _) {
            Runtime.getRuntime().addShutdownHook(new Thread(action, "weir-shutdown-hook"));
        }
    }
}
