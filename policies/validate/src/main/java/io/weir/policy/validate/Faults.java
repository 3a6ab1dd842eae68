package io.weir.policy.validate;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** What is wrong with a contract: all of it, so that it can be corrected at once. And what is allowed, but hardly meant. */
final class Faults {
    private static final int MAX = 100;

    private final Set<String> found = new LinkedHashSet<>();
    private final Set<String> warnings = new LinkedHashSet<>();

    /** A part of the work; the others go on without it. */
    interface Part {
        void run() throws SchemaException;
    }

    void attempt(Part part) {
        if (found.size() < MAX) {
            try {
                part.run();
            } catch (SchemaException e) {
                found.addAll(e.faults());
            }
        }
    }

    /** @throws SchemaException when something was found */
    void end() throws SchemaException {
        if (!found.isEmpty()) {
            throw new SchemaException(List.copyOf(found));
        }
    }

    void warn(String pointer, String text) {
        if (warnings.size() < MAX) {
            warnings.add("#" + pointer + ": " + text);
        }
    }

    List<String> warnings() {
        return List.copyOf(warnings);
    }
}
