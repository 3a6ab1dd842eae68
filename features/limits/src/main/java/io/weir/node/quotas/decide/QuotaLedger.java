package io.weir.node.quotas.decide;

import io.weir.node.quotas.decide.CreditHolder.Plan;
import io.weir.node.quotas.decide.QuotaCredit.Counts;
import io.weir.node.quotas.decide.QuotaGrants.Holding;
import io.weir.node.quotas.decide.WaitingRequests.Request;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * A node's side of all quotas. It chooses the next {@link Step} on the log, and passes each result to its parts. Not thread-safe.
 *
 * <p>The log has one count for each key. A node takes <b>credit</b> for a whole quota: it may admit that much of any key beyond the count
 * that it has, and reports all keys in one write. All credit together fits into the <b>margin</b>, by default the last 1 % of the quota,
 * which begins at the <b>threshold</b>. A key in the margin gets no credit. Its requests are <b>claims</b>, which the log grants up to a
 * ceiling that leaves room for all credit that may still be used. So no key exceeds its quota.
 *
 * <ul>
 *   <li>{@link CreditHolder} takes and returns the credit, and {@link QuotaCredit} admits requests on it.
 *   <li>{@link CountView} has the counts for that. Those that it lacks come from the {@link CountSource}.
 *   <li>{@link CountBounds} spares a busy edge node most of those reads.
 *   <li>{@link WaitingRequests} has the other requests, and {@link ClaimCeilings} the ceilings of their claims.
 *   <li>{@link QuotaRefunds} lowers counts again.
 * </ul>
 */
public final class QuotaLedger {
    private static final long MILLIS = 1_000_000;
    private static final long REPORT_NANOS = 500 * MILLIS;

    /** Also without requests: the last ones of a key on other nodes wait for it. */
    private static final long HEARTBEAT_NANOS = 1_000 * MILLIS;

    private final CountView view = new CountView();
    public final QuotaCredit credit = new QuotaCredit(view);
    public final QuotaRefunds refunds = new QuotaRefunds();
    private final WaitingRequests waiting = new WaitingRequests(credit, refunds, view);
    private final NearestCopy copy = new NearestCopy();
    private final CountBounds bounds = new CountBounds();
    private final CreditHolder holder;
    private final ClaimCeilings ceilings;
    private final StepProgress progress;

    private CountSource source = CountSource.LEADER;
    private boolean regions;
    private boolean isolated;

    /** The index of a recall that this node has not replied to; otherwise 0. */
    private long recallIndex;

    private long writtenNanos;
    private boolean lastStepWrote;

    public record Claim(QuotaKey key, long amount, long ceiling) {}

    public sealed interface Step {}

    /** Read the grants; then call {@link #onGrants}. */
    public record Read() implements Step {}

    /** Read these counts from the leader; then call {@link #onCounts}. */
    public record Peek(List<QuotaKey> keys) implements Step {}

    /** Read these counts from the nearest copy that has this index; then call {@link #onLookup}. */
    public record Lookup(List<QuotaKey> keys, long index) {}

    /** Read from the home's feed of this table; then call {@link #onPoll}. */
    public record Poll(String table, int shift, Cursor cursor) {}

