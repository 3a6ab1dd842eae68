package io.weir.config.change;

import io.weir.config.model.EnumWords;

/** A change to one named resource. */
public record Change(Kind kind, String name, What what) {
    /** The sections of the configuration, in order. */
    public enum Kind {
        LISTENER,
        UPSTREAM,
        POLICY,
        API,
        ROUTE,
        CONSUMER,
        CERTIFICATE,
        /** The name of the change is the changed field. */
        DEFAULTS
    }

    public enum What {
        ADDED,
        CHANGED,
        REMOVED
    }

    /** {@code "route canary: changed"}. */
    @Override
    public String toString() {
        return EnumWords.of(kind) + " " + name + ": " + EnumWords.of(what);
    }
}
