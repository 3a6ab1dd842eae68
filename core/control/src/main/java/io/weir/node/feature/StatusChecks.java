package io.weir.node.feature;

import io.weir.protocol.admin.StatusReport.Finding;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** What the modules report in {@code weir status}. */
public final class StatusChecks {
    private final Map<String, Supplier<CompletionStage<List<Finding>>>> slow = new TreeMap<>();
    private final List<Supplier<List<Finding>>> quick = new ArrayList<>();
    private final List<Supplier<List<String>>> notes = new ArrayList<>();

    /**
     * A check that takes work. All clients share one reading of it.
     *
     * @param subject completes "cannot read the ... now", which is reported if the check fails or is late
     */
    public void add(String subject, Supplier<CompletionStage<List<Finding>>> check) {
        slow.put(subject, check);
    }

    /** A check that only looks at this node's memory. It runs for each report, several times a second for the dashboard. */
    public void addQuick(Supplier<List<Finding>> check) {
        quick.add(check);
    }

    public Map<String, Supplier<CompletionStage<List<Finding>>>> slow() {
        return Collections.unmodifiableMap(slow);
    }

    /** Sentences on what a feature does now, which are no problems. They must be as cheap as {@link #addQuick}. */
    public void addNotes(Supplier<List<String>> sentences) {
        notes.add(sentences);
    }

    public List<String> readNotes() {
        return notes.stream().flatMap(sentences -> sentences.get().stream()).toList();
    }

    public List<Finding> readQuick() {
        return quick.stream().flatMap(check -> check.get().stream()).toList();
    }
}
