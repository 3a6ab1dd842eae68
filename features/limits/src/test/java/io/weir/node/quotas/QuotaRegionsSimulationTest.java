package io.weir.node.quotas;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.quotas.decide.EdgeIsolation;
import io.weir.node.quotas.decide.QuotaAccount;
import io.weir.node.quotas.decide.QuotaCredit;
import io.weir.node.quotas.decide.QuotaGrants;
import io.weir.node.quotas.decide.QuotaKey;
import io.weir.node.quotas.decide.QuotaLedger;
import io.weir.node.support.NodeClock;
import io.weir.policy.api.testkit.RegionLinks;
import io.weir.policy.api.testkit.Scale;
import io.weir.policy.api.testkit.Scheduler;
import io.weir.policy.api.testkit.Seeds;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Standing credit on five regions of ten nodes. Each admission is checked against the quota. */
@Tag("slow")
final class QuotaRegionsSimulationTest {
    private static final long MS = 1_000_000;
    private static final int NODES = 50;
    private static final int SCHEDULES = Scale.of(1, 12);

    @Test
    void aQuietRegionServesEachKeyWithinItsCreditAndCountsOnceAfterHours() {
        Seeds.ofCommit(SCHEDULES).forEach(seed -> {
            World world = new World(seed, NODES, 50_000, 0.03);
            world.pass(150);
            assertThat(world.nodes).allMatch(node -> node.account.credit() == 30 && !node.ticking);
            long calls = world.links.calls();
            world.pass(3_600);
            assertThat(world.links.calls()).isEqualTo(calls);

            world.cut(0);
            // These keys share a slot.
            world.load(node -> node.region == 0, 10, 40, () -> (long) world.random.nextInt(3) << 32);
            assertThat(world.admitted.values()).containsExactly(300L, 300L, 300L);
            world.undecided = 0;
            world.pass(4 * 3_600);
            world.scheduler.after(5_000 * MS, world::heal);
            world.load(_ -> true, 2, 20, () -> 1 + world.random.nextInt(1_000));
            world.pass(150);

            assertThat(world.undecided + world.denied).isZero();
            assertThat(world.log.counted()).isEqualTo(world.total());
            assertThat(QuotaGrants.decode(world.log.grants).byUid().keySet()).isEqualTo(world.running);
            assertThat(world.nodes).allMatch(node -> node.account.credit() == 30 && !node.ticking);
        });
    }

    @Test
    void aCutUnderLoadFailsNoRequestAndFewWait() {
        Seeds.ofCommit(SCHEDULES).forEach(seed -> {
            World world = new World(seed, NODES, 1_000_000, 0.03);
            world.pass(120);
            world.scheduler.after(3_000 * MS, () -> world.cut(Math.floorMod(seed, 2)));
            world.load(_ -> true, 10, 20, () -> world.random.nextInt(100_000));

            assertThat(world.undecided + world.denied).isZero();
            assertThat(world.waited).isLessThan(world.total() / 100);
        });
    }

    @Test
    void requestsWithoutCreditOutlastTheElection() {
        World world = new World(Seeds.ofCommit(), 5, 100, 0);
        world.cut(0);
        world.load(node -> node.region > 0, 2, 10, () -> 0);

        assertThat(world.total()).isEqualTo(80);
    }

    @Test
    void noRequestFailsWhileAllNodesTakeTheirCredit() {
        Seeds.ofCommit(SCHEDULES).forEach(seed -> {
            World world = new World(seed, NODES, 1_000_000, 0.03);
            world.load(_ -> true, 2, 30, () -> world.random.nextInt(100));

            assertThat(world.undecided + world.denied).isZero();
        });
    }

    @ParameterizedTest
    @CsvSource({"false, 5000", "true, 4970"})
    void aKeyGetsTheCreditOfIdleNodesUnlessTheyAreCutOff(boolean cut, long expected) {
        Seeds.ofCommit(SCHEDULES).forEach(seed -> {
            World world = new World(seed, NODES, 5_000, 0.03);
            world.pass(150);
            if (cut) {
                world.scheduler.after(22_000 * MS, () -> world.cut(1));
            }
            world.load(node -> node.region == 2, 20, 40, () -> 0);

            assertThat(world.total()).isEqualTo(expected);
            assertThat(world.undecided).isZero();
        });
    }

