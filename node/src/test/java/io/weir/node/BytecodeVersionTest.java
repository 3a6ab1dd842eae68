package io.weir.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.DataInputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Objects;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The tests run on a newer Java, so no other one would notice a class that Java 17 cannot load. */
class BytecodeVersionTest {
    private static final int JAVA_17 = 61;

    @Test
    void weirRunsOnJava17() throws IOException {
        assertThat(version(Objects.requireNonNull(getClass().getResourceAsStream("app/Main.class"))))
                .isEqualTo(JAVA_17);
    }

    @Test
    void allLibrariesRunOnJava17() throws IOException {
        List<String> libraries = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .filter(entry -> entry.endsWith(".jar"))
                .toList();
        assertThat(libraries).isNotEmpty();
        for (String library : libraries) {
            assertThat(newestVersion(library)).as(library).isLessThanOrEqualTo(JAVA_17);
        }
    }

    /** Java 17 reads neither the descriptor of a module on the class path, nor the classes for later versions in META-INF. */
    private static int newestVersion(String library) throws IOException {
        int newest = 0;
        try (JarFile jar = new JarFile(library, false)) {
            for (JarEntry entry : jar.stream().toList()) {
                String name = entry.getName();
                if (name.endsWith(".class") && !name.startsWith("META-INF/") && !name.equals("module-info.class")) {
                    newest = Math.max(newest, version(jar.getInputStream(entry)));
                }
            }
        }
        return newest;
    }

    private static int version(InputStream classFile) throws IOException {
        try (DataInputStream in = new DataInputStream(classFile)) {
            in.skipNBytes(6);
            return in.readUnsignedShort();
        }
    }
}
