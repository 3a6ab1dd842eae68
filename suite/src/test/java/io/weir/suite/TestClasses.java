package io.weir.suite;

import java.io.File;
import java.io.IOException;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.platform.commons.support.AnnotationSupport;

/** Finds the test classes in the folders of the class path. */
final class TestClasses {
    private TestClasses() {}

    /** @param name of the class, optionally with {@code #method} */
    record Entry(String name, List<String> tags) {
        /** From the cheapest to the most expensive. Each but the first is a tag, in lower case. */
        enum Kind {
            UNIT,
            WIRE,
            CLUSTER,
            PROCESS;

            @Override
            public String toString() {
                return name().toLowerCase(Locale.ROOT);
            }
        }

        Kind kind() {
            return Stream.of(Kind.values())
                    .filter(kind -> tags.contains(kind.toString()))
                    .reduce(Kind.UNIT, (_, dearer) -> dearer);
        }

        boolean isSlow() {
            return tags.contains("slow");
        }

        /** Such a class, mostly a simulation, waits for nothing. So it passes with whatever time the others leave. */
        boolean isComputation() {
            return isSlow() && kind() == Kind.UNIT;
        }

        /** Only a long run judges the times of a cluster under faults. */
        boolean needsIdleMachine() {
            return tags.contains("faults") && Boolean.getBoolean("weir.long");
        }
    }

    static List<Entry> all() throws IOException {
        return names().stream()
                .filter(name -> name.endsWith("Test") || name.endsWith("Spec"))
                .filter(name -> !Modifier.isAbstract(load(name).getModifiers()))
                .map(name -> entry(name, ""))
                .toList();
    }

    /** @param wanted simple names of classes, each optionally with {@code #method} */
    static List<Entry> named(List<String> wanted) throws IOException {
        List<String> names = names();
        List<Entry> found = new ArrayList<>();
        for (String one : wanted) {
            String simple = one.replaceFirst("#.*", "");
            List<String> matches =
                    names.stream().filter(name -> name.endsWith("." + simple)).toList();
            if (matches.isEmpty()) {
                throw new IllegalArgumentException("there is no test class '" + simple + "'");
            }
            matches.forEach(name -> found.add(entry(name, one.substring(simple.length()))));
        }
        return found;
    }

    private static Entry entry(String name, String method) {
        return new Entry(
                name + method,
                AnnotationSupport.findRepeatableAnnotations(load(name), Tag.class).stream()
                        .map(Tag::value)
                        .toList());
    }

    static Class<?> load(String name) {
        try {
            return Class.forName(name, false, TestClasses.class.getClassLoader());
        } catch (ClassNotFoundException e) {
            throw new IllegalStateException(e);
        }
    }

    private static List<String> names() throws IOException {
        List<String> names = new ArrayList<>();
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator)) {
            Path folder = Path.of(entry);
            if (folder.endsWith("test-classes") && Files.isDirectory(folder)) {
                try (Stream<Path> files = Files.walk(folder)) {
                    files.map(file -> folder.relativize(file).toString())
                            .filter(file -> file.endsWith(".class") && !file.contains("$"))
                            .forEach(
                                    file -> names.add(file.replace(".class", "").replace('/', '.')));
                }
            }
        }
        return names;
    }
}
