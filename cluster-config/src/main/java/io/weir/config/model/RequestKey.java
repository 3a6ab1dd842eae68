package io.weir.config.model;

/**
 * The request attribute used as a key: {@code consumer}, {@code address}, {@code header:NAME}, {@code query:NAME},
 * {@code cookie:NAME}, {@code path:PARAMETER}, {@code claim:NAME} or {@code route} (one key for the whole route).
 *
 * @param name the header, cookie, parameter or claim; empty for other kinds
 */
public record RequestKey(Kind kind, String name) {
    public enum Kind {
        CONSUMER,
        ADDRESS,
        HEADER,
        QUERY,
        PATH,
        CLAIM,
        ROUTE,
        COOKIE
    }

    /** Whether the key requires an authenticated consumer. */
    public boolean requiresConsumer() {
        return kind == Kind.CONSUMER || kind == Kind.CLAIM;
    }

    @Override
    public String toString() {
        String word = kind.name().toLowerCase(java.util.Locale.ROOT);
        return name.isEmpty() ? word : word + ":" + name;
    }

    /** Whether a value of this key is often enough to impersonate the client. */
    public boolean mayBeSecret() {
        return kind == Kind.HEADER || kind == Kind.COOKIE || kind == Kind.QUERY;
    }
}
