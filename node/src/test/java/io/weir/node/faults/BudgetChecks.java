package io.weir.node.faults;

import io.weir.node.faults.Event.Forwarded;
import io.weir.node.faults.Event.Request;
import io.weir.node.faults.Event.Route;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The promise about budgets. An output token costs a millionth. Most requests are so small that credit covers them. */
final class BudgetChecks {
    static final long BUDGET = 4_000;

    private BudgetChecks() {}

    static long maxTokens(long id) {
        return Long.hashCode(id * 0x9E3779B97F4A7C15L) % 3 == 0 ? 600 : 4;
    }

    /** What a backend charges for that request. */
    static long cost(long id) {
        return maxTokens(id) * 3 / 4;
    }

    static List<Violation> all(History history) {
        Map<Long, Request> byId =
                history.requests(Route.BUDGET).stream().collect(Collectors.toMap(Request::id, Function.identity()));
        Map<String, Long> spent = new HashMap<>();
        List<Violation> found = new ArrayList<>();
        for (Forwarded forwarded : history.all(Forwarded.class)) {
            Request request = byId.get(forwarded.id());
            long cost = cost(forwarded.id());
            long sum = request == null ? 0 : spent.merge(request.key(), cost, Long::sum);
            if (request != null && sum > BUDGET && sum - cost <= BUDGET) {
                found.add(Violation.at(
                        forwarded.at(),
                        Promise.BUDGETS,
                        request.key() + " has spent " + sum + " of " + BUDGET,
                        request,
                        forwarded));
            }
        }
        return found;
    }
}
