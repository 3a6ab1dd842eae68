import static org.objectweb.asm.Opcodes.*;

import java.io.IOException;
import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.lang.instrument.UnmodifiableClassException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.ProtectionDomain;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.FieldInsnNode;
import org.objectweb.asm.tree.InsnList;
import org.objectweb.asm.tree.InsnNode;
import org.objectweb.asm.tree.LdcInsnNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.MethodNode;
import org.objectweb.asm.tree.VarInsnNode;

/**
 * A Java agent that makes all classes, also those of the JDK, tell {@link LoopWrites} of their writes: to fields and arrays, to monitors,
 * and through the JDK's {@code Unsafe}, on which atomic variables, locks and concurrent collections are built.
 */
public final class WriteAgent implements ClassFileTransformer {
    private static final String UNSAFE = "jdk/internal/misc/Unsafe";
    private static final List<String> UNSAFE_WRITES = List.of("put", "getAnd", "compareAnd", "weakCompareAnd", "setMemory");
    private static final Type OBJECT = Type.getType(Object.class);

    /** The values and the sizes of the elements, for the instructions from IASTORE to SASTORE. */
    private static final Type[] VALUES = {
        Type.INT_TYPE, Type.LONG_TYPE, Type.FLOAT_TYPE, Type.DOUBLE_TYPE, OBJECT, Type.INT_TYPE, Type.INT_TYPE, Type.INT_TYPE
    };

    private static final long[] SIZES = {4, 8, 4, 8, 4, 1, 2, 2};

    /** The byte of a class file that has its major version. */
    private static final int VERSION = 7;

    public static void premain(String arguments, Instrumentation jvm) throws UnmodifiableClassException {
        LoopWrites.note(null, 0);
        jvm.addTransformer(new WriteAgent(), true);
        // The second pass takes the classes that the first one has loaded.
        for (int pass = 0; pass < 2; pass++) {
            jvm.retransformClasses(Stream.of(jvm.getAllLoadedClasses()).filter(jvm::isModifiableClass).toArray(Class[]::new));
        }
    }

    /** Starts to count; or with the name of a file, stops and writes the result to it. */
    public static void agentmain(String file) throws IOException {
        if (file == null || file.isEmpty()) {
            LoopWrites.start();
        } else {
            Files.write(Path.of(file), LoopWrites.stop());
        }
    }

    @Override
    public byte[] transform(ClassLoader loader, String name, Class<?> loaded, ProtectionDomain domain, byte[] original) {
        if (name == null || !name.contains("/") || name.equals(UNSAFE) || name.startsWith("org/objectweb/asm/")) {
            return null;
        }
        // ASM rejects the versions that are newer than itself, although these instructions are the same.
        byte[] readable = original.clone();
        readable[VERSION] = (byte) Math.min(original[VERSION], V17);
        ClassNode type = new ClassNode();
        new ClassReader(readable).accept(type, 0);
        for (MethodNode method : type.methods) {
            instrument(type, method);
        }
        ClassWriter writer = new ClassWriter(ClassWriter.COMPUTE_MAXS);
        type.accept(writer);
        byte[] changed = writer.toByteArray();
        changed[VERSION] = original[VERSION];
        return changed;
    }

    private static void instrument(ClassNode type, MethodNode method) {
        for (AbstractInsnNode instruction : method.instructions.toArray()) {
            method.instructions.insertBefore(instruction, noteOf(method, instruction));
        }
        if ((method.access & ACC_SYNCHRONIZED) != 0 && method.instructions.size() > 0) {
            method.instructions.insert(note((method.access & ACC_STATIC) == 0 ? new VarInsnNode(ALOAD, 0) : new LdcInsnNode(type.name)));
        }
    }

    /** Empty unless the instruction writes. A constructor's object is not shared yet. */
    private static InsnList noteOf(MethodNode method, AbstractInsnNode instruction) {
        int opcode = instruction.getOpcode();
        if (opcode == MONITORENTER) {
            return note(new InsnNode(DUP));
        } else if (opcode >= IASTORE && opcode <= SASTORE) {
            return noteBelow(method, SIZES[opcode - IASTORE], Type.INT_TYPE, VALUES[opcode - IASTORE]);
        } else if (instruction instanceof FieldInsnNode field && opcode == PUTSTATIC) {
            return note(new LdcInsnNode(field.owner + "." + field.name));
        } else if (instruction instanceof FieldInsnNode field && opcode == PUTFIELD && !method.name.equals("<init>")) {
            return noteBelow(method, 0, Type.getType(field.desc));
        } else if (instruction instanceof MethodInsnNode call && call.owner.equals("java/lang/System") && call.name.equals("arraycopy")) {
            return noteBelow(method, 1, Type.INT_TYPE, Type.INT_TYPE);
        } else if (instruction instanceof MethodInsnNode call && isUnsafeWrite(call)) {
            Type[] arguments = Type.getArgumentTypes(call.desc);
            return noteBelow(method, 1, Arrays.copyOfRange(arguments, 1, arguments.length));
        }
        return new InsnList();
    }

    /** It has no lambda, whose classes would be loaded while one is transformed. */
    private static boolean isUnsafeWrite(MethodInsnNode call) {
        if (call.owner.equals(UNSAFE) && call.desc.startsWith("(Ljava/lang/Object;J")) {
            for (String start : UNSAFE_WRITES) {
                if (call.name.startsWith(start)) {
                    return true;
                }
            }
        }
        return false;
    }

    /**
     * Notes the object that is on the stack below these operands, and leaves the stack as it was.
     *
     * @param scale the first operand times this is the offset; 0 if there is none
     */
    private static InsnList noteBelow(MethodNode method, long scale, Type... operands) {
        InsnList code = new InsnList();
        for (int i = operands.length - 1; i >= 0; i--) {
            code.add(new VarInsnNode(operands[i].getOpcode(ISTORE), method.maxLocals + 2 * i));
        }
        if (scale == 0) {
            code.add(note(new InsnNode(DUP)));
        } else {
            code.add(new InsnNode(DUP));
            code.add(new VarInsnNode(operands[0].getOpcode(ILOAD), method.maxLocals));
            code.add(new InsnNode(operands[0].getSize() == 1 ? I2L : NOP));
            code.add(new LdcInsnNode(scale));
            code.add(new InsnNode(LMUL));
            code.add(call());
        }
        for (int i = 0; i < operands.length; i++) {
            code.add(new VarInsnNode(operands[i].getOpcode(ILOAD), method.maxLocals + 2 * i));
        }
        return code;
    }

    /** Notes the object that the instruction pushes. */
    private static InsnList note(AbstractInsnNode object) {
        InsnList code = new InsnList();
        code.add(object);
        code.add(new InsnNode(LCONST_0));
        code.add(call());
        return code;
    }

    private static MethodInsnNode call() {
        return new MethodInsnNode(INVOKESTATIC, "LoopWrites", "note", "(Ljava/lang/Object;J)V");
    }
}
