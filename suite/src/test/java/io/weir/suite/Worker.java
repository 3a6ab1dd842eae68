package io.weir.suite;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.lang.reflect.Modifier;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.Objects;
import java.util.jar.JarFile;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.platform.commons.annotation.Testable;
import org.junit.platform.commons.support.AnnotationSupport;
import org.junit.platform.engine.DiscoverySelector;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.EngineFilter;
import org.junit.platform.launcher.Launcher;
import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.TagFilter;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import tools.jackson.databind.json.JsonMapper;

/** A JVM that runs one test class after the other. It reads their names from its input, and prints a {@link ClassResult} for each. */
final class Worker {
    /** Begins the line with a result. Native libraries and the JVM print to the same stream. */
    static final String RESULT = "weir-test-result ";

    private static final int MAX_MESSAGE_LINES = 24;
    private static final int MAX_LINE = 240;

    private Worker() {}

    /** @param arguments the folder for the output of each class, and the tags to leave out */
    public static void main(String[] arguments) throws IOException {
        PrintStream results = System.out;
        Thread.currentThread().setContextClassLoader(new PekkoManifests());
        List<String> excluded = List.of(arguments).subList(1, arguments.length);
        BufferedReader names = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        try (LauncherSession session = LauncherFactory.openSession()) {
            for (String name = names.readLine(); name != null; name = names.readLine()) {
                try (PrintStream output =
                        new PrintStream(Files.newOutputStream(Path.of(arguments[0], name + ".txt")), true, UTF_8)) {
                    System.setOut(output);
                    System.setErr(output);
                    ClassResult result = run(session.getLauncher(), name, excluded);
                    results.println("\n" + RESULT + JsonMapper.shared().writeValueAsString(result));
                }
            }
        }
        System.exit(0); // a test may have left a thread
    }

    private static ClassResult run(Launcher launcher, String name, List<String> excluded) throws IOException {
        long start = System.nanoTime();
        double cpu = cpuSeconds();
        LauncherDiscoveryRequestBuilder request =
                LauncherDiscoveryRequestBuilder.request().selectors(selectors(name));
        if (!name.endsWith("Spec")) {
            request.filters(EngineFilter.excludeEngines("scalatest")); // it would load Scala for nothing
        }
        if (!excluded.isEmpty()) {
            request.filters(TagFilter.excludeTags(excluded));
        }
        Outcomes outcomes = new Outcomes(name.substring(name.lastIndexOf('.') + 1));
        launcher.execute(request.build(), outcomes);
        if (outcomes.passed + outcomes.skipped.size() + outcomes.failed.size() == 0) {
            outcomes.failed.add(name + ": no test has run");
        }
        return new ClassResult(
                name,
                (System.nanoTime() - start) / 1e9,
                cpuSeconds() - cpu,
                outcomes.passed,
                outcomes.skipped,
                outcomes.failed);
    }

    private static List<? extends DiscoverySelector> selectors(String name) {
        String[] parts = name.split("#", 2);
        Class<?> type = TestClasses.load(parts[0]);
        return parts.length == 1
                ? withStaticTestClasses(type)
                        .map(DiscoverySelectors::selectClass)
                        .toList()
                : Stream.of(type.getDeclaredMethods())
                        .filter(method -> method.getName().equals(parts[1]))
                        .map(method -> DiscoverySelectors.selectMethod(type, method))
                        .toList();
    }

    /** JUnit itself looks only into the nested classes that are not static. */
    private static Stream<Class<?>> withStaticTestClasses(Class<?> type) {
        Stream<Class<?>> nested = Stream.of(type.getDeclaredClasses())
                .filter(inner -> Modifier.isStatic(inner.getModifiers()) && !Modifier.isAbstract(inner.getModifiers()))
                .filter(inner -> Stream.of(inner.getDeclaredMethods())
                        .anyMatch(method -> AnnotationSupport.isAnnotated(method, Testable.class)));
        return Stream.concat(Stream.of(type), nested);
    }

    /** Fields 14 to 17 of the file are the times of this process and of its ended children, in hundredths of a second. */
    private static double cpuSeconds() throws IOException {
        Path stat = Path.of("/proc/self/stat");
        return !Files.exists(stat)
                ? 0
                : Stream.of(Files.readString(stat).replaceFirst(".*\\) ", "").split(" "))
                                .skip(11)
                                .limit(4)
                                .mapToLong(Long::parseLong)
                                .sum()
                        / 100.0;
    }

    /** Each actor system compares the versions of Pekko's modules. To read the manifests of all other jars would double the cost of its start. */
    private static final class PekkoManifests extends ClassLoader {
        private final List<URL> manifests;

        PekkoManifests() throws IOException {
            manifests = Collections.list(getParent().getResources(JarFile.MANIFEST_NAME)).stream()
                    .filter(url -> url.getPath().contains("pekko"))
                    .toList();
        }

        @Override
        public Enumeration<URL> getResources(String name) throws IOException {
            return name.equals(JarFile.MANIFEST_NAME) ? Collections.enumeration(manifests) : super.getResources(name);
        }
    }

    private static final class Outcomes implements TestExecutionListener {
        private final String className;
        private final List<String> skipped = new ArrayList<>();
        private final List<String> failed = new ArrayList<>();
        private int passed;
        private long startedNanos;

        Outcomes(String className) {
            this.className = className;
        }

        @Override
        public void executionSkipped(TestIdentifier test, String reason) {
            skipped.add(name(test) + ": " + reason);
        }

        @Override
        public void executionStarted(TestIdentifier test) {
            startedNanos = System.nanoTime();
        }

        @Override
        public void executionFinished(TestIdentifier test, TestExecutionResult result) {
            if (test.isTest()) {
                System.out.printf(
                        "--- %s: %s in %.1f s%n",
                        name(test), result.getStatus(), (System.nanoTime() - startedNanos) / 1e9);
            }
            switch (result.getStatus()) {
                case SUCCESSFUL -> passed += test.isTest() ? 1 : 0;
                case ABORTED ->
                    skipped.add(name(test) + ": "
                            + result.getThrowable().map(Throwable::getMessage).orElse(""));
                case FAILED -> {
                    Throwable cause = result.getThrowable().orElseGet(AssertionError::new);
                    cause.printStackTrace(System.out);
                    failed.add(name(test) + describe(cause));
                }
            }
        }

        private String name(TestIdentifier test) {
            return test.getSource().orElse(null) instanceof MethodSource method
                    ? className + "." + method.getMethodName()
                            + test.getLegacyReportingName().replaceFirst("[^\\[]*(\\[\\][^\\[]*)*", "")
                    : className + (test.isTest() ? ": " + test.getDisplayName() : "");
        }

        /** The first lines of the message, and the lines of the test. */
        private static String describe(Throwable cause) {
            Stream<String> message = cause.toString()
                    .lines()
                    .filter(line -> !line.isBlank())
                    .limit(MAX_MESSAGE_LINES)
                    .map(line -> line.substring(0, Math.min(MAX_LINE, line.length())));
            Stream<String> places = Stream.of(cause.getStackTrace())
                    .filter(frame ->
                            Objects.requireNonNullElse(frame.getFileName(), "").matches(".*(Test|Scenario|Spec)\\..*"))
                    .limit(2)
                    .map(frame -> "at " + frame.getFileName() + ":" + frame.getLineNumber());
            return Stream.concat(message, places).map(line -> "\n    " + line).collect(Collectors.joining());
        }
    }
}
