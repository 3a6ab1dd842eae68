package io.weir.node.faults;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The promises that a run is known to break.
 *
 * @param always the run fails if it keeps one of these, so that a fix also removes its entry
 * @param sometimes these depend on timing
 */
record KnownFailures(Set<Promise> always, Set<Promise> sometimes) {
    static final Path FILE = Path.of("src/test/resources/io/weir/node/faults/known-failures.txt");

    static KnownFailures of(String run) throws IOException {
        return parse(Files.readAllLines(FILE), run);
    }

    static KnownFailures parse(List<String> lines, String run) {
        Set<Promise> always = EnumSet.noneOf(Promise.class);
        Set<Promise> sometimes = EnumSet.noneOf(Promise.class);
        lines.stream()
                .map(line -> List.of(line.strip().split("\\s+")))
                .filter(words -> words.getFirst().equals(run))
                .flatMap(words -> words.stream().skip(1))
                .forEach(word -> (word.endsWith("?") ? sometimes : always).add(promise(word.replace("?", ""))));
        return new KnownFailures(always, sometimes);
    }

    private static Promise promise(String name) {
        return Stream.of(Promise.values())
                .filter(promise -> promise.toString().equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(
                        FILE + ": unknown promise " + name + " (expected one of " + List.of(Promise.values()) + ")"));
    }

    boolean has(Promise promise) {
        return always.contains(promise) || sometimes.contains(promise);
    }

    /** Why a run fails that broke these promises. Empty if it passes. */
    List<String> objections(Set<Promise> broken) {
        List<String> objections = new ArrayList<>();
        for (Promise promise : Promise.values()) {
            if (broken.contains(promise) && !has(promise)) {
                objections.add("it broke " + promise);
            } else if (!broken.contains(promise) && always.contains(promise)) {
                objections.add("it kept " + promise + ", which is listed as a known failure");
            }
        }
        return objections;
    }
}
