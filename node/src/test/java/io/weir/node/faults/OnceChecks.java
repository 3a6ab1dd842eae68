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

/** The promise about idempotency keys. It has no exception, so it needs no timeline. */
final class OnceChecks {
    private OnceChecks() {}

    static List<Violation> all(History history) {
        List<Request> requests = history.requests(Route.ONCE);
        Map<Long, Request> byId = requests.stream().collect(Collectors.toMap(Request::id, Function.identity()));
        Map<String, Request> sent = new HashMap<>();
        List<Violation> found = new ArrayList<>();
        for (Forwarded forwarded : history.all(Forwarded.class)) {
            Request request = byId.get(forwarded.id());
            Request first = request == null ? null : sent.putIfAbsent(request.key(), request);
            if (request != null && first != null) {
                found.add(Violation.at(
                        forwarded.at(),
                        Promise.ONCE,
                        request.key() + " reached a backend again",
                        first,
                        request,
                        forwarded));
            }
        }
        for (Request request : requests) {
            Request first = sent.get(request.key());
            if (request.status() == 200 && (first == null || !request.detail().equals(response(first.id())))) {
                found.add(Violation.at(
                        request.end(), Promise.ONCE, request.key() + " did not get its first response", request));
            }
        }
        return found;
    }

    /** What a backend calls itself in the response to that request. */
    static String response(long id) {
        return "response to " + id;
    }
}
