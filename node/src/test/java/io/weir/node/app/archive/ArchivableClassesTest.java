package io.weir.node.app.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import java.io.IOException;
import java.io.InputStream;
import java.io.Serializable;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.DoubleSupplier;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.IntUnaryOperator;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.InvokeDynamicInsnNode;

/** The rewritten classes must behave as the JVM's own lambdas and records do. */
class ArchivableClassesTest {
    interface Named extends Serializable {
        String name();

        default Supplier<String> twice() {
            return () -> name().repeat(2);
        }
    }

    record Values(boolean z, char c, byte b, short s, int i, long l, float f, double d, @Nullable String text) {}

    public static final class Lambdas implements Supplier<List<Object>> {
        private final long offset = Long.parseLong("7");

        private long shifted(long value) {
            return value + offset;
        }

        private static Supplier<String> constant() {
            return () -> "constant";
        }

        @Override
        @SuppressWarnings({"unchecked", "rawtypes"})
        public List<Object> get() {
            List<Object> results = new ArrayList<>();
            double half = offset / 2.0;
            results.add(((DoubleSupplier) () -> half + offset).getAsDouble());
            results.add(((LongFunction<Long>) this::shifted).apply(1));
            results.add(((ToLongFunction<Integer>) this::shifted).applyAsLong(2));
            results.add(((ToLongFunction<Character>) this::shifted).applyAsLong('a'));
            results.add(((IntFunction<Object>) this::shifted).apply(3));
            results.add(((ToLongFunction<String>) String::length).applyAsLong("four"));
            results.add(((ToIntFunction<List<Integer>>) java.util.Collections::max).applyAsInt(List.of(5, 6)));
            results.add(((IntUnaryOperator) List.of(8, 9)::get).applyAsInt(1));
            results.add(((Function<String, StringBuilder>) StringBuilder::new)
                    .apply("new")
                    .toString());
            results.add(((BiFunction<Long, Long, Long>) Math::max).apply(1L, 2L));
            results.add(((IntFunction<int[]>) int[]::new).apply(3).length);
            ((Consumer<Object>) results::add).accept("a result that is dropped");
            results.add(((Named) () -> "ab").twice().get());
            results.add(constant().equals(constant()));
            try {
                results.add(((Function) (Function<String, Object>) String::valueOf).apply(1));
            } catch (ClassCastException e) {
                results.add("wrong type");
            }
            return results;
        }
    }

    public static final class Records implements Supplier<List<Object>> {
        @Override
        public List<Object> get() {
            List<Object> all = new ArrayList<>(List.of("no record"));
            for (int changed = 0; changed <= 10; changed++) {
                all.add(new Values(
                        changed == 0,
                        changed == 1 ? 'a' : 'b',
                        (byte) (changed == 2 ? -1 : 1),
                        (short) (changed == 3 ? -2 : 2),
                        changed == 4 ? 3 : 4,
                        changed == 5 ? 1L << 40 : 0,
                        changed == 6 ? 1 : Float.NaN,
                        changed == 7 ? -0.0 : 0.0,
                        changed == 8 ? null : "text"));
            }
            List<Object> results = new ArrayList<>();
            for (Object one : all) {
                results.add(one.hashCode());

                all.forEach(other -> results.add(one.equals(other)));
            }
            return results;
        }
    }

    private final Map<String, byte[]> rewritten = new HashMap<>();

    @Test
    void lambdasGiveTheSameResults() throws Exception {
        assertThat(run(Lambdas.class, Named.class)).isEqualTo(new Lambdas().get());
        assertThat(dynamicCalls()).isEmpty();
    }

    @Test
    void recordsHaveTheSameEqualityAndHashCodes() throws Exception {
        assertThat(run(Records.class, Values.class)).isEqualTo(new Records().get());
        assertThat(dynamicCalls()).containsExactly("toString");
    }

    @Test
    void allClassesOfTheNodePassVerification() throws Exception {
        Path classes = Path.of(ArchivableClasses.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        try (Stream<Path> files = Files.walk(classes)) {
            for (Path file :
                    files.filter(one -> one.toString().endsWith(".class")).toList()) {
                rewritten.putAll(ArchivableClasses.rewrite(Files.readAllBytes(file), false));
            }
        }
        assertThat(rewritten).hasSizeGreaterThan(1000);
        ClassLoader loader = loader();
        for (String name : rewritten.keySet()) {
            // Links the class without initializing it.
            assertThatCode(loader.loadClass(name.replace('/', '.'))::getDeclaredConstructors)
                    .doesNotThrowAnyException();
        }
    }

    private Object run(Class<?>... types) throws Exception {
        for (Class<?> type : types) {
            rewritten.putAll(ArchivableClasses.rewrite(bytes(type), false));
        }
        return ((Supplier<?>)
                        loader().loadClass(types[0].getName()).getConstructor().newInstance())
                .get();
    }

    /** Prefers the rewritten classes. */
    private ClassLoader loader() {
        return new ClassLoader(ClassLoader.getPlatformClassLoader()) {
            @Override
            protected Class<?> findClass(String name) throws ClassNotFoundException {
                byte[] bytes = rewritten.get(name.replace('.', '/'));
                return bytes == null
                        ? Class.forName(name, false, ArchivableClassesTest.class.getClassLoader())
                        : defineClass(name, bytes, 0, bytes.length);
            }
        };
    }

    private static byte[] bytes(Class<?> type) throws IOException {
        try (InputStream in = type.getResourceAsStream("/" + type.getName().replace('.', '/') + ".class")) {
            return in.readAllBytes();
        }
    }

    private List<String> dynamicCalls() {
        List<String> names = new ArrayList<>();
        for (byte[] bytes : rewritten.values()) {
            ClassNode type = new ClassNode();
            new ClassReader(bytes).accept(type, 0);
            type.methods.forEach(method -> method.instructions.forEach(instruction -> {
                if (instruction instanceof InvokeDynamicInsnNode site) {
                    names.add(site.name);
                }
            }));
        }
        return names;
    }
}
