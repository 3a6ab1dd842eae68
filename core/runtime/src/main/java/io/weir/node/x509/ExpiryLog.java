package io.weir.node.x509;

import io.weir.node.x509.decide.ExpiryLevel;
import java.time.Instant;
import org.slf4j.Logger;

/** Logs each expiry warning level of a certificate once. One thread at a time. */
public final class ExpiryLog {
    private final Logger log;
    private final String name;
    private Instant end = Instant.MAX;
    private ExpiryLevel logged = ExpiryLevel.FINE;

    /** @param name of the certificate; for a file, the setting and its path */
    public ExpiryLog(Logger log, String name) {
        this.log = log;
        this.name = name;
    }

    /** @param chainEnd see {@link ExpiryLevel#end}; a changed value means a new certificate */
    public void check(Instant chainEnd, Instant now) {
        check(chainEnd, ExpiryLevel.of(chainEnd, now), now);
    }

    public void check(Instant chainEnd, ExpiryLevel step, Instant now) {
        if (step == logged && chainEnd.equals(end)) {
            return;
        }
        end = chainEnd;
        logged = step;
        switch (step) {
            case FINE -> {}
            case EXPIRED ->
                log.error("certificate {} has expired at {}; clients reject it until it is replaced", name, end);
            default ->
                log.warn("certificate {} expires at {}, in {} days", name, end, (long) ExpiryLevel.daysLeft(end, now));
        }
    }
}
