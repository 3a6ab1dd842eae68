package io.weir.node.app.archive;

import io.weir.config.formation.ControlPlaneConfig;
import java.io.BufferedOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.MethodNode;

/**
 * Copies the classes of Weir, Scala and Pekko to a jar that precedes them on a node's class path, in a form that suits the class
 * archive. The launcher runs this once for each installation.
 *
 * <p>An archive holds classes, but not the links of {@code invokedynamic}, of which a start needs thousands. So the copies have
 * {@link LambdaClasses} and {@link RecordMethods} instead. Those of Scala also lack what only compilers and debuggers read, which the
 * archive would keep in memory. Line numbers remain. The jar also has the libraries' default settings in a form that is quick to parse.
 */
public final class ArchivableClasses {
    private static final Pattern OWN_JAR = Pattern.compile("weir-(?!cli-).*\\.jar");
    private static final Pattern SCALA_JAR =
            Pattern.compile("((pekko-.*|kamon-.*|parboiled)_2\\.13|scala-library)-.*\\.jar");

    private ArchivableClasses() {}

    /** @param args the jar to write, from this process's class path */
    public static void main(String[] args) throws IOException {
        write(
                Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                        .map(Path::of)
                        .toList(),
                Path.of(args[0]));
    }

    public static void write(List<Path> classPath, Path target) throws IOException {
        try (ZipOutputStream out =
                new JarOutputStream(new BufferedOutputStream(Files.newOutputStream(target)), manifest())) {
            out.setLevel(Deflater.BEST_SPEED);
            out.putNextEntry(new ZipEntry(ControlPlaneConfig.JOINED_DEFAULTS));
            out.write(ControlPlaneConfig.joinedDefaults().getBytes(StandardCharsets.UTF_8));
            for (Path jar : classPath) {
                String name = String.valueOf(jar.getFileName());
                boolean isScala = SCALA_JAR.matcher(name).matches();
                if (isScala || OWN_JAR.matcher(name).matches()) {
                    copy(jar, isScala, out);
                }
            }
        }
    }

    /** A node reads its version from the jar of its classes. */
    private static Manifest manifest() {
        Manifest manifest = new Manifest();
        Attributes main = manifest.getMainAttributes();
        main.put(Attributes.Name.MANIFEST_VERSION, "1.0");
        Optional.ofNullable(ArchivableClasses.class.getPackage().getImplementationVersion())
                .ifPresent(version -> main.put(Attributes.Name.IMPLEMENTATION_VERSION, version));
        return manifest;
    }

    private static void copy(Path jar, boolean isScala, ZipOutputStream out) throws IOException {
        try (ZipFile in = new ZipFile(jar.toFile())) {
            for (ZipEntry entry : Collections.list(in.entries())) {
                if (entry.getName().endsWith(".class")
                        && !entry.getName().startsWith("META-INF/")
                        && !entry.getName().endsWith("-info.class")) {
                    try (InputStream bytes = in.getInputStream(entry)) {
                        for (var copy : rewrite(bytes.readAllBytes(), isScala).entrySet()) {
                            out.putNextEntry(new ZipEntry(copy.getKey() + ".class"));
                            out.write(copy.getValue());
                        }
                    }
                }
            }
        }
    }

    /** The class and those of its lambdas, by their internal names. */
    static Map<String, byte[]> rewrite(byte[] original, boolean isScala) {
        ClassNode type = new ClassNode();
        new ClassReader(original).accept(type, 0);
        // A node never uses Java serialization.
        type.methods.removeIf(method -> method.name.equals("$deserializeLambda$"));
        if (isScala) {
            trim(type);
        }
        RecordMethods.rewrite(type);
        Map<String, byte[]> classes = new LinkedHashMap<>();
        for (ClassNode one : Stream.concat(LambdaClasses.extract(type).stream(), Stream.of(type))
                .toList()) {
            ClassWriter writer = new ClassWriter(0);
            one.accept(writer);
            classes.put(one.name, writer.toByteArray());
        }
        return classes;
    }

    private static void trim(ClassNode type) {
        if (type.visibleAnnotations != null) {
            type.visibleAnnotations.removeIf(annotation -> annotation.desc.startsWith("Lscala/reflect/Scala"));
        }
        type.fields.forEach(field -> field.signature = null);
        for (MethodNode method : type.methods) {
            method.signature = null;
            method.parameters = null;
            method.localVariables = null;
        }
    }
}
