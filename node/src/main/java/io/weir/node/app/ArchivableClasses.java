package io.weir.node.app;

import static java.lang.invoke.LambdaMetafactory.FLAG_BRIDGES;
import static java.lang.invoke.LambdaMetafactory.FLAG_SERIALIZABLE;

import java.io.BufferedOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.AnnotationVisitor;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.FieldVisitor;
import org.objectweb.asm.Handle;
import org.objectweb.asm.Label;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;

/**
 * Copies the classes of Scala and Pekko to a jar that precedes them on a node's class path, in a form that suits the class archive. The
 * launcher runs this once for each installation.
 *
 * <p>Scala makes every lambda serializable, and the JVM does not archive such lambdas: it would generate a thousand classes at each
 * start. A node never uses Java serialization, so the copies have plain lambdas. They also lack what only compilers and debuggers read,
 * which the archive would keep in memory. Line numbers remain.
 */
public final class ArchivableClasses {
    private static final Pattern SCALA_JAR =
            Pattern.compile("(pekko-.*_2\\.13|parboiled_2\\.13|scala-library)-.*\\.jar");
    private static final Pattern SCALA_FUNCTION = Pattern.compile(".*\\)Lscala/Function\\d+;");
    private static final Handle PLAIN_LAMBDA = new Handle(
            Opcodes.H_INVOKESTATIC,
            "java/lang/invoke/LambdaMetafactory",
            "metafactory",
            "(Ljava/lang/invoke/MethodHandles$Lookup;Ljava/lang/String;Ljava/lang/invoke/MethodType;Ljava/lang/invoke/MethodType;"
                    + "Ljava/lang/invoke/MethodHandle;Ljava/lang/invoke/MethodType;)Ljava/lang/invoke/CallSite;",
            false);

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
        try (ZipOutputStream out = new ZipOutputStream(new BufferedOutputStream(Files.newOutputStream(target)))) {
            out.setLevel(Deflater.BEST_SPEED);
            for (Path jar : classPath) {
                if (SCALA_JAR.matcher(String.valueOf(jar.getFileName())).matches()) {
                    copy(jar, out);
                }
            }
        }
    }

    private static void copy(Path jar, ZipOutputStream out) throws IOException {
        try (ZipFile in = new ZipFile(jar.toFile())) {
            for (ZipEntry entry : Collections.list(in.entries())) {
                if (entry.getName().endsWith(".class") && !entry.getName().endsWith("module-info.class")) {
                    try (InputStream bytes = in.getInputStream(entry)) {
                        out.putNextEntry(new ZipEntry(entry.getName()));
                        out.write(rewrite(bytes.readAllBytes()));
                    }
                }
            }
        }
    }

    static byte[] rewrite(byte[] original) {
        ClassWriter writer = new ClassWriter(0);
        new ClassReader(original).accept(new Trimmer(writer), 0);
        return writer.toByteArray();
    }

    private static final class Trimmer extends ClassVisitor {
        Trimmer(ClassVisitor next) {
            super(Opcodes.ASM9, next);
        }

        @Override
        public @Nullable AnnotationVisitor visitAnnotation(String descriptor, boolean visible) {
            return descriptor.startsWith("Lscala/reflect/Scala") ? null : super.visitAnnotation(descriptor, visible);
        }

        @Override
        public FieldVisitor visitField(int access, String name, String descriptor, String signature, Object value) {
            return super.visitField(access, name, descriptor, null, value);
        }

        @Override
        public @Nullable MethodVisitor visitMethod(
                int access, String name, String descriptor, String signature, String[] exceptions) {
            return name.equals("$deserializeLambda$")
                    ? null
                    : new MethodTrimmer(super.visitMethod(access, name, descriptor, null, exceptions));
        }
    }

    private static final class MethodTrimmer extends MethodVisitor {
        MethodTrimmer(MethodVisitor next) {
            super(Opcodes.ASM9, next);
        }

        @Override
        public void visitParameter(String name, int access) {}

        @Override
        public void visitLocalVariable(
                String name, String descriptor, String signature, Label start, Label end, int index) {}

        @Override
        public void visitInvokeDynamicInsn(String name, String descriptor, Handle bootstrap, Object... arguments) {
            if (bootstrap.getName().equals("altMetafactory") && canBePlain(descriptor, (Integer) arguments[3])) {
                super.visitInvokeDynamicInsn(name, descriptor, PLAIN_LAMBDA, arguments[0], arguments[1], arguments[2]);
            } else {
                super.visitInvokeDynamicInsn(name, descriptor, bootstrap, arguments);
            }
        }

        /** The Scala compiler asks for a bridge with the lambda's own types. Scala's function types have no such method to call. */
        private static boolean canBePlain(String descriptor, int flags) {
            return flags == FLAG_SERIALIZABLE
                    || flags == (FLAG_SERIALIZABLE | FLAG_BRIDGES)
                            && SCALA_FUNCTION.matcher(descriptor).matches();
        }
    }
}
