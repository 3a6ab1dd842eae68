package io.weir.node.routing;

import io.weir.config.model.Route;
import io.weir.config.model.Route.Action;
import io.weir.node.state.RoutePlan.WeightedTargets;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The weights of a route's branches, whose plans have consecutive numbers. Immutable. */
final class SplitPlan {
    private static final Action NO_WEIGHT = new Action.Respond(503, "", "text/plain");

    final int first;
    final Action.Split model;
    private final int[] cumulative;

    /** @param branches the result of {@link #drawn} */
    SplitPlan(int first, List<Action.Branch> branches, Action.Split model) {
        this.first = first;
        this.model = model;
        cumulative = WeightedTargets.cumulative(branches.stream().mapToInt(Action.Branch::weight));
    }

    /** The branches that get requests, those that forward first. There is at least one. */
    static List<Action.Branch> drawn(Route route, Action.Split split) {
        List<Action.Branch> branches = split.branches().stream()
                .filter(branch -> branch.weight() > 0)
                .sorted(Comparator.comparing(branch -> !(branch.route().action() instanceof Action.Forward)))
                .toList();
        return branches.isEmpty()
                ? List.of(new Action.Branch(
                        1,
                        new Route(
                                route.name(),
                                route.match(),
                                route.policies(),
                                NO_WEIGHT,
                                Optional.empty(),
                                route.request(),
                                route.response())))
                : branches;
    }

    /** An action with the upstreams of all branches, or the first action if none forwards. */
    static Action combined(List<Action.Branch> branches) {
        List<Action.Target> targets = branches.stream()
                .map(branch -> branch.route().action())
                .filter(Action.Forward.class::isInstance)
                .flatMap(action -> ((Action.Forward) action).targets().stream())
                .toList();
        return targets.isEmpty() ? branches.getFirst().route().action() : new Action.Forward(targets);
    }

    static @Nullable SplitPlan[] byPlan(Collection<SplitPlan> splits, int plans) {
        @Nullable SplitPlan[] all = new SplitPlan[plans];
        splits.forEach(split -> Arrays.fill(all, split.first, split.first + split.cumulative.length, split));
        return all;
    }

    /** After the number of its last plan. */
    int end() {
        return first + cumulative.length;
    }

    /** The number of a plan. {@code random} is uniformly drawn from all ints. */
    int draw(int random) {
        return first + WeightedTargets.draw(cumulative, random);
    }
}
