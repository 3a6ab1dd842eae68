package io.weir.node.quotas;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.quotas.decide.QuotaAccount;
import io.weir.node.quotas.decide.QuotaCredit;
import io.weir.node.quotas.decide.QuotaGrants;
import io.weir.node.quotas.decide.QuotaKey;
import io.weir.node.quotas.decide.QuotaLedger;
import io.weir.node.support.NodeClock;
import io.weir.policy.api.testkit.Scale;
import io.weir.policy.api.testkit.Scheduler;
import io.weir.policy.api.testkit.Seeds;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The quota protocol on a model of the log, with delays, losses, copies that lag, edge nodes and crashes. */
@Tag("slow")
final class QuotaSimulationTest {
    private static final long MS = 1_000_000;
    private static final int SCHEDULES = Scale.of(40, 1_000);

    private static long quota(long seed) {
        return List.of(5L, 700L, 3_000L, 6_100L, 20_000L).get(Math.floorMod(seed, 5));
    }

    @Test
    void admitsExactlyTheQuotaAndDeniesNobodyBefore() {
        Seeds.ofCommit(SCHEDULES).forEach(seed -> {
            Run run = new Run(seed, quota(seed), 1, 0);
            run.scheduler.runUntil(60_000 * MS);
            assertThat(run.admitted).isEqualTo(run.requests);
            assertThat(run.countAtFirstDenial).isEqualTo(run.requests * run.cost);
            assertThat(run.undecided).isZero();
        });
    }

    @Test
    void eachCrashCostsAtMostAThousandthAndTheWaitingRequests() {
        Seeds.ofCommit(SCHEDULES).forEach(seed -> {
            Run run = new Run(seed, quota(seed), 1, 0);
            for (int i = 0; i < 4; i++) {
                run.scheduler.after(run.random.nextLong(run.requests * MS), run::crash);
            }
            run.scheduler.runUntil(60_000 * MS);
            assertThat(run.admitted).isBetween(run.requests - run.mayBeLost, run.requests);
        });
    }

    @Test
    void neverExceedsTheQuotaWhileWritesFailAndNodesCrashAgainAndAgain() {
        Seeds.ofCommit(SCHEDULES).forEach(seed -> {
            Run run = new Run(seed, quota(seed), 1, 0.05);
            for (int i = 0; i < 50; i++) {
                run.scheduler.after(run.random.nextLong(2 * run.requests * MS), run::crash);
            }
            run.scheduler.runUntil(60_000 * MS);
            // The crashes can cost all of a small quota.
            assertThat(run.admitted).isBetween(run.mayBeLost < run.requests ? 1L : 0L, run.requests);
        });
    }

    @Test
    void aNodeThatJoinsAgainReturnsItsCreditAndCountsEachRequestOnce() {
        Seeds.ofCommit(Scale.of(4, 300)).forEach(seed -> {
            Run run = new Run(seed, 1_000_000, 20, 0);
            for (int i = 0; i < 3; i++) {
                run.scheduler.after((1_000 + run.random.nextLong(4_000)) * MS, run::cutOff);
            }
            run.scheduler.runUntil(12_000 * MS);
            run.quiet = true;

            assertThat(QuotaGrants.decode(run.log.grants).byUid().keySet()).isSubsetOf(run.running);
            run.scheduler.runUntil(50_000 * MS);
            assertThat(run.undecided).isZero();
            assertThat(run.log.counted()).isEqualTo(run.admitted * run.cost);
        });
    }

    @Test
    void joiningAgainNeverExceedsTheQuotaAndLosesOnlyRequestsThatWaited() {
        Seeds.ofCommit(Scale.of(15, 1_000)).forEach(seed -> {
            Run run = new Run(seed, quota(seed), 1, 0);
            for (int i = 0; i < 6; i++) {
                run.scheduler.after(run.random.nextLong(2 * run.requests * MS), run::cutOff);
            }
            run.scheduler.runUntil(80_000 * MS);

            assertThat(run.admitted).isBetween(run.requests - run.mayBeLost, run.requests);
        });
    }

    @Test
    void theFirstRequestsOfManyKeysShareWritesAndWaitForNone() {
        Run run = new Run(1, 100_000, 1_000_000, 0);
        run.scheduler.runUntil(1_000 * MS);
        long claimsAtStart = run.log.claims;
        run.scheduler.runUntil(21_000 * MS);
        assertThat(run.admitted).isGreaterThan(20_000);
        assertThat(run.log.claims - claimsAtStart)
                .as("requests that waited for a write")
                .isLessThan(run.admitted / 100);
        assertThat(run.log.writes).isLessThan(200);
    }

