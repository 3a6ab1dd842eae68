package io.weir.config.formation;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigUtil;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The folder {@code cluster} of a data directory, which {@code weir invite} and {@code weir join} write. Its {@code node.conf} is a layer
 * of settings below the operator's. That file is written last, so a node is invited exactly if it exists.
 */
public record InvitedSettings(Path dataDir) {
    /** The settings that an operator cannot override, because the certificate depends on them. */
    private static final List<String> FIXED = List.of(
            "weir.profile",
            "weir.node.name",
            "weir.cluster.tls.certificate",
            "weir.cluster.tls.key",
            "weir.cluster.tls.trust");

    public Path folder() {
        return dataDir.resolve("cluster");
    }

    public Path file() {
        return folder().resolve("node.conf");
    }

    /** The key and the certificate are in one file, so that they are replaced together. */
    public NodeSettings.ClusterTls tls() {
        Path own = folder().resolve("node.pem");
        return new NodeSettings.ClusterTls(own, own, folder().resolve("trust.pem"));
    }

    public boolean exists() {
        return Files.exists(file());
    }

    /** The settings in {@link #file}; none if it does not exist. Blocks. */
    public Map<String, String> read() {
        Map<String, String> settings = new TreeMap<>();
        ConfigFactory.parseFile(file().toFile())
                .entrySet()
                .forEach(setting -> settings.put(
                        setting.getKey(), String.valueOf(setting.getValue().unwrapped())));
        return settings;
    }

    /** Those of the valid {@code --set} options that belong in {@link #file}. */
    public static Map<String, String> kept(List<String> sets) {
        Map<String, String> kept = new TreeMap<>();
        sets.forEach(set -> kept.put(set.substring(0, set.indexOf('=')).strip(), set.substring(set.indexOf('=') + 1)));
        kept.remove("weir.node.data-dir");
        return kept;
    }

    /** The content of {@link #file} for these settings. */
    public static String text(Map<String, String> settings) {
        return new TreeMap<>(settings)
                .entrySet().stream()
                        .map(setting -> setting.getKey() + " = " + ConfigUtil.quoteString(setting.getValue()) + "\n")
                        .collect(Collectors.joining(
                                "",
                                "# Written by weir invite or weir join. The node's other settings take precedence.\n",
                                ""));
    }

    /** The only directory below {@code parent} that belongs to an invited node. */
    static Optional<Path> findIn(Path parent) {
        try (Stream<Path> folders = Files.list(parent)) {
            List<Path> found = folders.filter(folder -> new InvitedSettings(folder).exists())
                    .toList();
            return found.size() == 1 ? Optional.of(found.getFirst()) : Optional.empty();
        } catch (IOException noFolder) {
            return Optional.empty();
        }
    }

    /** Puts the layer below the operator's settings, and reports those that contradict it. */
    Config below(Config said, SettingLayers layers, List<String> problems) {
        NodeSettings.ClusterTls tls = tls();
        Config layer = layers.checked(layers.file(file()))
                .withFallback(ConfigFactory.parseMap(
                        Map.of(
                                "weir.profile", "static",
                                "weir.cluster.tls.certificate",
                                        tls.certificate().toString(),
                                "weir.cluster.tls.key", tls.key().toString(),
                                "weir.cluster.tls.trust", tls.trust().toString()),
                        file().toString()));
        for (String key : FIXED) {
            if (said.hasPath(key) && layer.hasPath(key) && !said.getAnyRef(key).equals(layer.getAnyRef(key))) {
                problems.add(said.getValue(key).origin().description() + ": " + key + ": is \"" + said.getAnyRef(key)
                        + "\", but the node has joined its cluster with \"" + layer.getAnyRef(key)
                        + "\" (expected no such setting; see " + file() + ")");
            }
        }
        return said.withFallback(layer);
    }
}
