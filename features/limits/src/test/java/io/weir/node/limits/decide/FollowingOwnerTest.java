package io.weir.node.limits.decide;

import static io.weir.node.limits.decide.Fixture.ms;
import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.limits.decide.MemberMessage.Pings;
import io.weir.node.limits.decide.MemberMessage.Pongs;
import io.weir.node.state.decide.KeyCapacity;
import io.weir.policy.api.testkit.Scale;
import io.weir.policy.api.testkit.Seeds;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An owner that follows the heartbeats decides exactly as one that is fed every member before each decision. */
@Tag("slow")
class FollowingOwnerTest {
    private static final BucketKey KEY = BucketKey.of(Fixture.limit(30, 300), "k");
    private static final List<String> NAMES = List.of("a", "b", "c", "edge1", "edge2", "edge3", "edge4");
    private static final long STEP_NANOS = ms(10);

    @Test
    void sendsTheSameMessagesAndHasTheSameTokens() {
        Seeds.fixed(Scale.of(100, 5_000)).forEach(seed -> new Run(seed).compare());
    }

    private record Sent(String member, MemberMessage message) {}

    private record Reply(String member, Pongs pongs, long dueNanos) {}

    /** The node "a". */
    private static final class Host implements LimitNode.Network {
        final List<Sent> sent = new ArrayList<>();
        final LimitNode node = new LimitNode(Fixture.node("a"), this, new KeyCapacity(1_000_000), _ -> {}, 0);
        OwnerState owner;

        Host(LimitMembers members) {
            node.members(members, 0);
            owner = node.first(KEY.partition(), 1, 0);
            node.own(owner, 0);
        }

        /** @param crash whether the last owner's state is lost */
        void replaceOwner(boolean crash, long now) {
            Optional<HandoverState> carry = node.release(KEY.partition(), Long.MAX_VALUE, now);
            owner = node.successor(KEY.partition(), owner.incarnation() + 1, carry.filter(_ -> !crash), now, now);
            node.own(owner, now);
        }

        @Override
        public void send(String member, MemberMessage message) {
            sent.add(new Sent(member, message));
        }

        @Override
        public void route(int partition, LeaseMessage message) {}

        @Override
        public void start(int partition) {}
    }

    /** Members reply late or not at all, use the key or rest, retire, leave and join. */
    private static final class Run {
        final long seed;
        final SplittableRandom random;
        final Set<String> joined = new TreeSet<>(NAMES.subList(0, 5));
        final Set<String> retired = new TreeSet<>();
        final Set<String> idle = new TreeSet<>(Set.of("c", "edge2"));
        final Map<String, Long> muteUntil = new HashMap<>();
        final Map<String, Long> delays = new HashMap<>();
        final List<Reply> underWay = new ArrayList<>();
        final Host following = new Host(members());
        final Host fed = new Host(members());
        final List<Host> both = List.of(following, fed);
        long now;

        Run(long seed) {
            this.seed = seed;
            this.random = new SplittableRandom(seed);
        }

        LimitMembers members() {
            Set<String> all = Set.copyOf(joined);
            Set<String> edges =
                    all.stream().filter(name -> name.startsWith("edge")).collect(Collectors.toSet());
            return new LimitMembers(all, all, all, edges, Set.of(), Set.of(), false, false);
        }

        void compare() {
            int followedSteps = 0;
            for (; now < ms(30_000); now += STEP_NANOS) {
                if (random.nextInt(200) == 0) {
                    disturb(NAMES.get(random.nextInt(1, NAMES.size())));
                }
                underWay.stream()
                        .filter(reply -> reply.dueNanos <= now)
                        .forEach(reply -> receive(reply.member, reply.pongs));
                underWay.removeIf(reply -> reply.dueNanos <= now);
                followedSteps += following.owner.members().isCurrent(now) ? 1 : 0;
                String member = NAMES.get(random.nextInt(NAMES.size()));
                if (!idle.contains(member) && random.nextInt(4) == 0) {
                    receive(member, Fixture.ask(KEY, member, 1 + random.nextInt(2), now));
                }
                List<OwnerState.View> views = new ArrayList<>();
                fed.owner.members().stopFollowing();
                for (Host host : both) {
                    host.node.inspect(KEY, false, views::add, now);
                    host.node.tick(now);
                    host.node.send(now);
                }
                if (!views.get(0).equals(views.get(1)) || !following.sent.equals(fed.sent)) {
                    assertThat(List.of(views.get(0), following.sent))
                            .as("seed %d at %d ms", seed, now / ms(1))
                            .isEqualTo(List.of(views.get(1), fed.sent));
                }
                fed.sent.forEach(this::reply);
                both.forEach(host -> host.sent.clear());
            }
            assertThat(followedSteps).as("steps without feeding, seed %d", seed).isPositive();
        }

        private void receive(String member, MemberMessage message) {
            fed.owner.members().stopFollowing();
            both.forEach(host -> host.node.receive(member, message, now));
        }

        private void disturb(String member) {
            fed.owner.members().stopFollowing();
            switch (random.nextInt(8)) {
                case 0, 1, 2 -> muteUntil.put(member, now + ms(random.nextInt(3_000)));
                case 3 -> delays.put(member, ms(random.nextBoolean() ? 0 : random.nextInt(600)));
                case 4 -> toggle(idle, member);
                case 5 -> retired.add(member);
                case 6 -> {
                    boolean crash = random.nextBoolean();
                    both.forEach(host -> host.replaceOwner(crash, now));
                }
                default -> {
                    toggle(joined, member);
                    both.forEach(host -> host.node.members(members(), now));
                }
            }
        }

        private static void toggle(Set<String> set, String member) {
            if (!set.remove(member)) {
                set.add(member);
            }
        }

        private void reply(Sent sent) {
            if (sent.message instanceof Pings pings && now >= muteUntil.getOrDefault(sent.member, 0L)) {
                boolean isRetired = retired.contains(sent.member);
                Pongs pongs = new Pongs(
                        pings.fenced(),
                        pings.rest(),
                        pings.pingSent(),
                        pings.version(),
                        true,
                        isRetired,
                        now,
                        List.of(),
                        List.of(),
                        MemberMessage.Spent.NOTHING);
                underWay.add(new Reply(sent.member, pongs, now + delays.getOrDefault(sent.member, 0L)));
            }
        }
    }
}
