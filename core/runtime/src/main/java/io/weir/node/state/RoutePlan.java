package io.weir.node.state;

import io.weir.config.model.FieldEdits;
import io.weir.config.model.Route.Action;
import io.weir.config.model.Route.Rewrite;
import io.weir.config.model.Upstream;
import io.weir.config.model.Upstream.UpstreamTimeouts;
import io.weir.policy.api.Filter;
import io.weir.policy.api.FilterContext;
import io.weir.policy.api.RouteMatch;
import io.weir.protocol.hash.Rendezvous;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A compiled route or API version.
 *
 * @param id dense, from 0; indexes per-loop counters
 * @param name the route name, or {@code api/version}
 * @param path the path pattern, for traces; empty if there is none
 * @param parameterNames path parameter names in {@link RouteMatch} order
 */
public record RoutePlan(int id, String name, String path, List<String> parameterNames, Handling handling)
        implements FilterContext.RouteInfo {

    /**
     * What happens to the requests. Routes that differ only in their names and paths share it.
     *
     * @param filters those in use, in the order of {@code docs/reference/policies/README.md}
     * @param targets weighted upstreams; empty unless forwarding
     * @param billed whether its requests are units of the consumer's plan
     */
    public record Handling(
            Filter[] filters,
            Action action,
            WeightedTargets targets,
            Optional<Rewrite> rewrite,
            HeaderEdits edits,
            @Nullable String api,
            @Nullable String version,
            boolean billed) {
        /** The gateway responds itself, if the filters have not. */
        public static Handling local(Action.Respond response, Filter... filters) {
            return new Handling(
                    filters, response, WeightedTargets.NONE, Optional.empty(), HeaderEdits.NONE, null, null, false);
        }

        public Handling with(Filter[] otherFilters, HeaderEdits otherEdits) {
            return new Handling(otherFilters, action, targets, rewrite, otherEdits, api, version, billed);
        }

        public Handling ofApi(@Nullable String otherApi, @Nullable String otherVersion) {
            return new Handling(filters, action, targets, rewrite, edits, otherApi, otherVersion, billed);
        }
    }

    /**
     * The merged edits of a route and its policies.
     *
     * @param missing response headers added only if absent; for {@code Vary}, if the value is absent
     * @param responseLines further lines ({@code Name: value\r\n}) for every response: version notices; may be empty
     * @param secrets the values for the placeholders in {@code request}
     */
    public record HeaderEdits(
            FieldEdits request,
            FieldEdits response,
            Map<String, String> missing,
            byte[] responseLines,
            SecretHeaders secrets) {
        private static final byte[] NO_LINES = {};
        public static final HeaderEdits NONE = new HeaderEdits(FieldEdits.NONE, FieldEdits.NONE, Map.of());

        public HeaderEdits(FieldEdits request, FieldEdits response, Map<String, String> missing) {
            this(request, response, missing, NO_LINES, SecretHeaders.NONE);
        }

        public HeaderEdits with(SecretHeaders values) {
            return new HeaderEdits(request, response, missing, responseLines, values);
        }
    }

    /** For a route without a path pattern. */
    public RoutePlan(int id, String name, Handling handling) {
        this(id, name, "", List.of(), handling);
    }

    public Filter[] filters() {
        return handling.filters;
    }

    public Action action() {
        return handling.action;
    }

    public WeightedTargets targets() {
        return handling.targets;
    }

    @Override
    public Optional<Rewrite> rewrite() {
        return handling.rewrite;
    }

    public HeaderEdits edits() {
        return handling.edits;
    }

    @Override
    public @Nullable String api() {
        return handling.api;
    }

    @Override
    public @Nullable String version() {
        return handling.version;
    }

    public boolean billed() {
        return handling.billed;
    }

    public Upstream.Overrides overrides() {
        return action() instanceof Action.Forward forward ? forward.overrides() : Upstream.Overrides.NONE;
    }

    public RoutePlan with(Filter[] otherFilters, HeaderEdits otherEdits) {
        return new RoutePlan(id, name, path, parameterNames, handling.with(otherFilters, otherEdits));
    }

    /** Whether the two treat requests with the same objects. */
    @SuppressWarnings("ReferenceEquality") // comparing the contents would cost more than sharing saves
    public boolean hasShapeOf(RoutePlan other) {
        return filters() == other.filters()
                && action() == other.action()
                && targets() == other.targets()
                && rewrite().equals(other.rewrite())
                && edits() == other.edits();
    }

    /** For a request that has passed the filters. They may refer to most of their revision, such as all its consumers. */
    public RoutePlan decided() {
        return with(
                Stream.of(filters())
                        .filter(Routing.ErrorPages.class::isInstance)
                        .toArray(Filter[]::new),
                edits());
    }

    @Override
    public long maxResponseNanos() {
        long max = 0;
        for (UpstreamPlan upstream : targets().upstreams()) {
            UpstreamTimeouts timeouts = overrides().timeouts(upstream.model());
            max = Math.max(
                    max, timeouts.connect().plus(timeouts.responseLimit()).toNanos());
        }
        return max;
    }

    /**
     * Upstreams of a route with cumulative weights. Immutable.
     *
     * @param key that of {@code split-by}
     * @param names a hash of each upstream's name
     */
    public record WeightedTargets(
            UpstreamPlan[] upstreams,
            int[] cumulative,
            @Nullable KeyReader key,
            long[] names) {
        public static final WeightedTargets NONE =
                new WeightedTargets(new UpstreamPlan[0], new int[0], null, new long[0]);

        /** @param upstreams has those of all targets */
        public static WeightedTargets of(
                List<Action.Target> targets, Map<String, UpstreamPlan> upstreams, @Nullable KeyReader key) {
            return new WeightedTargets(
                    targets.stream()
                            .map(target -> Objects.requireNonNull(upstreams.get(target.upstream()), target.upstream()))
                            .toArray(UpstreamPlan[]::new),
                    cumulative(targets.stream().mapToInt(Action.Target::weight)),
                    key,
                    targets.stream()
                            .mapToLong(target -> Rendezvous.hash(target.upstream()))
                            .toArray());
        }

        /** Whether one of them gets a token in exchange for the caller's. */
        public boolean exchangeTokens() {
            for (UpstreamPlan upstream : upstreams) {
                if (upstream.model().exchangesTokens()) {
                    return true;
                }
            }
            return false;
        }

        public boolean hasWeight(int index) {
            return cumulative[index] > (index == 0 ? 0 : cumulative[index - 1]);
        }

        /** Of a split, the upstream with weight whose session cookie the client has. */
        public @Nullable UpstreamPlan ofSession(Routing.Sessions client) {
            for (int i = 0; upstreams.length > 1 && i < upstreams.length; i++) {
                if (hasWeight(i) && client.hasCookieOf(upstreams[i])) {
                    return upstreams[i];
                }
            }
            return null;
        }

        /** By the request's key, or at random if it has none. */
        public UpstreamPlan pick(FilterContext exchange, int random) {
            if (key == null) {
                return pick(random);
            }
            byte[] array = key.array(exchange);
            long range = key.range(exchange, array);
            boolean missing = range == KeyReader.NONE || KeyReader.start(range) == KeyReader.end(range);
            return missing ? pick(random) : pickByKey(key.hash(array, range));
        }

        /**
         * Weighted rendezvous hashing: if one weight grows against the others, keys move only to its upstream. Ranges of a hash would
         * also move keys between the others. All releases must compute the same result.
         */
        public UpstreamPlan pickByKey(long hash) {
            int best = 0;
            double bestScore = 0;
            for (int i = 0; i < upstreams.length; i++) {
                int weight = cumulative[i] - (i == 0 ? 0 : cumulative[i - 1]);
                double score = Rendezvous.weighted(Rendezvous.rank(names[i], hash), weight);
                if (score > bestScore) {
                    best = i;
                    bestScore = score;
                }
            }
            return upstreams[best];
        }

        /** @param random uniformly drawn from all ints */
        public UpstreamPlan pick(int random) {
            return upstreams[upstreams.length == 1 ? 0 : draw(cumulative, random)];
        }

        public static int[] cumulative(IntStream weights) {
            int[] sums = weights.toArray();
            for (int i = 1; i < sums.length; i++) {
                sums[i] += sums[i - 1];
            }
            return sums;
        }

        /** An index, by weight. */
        public static int draw(int[] cumulative, int random) {
            int ticket = (int) ((Integer.toUnsignedLong(random) * cumulative[cumulative.length - 1]) >>> 32);
            int i = 0;
            while (cumulative[i] <= ticket) {
                i++;
            }
            return i;
        }
    }
}
