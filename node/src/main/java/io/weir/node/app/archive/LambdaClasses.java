package io.weir.node.app.archive;

import static java.lang.invoke.LambdaMetafactory.FLAG_BRIDGES;
import static java.lang.invoke.LambdaMetafactory.FLAG_MARKERS;
import static org.objectweb.asm.Opcodes.ACC_FINAL;
import static org.objectweb.asm.Opcodes.ACC_INTERFACE;
import static org.objectweb.asm.Opcodes.ACC_PRIVATE;
import static org.objectweb.asm.Opcodes.ACC_PUBLIC;
import static org.objectweb.asm.Opcodes.ACC_STATIC;
import static org.objectweb.asm.Opcodes.ACC_SUPER;
import static org.objectweb.asm.Opcodes.ACC_SYNTHETIC;
import static org.objectweb.asm.Opcodes.H_INVOKEINTERFACE;
import static org.objectweb.asm.Opcodes.H_INVOKESTATIC;
import static org.objectweb.asm.Opcodes.H_INVOKEVIRTUAL;
import static org.objectweb.asm.Opcodes.H_NEWINVOKESPECIAL;
import static org.objectweb.asm.Opcodes.INVOKEINTERFACE;
import static org.objectweb.asm.Opcodes.INVOKESPECIAL;
import static org.objectweb.asm.Opcodes.INVOKESTATIC;
import static org.objectweb.asm.Opcodes.INVOKEVIRTUAL;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.objectweb.asm.Handle;
import org.objectweb.asm.Type;
import org.objectweb.asm.commons.GeneratorAdapter;
import org.objectweb.asm.commons.Method;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.InvokeDynamicInsnNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.MethodNode;

/**
 * Replaces a lambda or method reference with an ordinary class, as {@link java.lang.invoke.LambdaMetafactory} would generate it. That class
 * calls its target through a new static method of the host, which has the access that the target needs.
 */
final class LambdaClasses {
    private static final Pattern SCALA_FUNCTION = Pattern.compile(".*\\)Lscala/Function\\d+;");
    private static final Type OBJECT = Type.getType(Object.class);
    private static final String FACTORY = "of";
    private static final String INSTANCE = "INSTANCE";

    private final ClassNode host;
    private final InvokeDynamicInsnNode site;
    private final ClassNode lambda = new ClassNode();
    private final Type self;
    private final Type[] captured;

    /** The interface's method. */
    private final Method erased;

    /** The host's new method, which takes the captured values and then the arguments. */
    private final Method body;

    private LambdaClasses(ClassNode host, InvokeDynamicInsnNode site, int number) {
        this.host = host;
        this.site = site;
        self = Type.getObjectType(host.name + "$$Function" + number);
        captured = Type.getArgumentTypes(site.desc);
        erased = new Method(site.name, ((Type) site.bsmArgs[0]).getDescriptor());
        body = new Method(
                "function$" + number,
                erased.getReturnType(),
                Stream.concat(Stream.of(captured), Stream.of(erased.getArgumentTypes()))
                        .toArray(Type[]::new));
    }

    /** Changes the host, and returns the classes that it now needs. */
    static List<ClassNode> extract(ClassNode host) {
        List<ClassNode> lambdas = new ArrayList<>();
        for (MethodNode method : List.copyOf(host.methods)) {
            for (AbstractInsnNode instruction : method.instructions.toArray()) {
                if (instruction instanceof InvokeDynamicInsnNode site && isPlainLambda(site)) {
                    ClassNode lambda = new LambdaClasses(host, site, lambdas.size()).generate();
                    lambdas.add(lambda);
                    method.instructions.set(site, new MethodInsnNode(INVOKESTATIC, lambda.name, FACTORY, site.desc));
                }
            }
        }
        return lambdas;
    }

    /** The few with further interfaces or methods stay as they are. */
    private static boolean isPlainLambda(InvokeDynamicInsnNode site) {
        if (!site.bsm.getOwner().equals("java/lang/invoke/LambdaMetafactory")) {
            return false;
        }
        int flags = site.bsmArgs.length > 3 ? (Integer) site.bsmArgs[3] : 0;
        // The Scala compiler asks for a bridge with the lambda's own types. Its function types have no such method to
        // call.
        return (flags & FLAG_MARKERS) == 0
                && ((flags & FLAG_BRIDGES) == 0
                        || site.bsmArgs[4].equals(0)
                        || SCALA_FUNCTION.matcher(site.desc).matches());
    }