    /**
     * How far this node has read a feed.
     *
     * @param nextKey where the next page of the table begins; null after the last one
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Cursor(long feed, long changes, byte @Nullable [] nextKey) {
        /** No feed continues it. */
        public static final Cursor START = new Cursor(0, -1, new byte[0]);
    }

    /**
     * @param restarted whether the feed has begun again with the first page
     * @param counts by id, at or after that index, of the keys whose step this node may lack
     */
    public record Page(long index, boolean restarted, Map<Long, Long> counts, Cursor cursor) {}

    /**
     * One command; then call {@link #onWritten} or {@link #onRejected}.
     *
     * @param planned the grants with this write's holding. Its margins are a condition
     * @param exclusive whether the version and the resets are conditions too
     * @param margins those after the write
     * @param version the next one, if this node takes more credit
     * @param expired uids whose holdings are removed
     * @param claims the first {@code reports} of them have no ceiling, and the next {@code refunds} have negative amounts
     * @param announces whether it may lower counts that have passed their threshold
     */
    public record Write(
            long uid,
            QuotaGrants planned,
            boolean exclusive,
            Map<Long, QuotaGrants.Margin> margins,
            boolean recalls,
            Optional<String> version,
            Holding holding,
            List<Long> expired,
            List<Claim> claims,
            int reports,
            int refunds,
            boolean announces,
            Map<QuotaAccount, Long> credits)
            implements Step {
        public boolean changesMargins() {
            return !margins.equals(planned.margins());
        }

        List<Claim> refunded() {
            return claims.subList(reports, reports + refunds);
        }
    }

    /**
     * @param uid that of this node as a member
     * @param isMissed whether a wait counts as failed, this many nanoseconds after its deadline
     */
    public QuotaLedger(long uid, LongPredicate isMissed) {
        holder = new CreditHolder(uid);
        ceilings = new ClaimCeilings(holder);
        progress = new StepProgress(isMissed);
    }

    /** This node joins again under another uid. It goes on using its credit, which the log has under one uid or the other. */
    public void continueAs(long next) {
        holder.continueAs(next);
    }

    /** Sets the accounts with standing credit, and for each what all nodes together hold. */
    public void keep(Map<QuotaAccount, Long> totals, long nowNanos) {
        holder.keep(totals, nowNanos);
        chooseSource(nowNanos);
    }

    /** Call when members have come, gone or become unreachable. */
    public void onMembers(boolean hasRegions, boolean isIsolated, long nowNanos) {
        regions = hasRegions;
        isolated = isIsolated;
        copy.onMembers(hasRegions, isIsolated);
        chooseSource(nowNanos);
        holder.watch(nowNanos);
    }

    /** With regions or standing credit, the leader may be far away, or out of reach for long. */
    private void chooseSource(long nowNanos) {
        source = regions || holder.hasStandingAccounts() ? copy : CountSource.LEADER;
        progress.configure(regions, isolated, nowNanos);
    }

    /** @param index at or after that of the recall */
    public void onRecall(long index, long nowNanos) {
        recallIndex = holder.holds() ? index : 0;
        if (holder.hasLostCredit()) {
            holder.watch(nowNanos);
        }
    }

    /** Counts from before this index are no longer used. */
    public void forgetCounts(long index) {
        view.forget(index);
    }

    /** Returns the credit of the quotas that get no further request. */
    public void rest(long nowNanos) {
        holder.rest(nowNanos);
    }

    /** Returns all credit, and takes no more. */
    public void stop() {
        holder.stop();
    }

    public boolean hasStandingCredit() {
        return holder.hasStandingCredit();
    }

    /** Whether an edge node finds no copy of the counts, without which its credit is of no use. */
    public boolean lacksCounts() {
        return copy.isMissing();
    }

    /** For each account, the most that one key has used of the credit. */
    public Map<QuotaAccount, Long> mostUsed() {
        return credit.mostUsed();
    }

    /** Whether requests no longer wait for a step. */
    public boolean isStuck(long nowNanos) {
        return progress.isStuck(nowNanos);
    }

    private boolean hasWork() {
        return progress.step() != null || !waiting.isEmpty() || credit.hasUnreported() || !refunds.isEmpty();
    }

    /** Whether the log has all that this node has admitted, and no credit of it. */
    public boolean isSettled() {
        return !hasWork() && !holder.holds();
    }

    public boolean isIdle() {
        return isSettled() && holder.anyAccount().isEmpty() && bounds.isEmpty();
    }

    /** Whether only standing credit is left, so that nothing is due until a request or another call comes. */
    public boolean isResting(long nowNanos) {
        return !hasWork()
                && !copy.isLookingUp()
                && bounds.isEmpty()
                && !ceilings.needsRecall()
                && recallIndex == 0
                && !view.hasRecent()
                && holder.isResting(nowNanos);
    }

    /** As {@link QuotaCredit#take}, but a key with a refund waits instead of being denied. Any thread. */
    public long take(QuotaAccount account, long id, Counts local) {
        // Before the count is read: the refund may be settled between the two.
        boolean refunded = refunds.mayHave(id);
        long result = credit.take(account, id, local);
        return refunded && result == QuotaCredit.DENIED ? QuotaCredit.WAIT : result;
    }

    /**
     * Decides a request exactly once, now or in a later call.
     *
     * @param callback gets what remains of the quota, {@link QuotaCredit#DENIED}, or {@link QuotaCredit#WAIT} if it cannot be counted
     */
    public void await(QuotaKey key, LongConsumer callback, Counts local, long nowNanos) {
        holder.use(key.account(), nowNanos);
        refunds.drain();
        Request request = new Request(key, callback, nowNanos);
        if (!waiting.add(request, local)) {
            return;
        }
        if (isHopeless(request, nowNanos)) {
            waiting.giveUp(request);
        } else if (request.needsCount() && local.index() < 0) {
            bounds.onMiss(key.account(), nowNanos);
        }
    }

    /** A request that waits only for a lookup needs no majority. */
    private boolean isHopeless(Request request, long nowNanos) {
        return progress.isStuck(nowNanos) && (!source.looksUp(request) || copy.isMissing());
    }

    /** Whether the rest of the key's quota is the credit of nodes that do not report. They may be cut off, and not yet unreachable. */
    private boolean isReserved(Request request, long nowNanos) {
        QuotaGrants known = holder.grants();
        return source.outlastsCuts()
                && !progress.isStuck(nowNanos)
                && !request.key.account().failsOpen
                && known != null
                && !ceilings.fits(request.key, request.count(), known);
    }

    /** Call every few dozen milliseconds until it {@link #isIdle}. */
    public void tick(long nowNanos) {
        refunds.drain();
        credit.drain();
        for (Request request : List.copyOf(waiting.all())) {
            boolean late = progress.isLate(request.sinceNanos, nowNanos);
            if (late && isReserved(request, nowNanos)) {
                waiting.deny(request);
            } else if (late || isHopeless(request, nowNanos)) {
                waiting.giveUp(request);
            }
        }
        boolean betweenSteps = progress.step() == null;
        holder.tick(credit.isFull(), betweenSteps, nowNanos);
        bounds.tick(holder.accounts(), nowNanos);
        // A count may have been reset. In a cut, this node's copy may lack its last write for long.
        if (betweenSteps
                && (!isolated || source.outlastsCuts())
                && nowNanos - writtenNanos >= 2 * HEARTBEAT_NANOS
                && view.hasRecent()
                && source.has(view.recentIndex())) {
            view.forget(view.recentIndex());
        }
    }

    /** Begins the next lookup, if one is due and none is under way. It needs no majority, and waits for no step. */
    public Optional<Lookup> nextLookup(Counts local, long nowNanos) {
        return source.equals(copy) ? copy.nextLookup(waiting, holder, view, local, nowNanos) : Optional.empty();
    }

    /** @param counts by id, at or after that index; empty with an index of -1 if there was no reply */
    public void onLookup(long index, Map<Long, Long> counts) {
        Lookup lookup = copy.endLookup(index);
        view.addFromCopy(index, counts);
        waiting.onLookup(lookup, index, counts);
    }

    /** Begins the polls that are due. They wait for no step. A node that never calls this reads each count that it lacks. */
    public List<Poll> nextPolls(long nowNanos) {
        long neededIndex =
                Math.max(Math.max(view.minIndex(), view.recentIndex()), source.nextMinIndex(view, recallIndex));
        return isolated ? List.of() : bounds.nextPolls(holder.accounts(), neededIndex, nowNanos);
    }

    /** @param page null if there was no reply */
    public void onPoll(Poll poll, @Nullable Page page, long nowNanos) {
        bounds.onPoll(poll, page, nowNanos);
    }

    /** Begins the next step, if one is due and none is under way. */
    public Optional<Step> next(Counts local, int members, long nowNanos, long nowMillis) {
        if (!progress.mayBegin(nowNanos)) {
            return Optional.empty();
        }
        holder.changeUid();
        // Before the credit, so that no refund is written ahead of its request.
        refunds.drain();
        waiting.retry(local);
        credit.drain();
        refunds.offset(credit, nowMillis);
        if (isIdle()) {
            progress.end();
            return Optional.empty();
        }
        QuotaGrants known = holder.grants();
        Step step = known == null || holder.isOutdated() || progress.hasFailed()
                ? new Read()
                : choose(known, local, members, nowNanos, nowMillis);
        if (step != null) {
            progress.begin(step, nowNanos);
            lastStepWrote = step instanceof Write;
        }
        return Optional.ofNullable(step);
    }

    private @Nullable Step choose(QuotaGrants known, Counts local, int members, long nowNanos, long nowMillis) {
        // A write that follows another at once would outdate the bounds before their poll has returned.
        long raisedIndex = bounds.isRefreshing() && recallIndex == 0 ? 0 : source.nextMinIndex(view, recallIndex);
        long minIndex = Math.max(local.index(), Math.max(view.minIndex(), raisedIndex));
        // Only one node wins each race. The requests of the others must not wait until all have had their turn.
        boolean yields = holder.hasLostRace() && !waiting.isEmpty();
        Plan plan = holder.plan(known, minIndex, members, credit.isFull(), yields, nowNanos, nowMillis);
        List<Request> toClaim = new ArrayList<>();
        List<Request> toPeek = new ArrayList<>();
        boolean blocked = false;
        for (Request request : waiting.all()) {
            if (!ceilings.fits(request.key, request.count(), plan.grants())) {
                blocked = true;
                ceilings.onBlocked(request.key, plan.grants(), nowNanos);
            } else if (!source.looksUp(request)) {
                toClaim.add(request);
            }
            if (request.needsCount() && !source.looksUp(request)) {
                toPeek.add(request);
            }
        }
        boolean announces = refunds.isAnnouncementDue(members, holder.isStopping(), nowNanos);
        // Requests that only lack their count cause no write, but join one.
        boolean writes = toClaim.size() > toPeek.size() || announces || plan.changesCredit() || isReportDue(nowNanos);
        boolean reads = blocked && nowNanos - holder.readNanos() >= StepProgress.PAUSE_NANOS
                || holder.isRereadDue(plan, nowNanos);
        // Writes and reads take turns.
        if (writes && (!lastStepWrote || !reads && toPeek.isEmpty())) {
            return write(plan, toClaim, announces, nowNanos, nowMillis);
        }
        if (reads) {
            return new Read();
        }
        return toPeek.isEmpty() ? null : new Peek(waiting.beginPeek(toPeek));
    }

    private boolean isReportDue(long nowNanos) {
        long silence = holder.isStopping() ? Long.MAX_VALUE : nowNanos - writtenNanos;
        return credit.isUrgent()
                || holder.hasFormerUids()
                || ceilings.isRecallDue(nowNanos)
                || silence >= StepProgress.PAUSE_NANOS && refunds.hasLow()
                || silence >= REPORT_NANOS && (credit.hasUnreported() || recallIndex > 0 || holder.isUnconfirmed())
                || silence >= HEARTBEAT_NANOS && holder.needsHeartbeats();
    }

    private Write write(Plan plan, List<Request> toClaim, boolean announces, long nowNanos, long nowMillis) {
        QuotaGrants after = plan.grants().withMargins(plan.margins(nowMillis));
        boolean changesMargins = !after.margins().equals(plan.grants().margins());
        // In this order, the report has every request that was admitted on the former credit or the former counts.
        Optional<String> version = holder.beginWrite(plan, after);
        view.beginWrite(plan.holding().seen());
        List<Claim> claims = new ArrayList<>(credit.beginReport());
        int reports = claims.size();
        List<Claim> refunded = refunds.beginWrite(after, announces, nowNanos);
        claims.addAll(refunded);
        if (announces || changesMargins) {
            ceilings.forgetObservations();
            holder.markOutdated();
        }
        // Below the threshold, a claim fits whatever credit the others take meanwhile. So it need not race with them.
        boolean low = plan.backsOff() && toClaim.stream().allMatch(request -> isBelowThreshold(request, after));
        for (Request request : toClaim) {
            QuotaKey key = request.key;
            long ceiling = ceilings.of(key, after);
            claims.add(new Claim(
                    key, key.account().cost, low ? Math.min(ceiling, after.threshold(key.account())) : ceiling));
        }
        waiting.beginClaims(toClaim);
        // After a return, the recall makes the others read that this node's credit is not lost.
        boolean recalls = ceilings.isRecallDue(nowNanos) || holder.hasStandingAccounts() && holder.hasFormerUids();
        if (recalls) {
            ceilings.beginRecall(nowNanos);
        }
        recallIndex = 0;
        writtenNanos = nowNanos;
        List<Long> expired = holder.endedUids(plan, nowMillis);
        return new Write(
                holder.uid(),
                plan.grants(),
                version.isPresent() || changesMargins || !toClaim.isEmpty() && !low || !expired.isEmpty(),
                after.margins(),
                recalls,
                version,
                plan.holding(),
                expired,
                claims,
                reports,
                refunded.size(),
                announces,
                plan.credits());
    }

    private static boolean isBelowThreshold(Request request, QuotaGrants grants) {
        QuotaAccount account = request.key.account();
        return request.count() + account.cost <= grants.threshold(account);
    }

    /** @param reachable the members that can still report, with this one */
    public void onGrants(QuotaGrants read, Set<Long> reachable, long nowNanos) {
        QuotaGrants known = holder.grants();
        if (known != null && !known.resets().equals(read.resets())) {
            ceilings.forgetObservations();
            waiting.forgetCounts(_ -> true);
        }
        holder.onGrants(read, reachable, nowNanos);
        progress.end();
    }

    /** @param counts in the order of the keys */
    public void onCounts(List<Long> counts) {
        List<QuotaKey> keys = ((Peek) Objects.requireNonNull(progress.step())).keys;
        for (int i = 0; i < keys.size(); i++) {
            view.addFromLeader(keys.get(i), counts.get(i));
        }
        progress.end();
    }

    /**
     * @param refused the numbers of the claims that exceeded their ceiling
     * @param counts for each claim, as of that index
     */
    public void onWritten(long index, Set<Integer> refused, List<Long> counts) {
        Write write = (Write) Objects.requireNonNull(progress.step());
        QuotaGrants after = write.planned.withMargins(write.margins);
        Map<Long, Long> byId = new HashMap<>();
        for (int i = 0; i < write.claims.size(); i++) {
            QuotaKey key = write.claims.get(i).key;
            byId.put(key.id(), counts.get(i));
            if (write.exclusive) {
                ceilings.observe(key, counts.get(i), index, after);
            }
        }
        copy.onWritten(index);
        if (index < view.recentIndex()) {
            bounds.withdraw();
        }
        // The view comes first, so that no loop uses new or released credit with a former count.
        view.onWritten(index, byId, CreditHolder.gains(write, after));
        holder.onWritten(write, after);
        credit.onReported();
        waiting.forgetCounts(refunds::isWriting);
        int firstRequest = write.reports + write.refunds;
        for (int i = write.reports; i < firstRequest; i++) {
            if (refused.contains(i)) {
                refunds.onRefused(write.claims.get(i));
            } else {
                refunds.onSpent(write.claims.get(i));
            }
        }
        waiting.onClaimed(firstRequest, refused, counts);
        progress.end();
    }

    /** A condition of the write did not hold. */
    public void onRejected() {
        if (progress.step() instanceof Write write && write.exclusive) {
            holder.onLostRace(progress.beganNanos());
        }
        takeBack(refunds::takeBack);
        holder.markOutdated();
        progress.end();
    }

    /** No majority has replied. If a write takes effect all the same, its requests count twice. */
    public void onFailure() {
        takeBack(refunds::onSpent);
        progress.fail();
    }

    private void takeBack(Consumer<Claim> ofRefund) {
        if (progress.step() instanceof Write write) {
            holder.onNotWritten(progress.beganNanos());
            if (write.recalls) {
                ceilings.takeBackRecall();
            }
            write.refunded().forEach(ofRefund);
            credit.takeBackReport();
            waiting.takeBackClaims();
        }
    }
}