    @Test
    void nodesGetCreditAfterCrashesUntilThreeTimesTheCreditIsOut() {
        World world = new World(Seeds.ofCommit(), 5, 10_000, 0.05);
        for (int crashes = 0; crashes < 14; crashes++) {
            world.pass(40);
            assertThat(world.nodes.getFirst().account.credit()).isEqualTo(crashes <= 10 ? 100 : 0);
            world.crash(0);
        }
        world.load(_ -> true, 100, 30, () -> 0);

        assertThat(world.total()).isEqualTo(10_000 - 11 * 100);
    }

    @ParameterizedTest
    @CsvSource({"3, 20, 0", "100, 0, 20"})
    void anEdgeNodeWaitsForItsCoreNodeAsLongAsForAnElection(long awaySeconds, long admitted, long undecided) {
        World world = new World(1, 10, 1_000_000, 0.03);
        world.pass(60);
        world.cut(0);
        world.pass(10);
        world.copiesAway = true;
        world.scheduler.after(awaySeconds * 1_000 * MS, () -> world.copiesAway = false);
        world.load(node -> node.region == 0 && !node.core, 1, 20, () -> 1 + world.random.nextInt(1_000));

        assertThat(world.total()).isEqualTo(admitted);
        assertThat(world.undecided).isEqualTo(undecided);
        assertThat(world.longestWaitNanos).isLessThan(12_500 * MS);
    }

    @ParameterizedTest
    @CsvSource({"3, 2", "100, 12"})
    void anEdgeNodeKeepsItsCreditIfTheLinkFailsAgainBeforeItsCoreNodeHasCaughtUp(long catchUpSeconds, long upSeconds) {
        Seeds.ofCommit(SCHEDULES).forEach(seed -> {
            World world = flapping(seed, 1_000_000, 0.03, upSeconds);
            world.catchUpSeconds = catchUpSeconds;
            world.load(node -> node.region == 0 && !node.core, 5, 20, () -> 1 + world.random.nextInt(1_000));
            world.pass(20);
            world.load(node -> node.region == 0 && !node.core, 5, 20, () -> 1 + world.random.nextInt(1_000));

            assertThat(world.isolated).isZero();
            assertThat(world.total()).isEqualTo(200);
        });
    }

    @Test
    void anEdgeNodeKeepsItsCreditIfItsHomeStaysAndHasNotCaughtUp() {
        Seeds.ofCommit(SCHEDULES).forEach(seed -> {
            World world = flapping(seed, 1_000_000, 0.03, 2);
            world.homesMove = false;
            world.load(node -> node.region == 0 && !node.core, 5, 30, () -> 1 + world.random.nextInt(1_000));

            assertThat(world.undecided).isZero();
            assertThat(world.total()).isEqualTo(150);
        });
    }

    @ParameterizedTest
    @CsvSource({"3, 3", "1000, 20"})
    void anEdgeNodeReportsWhenItsCoreNodeHasCaughtUpOrAfterTwentySeconds(long catchUpSeconds, long silentSeconds) {
        Seeds.ofCommit(SCHEDULES).forEach(seed -> {
            World world = new World(seed, 10, 1_000_000, 0.03);
            world.catchUpSeconds = catchUpSeconds;
            world.pass(90);
            world.cut(0);
            world.pass(10);
            world.load(node -> node.region == 0 && !node.core, 5, 4, () -> 1);
            world.heal();
            world.pass(silentSeconds);
            assertThat(world.log.counted()).isZero();

            world.pass(10);
            assertThat(world.log.counted()).isEqualTo(20);
        });
    }