    @Test
    void nodesWithoutRequestsReturnTheirCreditAndFallSilent() {
        Run run = new Run(1, 100_000, 100, 0);
        run.scheduler.runUntil(2_000 * MS);
        run.quiet = true;
        run.scheduler.runUntil(40_000 * MS);
        assertThat(run.members).allMatch(member -> member.ledger.isIdle());
        assertThat(QuotaGrants.decode(run.log.grants).byUid()).isEmpty();
        assertThat(run.log.counted()).isEqualTo(run.admitted * run.cost);
    }

    @Test
    void rejectedRequestsUseNoQuota() {
        Seeds.ofCommit(Scale.of(15, 1_000)).forEach(seed -> {
            Run run = new Run(seed, quota(seed), 1, 0);
            run.rejectedShare = 0.4;
            run.scheduler.runUntil(300_000 * MS);

            assertThat(run.admitted).isEqualTo(run.requests);
            assertThat(run.log.counted()).isEqualTo(run.requests * run.cost);
        });
    }

    @Test
    void refundsNeverExceedTheQuotaWhileWritesFailAndNodesCrash() {
        Seeds.ofCommit(Scale.of(15, 1_000)).forEach(seed -> {
            Run run = new Run(seed, quota(seed), 1, 0.05);
            run.rejectedShare = 0.6;
            for (int i = 0; i < 3; i++) {
                run.scheduler.after(run.random.nextLong(2 * run.requests * MS), run::crash);
            }
            run.scheduler.runUntil(120_000 * MS);

            assertThat(run.mostAdmitted).isLessThanOrEqualTo(run.requests);
        });
    }

    @Test
    void refundsBelowTheThresholdAreNotAnnounced() {
        Run run = new Run(1, 100_000, 100, 0);
        run.rejectedShare = 0.5;
        run.scheduler.runUntil(5_000 * MS);
        run.quiet = true;
        run.scheduler.runUntil(45_000 * MS);

        assertThat(run.log.grants).doesNotContainKey(QuotaGrants.RESETS);
        assertThat(run.members).allMatch(member -> member.ledger.isIdle());
        assertThat(run.log.counted()).isEqualTo(run.admitted * run.cost);
    }

    @ParameterizedTest
    @CsvSource({"0, 2999, true", "1, 3000, false"})
    void aRefundAboveTheThresholdIsAnnouncedUnlessItsPeriodHasEnded(int periodsLater, long count, boolean announced) {
        Run run = new Run(0, 3_000, 1, 0);
        run.scheduler.runUntil(20_000 * MS);
        run.quiet = true;
        run.scheduler.runUntil(21_000 * MS);
        Run.Member member = run.members.get(1);
        run.nowMillis = periodsLater * member.account.endMillis;
        member.ledger.refunds.add(new QuotaKey(member.account, 0));
        run.scheduler.runUntil(22_000 * MS);

        assertThat(run.log.counted()).isEqualTo(count);
        assertThat(run.log.grants.containsKey(QuotaGrants.RESETS)).isEqualTo(announced);
    }

    @Test
    void anEdgeNodeAdmitsManyKeysWithoutReadingTheirCounts() {
        Run run = new Run(0, 1_000_000, 20_000, 0);
        run.scheduler.runUntil(2_000 * MS);
        long readAtStart = run.keysRead;
        long pollsAtStart = run.polls;
        run.scheduler.runUntil(22_000 * MS);

        assertThat(readAtStart).isPositive();
        assertThat(run.keysRead).isEqualTo(readAtStart);
        assertThat(run.polls - pollsAtStart).isLessThan(3 * 20);

        run.quiet = true;
        run.scheduler.runUntil(24_000 * MS);
        long pollsAtEnd = run.polls;
        run.scheduler.runUntil(60_000 * MS);
        assertThat(run.polls).isEqualTo(pollsAtEnd);
        assertThat(run.members).allMatch(member -> member.ledger.isIdle());
    }

    @Test
    void withBoundsEachKeyGetsItsQuotaAndARemainderWithinOnePercent() {
        Seeds.ofCommit(Scale.of(4, 300)).forEach(seed -> {
            Run run = Run.withBounds(seed, 0);
            run.checksRemainders = true;
            run.scheduler.runUntil(30_000 * MS);

            assertThat(run.keysRead).isLessThan(run.admittedOnBounds / 4);
            assertThat(run.hotKey).isPositive();
            assertThat(LongStream.range(0, run.hotKey).map(run::admitted)).containsOnly(run.requests);
            assertThat(run.undecided).isZero();
        });
    }

