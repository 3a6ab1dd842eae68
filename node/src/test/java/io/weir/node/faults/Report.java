package io.weir.node.faults;

import io.weir.node.faults.Event.Change;
import io.weir.node.faults.Event.Injected;
import io.weir.node.faults.Event.Request;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The result of a run as text: for each broken promise its first violation, with the faults that led to it.
 *
 * @param objections why the run fails
 */
record Report(String text, List<String> objections) {
    private static final int FAULTS_SHOWN = 6;

    /** @param logs gives what the nodes have logged shortly before a moment of the history */
    static Report of(String name, History history, KnownFailures known, LongFunction<Stream<String>> logs) {
        Map<Promise, List<Violation>> broken = Checker.check(history).stream()
                .collect(Collectors.groupingBy(Violation::promise, TreeMap::new, Collectors.toList()));
        List<String> objections = known.objections(broken.keySet());
        List<Change> changes = history.all(Change.class);
        String result = !objections.isEmpty()
                ? "FAILED: " + String.join("; ", objections)
                : broken.isEmpty()
                        ? (history.timed ? "kept all promises" : "kept all promises of safety")
                        : "broke " + broken.keySet() + ", as is known";
        StringBuilder text = new StringBuilder(name + " " + result + "\n");
        text.append("  %d faults and repairs, %d pauses, %d requests, %d of %d changes acknowledged, %d s%n"
                .formatted(
                        history.all(Injected.class).size(),
                        history.all(Event.Paused.class).size(),
                        history.all(Request.class).size(),
                        changes.stream().filter(Change::acknowledged).count(),
                        changes.size(),
                        history.now() / 1000));
        broken.forEach((promise, violations) -> {
            Violation first = violations.getFirst();
            text.append("%n  %s%s: %s (%s)%n  The first of %d violations: %s%n"
                    .formatted(
                            promise,
                            known.has(promise) ? " (known)" : "",
                            promise.text,
                            promise.pages,
                            violations.size(),
                            first.text()));
            relevant(history, first)
                    .forEach(event ->
                            text.append("  ").append(History.line(event)).append('\n'));
        });
        broken.values().stream()
                .map(violations -> violations.getFirst())
                .filter(first -> !known.has(first.promise()))
                .mapToLong(Violation::from)
                .min()
                .ifPresent(at -> text.append("\n  The logs until then:\n")
                        .append(logs.apply(at).map(line -> "  " + line + "\n").collect(Collectors.joining())));
        return new Report(text.toString(), objections);
    }

    private static Stream<Event> relevant(History history, Violation violation) {
        List<Event> before = history.all(Event.class).stream()
                .filter(event -> event instanceof Injected || event instanceof Event.Paused)
                .filter(fault -> fault.at() <= violation.from())
                .toList();
        return Stream.concat(
                        before.stream().skip(Math.max(0, before.size() - FAULTS_SHOWN)), violation.evidence().stream())
                .sorted(Comparator.comparingLong(Event::at));
    }
}