    @ParameterizedTest
    @CsvSource({"3, 2", "3, 20", "100, 25"})
    void neverExceedsTheQuotaWhileALinkComesAndGoes(long catchUpSeconds, long upSeconds) {
        Seeds.ofCommit(Scale.of(2, 100)).forEach(seed -> {
            World world = flapping(seed, 1_000, 0.1, upSeconds);
            world.catchUpSeconds = catchUpSeconds;
            world.scheduler.after(60_000 * MS, () -> {
                world.catchUpSeconds = 10;
                world.heal();
            });
            // The keys reach the end of their quota one after the other.
            world.load(_ -> true, 12, 100, () -> Integer.numberOfTrailingZeros(world.random.nextInt(1, 16)));

            assertThat(world.admitted).containsEntry(0L, 1_000L).containsEntry(1L, 1_000L);
        });
    }

    @ParameterizedTest
    @ValueSource(doubles = {0, 0.03})
    void edgeNodesWithBoundsLookUpFewKeysAndFallSilent(double credit) {
        World world = new World(Seeds.ofCommit(), 10, 1_000_000, credit);
        world.pass(90);
        world.load(node -> !node.core, 40, 30, () -> world.random.nextInt(20_000));

        assertThat(world.undecided + world.denied).isZero();
        assertThat(world.keysLookedUp).isLessThan(world.total() / 4);
        world.pass(30);
        assertThat(world.nodes).noneMatch(node -> node.ticking);
        assertThat(world.log.counted()).isEqualTo(world.total());
    }

    @Test
    void anEdgeNodeWithBoundsKeepsItsCreditInACut() {
        Seeds.ofCommit(SCHEDULES).forEach(seed -> {
            World world = new World(seed, 10, 1_000_000, 0.03);
            world.pass(90);
            world.scheduler.after(8_000 * MS + world.random.nextLong(1_000 * MS), () -> world.cut(0));
            world.load(node -> !node.core, 40, 25, () -> world.random.nextInt(20_000));

            assertThat(world.polls).isPositive();
            assertThat(world.undecided + world.denied).isZero();
        });
    }

    @Test
    void boundsNeverExceedTheQuotaThroughCutsCrashesRefundsAndChanges() {
        Seeds.ofCommit(Scale.of(2, 100)).forEach(seed -> {
            World world = new World(seed, 10, 2_500, 0.1);
            SplittableRandom random = world.random;
            world.rejectedShare = random.nextInt(2) * 0.1;
            world.pass(60);
            world.scheduler.after(random.nextLong(50_000 * MS), () -> world.configure(2_600, 0.05));
            world.scheduler.after(random.nextLong(50_000 * MS), () -> world.crash(random.nextInt(10)));
            world.scheduler.after(
                    random.nextLong(10_000 * MS, 20_000 * MS), () -> world.cut(random.nextInt(RegionLinks.REGIONS)));
            world.scheduler.after(random.nextLong(30_000 * MS, 40_000 * MS), world::heal);
            // The core nodes use up one key after the other, which the edge nodes see only now and then.
            LongSupplier hot = () -> world.scheduler.now() / (15_000 * MS) - (random.nextInt(10) == 0 ? 1 : 0);
            for (int second = 0; second < 60; second++) {
                world.send(node -> node.core, 70, hot);
                world.send(
                        node -> !node.core,
                        30,
                        () -> random.nextInt(30) == 0 ? hot.getAsLong() : 100 + random.nextInt(20_000));
                world.pass(1);
            }

            assertThat(world.polls).isPositive();
            assertThat(world.denied).isPositive();
        });
    }

    /** The first region is cut off. Its link returns in 10 s, and fails again when it has been up for that long. */
    private static World flapping(long seed, long limit, double credit, long upSeconds) {
        World world = new World(seed, 10, limit, credit);
        world.pass(90);
        world.cut(0);
        world.pass(10);
        world.scheduler.after(10_000 * MS, world::heal);
        world.scheduler.after((10 + upSeconds) * 1_000 * MS, () -> world.cut(0));
        return world;
    }

    @Test
    void aNodeThatStartsWhileCutOffRefusesAtOnce() {
        World world = new World(1, 5, 10_000, 0.05);
        world.cut(0);
        world.pass(10);
        world.crash(0);
        world.nodes.getFirst().request(0);

        assertThat(world.undecided).isOne();
    }

