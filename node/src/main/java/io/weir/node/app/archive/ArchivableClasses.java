package io.weir.node.app.archive;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.InsnNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.MethodNode;

/**
 * Rewrites the classes of Weir, Scala and Pekko for the {@link MergedJar}, in a form that suits the class archive.
 *
 * <p>An archive holds classes, but not the links of {@code invokedynamic}, of which a start needs thousands. So the copies have
 * {@link LambdaClasses} and {@link RecordMethods} instead. Those of Scala also lack what only compilers and debuggers read, which the
 * archive would keep in memory. Line numbers remain.
 */
final class ArchivableClasses {
    private ArchivableClasses() {}

    /** The class and those of its lambdas, by their internal names. */
    static Map<String, byte[]> rewrite(byte[] original, boolean isScala) {
        ClassNode type = new ClassNode();
        new ClassReader(original).accept(type, 0);
        // A node never uses Java serialization.
        type.methods.removeIf(method -> method.name.equals("$deserializeLambda$"));
        if (isScala) {
            trim(type);
        }
        if (type.name.equals("org/apache/pekko/stream/scaladsl/TLSPlacebo$")) {
            type.methods.forEach(ArchivableClasses::removeDummySession);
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

    /** For plaintext servers, Pekko starts the JDK's TLS and reads its trust store, only to have a session that nothing reads. */
    private static void removeDummySession(MethodNode method) {
        for (AbstractInsnNode instruction : method.instructions.toArray()) {
            if (instruction instanceof MethodInsnNode call && call.owner.startsWith("javax/net/ssl/")) {
                method.instructions.set(
                        call, new InsnNode(call.name.equals("getDefault") ? Opcodes.ACONST_NULL : Opcodes.NOP));
            }
        }
    }
}
