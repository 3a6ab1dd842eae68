package io.weir.config.adapt;

import java.io.Serial;

/** A message cannot be represented in the other version. Reports the cause and location, never the value. */
public final class NotAdaptable extends Exception {
    @Serial
    private static final long serialVersionUID = 1L;

    private final Cause cause;

    NotAdaptable(String message) {
        this(Cause.VALUE, message);
    }

    NotAdaptable(Cause cause, String message) {
        super(message, null, false, false);
        this.cause = cause;
    }

    /** Whether the content or the format of the message is at fault. */
    public enum Cause {
        VALUE,
        /** Rules need the body, but it is not JSON. */
        MEDIA_TYPE,
        /** The body is a JSON Patch (RFC 6902), whose paths refer to the client's version. */
        JSON_PATCH
    }

    public Cause cause() {
        return cause;
    }

    /** A clause to embed in an error message. */
    public String reason() {
        return String.valueOf(getMessage());
    }
}