    @Test
    void aNodeWithTheFormerCreditFollowsTheWiderMargin() {
        World world = new World(Seeds.ofCommit(), 2, 2_000, 0.02);
        world.pass(60);
        world.credit = 0.1;
        world.nodes.get(1).after(1, world.nodes.get(1)::configure);
        world.pass(10);
        world.links.cut(1);
        // So slowly that the first node only reports.
        world.load(_ -> true, 4, 520, () -> 0);

        assertThat(world.total()).isEqualTo(2_000);
    }

    @Test
    void aLoweredQuotaLeavesRoomForAllCreditOfARegionThatIsCutOff() {
        World world = new World(Seeds.ofCommit(), 5, 10_000, 0.05);
        world.pass(40);
        world.cut(0);
        world.configure(2_000, 0.05);
        world.pass(10);
        world.load(_ -> true, 50, 30, () -> 0);

        assertThat(world.total()).isEqualTo(2_000);
    }

    @Test
    void neverExceedsTheQuotaThroughCutsCrashesJoinsRefundsAndChanges() {
        Seeds.ofCommit(Scale.of(4, 100)).forEach(seed -> {
            int size = seed % 6 == 0 ? NODES : 10;
            World world = new World(seed, size, 1_000, seed % 2 == 0 ? 0.1 : 0);
            SplittableRandom random = world.random;
            world.rejectedShare = random.nextInt(2) * 0.2;
            world.pass(60);
            for (int i = 0; i < 4; i++) {
                double credit = List.of(0.0, 0.01, 0.05, 0.1).get(random.nextInt(4));
                world.scheduler.after(
                        random.nextLong(60_000 * MS),
                        () -> world.configure(world.limit + 50L * random.nextInt(2), credit));
                world.scheduler.after(
                        random.nextLong(60_000 * MS),
                        random.nextBoolean() ? world::join : () -> world.crash(random.nextInt(size)));
            }
            world.scheduler.after(random.nextLong(20_000 * MS), () -> world.cut(random.nextInt(RegionLinks.REGIONS)));
            world.scheduler.after(random.nextLong(30_000 * MS, 50_000 * MS), world::heal);
            // One key after the other reaches its end.
            world.load(_ -> true, 400 / size, 60, () -> world.scheduler.now() / (5_000 * MS) - random.nextInt(2));

            assertThat(world.denied).isPositive();
        });
    }

    /** The first node of each region is its core node, from whose copy the others read. */
    private static final class World {
        final Scheduler scheduler = new Scheduler();
        final QuotaLogModel log = new QuotaLogModel();
        final SplittableRandom random;
        final RegionLinks links;
        final List<Node> nodes = new ArrayList<>();
        final Set<Long> running = new HashSet<>();
        final long[] applied = new long[RegionLinks.REGIONS];
        final Map<Long, Long> admitted = new HashMap<>();
        long limit;
        double credit;
        double rejectedShare;
        boolean copiesAway;

        /** The region whose core node has not caught up since a cut. That node is isolated until it has. */
        int behind = -1;

        /** From the return of the link. */
        long catchUpSeconds = 3;

        /** Whether the edge nodes of that region have a home elsewhere meanwhile. Otherwise they are isolated too. */
        boolean homesMove = true;

        long cuts;
        long longestWaitNanos;
        int isolated = -1;
        long serial;
        long undecided;
        long denied;
        long waited;
        long keysLookedUp;
        long polls;

        World(long seed, int size, long limit, double credit) {
            random = new SplittableRandom(seed);
            links = new RegionLinks(scheduler, random);
            this.limit = limit;
            this.credit = credit;
            IntStream.range(0, size).forEach(_ -> join());
        }

        long total() {
            return admitted.values().stream().mapToLong(Long::longValue).sum();
        }

        void pass(long seconds) {
            scheduler.runUntil(scheduler.now() + seconds * 1_000 * MS);
        }

        void load(Predicate<Node> where, int perSecondAndNode, int seconds, LongSupplier keys) {
            for (int second = 0; second < seconds; second++) {
                send(where, perSecondAndNode, keys);
                pass(1);
            }
            pass(13);
        }

