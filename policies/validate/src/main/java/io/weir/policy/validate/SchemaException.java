package io.weir.policy.validate;

import java.util.List;

/** An invalid or unsupported schema or API description. */
final class SchemaException extends Exception {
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
                        ? faults.get(0)
                        : faults.get(0) + " (and " + (faults.size() - 1) + " more, which `weir check` lists)");
        this.faults = List.copyOf(faults);
    }

    List<String> faults() {
        return faults;
    }
}
