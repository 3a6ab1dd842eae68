package io.weir.node.testkit;

import io.weir.config.parse.PolicyKind;
import java.io.IOException;
import java.nio.file.Files;
import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.LauncherSessionListener;

/**
 * Registers the built-in modules that are on the class path, in the order of the list in {@code node}. So a feature's tests have only that
 * feature and those that its POM names, and their filters run in the same order as in a node.
 */
public final class ModuleList implements LauncherSessionListener {
    private static final String LIST =
            "node/src/main/resources/META-INF/services/" + PolicyKind.Provider.class.getName();

    @Override
    public void launcherSessionOpened(LauncherSession session) {
        if (!PolicyKind.providers().isEmpty()) {
            return;
        }
        try {
            for (String line : Files.readAllLines(Repository.path(LIST))) {
                if (!line.isBlank()
                        && !line.startsWith("#")
                        && ClassLoader.getSystemResource(line.replace('.', '/') + ".class") != null) {
                    PolicyKind.register(Class.forName(line)
                            .asSubclass(PolicyKind.Provider.class)
                            .getConstructor()
                            .newInstance());
                }
            }
        } catch (IOException | ReflectiveOperationException e) {
            throw new IllegalStateException(LIST + " cannot be used", e);
        }
    }
}
