package io.weir.config.model;

/** Under overload, requests that come later in this order wait longer and are rejected first. */
public enum Importance {
    CRITICAL,
    NORMAL,
    LOW
}