    private ClassNode generate() {
        boolean inInterface = (host.access & ACC_INTERFACE) != 0;
        add(host, ACC_STATIC | ACC_SYNTHETIC | (inInterface ? ACC_PUBLIC : 0), body, this::callTarget);
        String[] interfaces = {Type.getReturnType(site.desc).getInternalName()};
        int access = ACC_FINAL | ACC_SUPER | ACC_SYNTHETIC;
        lambda.visit(host.version, access, self.getInternalName(), null, OBJECT.getInternalName(), interfaces);
        addConstruction();
        add(lambda, ACC_PUBLIC, erased, code -> {
            for (int i = 0; i < captured.length; i++) {
                code.loadThis();
                code.getField(self, field(i), captured[i]);
            }
            code.loadArgs();
            code.visitMethodInsn(INVOKESTATIC, host.name, body.getName(), body.getDescriptor(), inInterface);
        });
        return lambda;
    }

    private void addConstruction() {
        Method constructor = new Method("<init>", Type.VOID_TYPE, captured);
        add(lambda, ACC_PRIVATE, constructor, code -> {
            code.loadThis();
            code.invokeConstructor(OBJECT, new Method("<init>", "()V"));
            for (int i = 0; i < captured.length; i++) {
                lambda.visitField(ACC_PRIVATE | ACC_FINAL, field(i), captured[i].getDescriptor(), null, null);
                code.loadThis();
                code.loadArg(i);
                code.putField(self, field(i), captured[i]);
            }
        });
        Consumer<GeneratorAdapter> create = code -> {
            code.newInstance(self);
            code.dup();
            code.loadArgs();
            code.invokeConstructor(self, constructor);
        };
        Method factory = new Method(FACTORY, site.desc);
        if (captured.length > 0) {
            add(lambda, ACC_STATIC, factory, create);
            return;
        }
        lambda.visitField(ACC_PRIVATE | ACC_STATIC | ACC_FINAL, INSTANCE, self.getDescriptor(), null, null);
        add(
                lambda,
                ACC_STATIC,
                new Method("<clinit>", "()V"),
                create.andThen(code -> code.putStatic(self, INSTANCE, self)));
        add(lambda, ACC_STATIC, factory, code -> code.getStatic(self, INSTANCE, self));
    }

    private static String field(int index) {
        return "value" + index;
    }

    private void callTarget(GeneratorAdapter code) {
        Handle target = (Handle) site.bsmArgs[1];
        Type owner = Type.getObjectType(target.getOwner());
        List<Type> parameters = new ArrayList<>(List.of(Type.getArgumentTypes(target.getDesc())));
        boolean constructs = target.getTag() == H_NEWINVOKESPECIAL;
        if (constructs) {
            code.newInstance(owner);
            code.dup();
        } else if (target.getTag() != H_INVOKESTATIC) {
            parameters.add(0, owner);
        }
        code.loadArgs(0, captured.length);
        Type[] declared = ((Type) site.bsmArgs[2]).getArgumentTypes();
        for (int i = 0; i < declared.length; i++) {
            code.loadArg(captured.length + i);
            convert(code, erased.getArgumentTypes()[i], declared[i]);
            convert(code, declared[i], parameters.get(captured.length + i));
        }
        int opcode =
                switch (target.getTag()) {
                    case H_INVOKESTATIC -> INVOKESTATIC;
                    case H_INVOKEVIRTUAL -> INVOKEVIRTUAL;
                    case H_INVOKEINTERFACE -> INVOKEINTERFACE;
                    default -> INVOKESPECIAL;
                };
        code.visitMethodInsn(opcode, target.getOwner(), target.getName(), target.getDesc(), target.isInterface());
        convert(code, constructs ? owner : Type.getReturnType(target.getDesc()), erased.getReturnType());
    }

    /** An unwanted result stays on the stack, which a return discards. */
    private static void convert(GeneratorAdapter code, Type from, Type to) {
        if (from.equals(to) || to.getSort() == Type.VOID) {
            return;
        }
        if (isPrimitive(from) && isPrimitive(to)) {
            code.cast(from, to);
        } else if (isPrimitive(from)) {
            code.valueOf(from);
        } else if (!isPrimitive(to)) {
            code.checkCast(to);
        } else if (from.equals(Type.getType(Character.class))) {
            code.unbox(Type.CHAR_TYPE);
            code.cast(Type.CHAR_TYPE, to);
        } else {
            code.unbox(to);
        }
    }

    private static boolean isPrimitive(Type type) {
        return type.getSort() < Type.ARRAY;
    }

    /** The code has no branches, and needs two stack slots for each argument and for a new object. */
    private void add(ClassNode type, int access, Method method, Consumer<GeneratorAdapter> instructions) {
        GeneratorAdapter code = new GeneratorAdapter(access, method, null, null, type);
        instructions.accept(code);
        code.returnValue();
        code.visitMaxs(
                2 * body.getArgumentTypes().length + 2, Type.getArgumentsAndReturnSizes(method.getDescriptor()) >> 2);
    }
}