        /** Schedules the requests of the next second. */
        void send(Predicate<Node> where, int perNode, LongSupplier keys) {
            nodes.stream()
                    .filter(where)
                    .forEach(node -> random.longs(perNode, 0, 1_000 * MS)
                            .forEach(nanos -> node.after(nanos, () -> node.request(keys.getAsLong()))));
        }

        void join() {
            nodes.add(new Node(nodes.size()));
            changeMembers();
        }

        void crash(int number) {
            nodes.set(number, new Node(number)).crashed = true;
            changeMembers();
        }

        void cut(int region) {
            links.cut(region);
            cuts++;
            scheduler.after(6_000 * MS, () -> {
                isolated = region;
                changeMembers();
            });
        }

        void heal() {
            links.heal();
            nodes.stream().filter(node -> node.region == isolated).forEach(node -> {
                node.run = ++serial;
                node.ledger.continueAs(node.run);
            });
            behind = isolated;
            isolated = -1;
            changeMembers();
            long cutsBefore = cuts;
            scheduler.after(catchUpSeconds * 1_000 * MS, () -> {
                if (cuts == cutsBefore && behind >= 0) {
                    applied[behind] = log.index;
                    behind = -1;
                    changeMembers();
                }
            });
        }

        void configure(long nextLimit, double nextCredit) {
            limit = nextLimit;
            credit = nextCredit;
            nodes.forEach(node ->
                    links.send(node.region, () -> node.after(random.nextLong(2_000 * MS), node::configure)));
        }

        void changeMembers() {
            running.clear();
            for (Node node : nodes) {
                if (!node.lacksMajority()) {
                    running.add(node.run);
                }
                node.noteMembers(true);
                node.after(1, () -> {});
            }
        }

        /** Returns the call with the result. */
        Runnable take(QuotaLedger ledger, QuotaLedger.Step step) {
            if (!(step instanceof QuotaLedger.Write write)) {
                QuotaGrants read = QuotaGrants.decode(log.grants);
                return () -> ledger.onGrants(read, Set.copyOf(running), scheduler.now());
            }
            Runnable result = log.apply(ledger, QuotaRows.command(write));
            long index = log.index;
            boolean recalls = log.recallIndex == index;
            IntStream.range(0, RegionLinks.REGIONS)
                    .forEach(region -> links.send(region, () -> {
                        applied[region] = region == behind ? applied[region] : Math.max(applied[region], index);
                        if (recalls) {
                            nodes.stream()
                                    .filter(node -> node.region == region)
                                    .forEach(node -> node.after(
                                            MS,
                                            () -> node.ledger.onRecall(
                                                    Math.max(index, applied[region]), scheduler.now())));
                        }
                    }));
            return result;
        }

        private final class Node implements QuotaCredit.Counts {
            final int region;
            final boolean core;
            long run = ++serial;
            final QuotaLedger ledger = new QuotaLedger(run, NodeClock.SYSTEM::isMissed);
            final EdgeIsolation isolation = new EdgeIsolation();
            QuotaAccount account = newAccount();
            boolean countsAsIsolated;
            boolean crashed;
            boolean ticking;
            int waiting;
            long lookups;
            long endedLookups;

            Node(int number) {
                region = number % RegionLinks.REGIONS;
                core = number == region;
                configure();
            }

            QuotaAccount newAccount() {
                return new QuotaAccount(1, limit, 1, false, Long.MAX_VALUE / 2, "~quota");
            }

            void configure() {
                account = account.limit == limit ? account : newAccount();
                ledger.keep(credit > 0 ? Map.of(account, Math.round(limit * credit)) : Map.of(), scheduler.now());
            }

            @Override
            public long index() {
                return core ? applied[region] : -1;
            }

            @Override
            public long count(QuotaAccount of, long id) {
                return log.count(id, applied[region]);
            }

            boolean hasFarHome() {
                return !core && region == behind && homesMove && region != isolated;
            }

            boolean lacksMajority() {
                return region == isolated || region == behind && !hasFarHome();
            }

