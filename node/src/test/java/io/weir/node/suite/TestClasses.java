package io.weir.node.suite;

import io.weir.node.testkit.TestKind;
import java.io.File;
import java.io.IOException;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.platform.commons.support.AnnotationSupport;

/** Finds the test classes in the folders of the class path. */
final class TestClasses {
    /** The tag of the classes that take longest. They start first, so that no JVM is left alone with one at the end. */
    private static final String SLOW = "slow";

    private TestClasses() {}

    /** @param name of the class, optionally with {@code #method} */
    record Entry(String name, List<String> tags) {
        boolean has(TestKind kind) {
            return tags.contains(kind.tag());
        }

        /** The name of its most expensive kind, or {@code unit}. */
        String kind() {
            return Stream.of(TestKind.values())
                    .filter(this::has)
                    .reduce((cheaper, dearer) -> dearer)
                    .map(TestKind::tag)
                    .orElse("unit");
        }

        boolean isSlow() {
            return tags.contains(SLOW);
        }
    }

    /** The slow ones come first, and then those that start the most. */
    static List<Entry> all() throws IOException {
        return names().stream()
                .filter(name -> name.endsWith("Test") || name.endsWith("Spec"))
                .filter(name -> !Modifier.isAbstract(load(name).getModifiers()))
                .map(name -> entry(name, ""))
                .sorted(Comparator.comparing(Entry::isSlow)
                        .thenComparing(entry -> entry.has(TestKind.PROCESS))
                        .thenComparing(entry -> entry.has(TestKind.CLUSTER))
                        .thenComparing(entry -> entry.has(TestKind.WIRE))
                        .reversed()
                        .thenComparing(Entry::name))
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
