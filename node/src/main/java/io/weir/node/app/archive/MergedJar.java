package io.weir.node.app.archive;

import io.weir.config.formation.LibraryDefaults;
import java.io.BufferedOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/**
 * Merges a node's class path into one jar, because a start would open each jar and search it for each resource. The launcher runs
 * this once for each installation and Java. The jar has {@link ArchivableClasses} and the {@link LibraryDefaults}. Jars with native
 * libraries are large, so its manifest only refers to them, as it does to jars that refer to others.
 */
public final class MergedJar {
    private static final Pattern OWN_JAR = Pattern.compile("weir-(?!cli-).*\\.jar");
    private static final Pattern SCALA_JAR =
            Pattern.compile("((pekko-.*|kamon-.*|parboiled)_2\\.13|scala-library)-.*\\.jar");
    private static final Pattern NATIVE_LIBRARY = Pattern.compile(".*\\.(so|dll|dylib|jnilib)");

    /** Entries that describe only their own jar. */
    private static final Pattern DROPPED =
            Pattern.compile("META-INF/[^/]*\\.(MF|LIST|SF|RSA|DSA|EC)|module-info\\.class");

    private final JarOutputStream out;
    private final Set<String> written = new HashSet<>();

    /** Files that are read from all jars, and not only from the first. */
    private final Map<String, String> joined = new TreeMap<>();

    private MergedJar(JarOutputStream out) {
        this.out = out;
    }

    /** @param args the jar to write, from this process's class path */
    public static void main(String[] args) throws IOException {
        write(
                Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                        .map(Path::of)
                        .toList(),
                Path.of(args[0]));
    }

    public static void write(List<Path> classPath, Path target) throws IOException {
        List<Path> copied = new ArrayList<>();
        List<Path> linked = new ArrayList<>();
        for (Path jar : classPath) {
            (staysApart(jar) ? linked : copied).add(jar.toRealPath());
        }
        Manifest manifest = manifest(target.resolveSibling(".").toRealPath(), linked);
        try (JarOutputStream out =
                new JarOutputStream(new BufferedOutputStream(Files.newOutputStream(target)), manifest)) {
            out.setLevel(Deflater.BEST_SPEED);
            new MergedJar(out).addAll(copied);
        }
    }

    private static boolean staysApart(Path jar) throws IOException {
        try (JarFile in = new JarFile(jar.toFile(), false)) {
            Manifest manifest = in.getManifest();
            return manifest != null && manifest.getMainAttributes().containsKey(Attributes.Name.CLASS_PATH)
                    || in.stream().map(ZipEntry::getName).anyMatch(NATIVE_LIBRARY.asMatchPredicate());
        }
    }

    private static Manifest manifest(Path folder, List<Path> linked) {
        Manifest manifest = new Manifest();
        Attributes main = manifest.getMainAttributes();
        main.put(Attributes.Name.MANIFEST_VERSION, "1.0");
        main.put(
                Attributes.Name.CLASS_PATH,
                linked.stream()
                        .map(jar -> URLEncoder.encode(folder.relativize(jar).toString(), StandardCharsets.UTF_8))
                        .map(url -> url.replace("%2F", "/").replace("+", "%20"))
                        .collect(Collectors.joining(" ")));
        // A node reads its version from the jar of its classes.
        Optional.ofNullable(MergedJar.class.getPackage().getImplementationVersion())
                .ifPresent(version -> main.put(Attributes.Name.IMPLEMENTATION_VERSION, version));
        return manifest;
    }

    private void addAll(List<Path> jars) throws IOException {
        for (Path jar : jars) {
            copy(jar);
        }
        for (LibraryDefaults defaults : LibraryDefaults.values()) {
            joined.put(defaults.resource(), defaults.toJson());
        }
        for (Map.Entry<String, String> file : joined.entrySet()) {
            put(file.getKey(), file.getValue().getBytes(StandardCharsets.UTF_8));
        }
    }

    private void copy(Path jar) throws IOException {
        String jarName = String.valueOf(jar.getFileName());
        boolean isScala = SCALA_JAR.matcher(jarName).matches();
        boolean rewrites = isScala || OWN_JAR.matcher(jarName).matches();
        try (JarFile in = new JarFile(jar.toFile(), false, ZipFile.OPEN_READ, Runtime.version())) {
            for (JarEntry entry : in.versionedStream().toList()) {
                String name = entry.getName();
                try (InputStream content = in.getInputStream(entry)) {
                    if (rewrites && name.endsWith(".class") && !name.startsWith("META-INF/")) {
                        for (var type : ArchivableClasses.rewrite(content.readAllBytes(), isScala)
                                .entrySet()) {
                            put(type.getKey() + ".class", type.getValue());
                        }
                    } else if (!entry.isDirectory()) {
                        add(name, content.readAllBytes());
                    }
                }
            }
        }
    }

    private void add(String name, byte[] content) throws IOException {
        if (name.startsWith("META-INF/services/")) {
            joined.merge(name, new String(content, StandardCharsets.UTF_8), (first, next) -> first + "\n" + next);
        } else if (name.equals("reference.conf")) {
            // The first file on a class path takes precedence, but the last value within a file.
            String text = new String(content, StandardCharsets.UTF_8).replaceAll("(?m)^ *#.*\n", "");
            joined.merge(name, text, (first, next) -> next + "\n" + first);
        } else {
            put(name, content);
        }
    }

    private void put(String name, byte[] content) throws IOException {
        if (!DROPPED.matcher(name).matches() && written.add(name)) {
            out.putNextEntry(new ZipEntry(name));
            out.write(content);
        }
    }
}
