package io.weir.node.internals;

import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** A library whose internals Weir uses, and the lookup of its members by their full signatures. */
public enum Library {
    NETTY("Netty", "4.2.22.Final"),
    PEKKO("Pekko", "2.1.0");

    private final String title;
    private final String testedVersion;

    Library(String title, String testedVersion) {
        this.title = title;
        this.testedVersion = testedVersion;
    }

    /** Finds members of a library. A class literal that is missing throws a {@link LinkageError}. */
    public interface Lookup {
        void run() throws ReflectiveOperationException;
    }

    public String testedVersion() {
        return testedVersion;
    }

    /** Empty if the lookup succeeds. Otherwise a sentence for the operator that names the member and the tested version. */
    public Optional<String> problem(Lookup lookup) {
        try {
            lookup.run();
            return Optional.empty();
        } catch (ReflectiveOperationException | LinkageError e) {
            Throwable cause = e instanceof ExceptionInInitializerError && e.getCause() != null ? e.getCause() : e;
            return Optional.of(lacks(cause.getMessage()));
        }
    }

    /** The same sentence, for something that is not a member of a class. */
    public String lacks(@Nullable String what) {
        return "this version of %s lacks %s; Weir was tested with %s %s".formatted(title, what, title, testedVersion);
    }

    /** @throws IllegalStateException with the {@link #problem}, if there is one */
    public void require(Lookup lookup) {
        problem(lookup).ifPresent(problem -> {
            throw new IllegalStateException(problem);
        });
    }

    /** Logs the version in use, if it is known and is not the tested one. */
    public void logIfUntested(@Nullable String version) {
        if (version != null && !version.equals(testedVersion)) {
            LoggerFactory.getLogger(Library.class)
                    .info("{} {} is in use; Weir was tested with {}", title, version, testedVersion);
        }
    }

    /** A method that the class or one of its superclasses declares, with any visibility. */
    public static Method method(Class<?> owner, Class<?> result, String name, Class<?>... parameters)
            throws NoSuchMethodException {
        for (Class<?> type = owner; type != null; type = type.getSuperclass()) {
            for (Method method : type.getDeclaredMethods()) {
                if (method.getName().equals(name)
                        && method.getReturnType() == result
                        && Arrays.equals(method.getParameterTypes(), parameters)) {
                    method.setAccessible(true);
                    return method;
                }
            }
        }
        throw new NoSuchMethodException(result.getSimpleName() + " " + owner.getName() + "." + name + list(parameters));
    }

    public static Field field(Class<?> owner, Class<?> type, String name) throws NoSuchFieldException {
        for (Field field : owner.getDeclaredFields()) {
            if (field.getName().equals(name) && field.getType() == type) {
                field.setAccessible(true);
                return field;
            }
        }
        throw new NoSuchFieldException(type.getSimpleName() + " " + owner.getName() + "." + name);
    }

    public static Constructor<?> constructor(Class<?> owner, Class<?>... parameters) throws NoSuchMethodException {
        for (Constructor<?> constructor : owner.getDeclaredConstructors()) {
            if (Arrays.equals(constructor.getParameterTypes(), parameters)) {
                constructor.setAccessible(true);
                return constructor;
            }
        }
        throw new NoSuchMethodException("new " + owner.getName() + list(parameters));
    }

    private static String list(Class<?>... types) {
        return Arrays.stream(types).map(Class::getSimpleName).collect(Collectors.joining(", ", "(", ")"));
    }
}
