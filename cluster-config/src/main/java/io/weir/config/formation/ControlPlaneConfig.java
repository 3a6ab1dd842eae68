package io.weir.config.formation;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.net.URL;
import java.util.Collections;
import java.util.Enumeration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.jar.JarFile;

/** The configuration that the control plane's actor system runs on. */
public final class ControlPlaneConfig {
    /** The actor system's name. It is part of every address, so it must be the same on all nodes. */
    public static final String SYSTEM_NAME = "weir";

    /** Distributed data with this key prefix is written to each node's disk before it is acknowledged. */
    public static final String DURABLE_PREFIX = "durable-";

    /** For an actor system that runs on {@link #pekkoConfig}. */
    public static final ClassLoader CLASSES = new Resources(ControlPlaneConfig.class.getClassLoader());

    private ControlPlaneConfig() {}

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
        LibraryDefaults defaults =
                settings.role() == NodeSettings.Role.EDGE ? LibraryDefaults.PEKKO_EDGE : LibraryDefaults.PEKKO_CORE;
        return ConfigFactory.defaultOverrides()
                .withOnlyPath("pekko")
                .withFallback(ConfigFactory.parseMap(own, "weir settings"))
                .withFallback(defaults.with(settings.pekko()));
    }

    /** Shortens the start by what it hides from the libraries. */
    private static final class Resources extends ClassLoader {
        Resources(ClassLoader parent) {
            super(parent);
        }

        @Override
        public Enumeration<URL> getResources(String name) throws IOException {
            // Pekko reads the manifest of each jar to compare versions, and the defaults to check that the settings
            // include them.
            boolean hidden = name.equals(JarFile.MANIFEST_NAME) || name.equals("reference.conf");
            return hidden ? Collections.emptyEnumeration() : super.getResources(name);
        }
    }
}
