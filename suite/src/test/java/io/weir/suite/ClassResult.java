package io.weir.suite;

import java.util.List;
import java.util.stream.Stream;

/**
 * What the tests of one class have done.
 *
 * @param cpuSeconds of its JVM, and of the processes that have ended meanwhile
 * @param skipped each with its reason
 * @param failed each with its message
 */
record ClassResult(
        String name, double seconds, double cpuSeconds, int passed, List<String> skipped, List<String> failed) {

    ClassResult withFailure(String reason) {
        List<String> all = Stream.concat(failed.stream(), Stream.of(simpleName() + ": " + reason))
                .toList();
        return new ClassResult(name, seconds, cpuSeconds, passed, skipped, all);
    }

    String simpleName() {
        return name.substring(name.lastIndexOf('.') + 1);
    }
}
