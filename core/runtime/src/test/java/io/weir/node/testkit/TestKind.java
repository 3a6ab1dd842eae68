package io.weir.node.testkit;

import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.platform.engine.TestTag;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/**
 * What a test starts, from the cheapest to the most expensive. Its class or its method has the name in lower case as a tag; a unit test has none. The
 * test kit fails a test that starts more than its tag says, so that {@code ./weir test MODULE} stays quick.
 */
public enum TestKind {
    /** A gateway or an admin server on real sockets. */
    WIRE,
    /** Actor systems or whole nodes in the JVM of the test. */
    CLUSTER,
    /** Weir as a process, or a program that not every Linux has. Only {@code ./weir test --all} runs such tests. */
    PROCESS;

    /** Has the tags of the running test. Unlike a field, it reaches a gateway in another class loader. */
    private static final String PROPERTY = "weir.test.tags";

    /** Called by the test kit before it starts such a thing. */
    public void requireTag() {
        String tags = System.getProperty(PROPERTY);
        if (tags == null || System.getProperty("weir.release") != null) {
            return; // a JVM that a test has started, or a run against an earlier release, which is always a process
        }
        List<String> running = List.of(tags.split(","));
        if (Stream.of(values()).noneMatch(kind -> kind.compareTo(this) >= 0 && running.contains(kind.tag()))) {
            throw new AssertionError("the class of this test needs @Tag(\"" + tag() + "\")");
        }
    }

    private String tag() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** A JVM runs one test at a time. */
    public static final class Listener implements TestExecutionListener {
        @Override
        public void executionStarted(TestIdentifier test) {
            System.setProperty(
                    PROPERTY, test.getTags().stream().map(TestTag::getName).collect(Collectors.joining(",")));
        }
    }
}
