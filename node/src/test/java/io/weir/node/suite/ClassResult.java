package io.weir.node.suite;

import java.util.List;

/**
 * What the tests of one class have done.
 *
 * @param cpuSeconds of its JVM, and of the processes that have ended meanwhile
 * @param skipped each with its reason
 * @param failed each with its message
 */
record ClassResult(
        String name, double seconds, double cpuSeconds, int passed, List<String> skipped, List<String> failed) {

    String simpleName() {
        return name.substring(name.lastIndexOf('.') + 1);
    }
}
