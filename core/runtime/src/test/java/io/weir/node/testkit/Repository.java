package io.weir.node.testkit;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;

/** The checkout. Tests run in the folder of their module, at any depth. */
public final class Repository {
    private static final Path ROOT = root();

    private Repository() {}

    public static Path path(String fromRoot) {
        return ROOT.resolve(fromRoot);
    }

    private static Path root() {
        Path folder = Path.of("").toAbsolutePath();
        while (!Files.isRegularFile(folder.resolve("weir"))) {
            folder = Objects.requireNonNull(folder.getParent(), "the tests do not run in a checkout");
        }
        return folder;
    }
}
