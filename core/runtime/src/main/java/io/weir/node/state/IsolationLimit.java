package io.weir.node.state;

import java.time.Duration;
import java.util.Optional;

/**
 * How long a node that gets no revocations still accepts credentials: {@code weir.max-isolation}. It reads no clock, and is told how much
 * time has passed. Thread-safe; requests take no lock.
 */
public final class IsolationLimit {
    /** A node notices a cut some seconds late, and the revocations of those seconds must be covered too. */
    private static final Duration MAX_MARGIN = Duration.ofMinutes(1);

    private static final Duration REPORT_EVERY = Duration.ofMinutes(1);

    private Duration usual = Duration.ofDays(365);
    private Duration allowed = usual;
    private Duration cutOff = Duration.ZERO;
    private Duration unreported = REPORT_EVERY;
    private boolean inContact;
    private boolean hadContact;
    private Runnable onContact = () -> {};
    private volatile boolean enforced;

    public synchronized void set(Duration limit) {
        Duration margin = limit.dividedBy(10);
        usual = limit.minus(margin.compareTo(MAX_MARGIN) < 0 ? margin : MAX_MARGIN);
        allowed = usual;
    }

    /** The listener runs about once a minute while the node gets all revocations. It must not block. */
    public synchronized void onContact(Runnable listener) {
        onContact = listener;
    }

    /**
     * @param contact whether the node has all revocations, and gets new ones
     * @param isCatchingUp whether its requests wait for that, as after a pause
     */
    public synchronized void pass(Duration time, boolean contact, boolean isCatchingUp) {
        inContact = contact;
        hadContact |= contact;
        cutOff = contact ? Duration.ZERO : cutOff.plus(time);
        allowed = contact ? usual : allowed;
        enforced = hasPassed() && !isCatchingUp;
        unreported = unreported.plus(time);
        if (contact && unreported.compareTo(REPORT_EVERY) >= 0) {
            unreported = Duration.ZERO;
            onContact.run();
        }
    }

    /** The node is cut off, but knows that it has missed nothing so far. */
    public synchronized void confirm() {
        cutOff = Duration.ZERO;
        enforced = false;
    }

    /** For a node that has started with a state of this age. It has no effect once the node has had contact. */
    public synchronized void startedWith(Duration age) {
        if (!hadContact && age.compareTo(cutOff) > 0) {
            cutOff = age;
        }
    }

    /** Accepts credentials for this time from now on, in the present cut. Returns false if there is none. */
    public synchronized boolean extend(Duration time) {
        if (!inContact) {
            allowed = cutOff.plus(time);
            enforced = false;
        }
        return !inContact;
    }

    public synchronized Duration cutOff() {
        return cutOff;
    }

    /** Empty while the node gets all revocations. */
    public synchronized Optional<Duration> left() {
        return inContact ? Optional.empty() : Optional.of(hasPassed() ? Duration.ZERO : allowed.minus(cutOff));
    }

    /** If so, no new credential is accepted. */
    public synchronized boolean hasPassed() {
        return cutOff.compareTo(allowed) >= 0;
    }

    /** Whether the time has passed, and no contact is about to come. The open requests with credentials then end too. */
    public boolean isEnforced() {
        return enforced;
    }
}
