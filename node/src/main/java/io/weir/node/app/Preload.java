package io.weir.node.app;

import com.typesafe.config.ConfigFactory;
import io.weir.node.admin.AdminServer;
import io.weir.node.support.Daemons;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URL;
import java.util.Collections;
import java.util.jar.JarFile;

/** Initializes libraries on another core while the main thread starts the node. A failure recurs where the library is used. */
final class Preload {
    private Preload() {}

    /** In the order in which the main thread needs them. */
    static void startControlPlane() {
        start(() -> {
            ConfigFactory.defaultReference();
            openManifests();
            AdminServer.preload();
        });
    }

    /** Pekko reads them to compare its modules' versions. The first read of a signed jar checks its signature, which is slow. */
    private static void openManifests() {
        try {
            for (URL manifest : Collections.list(ClassLoader.getSystemResources(JarFile.MANIFEST_NAME))) {
                manifest.openStream().close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static void start(Runnable initialization) {
        Thread thread = Daemons.named("weir-preload").newThread(initialization);
        thread.setUncaughtExceptionHandler((_, _) -> {});
        thread.start();
    }
}
