package io.weir.node.app.archive;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.weir.config.formation.LibraryDefaults;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MergedJarTest {
    private static final String SERVICE = "META-INF/services/a.Service";

    @TempDir
    private Path folder;

    @Test
    void readsLikeTheClassPath() throws IOException {
        Path first = jar(
                "first.jar",
                Map.of("both", "first", SERVICE, "a.One", "reference.conf", "# note\na = 1", "META-INF/A.SF", ""));
        Path second =
                jar("second.jar", Map.of("both", "second", SERVICE, "a.Two", "reference.conf", "a = 2\nb = ${a}"));
        Path versions = jar(
                "versions.jar",
                Map.of(
                        "META-INF/MANIFEST.MF",
                        "Multi-Release: true\n",
                        "by-java",
                        "8",
                        "META-INF/versions/11/by-java",
                        "11",
                        "META-INF/versions/99/by-java",
                        "99"));

        try (URLClassLoader merged = merge(first, second, versions)) {
            assertThat(merged.getResourceAsStream("both")).hasContent("first");
            assertThat(merged.getResourceAsStream(SERVICE)).hasContent("a.One\na.Two");
            assertThat(merged.getResourceAsStream("by-java")).hasContent("11");
            assertThat(merged.getResource("META-INF/A.SF")).isNull();
            assertThat(ConfigFactory.defaultReference(merged).getInt("b")).isOne();
        }
    }

    @Test
    void refersToJarsWithNativeLibraries() throws IOException {
        try (URLClassLoader merged = merge(jar("a b+native.jar", Map.of("lib.so", "code")))) {
            assertThat(merged.getResource("lib.so")).asString().endsWith("native.jar!/lib.so");
        }
    }

    @Test
    void keepsTheClassPathOfAManifest() throws IOException {
        jar("other.jar", Map.of("file", "text"));
        try (URLClassLoader merged =
                merge(jar("first.jar", Map.of("META-INF/MANIFEST.MF", "Class-Path: other.jar\n")))) {
            assertThat(merged.getResourceAsStream("file")).hasContent("text");
        }
    }

    @Test
    void storesTheResolvedDefaults() throws IOException {
        try (URLClassLoader merged = merge()) {
            for (LibraryDefaults defaults : LibraryDefaults.values()) {
                try (InputStream json = merged.getResourceAsStream(defaults.resource())) {
                    Config stored = LibraryDefaults.fromJson(json);
                    assertThat(stored.entrySet()).hasSizeGreaterThan(50);
                    assertThat(stored).isEqualTo(defaults.with(ConfigFactory.empty()));
                }
            }
        }
    }

    private URLClassLoader merge(Path... jars) throws IOException {
        Path target = Files.createDirectory(folder.resolve("jvm")).resolve("merged.jar");
        MergedJar.write(List.of(jars), target);
        return new URLClassLoader(new URL[] {target.toUri().toURL()}, null);
    }

    private Path jar(String name, Map<String, String> files) throws IOException {
        try (ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(folder.resolve(name)))) {
            for (Map.Entry<String, String> file : files.entrySet()) {
                out.putNextEntry(new ZipEntry(file.getKey()));
                out.write(file.getValue().getBytes(UTF_8));
            }
        }
        return folder.resolve(name);
    }
}
