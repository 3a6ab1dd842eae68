package io.weir.node.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;

/** The checkout. Tests run in the folder of their module, at any depth. */
public final class Repository {
    private static final Path ROOT = root();
    private static final boolean UPDATES_DOCS = System.getenv("WEIR_UPDATE_DOCS") != null;

    private Repository() {}

    public static Path path(String fromRoot) {
        return ROOT.resolve(fromRoot);
    }

    /** Fails if a committed file differs from what its source gives. Under {@code ./weir docs --update}, it writes the file. */
    public static void assertGenerated(Path file, String text) {
        if (UPDATES_DOCS) {
            try {
                Files.writeString(file, text);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        assertThat(file)
                .as("./weir docs --update writes it")
                .content(StandardCharsets.UTF_8)
                .isEqualTo(text);
    }

    /** Where a test saves a picture of the docs. No two are the same, so only {@code ./weir docs --pictures} replaces the committed one. */
    public static Path picture(String fromRoot) {
        return UPDATES_DOCS ? path(fromRoot) : Path.of("target", fromRoot.substring(fromRoot.lastIndexOf('/') + 1));
    }

    private static Path root() {
        Path folder = Path.of("").toAbsolutePath();
        while (!Files.isRegularFile(folder.resolve("weir"))) {
            folder = Objects.requireNonNull(folder.getParent(), "the tests do not run in a checkout");
        }
        return folder;
    }
}
