package io.weir.node.decide.limit;

import java.util.Set;
import java.util.stream.Collectors;

/**
 * Tracks whether one member may be using its share. Times are on the owner's clock.
 *
 * <p>A member drops its share before replying to a ping, and activates it no sooner than T2 after the last ping
 * received. So it has none until T2 after the last acknowledged ping was sent; the owner stops relying on that after
 * T1.
 */
final class MemberWatch {
    private final String name;
    private final LimitTimes times;
    private final long begunNanos;
    private Set<String> told;
    /** Whether {@link #sureNanos} is valid. */
    private boolean known;
    /** The member has no share from this time until T2 later. */
    private long sureNanos;

    private boolean contacted;
    private long contactSentNanos;
    private long contactHeardNanos;
    private long echo = Long.MIN_VALUE;
    private boolean answered;
    private boolean awake;
    private long awakeNanos;
    private boolean retired;
    private boolean gone;
    private long goneNanos;

    /** A member in an unknown state: its share may be active from an earlier owner. */
    MemberWatch(String name, Set<String> members, LimitTimes times, long nowNanos) {
        this.name = name;
        this.told = members;
        this.times = times;
        this.begunNanos = nowNanos;
        this.contactHeardNanos = nowNanos;
    }

    /** A member never pinged by an owner of this partition. It can have no share before its first ping. */
    static MemberWatch unpinged(String name, Set<String> members, LimitTimes times, long nowNanos) {
        MemberWatch watch = new MemberWatch(name, members, times, nowNanos);
        watch.known = true;
        watch.sureNanos = nowNanos;
        watch.answered = true;
        return watch;
    }

    String name() {
        return name;
    }

    Set<String> told() {
        return told;
    }

    /** Applies a membership change that this member may not have seen yet. */
    void membersChanged(Set<String> members) {
        told = told.stream().filter(members::contains).collect(Collectors.toUnmodifiableSet());
    }

    void toldAll(Set<String> members) {
        told = members;
    }

    void contact(long sentNanos, long heardNanos, long pongSent) {
        if (!contacted || sentNanos - contactSentNanos > 0) {
            contacted = true;
            contactSentNanos = sentNanos;
            contactHeardNanos = heardNanos;
            echo = pongSent;
        }
    }

    /** Records a reply and returns whether it changed the state. */
    boolean answered(long sentNanos, boolean wasAwake, long wasAwakeNanos) {
        if (!answered) {
            awake = wasAwake;
            awakeNanos = wasAwakeNanos;
        }
        answered = true;
        if (known && sentNanos - sureNanos <= 0) {
            return false;
        }
        known = true;
        sureNanos = sentNanos;
        return true;
    }

    void retire() {
        retired = true;
    }

    boolean isRetired() {
        return retired;
    }

    void leave(long nowNanos) {
        if (!gone) {
            gone = true;
            goneNanos = nowNanos;
        }
    }

    boolean isGone() {
        return gone;
    }

    /** Whether it has replied to this incarnation, or does not need to. */
    boolean hasAnswered() {
        return answered;
    }

    /** Whether its share was active before it replied to the new owner. */
    boolean wasAwake() {
        return awake;
    }

    /** Its share was empty before this; see {@link Timeline.Silent}. */
    long gainsFrom(long nowNanos) {
        return known ? wakesAfter() - LimitTimes.longer(times.lease()) : nowNanos - Timeline.LONG_AGO;
    }

    /** Like {@link #gainsFrom}, for the time before it replied to an owner that began at {@code begunNanos}. */
    long gainedFrom(long begunNanos) {
        return begunNanos - (answered && awakeNanos > 0 ? LimitTimes.longer(awakeNanos) : Timeline.LONG_AGO);
    }

    /** When it may start using its share, unless it replies first. */
    long silentFrom() {
        return known ? sureNanos + times.silent() : begunNanos;
    }

    /** Whether its share may be active now. */
    boolean isSilent(long nowNanos) {
        return !retired && nowNanos - silentFrom() >= 0 && !(gone && nowNanos - shareOver() >= 0);
    }

    /** When a departed member's share has certainly ended. */
    long shareOver() {
        long byContact = contactHeardNanos + LimitTimes.longer(times.shareEnd());
        // A confirming node's view may be one or two pings old.
        long byConfirmation = goneNanos + LimitTimes.longer(times.confirmed() + 2 * times.ping());
        return byContact - byConfirmation > 0 ? byContact : byConfirmation;
    }

    /** Whether it can ever have a share again. */
    boolean mayWake(long nowNanos) {
        return known && !retired && !(gone && nowNanos - shareOver() >= 0);
    }

    /** The earliest time its share can be active. Valid only if the member's state is known. */
    long wakesAfter() {
        return sureNanos + LimitTimes.shorter(times.wake());
    }

    boolean isContacted() {
        return contacted;
    }

    long contactSent() {
        return contactSentNanos;
    }

    long contactHeard() {
        return contactHeardNanos;
    }

    long echo() {
        return echo;
    }
}
