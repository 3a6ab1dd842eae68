package io.weir.config.parse;

/**
 * An error in a configuration.
 *
 * @param file the source name, e.g. {@code weir.yaml}
 * @param line 1-based
 * @param column 1-based
 * @param path the field, e.g. {@code upstreams[2].timeouts.connect}; empty for the root
 * @param message the problem
 * @param expected describes valid values; may be empty
 */
public record Mistake(String file, int line, int column, String path, String message, String expected) {
    /** Redacts passwords in URLs. */
    public Mistake {
        message = WebAddresses.withoutUser(message);
    }

    /** {@code file:line:column: path: message (expected ...)}. */
    @Override
    public String toString() {
        String where = file + ":" + line + ":" + column + ": ";
        String field = path.isEmpty() ? "" : path + ": ";
        return where + field + message + (expected.isEmpty() ? "" : " (expected " + expected + ")");
    }
}
