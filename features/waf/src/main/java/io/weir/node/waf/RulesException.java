package io.weir.node.waf;

/** Rules cannot be loaded. */
final class RulesException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** Whether this machine lacks a package or file, which another may have. */
    final boolean missing;

    private RulesException(String message, boolean missing) {
        super(message);
        this.missing = missing;
    }

    static RulesException missing(String message) {
        return new RulesException(message, true);
    }

    static RulesException invalid(String message) {
        return new RulesException(message, false);
    }
}
