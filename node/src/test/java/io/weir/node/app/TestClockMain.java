package io.weir.node.app;

import io.weir.node.support.NodeEnvironment;
import io.weir.node.testkit.Idleness;
import io.weir.node.testkit.TestClock;

/** {@link Main} with a {@link TestClock}, which misses a deadline only after all processes of the test have had nothing to do. */
public final class TestClockMain {
    private TestClockMain() {}

    public static void main(String[] arguments) {
        Idleness.watchParent();
        NodeEnvironment real = NodeEnvironment.ofProcess();
        Main.run(arguments, new NodeEnvironment(new TestClock(), real.variables(), real.halt()));
    }
}