            void noteMembers(boolean changed) {
                boolean before = countsAsIsolated;
                countsAsIsolated = isolation.update(
                        lacksMajority(), !core && ledger.hasStandingCredit(), () -> !hasFarHome(), scheduler.now());
                if (changed || countsAsIsolated != before) {
                    ledger.onMembers(true, countsAsIsolated, scheduler.now());
                }
            }

            void after(long nanos, Runnable action) {
                scheduler.after(nanos, () -> {
                    if (!crashed) {
                        action.run();
                        advance();
                    }
                });
            }

            void request(long id) {
                QuotaKey key = new QuotaKey(account, id);
                long since = scheduler.now();
                waiting++;
                long result = ledger.take(account, id, this);
                if (result == QuotaCredit.WAIT) {
                    ledger.await(key, late -> decided(key, late, since), this, since);
                } else {
                    decided(key, result, since);
                }
            }

            void decided(QuotaKey key, long result, long since) {
                waiting--;
                longestWaitNanos = Math.max(longestWaitNanos, scheduler.now() - since);
                waited += scheduler.now() - since >= 20 * MS ? 1 : 0;
                undecided += result == QuotaCredit.WAIT ? 1 : 0;
                denied += result == QuotaCredit.DENIED ? 1 : 0;
                if (result >= 0) {
                    assertThat(admitted.merge(key.id(), 1L, Long::sum)).isLessThanOrEqualTo(limit);
                    if (random.nextDouble() < rejectedShare) {
                        after(random.nextLong(2_000 * MS), () -> {
                            admitted.merge(key.id(), -1L, Long::sum);
                            ledger.refunds.add(key);
                        });
                    }
                }
            }

            void advance() {
                noteMembers(false);
                ledger.nextLookup(this, scheduler.now()).ifPresent(lookup -> after(MS, () -> lookUp(lookup)));
                if (!core) {
                    ledger.nextPolls(scheduler.now()).forEach(poll -> after(MS, () -> poll(poll)));
                }
                ledger.next(this, running.size(), scheduler.now(), 0)
                        .ifPresent(step -> links.call(region, () -> {
                            Runnable result = take(ledger, step);
                            return () -> after(0, result);
                        }));
                // Hours of ticks without an effect would only take time.
                boolean skips = region == isolated && waiting == 0;
                boolean idle = !isolation.isProlonged() && (ledger.isIdle() || ledger.isResting(scheduler.now()));
                if (!ticking && !skips && !idle) {
                    ticking = true;
                    after(200 * MS, () -> {
                        ticking = false;
                        ledger.tick(scheduler.now());
                    });
                }
            }

            /** Each home has a feed of its own. A far one counts as not replying. */
            void poll(QuotaLedger.Poll poll) {
                polls++;
                if (copiesAway || hasFarHome()) {
                    after(5_000 * MS, () -> ledger.onPoll(poll, null, scheduler.now()));
                } else {
                    QuotaLedger.Page page = log.poll(poll, nodes.get(region).run, applied[region]);
                    after(MS, () -> ledger.onPoll(poll, page, scheduler.now()));
                }
            }

            /** It has one result: the counts, or a failure after 5 s. */
            void lookUp(QuotaLedger.Lookup lookup) {
                long number = ++lookups;
                keysLookedUp += lookup.keys().size();
                after(5_000 * MS, () -> endLookup(number, -1, Map.of()));
                if (copiesAway) {
                    return;
                }
                if (applied[region] >= lookup.index() && !hasFarHome()) {
                    select(number, lookup, applied[region]).run();
                } else {
                    links.call(region, () -> select(number, lookup, log.index));
                }
            }

            Runnable select(long number, QuotaLedger.Lookup lookup, long index) {
                Map<Long, Long> counts = new HashMap<>();
                lookup.keys().forEach(key -> counts.put(key.id(), log.count(key.id(), index)));
                return () -> after(MS, () -> endLookup(number, index, counts));
            }

            void endLookup(long number, long index, Map<Long, Long> counts) {
                if (number > endedLookups) {
                    endedLookups = number;
                    ledger.onLookup(index, counts);
                }
            }
        }
    }
}