    @Test
    void boundsNeverExceedTheQuotaWhileTheHomeLagsWritesFailAndNodesCrash() {
        Seeds.ofCommit(Scale.of(8, 500)).forEach(seed -> {
            Run run = Run.withBounds(seed, seed % 2 == 0 ? 0.02 : 0);
            run.rejectedShare = run.random.nextInt(2) * 0.1;
            for (int i = 0; i < 3; i++) {
                run.scheduler.after(run.random.nextLong(40_000 * MS), run::freezeHome);
                run.scheduler.after(run.random.nextLong(40_000 * MS), () -> run.feed++);
            }
            run.scheduler.after(run.random.nextLong(40_000 * MS), run::crash);
            run.scheduler.after(run.random.nextLong(40_000 * MS), run::cutOff);
            run.scheduler.runUntil(40_000 * MS);

            assertThat(run.admittedOnBounds).isPositive();
            assertThat(run.admittedByKey.values()).allMatch(admitted -> admitted <= run.requests);
        });
    }

    private static final class Run {
        final Scheduler scheduler = new Scheduler();
        final SplittableRandom random;
        final long requests;
        final int cost;
        final int keys;
        final double loss;
        final List<Member> members = new ArrayList<>();
        final Set<Long> running = new HashSet<>();
        final QuotaLogModel log = new QuotaLogModel();
        long serial;
        long admitted;
        long countAtFirstDenial = -1;
        long undecided;
        long mayBeLost;
        boolean quiet;
        long nowMillis;
        /** Of the admitted requests. They are taken from {@link #admitted} again, at once or after a wait in a queue. */
        double rejectedShare;

        long mostAdmitted;

        final Map<Long, Long> admittedByKey = new HashMap<>();
        /** The key that the core nodes use up, before they go on to the next one; -1 if all keys are alike. */
        long hotKey = -1;
        /** The index of the log at each time, while {@link #checksRemainders}. */
        final NavigableMap<Long, Long> indexes = new TreeMap<>(Map.of(Long.MIN_VALUE, 0L));

        boolean checksRemainders;
        /** The id of the feed of the edge node's home. */
        long feed = 1;

        long homeIndex;
        long homeFrozenUntil;
        long keysRead;
        long polls;
        long admittedOnBounds;

        /** The edge node serves many keys, and now and then one of the last two that the core nodes have used up. */
        static Run withBounds(long seed, double loss) {
            Run run = new Run(seed, List.of(3_000L, 4_100L, 6_100L).get(Math.floorMod(seed / 3, 3)), 100_000, loss);
            run.hotKey = 0;
            return run;
        }

        long admitted(long id) {
            return admittedByKey.getOrDefault(id, 0L);
        }

        /** The edge node's home goes on replying, but applies no entries. */
        void freezeHome() {
            homeFrozenUntil = scheduler.now() + random.nextLong(10_000 * MS);
        }

        Run(long seed, long requests, int keys, double loss) {
            this.random = new SplittableRandom(seed);
            this.requests = requests;
            this.keys = keys;
            this.loss = loss;
            cost = 1 + Math.floorMod(seed, 3);
            for (int i = 0; i < 3; i++) {
                members.add(new Member(i));
            }
        }

        void crash() {
            Member old = members.get(random.nextInt(3));
            running.remove(old.run);
            old.crashed = true;
            mayBeLost += requests / 1_000 + old.waiting;
            members.set(old.number, new Member(old.number));
        }

        /** The others remove a core node. Its step under way ends after its return, whether or not it has taken effect before. */
        void cutOff() {
            Member member = members.get(random.nextInt(2));
            if (member.returnNanos > scheduler.now()) {
                return;
            }
            long nanos = (100 + random.nextLong(3_000)) * MS;
            member.returnNanos = scheduler.now() + nanos;
            mayBeLost += member.waiting;
            scheduler.after(nanos / 3, () -> running.remove(member.run));
            scheduler.after(nanos / 2, () -> {
                member.run = ++serial;
                member.ledger.continueAs(member.run);
            });
            scheduler.after(nanos - 1, () -> running.add(member.run));
        }

        /** The last of them is an edge node. */
        private final class Member implements QuotaCredit.Counts {
            final int number;
            long run = ++serial;
            final QuotaLedger ledger = new QuotaLedger(run, NodeClock.SYSTEM::isMissed);
            final QuotaAccount account =
                    new QuotaAccount(1, requests * cost + cost - 1, cost, false, Long.MAX_VALUE / 2, "~quota");
            long applied = -1;
            long returnNanos;
            boolean crashed;
            long waiting;

            Member(int number) {
                this.number = number;
                running.add(run);
                after(1, this::tick);
                after(1, this::request);
                if (number < 2) {
                    after(1, this::follow);
                }
            }

            @Override
            public long index() {
                return applied;
            }

            @Override
            public long count(QuotaAccount of, long id) {
                return log.count(id, applied);
            }

            void after(long nanos, Runnable action) {
                scheduler.after(nanos, () -> {
                    if (!crashed) {
                        action.run();
                    }
                });
            }

            void follow() {
                applied = scheduler.now() < returnNanos ? applied : log.index;
                after(random.nextLong((loss > 0 && random.nextInt(50) == 0 ? 3_000 : 5) * MS), this::follow);
            }

