package io.weir.node.waf;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Calls between Java and C. A text or an array is copied, and lasts for the call. */
@SuppressWarnings("restricted")
final class NativeCalls {
    private NativeCalls() {}

    /** Each method of the interface calls the function of its name. */
    static <T> T bind(Class<T> type, SymbolLookup library) {
        Map<Method, MethodHandle> functions = Stream.of(type.getMethods())
                .filter(method -> !Modifier.isStatic(method.getModifiers()))
                .collect(Collectors.toMap(method -> method, method -> function(library, method)));
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (_, method, given) -> {
            Object[] arguments = given == null ? new Object[0] : given;
            try (Arena call = Arena.ofConfined()) {
                for (int i = 0; i < arguments.length; i++) {
                    if (arguments[i] instanceof String text) {
                        arguments[i] = call.allocateFrom(text);
                    } else if (arguments[i] instanceof byte[] bytes) {
                        arguments[i] = call.allocateFrom(JAVA_BYTE, bytes);
                    }
                }
                return (Object) Objects.requireNonNull(functions.get(method)).invokeExact(arguments);
            }
        }));
    }

    private static MethodHandle function(SymbolLookup library, Method method) {
        MemoryLayout[] parameters =
                Stream.of(method.getParameterTypes()).map(NativeCalls::layout).toArray(MemoryLayout[]::new);
        FunctionDescriptor signature = method.getReturnType() == void.class
                ? FunctionDescriptor.ofVoid(parameters)
                : FunctionDescriptor.of(layout(method.getReturnType()), parameters);
        return Linker.nativeLinker()
                .downcallHandle(library.findOrThrow(method.getName()), signature)
                .asSpreader(Object[].class, parameters.length)
                .asType(MethodType.methodType(Object.class, Object[].class));
    }

    private static MemoryLayout layout(Class<?> type) {
        if (type == int.class) {
            return JAVA_INT;
        }
        return type == long.class ? JAVA_LONG : ADDRESS;
    }

    /** A C function of two pointers, which lasts as long as the process. */
    static MemorySegment callback(BiConsumer<MemorySegment, MemorySegment> target) {
        FunctionDescriptor signature = FunctionDescriptor.ofVoid(ADDRESS, ADDRESS);
        try {
            MethodHandle accept = MethodHandles.publicLookup()
                    .findVirtual(
                            BiConsumer.class, "accept", MethodType.methodType(void.class, Object.class, Object.class));
            return Linker.nativeLinker()
                    .upcallStub(accept.bindTo(target).asType(signature.toMethodType()), signature, Arena.global());
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Up to the zero byte, with one character for each byte. */
    static String text(MemorySegment string) {
        return string.reinterpret(Integer.MAX_VALUE).getString(0, ISO_8859_1);
    }
}
