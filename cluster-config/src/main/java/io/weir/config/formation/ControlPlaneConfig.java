package io.weir.config.formation;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.Enumeration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.jar.JarFile;

/** The configuration that the control plane's actor system runs on. */
public final class ControlPlaneConfig {
    /** The actor system's name. It is part of every address, so it must be the same on all nodes. */
    public static final String SYSTEM_NAME = "weir";

    /** Distributed data with this key prefix is written to each node's disk before it is acknowledged. */
    public static final String DURABLE_PREFIX = "durable-";

    /** The libraries' default settings are parsed again for each other class loader, so all readers use this one. */
    public static final ClassLoader CLASSES = new Resources(ControlPlaneConfig.class.getClassLoader());

    /** An optional resource with the text of {@link #joinedDefaults}, which is then read in place of its sources. */
    public static final String JOINED_DEFAULTS = "joined-reference.conf";

    private static final String DEFAULTS = "reference.conf";

    private ControlPlaneConfig() {}

    /** Parses the libraries' default settings on another thread. {@link #pekkoConfig} finds them cached, or waits for them. */
    public static void preload() {
        Thread thread = new Thread(() -> ConfigFactory.defaultReference(CLASSES), "weir-preload");
        thread.setDaemon(true);
        thread.start();
    }

    /**
     * The complete, resolved configuration. The operator's {@code pekko} section overrides Weir's defaults, but not
     * addresses and directories from the node settings.
     */
    public static Config pekkoConfig(NodeSettings settings) {
        Map<String, Object> own = new LinkedHashMap<>();
        own.put(
                "pekko.remote.artery.canonical.hostname",
                settings.cluster().address().host());
        own.put(
                "pekko.remote.artery.canonical.port",
                settings.cluster().address().port());
        // Pekko appends the port to a directory ending in "ddata", so a port change would lose the data.
        own.put(
                "pekko.cluster.distributed-data.durable.lmdb.dir",
                settings.dataDir().resolve("durable").toAbsolutePath().toString());
        Config weir = ConfigFactory.parseMap(own, "weir settings")
                .withFallback(settings.pekko())
                .withFallback(
                        settings.role() == NodeSettings.Role.EDGE
                                ? SettingLayers.resource("edge.conf")
                                : ConfigFactory.empty())
                .withFallback(SettingLayers.resource("pekko.conf"));
        return ConfigFactory.load(CLASSES, weir);
    }

    /** The default settings of all libraries as one text, without the comments that make up most of them. */
    public static String joinedDefaults() throws IOException {
        List<URL> files =
                Collections.list(ControlPlaneConfig.class.getClassLoader().getResources(DEFAULTS));
        // The first file on the class path takes precedence, but the last value within a file.
        Collections.reverse(files);
        StringBuilder joined = new StringBuilder();
        for (URL file : files) {
            try (InputStream in = file.openStream()) {
                new String(in.readAllBytes(), StandardCharsets.UTF_8)
                        .lines()
                        .map(String::strip)
                        .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                        .forEach(line -> joined.append(line).append('\n'));
            }
        }
        return joined.toString();
    }

    /** Shortens the start by what it hides from the libraries. */
    private static final class Resources extends ClassLoader {
        Resources(ClassLoader parent) {
            super(parent);
        }

        @Override
        public Enumeration<URL> getResources(String name) throws IOException {
            // Pekko reads the manifest of each jar to compare versions, which verifies the signed jars.
            if (name.equals(JarFile.MANIFEST_NAME)) {
                return Collections.emptyEnumeration();
            }
            URL joined = name.equals(DEFAULTS) ? getResource(JOINED_DEFAULTS) : null;
            return joined == null ? super.getResources(name) : Collections.enumeration(List.of(joined));
        }
    }
}
