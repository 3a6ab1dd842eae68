package io.weir.node.limits.decide.sim;

import io.weir.node.limits.decide.HandoverState;
import io.weir.node.limits.decide.LeaseMessage.Ask;
import io.weir.node.limits.decide.LeaseMessage.Grant;
import io.weir.node.limits.decide.LeaseMessage.Return;
import io.weir.node.limits.decide.MemberMessage;
import io.weir.node.limits.decide.MemberMessage.Pings;
import io.weir.node.limits.decide.MemberMessage.Pongs;
import io.weir.node.limits.decide.MemberMessage.Spent;
import io.weir.node.limits.decide.OwnerState;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/** The mistakes that the design names. A simulator that does not see them sees nothing. */
enum Slips implements Slip {
    /** What was left is taken to be nothing lent and nothing spent, as if it had been handed over in peace. */
    A_NEW_OWNER_STARTS_FULL {
        @Override
        public Optional<HandoverState> afterCrash(int partition, long incarnation) {
            List<HandoverState.Aged> timeline = List.of(new HandoverState.Aged(3_600 * Setting.SECOND, List.of()));
            return Optional.of(new HandoverState(partition, incarnation, timeline, List.of()));
        }
    },
    /** Every member counts as heard at every moment, so nobody is ever silent. */
    AN_OWNER_DOES_NOT_DEDUCT_WOKEN_SHARES {
        @Override
        public void fed(OwnerState owner, Collection<String> members, long now) {
            members.forEach(member -> owner.dropped(member, now, now));
        }
    },
    /** A member counts as heard half a second later than the ping was sent that it answered. */
    AN_OWNER_DEDUCTS_WOKEN_SHARES_LATE {
        @Override
        public MemberMessage arriving(MemberMessage message, long now) {
            return message instanceof Pongs pongs ? altered(pongs, pongs.rest(), LATE, pongs.refused()) : message;
        }
    },
    /** A member confirms the last ping, but takes the silence that follows for a failure. */
    A_RESTING_MEMBER_ACTIVATES_ITS_SHARE {
        @Override
        public MemberMessage arriving(MemberMessage message, long now) {
            if (message instanceof Pings pings) {
                return new Pings(
                        pings.fenced(),
                        false,
                        pings.retired(),
                        pings.pingSent(),
                        pings.echo(),
                        pings.lagNanos(),
                        pings.version(),
                        pings.claim(),
                        pings.credit(),
                        pings.confirmed());
            }
            return message instanceof Pongs pongs ? altered(pongs, true, 0, pongs.refused()) : message;
        }
    },
    /** The lease lives as long as it should, but from when the answer comes. */
    A_NODE_COUNTS_FROM_THE_REPLY {
        @Override
        public MemberMessage arriving(MemberMessage message, long now) {
            if (!(message instanceof Grant grant)) {
                return message;
            }
            return new Grant(
                    grant.key(),
                    grant.incarnation(),
                    grant.leaseId(),
                    grant.tokens(),
                    grant.lifeNanos() + (now - grant.askSent()),
                    grant.pauseNanos(),
                    grant.askSent(),
                    grant.rest());
        }
    },
    /** With each ask the node returns what is left, and keeps it. */
    RETURNED_TOKENS_ARE_STILL_SPENT {
        @Override
        public List<MemberMessage> saying(MemberMessage message) {
            return message instanceof Ask ask && ask.left() > 0
                    ? List.of(new Return(ask.key(), ask.node(), ask.leaseId(), ask.left()), ask)
                    : List.of(message);
        }
    },
    /** At the end of a lease the owner takes back what it does not know to be spent. */
    UNRETURNED_TOKENS_ARE_FREED_AT_EXPIRY {
        @Override
        public void granted(OwnerSeat seat, String node, Grant grant) {
            if (grant.tokens() > 0) {
                Return rest = new Return(grant.key(), node, grant.leaseId(), grant.tokens());
                seat.later(grant.lifeNanos(), () -> seat.returned(rest));
            }
        }
    },
    /** The owner forgets a lease as soon as it is given, so its tokens leave room for refill. */
    A_REFILL_IGNORES_LEASES {
        @Override
        public void granted(OwnerSeat seat, String node, Grant grant) {
            seat.later(0, () -> seat.returned(new Return(grant.key(), node, grant.leaseId(), 0)));
        }
    },
    /** Members answer it as though there was no newer one, and take its grants; it does not learn what has happened. */
    AN_OLD_OWNER_RESUMES_AFTER_A_PARTITION_HEALS {
        @Override
        public MemberMessage arriving(MemberMessage message, long now) {
            if (!(message instanceof Grant grant)) {
                return message instanceof Pongs pongs ? altered(pongs, pongs.rest(), 0, List.of()) : message;
            }

            return new Grant(
                    grant.key(),
                    Long.MAX_VALUE,
                    grant.leaseId(),
                    grant.tokens(),
                    grant.lifeNanos(),
                    grant.pauseNanos(),
                    grant.askSent(),
                    grant.rest());
        }

        @Override
        public boolean ignoresRemoval() {
            return true;
        }
    };

    private static final long LATE = Setting.SECOND / 2;

    private static Pongs altered(Pongs pongs, boolean rest, long later, List<Integer> refused) {
        return new Pongs(
                pongs.fenced(),
                rest,
                pongs.pingSent() + later,
                pongs.version(),
                pongs.member(),
                pongs.retired(),
                pongs.pongSent(),
                refused,
                pongs.reports(),
                pongs.spent());
    }

    static Pongs reporting(Pongs pongs, Spent spent) {
        return new Pongs(
                pongs.fenced(),
                pongs.rest(),
                pongs.pingSent(),
                pongs.version(),
                pongs.member(),
                pongs.retired(),
                pongs.pongSent(),
                pongs.refused(),
                pongs.reports(),
                spent);
    }
}
