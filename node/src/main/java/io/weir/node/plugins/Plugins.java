package io.weir.node.plugins;

import io.weir.config.model.GatewayConfig;
import io.weir.config.parse.PolicyKind;
import io.weir.node.support.Metrics;
import io.weir.policy.api.PolicyModule;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The plugins of this process. They are loaded once, before any configuration is read. */
public final class Plugins {
    private static final List<Plugin> LOADED = new CopyOnWriteArrayList<>();

    private Plugins() {}

    /** @throws IOException naming the jar and what is wrong with it */
    public static void load(Path folder) throws IOException {
        if (!Files.isDirectory(folder)) {
            throw new IOException("weir.plugins.dir: " + folder + " is not a directory");
        }
        try (Stream<Path> files = Files.list(folder)) {
            for (Path jar : files.filter(file -> file.toString().endsWith(".jar"))
                    .sorted()
                    .toList()) {
                try {
                    LOADED.add(register(jar));
                } catch (IOException | RuntimeException | LinkageError | ServiceConfigurationError e) {
                    throw new IOException(
                            "the plugin " + jar + " cannot be used: "
                                    + (e instanceof LinkageError ? e : e.getMessage()),
                            e);
                }
            }
        }
    }

    private static Plugin register(Path jar) throws IOException {
        PluginLoader loader = new PluginLoader(jar);
        List<PolicyModule> modules = ServiceLoader.load(PolicyKind.Provider.class, loader).stream()
                .filter(provider -> provider.type().getClassLoader() == loader)
                .map(provider -> (PolicyModule) provider.get())
                .toList();
        if (modules.isEmpty()) {
            throw new IOException("it has no policy module (expected a jar with META-INF/services/"
                    + PolicyKind.Provider.class.getName() + ")");
        }
        Plugin plugin = new Plugin(loader.getName(), Files.readAllBytes(jar), modules);
        PolicyKind.register(plugin);
        return plugin;
    }

    static boolean isLoader(@Nullable String name) {
        return LOADED.stream().anyMatch(plugin -> plugin.name().equals(name));
    }

    /** One line for each plugin. */
    public static List<String> describe() {
        return LOADED.stream().map(Plugin::toString).toList();
    }

    /** What this node announces to the other members. */
    public static List<String> roles() {
        return LOADED.stream().map(Plugin::role).toList();
    }

    /** Why the cluster cannot use the configuration, if it uses a plugin. */
    public static Optional<String> mismatch(GatewayConfig document, Map<String, Set<String>> rolesByMember) {
        return LOADED.stream()
                .flatMap(plugin -> plugin.mismatch(document, rolesByMember).stream())
                .findFirst();
    }

    public static void registerMetrics(Metrics metrics) {
        if (!LOADED.isEmpty()) {
            counters(metrics, "weir.plugin.calls", "Calls of the plugin's filters", plugin -> plugin.calls.sum());
            counters(
                    metrics,
                    "weir.plugin.microseconds",
                    "Time spent in these calls",
                    plugin -> plugin.nanos.sum() / 1000);
            counters(
                    metrics,
                    "weir.plugin.failures",
                    "Calls that ended with an exception",
                    plugin -> plugin.failures.sum());
        }
    }

    private static void counters(Metrics metrics, String name, String help, ToLongFunction<Plugin> value) {
        metrics.counters(
                name,
                help,
                "plugin",
                () -> LOADED.stream().collect(Collectors.toMap(Plugin::name, value::applyAsLong)));
    }
}
