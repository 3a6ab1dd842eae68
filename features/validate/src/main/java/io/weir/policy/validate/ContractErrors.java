package io.weir.policy.validate;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Collects all errors and warnings of a contract, so that they can be fixed at once. */
final class ContractErrors {
    private static final int MAX = 100;
    private static final String UNCHECKED = "; it is not checked";

    private final Set<String> found = new LinkedHashSet<>();
    private final Set<String> warnings = new LinkedHashSet<>();

    /** The warnings about what the description requires, and no check enforces. */
    private final Set<String> gaps = new LinkedHashSet<>();

    private final Runnable beforeStep;

    ContractErrors() {
        this(() -> {});
    }

    /** @param beforeStep may throw, to end the compilation */
    ContractErrors(Runnable beforeStep) {
        this.beforeStep = beforeStep;
    }

    /** A step whose failure does not stop the others. */
    interface Part {
        void run() throws SchemaException;
    }

    void attempt(Part part) {
        beforeStep.run();
        if (found.size() < MAX) {
            try {
                part.run();
            } catch (SchemaException e) {
                found.addAll(e.faults());
            }
        }
    }

    /** Runs a step whose subject is passed on unchecked if it fails. Returns whether it succeeded. */
    boolean tolerate(Part part) {
        beforeStep.run();
        try {
            part.run();
            return true;
        } catch (SchemaException e) {
            unchecked(e);
            return false;
        }
    }

    void unchecked(SchemaException cause) {
        cause.faults().forEach(fault -> gap(fault + UNCHECKED));
    }

    void unchecked(String pointer, String why) {
        gap("#" + pointer + ": " + why + UNCHECKED);
    }

    /** For a keyword that has no effect in other validators either, or that only follows from another one. */
    void ignored(String pointer, String why) {
        warn(pointer, why + UNCHECKED);
    }

    private void gap(String text) {
        gaps.add(text);
        warnings.add(text);
    }

    /** @param accepted places such as {@code #/paths/~1a}, with all that is below them */
    List<String> gapsOutside(List<String> accepted) {
        return gaps.stream()
                .filter(gap -> accepted.stream().noneMatch(at -> gap.startsWith(at + "/") || gap.startsWith(at + ": ")))
                .toList();
    }

    boolean isGap(String warning) {
        return gaps.contains(warning);
    }

    /** The line of the policy that accepts these gaps. */
    static String remedy(List<String> gaps) {
        return gaps.stream()
                .map(gap -> '"'
                        + gap.substring(0, gap.indexOf(": "))
                                .replace("\\", "\\\\")
                                .replace("\"", "\\\"")
                        + '"')
                .distinct()
                .collect(Collectors.joining(", ", "unchecked: [", "] in the policy"));
    }

    /** @throws SchemaException if there are errors */
    void end() throws SchemaException {
        if (!found.isEmpty()) {
            throw new SchemaException(List.copyOf(found));
        }
    }

    void warn(String pointer, String text) {
        warnings.add("#" + pointer + ": " + text);
    }

    List<String> warnings() {
        return List.copyOf(warnings);
    }

    /** An invalid or unsupported schema or API description. */
    static final class SchemaException extends Exception {
        private static final long serialVersionUID = 1L;

        /** All errors, including this one. */
        private final List<String> faults;

        /** @param pointer the location (RFC 6901) */
        SchemaException(String pointer, String reason) {
            this(List.of("#" + pointer + ": " + reason));
        }

        /** @param faults not empty */
        SchemaException(List<String> faults) {
            super(
                    faults.size() == 1
                            ? faults.getFirst()
                            : faults.getFirst() + " (and " + (faults.size() - 1) + " more, which `weir check` lists)");
            this.faults = List.copyOf(faults);
        }

        List<String> faults() {
            return faults;
        }
    }
}
