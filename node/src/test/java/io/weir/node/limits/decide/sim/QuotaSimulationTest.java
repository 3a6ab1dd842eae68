package io.weir.node.limits.decide.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.limits.decide.QuotaCell;
import io.weir.node.limits.decide.QuotaCell.Decision;
import io.weir.node.limits.decide.QuotaLedger;
import io.weir.node.limits.decide.QuotaSheet;
import io.weir.policy.api.testkit.Scale;
import io.weir.policy.api.testkit.Scheduler;
import io.weir.policy.api.testkit.Seeds;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** The quota protocol over three replicas with simulated delays, losses and crashes. */
final class QuotaSimulationTest {
    private static final long MS = Setting.MS;
    private static final int SCHEDULES = Scale.of(40, 1_500);

    @Test
    void admitsExactlyTheQuotaAndDeniesNobodyBefore() {
        Seeds.ofCommit(SCHEDULES).forEach(seed -> {
            Run run = new Run(seed, 5 + seed * 7L % 1500, 0);
            run.scheduler.runUntil(15_000 * MS);
            assertThat(run.admittedAtFirstDenial).isEqualTo(run.requests);
            assertThat(run.admitted).isEqualTo(run.requests);
            assertThat(run.undecided).isZero();
        });
    }

    @Test
    void crashesLoseAtMostTheReserveAndTheWaitingRequests() {
        Seeds.ofCommit(SCHEDULES).forEach(seed -> {
            Run run = new Run(seed, 5 + seed * 7L % 1500, 0.05);
            for (int i = 0; i < 4; i++) {
                run.scheduler.after(run.random.nextLong(3_000 * MS), run::crash);
            }
            run.scheduler.runUntil(20_000 * MS);
            assertThat(run.admitted).isBetween(run.requests - run.mayBeLost, run.requests);
        });
    }

    @Test
    void hotKeysAreDecidedLocally() {
        Run run = new Run(1, 1_000_000, 0);
        run.scheduler.runUntil(20_000 * MS);
        assertThat(run.waited).isLessThan(run.admitted / 100);
    }

    @Test
    void slowKeysAreDecidedLocallyFromTheThirdRequestOfEachNode() {
        Run run = new Run(1, 1_000_000, 0);
        run.maxGap = 20_000 * MS;
        run.scheduler.runUntil(1_000_000 * MS);
        assertThat(run.admitted).isGreaterThan(100);
        assertThat(run.waited).isLessThanOrEqualTo(6);
    }

    private record Stored(long version, String sheet) {
        Stored newer(Stored other) {
            return other.version > version ? other : this;
        }
    }

    private static final class Run {
        final Scheduler scheduler = new Scheduler();
        final SplittableRandom random;
        final long requests;
        final double loss;
        final QuotaCell.Terms terms;
        final List<Map<String, Stored>> replicas = List.of(new HashMap<>(), new HashMap<>(), new HashMap<>());
        final List<Member> members = new ArrayList<>();
        final Set<Long> running = new HashSet<>();
        long maxGap = 10 * MS;
        long serial;
        long admitted;
        long admittedAtFirstDenial = -1;
        long undecided;
        long waited;
        long mayBeLost;

        Run(long seed, long requests, double loss) {
            this.random = new SplittableRandom(seed);
            this.requests = requests;
            this.loss = loss;
            int cost = 1 + (int) (seed % 3);
            terms = new QuotaCell.Terms(requests * cost + cost - 1, cost, false);
            for (int i = 0; i < 3; i++) {
                members.add(new Member(i, "node" + i));
            }
        }

        /** The node returns under its old name or a new one. */
        void crash() {
            Member old = members.get(random.nextInt(3));
            running.remove(old.run);
            mayBeLost += requests / 100 + old.maxWaiting;
            members.set(old.index, new Member(old.index, random.nextBoolean() ? old.name : "new" + serial));
        }

        private final class Member {
            final int index;
            final String name;
            final long run = ++serial;
            final QuotaLedger ledger;
            boolean busy;
            long waiting;
            long maxWaiting;

            Member(int index, String name) {
                this.index = index;
                this.name = name;
                ledger = new QuotaLedger(name, run);
                running.add(run);
                after(1, this::tick);
                after(1, this::request);
            }

            void after(long nanos, Runnable action) {
                scheduler.after(nanos, () -> {
                    if (running.contains(run)) {
                        action.run();
                    }
                });
            }

            void tick() {
                ledger.tick(scheduler.now());
                round();
                after(50 * MS, this::tick);
            }

            void request() {
                QuotaCell cell = Objects.requireNonNull(ledger.cell(7, terms, 1, scheduler.now()));
                maxWaiting = Math.max(maxWaiting, ++waiting);
                if (cell.take()) {
                    decided(Decision.ADMITTED);
                } else {
                    waited++;
                    ledger.await(cell, this::decided, scheduler.now());
                }
                round();
                // One node loses its clients while it has a reserve.
                if (index != 0 || scheduler.now() < 500 * MS) {
                    after(random.nextLong(maxGap), this::request);
                }
            }

            void decided(Decision decision) {
                waiting--;
                if (decision == Decision.ADMITTED) {
                    admitted++;
                } else if (decision == Decision.UNDECIDED) {
                    undecided++;
                } else if (admittedAtFirstDenial < 0) {
                    admittedAtFirstDenial = admitted;
                }
            }

            void round() {
                if (busy || !ledger.isDue(scheduler.now())) {
                    return;
                }
                busy = true;
                ledger.plan(scheduler.now(), 0)
                        .map(sheet -> new Stored(++serial, sheet.encode()))
                        .ifPresentOrElse(
                                stored -> majority(replica -> replica.merge(name, stored, Stored::newer), this::read),
                                this::read);
            }

            void read() {
                Map<String, Stored> seen = new HashMap<>();
                majority(replica -> replica.forEach((node, stored) -> seen.merge(node, stored, Stored::newer)), () -> {
                    Map<String, QuotaSheet> sheets = new HashMap<>();
                    seen.forEach((node, stored) -> sheets.put(node, QuotaSheet.decode(stored.sheet())));
                    busy = false;
                    if (ledger.confirm(sheets, Set.copyOf(running))) {
                        round();
                    }
                });
            }

            /** Reaches its own replica and one other. A message that times out may still arrive. */
            void majority(Consumer<Map<String, Stored>> operation, Runnable then) {
                operation.accept(replicas.get(index));
                Map<String, Stored> other = replicas.get((index + 1 + random.nextInt(2)) % 3);
                boolean fails = random.nextDouble() < loss;
                long delay = random.nextLong(fails ? 3_000 * MS : 8 * MS);
                scheduler.after(delay, () -> operation.accept(other));
                if (fails) {
                    after(200 * MS, () -> {
                        busy = false;
                        ledger.fail();
                    });
                } else {
                    after(delay + random.nextLong(8 * MS), then);
                }
            }
        }
    }
}
