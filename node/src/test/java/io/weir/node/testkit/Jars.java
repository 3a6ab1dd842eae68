package io.weir.node.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.spi.ToolProvider;

/** Makes jars with the tools of the JDK. */
public final class Jars {
    private Jars() {}

    /** @param classes a folder, or a jar to copy */
    public static Path pack(Path classes, Path jar) throws IOException {
        Files.createDirectories(jar.getParent());
        if (Files.isRegularFile(classes)) {
            return Files.copy(classes, jar);
        }
        run("jar", "-0cf", jar.toString(), "-C", classes.toString(), ".");
        return jar;
    }

    /** The folder or jar that a class was loaded from. */
    public static Path sourceOf(Class<?> type) {
        return Path.of(URI.create(
                type.getProtectionDomain().getCodeSource().getLocation().toString()));
    }

    public static void run(String tool, String... arguments) {
        assertThat(ToolProvider.findFirst(tool).orElseThrow().run(System.out, System.err, arguments))
                .as(tool)
                .isZero();
    }
}
