package io.weir.node.decide.certificate;

import io.weir.config.model.EnumWords;
import java.time.Duration;
import java.time.Instant;

/** The status of an ACME certificate. */
public enum OrderPhase {
    /** The first attempt is about to start. */
    WAITING,
    ORDERING,
    /** Issued, and the last attempt succeeded. */
    HELD,
    /** The last attempt failed; an earlier certificate may exist. */
    FAILED;

    /** An attempt that takes longer has died with its node. */
    private static final Duration MAX_DURATION = Duration.ofMinutes(20);

    public static OrderPhase of(OrderCourse course, boolean held, Instant now) {
        if (course.ordering() && now.isBefore(course.since().plus(MAX_DURATION))) {
            return ORDERING;
        }
        if (course.failures() > 0) {
            return FAILED;
        }
        return held ? HELD : WAITING;
    }

    /** The display name. */
    public String word() {
        return EnumWords.of(this);
    }
}
