package io.weir.mutate;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectUniqueId;

import com.sun.management.OperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.platform.engine.DiscoverySelector;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.EngineFilter;
import org.junit.platform.launcher.Launcher;
import org.junit.platform.launcher.LauncherDiscoveryRequest;
import org.junit.platform.launcher.TagFilter;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary.Failure;
import org.pitest.classinfo.ClassByteArraySource;
import org.pitest.help.PitHelpError;
import org.pitest.testapi.AbstractTestUnit;
import org.pitest.testapi.Configuration;
import org.pitest.testapi.Description;
import org.pitest.testapi.ResultCollector;
import org.pitest.testapi.TestGroupConfig;
import org.pitest.testapi.TestPluginFactory;
import org.pitest.testapi.TestSuiteFinder;
import org.pitest.testapi.TestUnit;
import org.pitest.testapi.TestUnitFinder;

/**
 * Gives PIT each quick test method, with all rows of its table, as one test. PIT's own plugin for JUnit 5 finds tests by running them, and
 * does so again in each new JVM.
 */
public final class TestMethods implements TestPluginFactory, Configuration {
    /** The names of test classes and methods to leave out. */
    private static final List<String> WITHOUT =
            List.of(System.getProperty("weir.without", "").split(":"));

    @Override
    public String name() {
        return "methods";
    }

    @Override
    public String description() {
        return "The test methods of JUnit 5";
    }

    @Override
    public Configuration createTestFrameworkConfiguration(
            TestGroupConfig groups, ClassByteArraySource source, Collection<String> runners, Collection<String> methods) {
        return this;
    }

    @Override
    public Optional<PitHelpError> verifyEnvironment() {
        return Optional.empty();
    }

    @Override
    public TestSuiteFinder testSuiteFinder() {
        return type -> List.of();
    }

    @Override
    public TestUnitFinder testUnitFinder() {
        return (type, listener) -> {
            TestPlan plan = Method.LAUNCHER.discover(request(selectClass(type)));
            return plan.getRoots().stream()
                    .flatMap(root -> plan.getDescendants(root).stream())
                    .filter(test -> test.getSource().orElse(null) instanceof MethodSource source && isWanted(source))
                    .<TestUnit>map(test -> new Method(type, test))
                    .toList();
        };
    }

    private static boolean isWanted(MethodSource test) {
        return !WITHOUT.contains(test.getJavaClass().getSimpleName()) && !WITHOUT.contains(test.getMethodName());
    }

    private static LauncherDiscoveryRequest request(DiscoverySelector selector) {
        return LauncherDiscoveryRequestBuilder.request()
                .selectors(selector)
                .filters(EngineFilter.includeEngines("junit-jupiter"), TagFilter.excludeTags("cluster", "process"))
                .build();
    }

    /**
     * Many mutants let a test wait for something that never happens. PIT's own time limit then costs a new JVM. So a test also fails here if
     * the JVM is idle for a second longer than it was without a mutation. An endless loop is found by its CPU time, which does not depend on
     * the load of the machine.
     */
    private static final class Method extends AbstractTestUnit {
        static final Launcher LAUNCHER = LauncherFactory.openSession().getLauncher();

        private static final OperatingSystemMXBean SYSTEM =
                ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
        private static final long SLICE_MILLIS = 250;
        private static final long MAX_IDLE_CPU_NANOS = 10_000_000;
        private static final int EXTRA_IDLE_SLICES = 4;

        /** It covers the loading of classes in a new JVM. */
        private static final long EXTRA_CPU_NANOS = 8_000_000_000L;

        private final String id;

        Method(Class<?> type, TestIdentifier test) {
            super(new Description(test.getUniqueId(), type));
            this.id = test.getUniqueId();
        }

        @Override
        public void execute(ResultCollector results) {
            results.notifyStart(getDescription());
            try {
                run().ifPresentOrElse(
                                failure -> results.notifyEnd(getDescription(), failure),
                                () -> results.notifyEnd(getDescription()));
            } catch (IOException | InterruptedException e) {
                throw new IllegalStateException(id + " could not be run", e);
            }
        }

        private Optional<Throwable> run() throws IOException, InterruptedException {
            // The first run has no mutation, and is in another JVM.
            Path usual = Path.of(System.getProperty("java.io.tmpdir"), "idle-" + UUID.nameUUIDFromBytes(id.getBytes(UTF_8)));
            boolean isFirst = Files.notExists(usual);
            String[] numbers = isFirst ? null : Files.readString(usual).split(" ");
            long maxIdle = isFirst ? Long.MAX_VALUE : Long.parseLong(numbers[0]) + EXTRA_IDLE_SLICES;
            long maxCpu = isFirst ? Long.MAX_VALUE : 2 * Long.parseLong(numbers[1]) + EXTRA_CPU_NANOS;

            SummaryGeneratingListener summary = new SummaryGeneratingListener();
            Thread test = new Thread(() -> LAUNCHER.execute(request(selectUniqueId(id)), summary), "test");
            long start = SYSTEM.getProcessCpuTime();
            test.start();
            int idle = 0;
            int longest = 0;
            while (test.isAlive()) {
                long before = SYSTEM.getProcessCpuTime();
                test.join(SLICE_MILLIS);
                idle = SYSTEM.getProcessCpuTime() - before <= MAX_IDLE_CPU_NANOS ? idle + 1 : 0;
                longest = Math.max(longest, idle);
                if (before - start > maxCpu) {
                    Runtime.getRuntime().halt(1); // PIT counts the mutant as caught
                }
                if (idle > maxIdle && test.isAlive()) {
                    test.interrupt();
                    test.join(SLICE_MILLIS);
                    return Optional.of(new AssertionError("the test hangs"));
                }
            }
            if (isFirst) {
                Files.writeString(usual, longest + " " + (SYSTEM.getProcessCpuTime() - start));
            }
            return summary.getSummary().getFailures().stream().findFirst().map(Failure::getException);
        }
    }
}
