package io.weir.policy.validate;

import java.util.List;

/** A schema, or what holds one, that cannot be used. */
final class SchemaException extends Exception {
    private static final long serialVersionUID = 1L;

    /** All of them, this one among them. */
    private final List<String> faults;

    /** @param pointer where (RFC 6901) */
    SchemaException(String pointer, String reason) {
        this(List.of("#" + pointer + ": " + reason));
    }

    /** @param faults one at least */
    SchemaException(List<String> faults) {
        super(
                faults.size() == 1
                        ? faults.get(0)
                        : faults.get(0) + " (and " + (faults.size() - 1) + " more, which `weir check` lists)");
        this.faults = List.copyOf(faults);
    }

    List<String> faults() {
        return faults;
    }
}
