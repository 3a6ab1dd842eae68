package io.weir.node.routing;

import io.weir.config.model.Credential;
import io.weir.config.model.Policy;
import io.weir.config.model.RequestKey;
import io.weir.node.state.CoreContext;
import io.weir.node.state.RouteLimit;
import io.weir.policy.api.Filter;
import io.weir.policy.api.FilterContext;
import io.weir.policy.api.Stage;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Orders the limits of a route, so that a denied request takes nothing from other callers. A token of a rate cannot be returned, and a
 * place in a queue keeps others out. So a limit is judged before those that more callers share.
 *
 * <p>A budget, and the quota of a request that may be replayed, can only be judged at a later stage. A shared limit then waits for that
 * stage, but only for the requests which the later limit may deny.
 */
final class LimitOrder {
    /** Who shares one count, from the fewest to the most. */
    private enum Sharing {
        CALLER,
        /** An address, or a value that the client chooses. Several consumers can have the same. */
        CLIENT,
        /** The key {@code consumer} on a route where all anonymous clients count as one consumer. */
        CALLER_OR_GUESTS,
        GROUP,
        /** All callers with some of their requests, or those of a whole country. */
        PART_OF_ROUTE,
        ROUTE,
        ALL;

        boolean isNarrowerThan(Sharing other) {
            return compareTo(other) < 0;
        }
    }

    private final boolean hasGuests;
    private final List<RouteLimit> limits;

    /** @param limits those with the same sharing keep this order */
    LimitOrder(List<RouteLimit> limits, List<Policy> policies) {
        hasGuests = policies.stream().anyMatch(LimitOrder::namesGuests);
        this.limits =
                limits.stream().sorted(Comparator.comparing(this::sharing)).toList();
    }

    private static boolean namesGuests(Policy policy) {
        return policy instanceof Policy.Authenticate login
                && login.requirement().credentials().stream()
                        .anyMatch(credential -> credential instanceof Credential.Anonymous guest
                                && guest.consumer().isPresent());
    }

    /** Each further part of a key only divides a count, so the narrowest part decides. */
    private Sharing sharing(RouteLimit limit) {
        return limit.policy().requestKeys().stream()
                .map(this::sharing)
                .min(Comparator.naturalOrder())
                .orElse(Sharing.ALL);
    }

    private Sharing sharing(RequestKey key) {
        return switch (key.kind()) {
            case CONSUMER -> hasGuests ? Sharing.CALLER_OR_GUESTS : Sharing.CALLER;
            case CLAIM -> key.name().equals("sub") ? Sharing.CALLER : Sharing.GROUP;
            case ADDRESS, HEADER, QUERY, COOKIE, PATH -> Sharing.CLIENT;
            case GROUP, METADATA, ASN -> Sharing.GROUP;
            case COUNTRY, MCP_METHOD, MCP_TOOL -> Sharing.PART_OF_ROUTE;
            case ROUTE -> Sharing.ROUTE;
            case ALL -> Sharing.ALL;
        };
    }

    /** Passes the filters of one stage to {@code chain}, in their order. */
    void addFilters(Stage stage, BiConsumer<Policy, Filter> chain) {
        for (int i = 0; i < limits.size(); i++) {
            RouteLimit limit = limits.get(i);
            List<RouteLimit> awaited =
                    limits.stream().filter(other -> waitsFor(limit, other)).toList();
            Stage last = awaited.stream()
                    .map(RouteLimit::stage)
                    .max(Comparator.naturalOrder())
                    .orElse(limit.stage());
            if (stage == limit.stage()) {
                Filter filter = limit.filter().get();
                chain.accept(limit.policy(), awaited.isEmpty() ? filter : new Early(i, filter, mayDeny(awaited)));
            } else if (stage == last) {
                chain.accept(limit.policy(), new Late(i, limit.filter().get()));
            }
        }
    }

    /** The limits of one client never wait, because they keep its flood away from the stages in between. */
    private boolean waitsFor(RouteLimit limit, RouteLimit other) {
        return other.stage().compareTo(limit.stage()) > 0
                && !sharing(limit).isNarrowerThan(Sharing.GROUP)
                && sharing(other).isNarrowerThan(Sharing.PART_OF_ROUTE)
                && sharing(other).isNarrowerThan(sharing(limit));
    }

    private static Predicate<FilterContext> mayDeny(List<RouteLimit> limits) {
        return limits.stream().map(RouteLimit::mayDeny).reduce(Predicate::or).orElseThrow();
    }

    /** The limits that a request has still to pass, by their index. Confined to its loop. */
    private static final class Postponed {
        final BitSet limits = new BitSet();
    }

    /** A limit at its own stage. */
    private record Early(int index, Filter limit, Predicate<FilterContext> waits) implements Filter {
        @Override
        public String phase() {
            return limit.phase();
        }

        @Override
        public Outcome onRequest(FilterContext exchange) {
            return postpone(exchange) ? Outcome.CONTINUE : limit.onRequest(exchange);
        }

        @Override
        public Outcome explain(FilterContext exchange, Consumer<String> note) {
            if (!postpone(exchange)) {
                return limit.explain(exchange, note);
            }
            note.accept("is judged later, after the caller's own quota or budget");
            return Outcome.CONTINUE;
        }

        private boolean postpone(FilterContext exchange) {
            if (!waits.test(exchange)) {
                return false;
            }
            Postponed postponed = CoreContext.of(exchange).attached(Postponed.class);
            if (postponed == null) {
                postponed = new Postponed();
                CoreContext.of(exchange).attach(postponed);
            }
            postponed.limits.set(index);
            return true;
        }
    }

    /** The same limit after those that it waits for. It counts a request once, although its stage runs again for each provider. */
    private record Late(int index, Filter limit) implements Filter {
        @Override
        public String phase() {
            return limit.phase();
        }

        @Override
        public Outcome onRequest(FilterContext exchange) {
            return isDue(exchange) ? limit.onRequest(exchange) : Outcome.CONTINUE;
        }

        @Override
        public Outcome explain(FilterContext exchange, Consumer<String> note) {
            return isDue(exchange) ? limit.explain(exchange, note) : Outcome.CONTINUE;
        }

        private boolean isDue(FilterContext exchange) {
            Postponed postponed = CoreContext.of(exchange).attached(Postponed.class);
            if (postponed == null || !postponed.limits.get(index)) {
                return false;
            }
            postponed.limits.clear(index);
            return true;
        }
    }
}
