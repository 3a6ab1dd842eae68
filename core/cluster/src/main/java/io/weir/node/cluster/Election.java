package io.weir.node.cluster;

import io.weir.node.state.NodeCalls;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Chooses one core node for a job that not every node can do. The nodes describe themselves in replies to {@link NodeCalls}, and each
 * node ranks the replies in the same way. Two nodes can win while their views differ, so the job must tolerate that.
 *
 * @param <C> what a node reports about itself
 */
public final class Election<C> {
    /**
     * @param complete every core node that is reachable has replied and is eligible
     * @param winner empty without a majority
     */
    public record Result<C>(boolean majority, boolean complete, Optional<C> winner) {}

    /** A result holds while its term is equal to the current one. */
    public record Term(Object basis, List<NodeCalls.Node> cores, long period) {}

    private final NodeCalls calls;
    private final Predicate<C> eligible;
    private final Comparator<C> rank;

    /** @param rank the first wins; must not have ties */
    public Election(NodeCalls calls, Predicate<C> eligible, Comparator<C> rank) {
        this.calls = calls;
        this.eligible = eligible;
        this.rank = rank;
    }

    /** @param missing how many core nodes have not replied */
    public Result<C> count(Collection<C> replies, int missing) {
        boolean majority = replies.size() > missing;
        List<C> candidates = replies.stream().filter(eligible).toList();
        long reachable = cores().stream().filter(NodeCalls.Node::reachable).count();
        return new Result<>(
                majority,
                candidates.size() == reachable,
                majority ? candidates.stream().min(rank) : Optional.empty());
    }

    /** The current term. It ends when the core nodes or {@code basis} change, and after {@code length} at the latest. */
    public Term term(Object basis, InstantSource clock, Duration length) {
        return new Term(basis, cores(), clock.millis() / length.toMillis());
    }

    private List<NodeCalls.Node> cores() {
        return calls.nodes().stream().filter(NodeCalls.Node::core).toList();
    }
}
