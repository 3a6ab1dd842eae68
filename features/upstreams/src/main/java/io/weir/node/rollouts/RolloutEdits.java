package io.weir.node.rollouts;

import io.weir.config.parse.Parts;
import io.weir.config.parse.Rollout;
import io.weir.config.parse.SyntaxNode;
import io.weir.config.parse.SyntaxNodes;
import io.weir.node.configuration.PartIndex;
import io.weir.node.configuration.Rollbacks;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Writes a rollout and the upstreams of its route into the content of a revision. Thread-safe, blocks. */
final class RolloutEdits {
    private static final int MAX_ENDED = 20;

    private final PartIndex index = new PartIndex();

    /** Replaces the earlier rollout of the route. The newest comes first. */
    Parts apply(Parts parts, Rollout rollout) {
        List<Rollout> all = new ArrayList<>(List.of(rollout));
        int ended = 0;
        for (Rollout other : parts.rollouts()) {
            if (!other.route().equals(rollout.route()) && (other.runs() || ++ended < MAX_ENDED)) {
                all.add(other);
            }
        }
        Parts next = parts.withRollouts(all);
        return rollout.state() == Rollout.State.CANCELLED
                ? next
                : index.patch(next, "routes", rollout.route(), SyntaxNodes.mapping(Map.of("to", to(rollout))));
    }

    /** What the end of a running rollout undoes. It is not known who has started one on a team's route. */
    Rollbacks.Rollback undoing(Parts parts, Rollout rollout) {
        return new Rollbacks.Rollback(
                rollout.startMillis() > 0 ? rollout.startMillis() : rollout.sinceMillis(),
                List.of(rollout.route()),
                !index.holder(parts, "routes", rollout.route()).equals(Optional.of(Parts.MAIN)));
    }

    private static SyntaxNode to(Rollout rollout) {
        if (!rollout.runs()) {
            return SyntaxNodes.string(rollout.targets().getFirst().upstream());
        }
        return SyntaxNodes.list(rollout.targets().stream()
                .map(target -> {
                    Map<String, SyntaxNode> fields = new LinkedHashMap<>();
                    fields.put("upstream", SyntaxNodes.string(target.upstream()));
                    fields.put("weight", SyntaxNodes.fromJson(Integer.toString(target.weight())));
                    return SyntaxNodes.mapping(fields);
                })
                .toList());
    }

    /** For the history. */
    static String message(Rollout rollout) {
        String what = "rollout of " + rollout.route() + " to " + rollout.to();
        return switch (rollout.state()) {
            case RUNNING ->
                what + ": step " + (rollout.step() + 1) + " of "
                        + rollout.plan().steps().size() + ", " + Rollout.percent(rollout.share());
            case COMPLETED -> what + " completed: " + rollout.reason();
            case ROLLED_BACK -> what + " rolled back at " + Rollout.percent(rollout.share()) + ": " + rollout.reason();
            case ABORTED -> what + " aborted";
            case CANCELLED -> what + " cancelled: " + rollout.reason();
        };
    }
}