            void tick() {
                ledger.tick(scheduler.now());
                advance();
                after(50 * MS, this::tick);
            }

            void request() {
                long id = nextKey();
                waiting++;
                long result = ledger.take(account, id, this);
                admittedOnBounds += number == 2 && result >= 0 && admitted(id) == 0 ? 1 : 0;
                if (result == QuotaCredit.WAIT) {
                    ledger.await(new QuotaKey(account, id), late -> decided(id, late), this, scheduler.now());
                } else {
                    decided(id, result);
                }
                if (result == QuotaCredit.WAIT || ledger.credit.isUrgent()) {
                    advance();
                }
                // One node loses its clients while it has credit.
                if (!quiet && (number != 0 || keys > 1 || admitted < requests * 9 / 10)) {
                    after(random.nextLong((countAtFirstDenial < 0 || hotKey >= 0 ? 4 : 400) * MS), this::request);
                }
            }

            long nextKey() {
                if (hotKey < 0) {
                    return random.nextInt(keys);
                }
                if (number < 2) {
                    return hotKey;
                }
                return random.nextInt(100) == 0
                        ? Math.max(0, hotKey - random.nextInt(2))
                        : 1_000 + random.nextInt(keys);
            }

            /** It may be too low by 1 %, and lacks nothing that the log had a good second ago. */
            void checkRemainder(long id, long remainder) {
                indexes.put(scheduler.now(), log.index);
                long earlierIndex =
                        indexes.floorEntry(scheduler.now() - 1_100 * MS).getValue();
                assertThat(remainder)
                        .isBetween(
                                account.limit - admitted(id) * cost - account.limit / 100,
                                account.limit - log.count(id, earlierIndex));
            }

            void decided(long id, long result) {
                waiting--;
                hotKey += result == QuotaCredit.DENIED && id == hotKey ? 1 : 0;
                if (result >= 0) {
                    admittedByKey.merge(id, 1L, Long::sum);
                    if (checksRemainders) {
                        checkRemainder(id, result);
                    }
                    mostAdmitted = Math.max(mostAdmitted, ++admitted);
                    if (rejectedShare > 0 && random.nextDouble() < rejectedShare) {
                        after(1 + random.nextLong((random.nextInt(4) == 0 ? 2_000 : 1) * MS), () -> {
                            admitted--;
                            admittedByKey.merge(id, -1L, Long::sum);
                            ledger.refunds.add(new QuotaKey(account, id));
                        });
                    }
                } else if (result == QuotaCredit.WAIT) {
                    undecided++;
                } else if (countAtFirstDenial < 0) {
                    countAtFirstDenial = log.count(0, log.index);
                }
            }

            void poll(QuotaLedger.Poll poll) {
                polls++;
                after(random.nextLong(4 * MS), () -> {
                    homeIndex = scheduler.now() < homeFrozenUntil ? homeIndex : log.index;
                    QuotaLedger.Page page = log.poll(poll, feed, homeIndex);
                    boolean fails = random.nextDouble() < loss;
                    after(random.nextLong((fails ? 5_000 : 4) * MS), () -> {
                        ledger.onPoll(poll, fails ? null : page, scheduler.now());
                        advance();
                    });
                });
            }

            void advance() {
                if (number == 2) {
                    ledger.nextPolls(scheduler.now()).forEach(this::poll);
                }
                ledger.next(this, members.size(), scheduler.now(), nowMillis)
                        .ifPresent(step -> scheduler.after(
                                random.nextLong(4 * MS),
                                () -> whenConnected(() -> {
                                    boolean fails = random.nextDouble() < loss;
                                    Runnable end = fails && random.nextBoolean() ? () -> {} : take(step);
                                    after(
                                            random.nextLong((fails ? 500 : 4) * MS),
                                            () -> whenConnected(() -> {
                                                (fails ? (Runnable) ledger::onFailure : end).run();
                                                advance();
                                            }));
                                })));
            }

            void whenConnected(Runnable action) {
                if (scheduler.now() < returnNanos) {
                    scheduler.after(returnNanos - scheduler.now(), () -> whenConnected(action));
                } else {
                    action.run();
                }
            }

            Runnable take(QuotaLedger.Step step) {
                return switch (step) {
                    case QuotaLedger.Write write -> log.apply(ledger, QuotaRows.command(write));
                    case QuotaLedger.Peek peek -> {
                        keysRead += peek.keys().size();
                        List<Long> found = peek.keys().stream()
                                .map(key -> log.count(key.id(), log.index))
                                .toList();
                        yield () -> ledger.onCounts(found);
                    }
                    case QuotaLedger.Read _ -> {
                        QuotaGrants read = QuotaGrants.decode(log.grants);
                        yield () -> ledger.onGrants(read, Set.copyOf(running), scheduler.now());
                    }
                };
            }
        }
    }
}
