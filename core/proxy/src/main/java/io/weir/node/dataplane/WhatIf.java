package io.weir.node.dataplane;

import io.weir.config.model.Api;
import io.weir.config.model.GatewayConfig;
import io.weir.config.model.Policy;
import io.weir.config.model.Route;
import io.weir.config.model.Upstream;
import io.weir.node.dataplane.exchange.DryRunner;
import io.weir.node.routing.RouteInspector;
import io.weir.node.state.ExplainService.Request;
import io.weir.node.state.NodeCalls;
import io.weir.node.state.RecentRequests;
import io.weir.node.state.Snapshot;
import io.weir.protocol.admin.ExplainReport;
import io.weir.protocol.admin.WhatIfReport;
import io.weir.protocol.admin.WhatIfReport.Difference;
import io.weir.protocol.http.HeaderName;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Replays the recent requests of all nodes against the live configuration and a candidate, and compares the two. What was not recorded
 * is missing from both, so it does not show as a change.
 */
final class WhatIf {
    private static final NodeCalls.Topic<Integer, Samples> RECENT =
            new NodeCalls.Topic<>("what-if-requests", Integer.class, Samples.class);
    private static final int MAX_CHANGES = 200;
    private static final int MAX_EXAMPLES = 5;
    private static final int MAX_CONSUMERS = 50;

    private final NodeCalls calls;
    private final Function<GatewayConfig, Snapshot> compiler;

    record Sample(long millis, Request request, String route, boolean forwarded) {}

    record Samples(List<Sample> samples) {}

    private record Kind(String route, List<Difference> differences) {}

    WhatIf(RecentRequests recent, NodeCalls calls, Function<GatewayConfig, Snapshot> compiler) {
        this.calls = calls;
        this.compiler = compiler;
        calls.serve(
                RECENT,
                limit -> CompletableFuture.supplyAsync(() -> new Samples(newest(
                        recent.all().stream()
                                .filter(seen -> !seen.method().isEmpty())
                                .map(WhatIf::sample),
                        limit))));
    }

    private static Sample sample(RecentRequests.Request seen) {
        return new Sample(
                seen.time().toEpochMilli(),
                new Request(
                        seen.listener(),
                        seen.method(),
                        seen.host(),
                        seen.path(),
                        seen.routingHeaders().lines().toList(),
                        "",
                        seen.client(),
                        seen.consumer()),
                seen.route(),
                !seen.endpoint().isEmpty());
    }

    private static List<Sample> newest(Stream<Sample> samples, int limit) {
        return samples.sorted(Comparator.comparingLong(Sample::millis).reversed())
                .limit(limit)
                .toList();
    }

    /** Blocks. */
    WhatIfReport replay(Snapshot live, GatewayConfig candidate, Function<Snapshot, DryRunner> runners) {
        DryRunner before = runners.apply(live);
        DryRunner after = runners.apply(compiler.apply(candidate));
        NodeCalls.Replies<Samples> replies = calls.survey(RECENT, RecentRequests.CAPACITY, Duration.ofSeconds(15))
                .toCompletableFuture()
                .join();
        List<Sample> samples = newest(
                replies.byNode().values().stream().flatMap(reply -> reply.samples.stream()), RecentRequests.CAPACITY);
        Set<String> lockedOut = lockedOut(live.document(), candidate);
        Map<String, Difference> endpoints = changedEndpoints(live.document(), candidate);
        Map<Kind, List<Sample>> changes = new LinkedHashMap<>();
        int uncertain = 0;
        for (List<Sample> alike : samples.stream()
                .collect(Collectors.groupingBy(Sample::request, LinkedHashMap::new, Collectors.toList()))
                .values()) {
            Request request = alike.getFirst().request;
            ExplainReport was = before.run(request, "");
            ExplainReport would = after.run(lockedOut.contains(request.consumer()) ? anonymous(request) : request, "");
            uncertain += (int) alike.stream()
                    .filter(sample -> !sample.route.equals(was.route())
                            || sample.forwarded && was.upstream().isEmpty())
                    .count();
            List<Difference> differences = new ArrayList<>(
                    differences(was, would, before.policiesOf(was.route()), after.policiesOf(would.route())));
            if (was.upstream().equals(would.upstream())) {
                Stream.of(was.upstream().split("[ ,;]+"))
                        .filter(endpoints::containsKey)
                        .forEach(name -> differences.add(endpoints.get(name)));
            }
            if (!differences.isEmpty()) {
                changes.computeIfAbsent(new Kind(was.route(), differences), _ -> new ArrayList<>())
                        .addAll(alike);
            }
        }
        return new WhatIfReport(
                live.revision(),
                samples.size(),
                changes.values().stream().mapToInt(List::size).sum(),
                uncertain,
                changes.entrySet().stream()
                        .map(change -> change(change.getKey(), change.getValue()))
                        .sorted(Comparator.comparingInt(WhatIfReport.Change::requests)
                                .reversed())
                        .limit(MAX_CHANGES)
                        .toList(),
                Stream.concat(warnings(live, candidate).stream(), lostKeys(live.document(), candidate))
                        .toList(),
                replies.missing());
    }

    /** The consumers that the candidate removes, or leaves none of their valid API keys. */
    private Set<String> lockedOut(GatewayConfig live, GatewayConfig candidate) {
        Map<String, List<String>> kept = keys(candidate);
        Map<String, List<String>> lost = keys(live);
        lost.entrySet()
                .removeIf(consumer -> kept.containsKey(consumer.getKey())
                        && (consumer.getValue().isEmpty()
                                || !Collections.disjoint(consumer.getValue(), kept.get(consumer.getKey()))));
        return lost.keySet();
    }

    /** By upstream: the addresses that go, and those that come. */
    private static Map<String, Difference> changedEndpoints(GatewayConfig live, GatewayConfig candidate) {
        Map<String, Upstream> next =
                candidate.upstreams().stream().collect(Collectors.toMap(Upstream::name, same -> same));
        Map<String, Difference> changed = new HashMap<>();
        for (Upstream upstream : live.upstreams()) {
            Upstream other = next.getOrDefault(upstream.name(), upstream);
            Difference difference = new Difference("endpoints", only(upstream, other), only(other, upstream));
            if (!difference.before().equals(difference.after())) {
                changed.put(upstream.name(), difference);
            }
        }
        return changed;
    }

    private static String only(Upstream upstream, Upstream other) {
        Set<String> known =
                other.endpoints().stream().map(endpoint -> endpoint.id()).collect(Collectors.toSet());
        return upstream.endpoints().stream()
                .map(endpoint -> endpoint.id())
                .filter(id -> !known.contains(id))
                .limit(MAX_EXAMPLES)
                .collect(Collectors.joining(", "));
    }

    private Map<String, List<String>> keys(GatewayConfig document) {
        Instant now = calls.clock().instant();
        Map<String, List<String>> keys = new HashMap<>();
        document.consumers()
                .forEach(consumer -> keys.put(
                        consumer.name(),
                        consumer.apiKeys().stream()
                                .filter(key -> key.expires().map(now::isBefore).orElse(true)
                                        && key.notBefore().map(now::isAfter).orElse(true))
                                .map(key -> key.sha256())
                                .toList()));
        return keys;
    }

    private static Request anonymous(Request request) {
        return new Request(
                request.listener(),
                request.method(),
                request.authority(),
                request.target(),
                request.headers(),
                "",
                request.client(),
                "");
    }

    private static List<Difference> differences(
            ExplainReport was, ExplainReport would, List<Policy> old, List<Policy> next) {
        List<Difference> all = new ArrayList<>();
        all.add(new Difference("route", was.route(), would.route()));
        all.add(new Difference("status", status(was), status(would)));
        all.add(new Difference("policy", names(old, old), names(next, old)));
        if (status(was).equals(status(would))) {
            all.add(new Difference("upstream", was.upstream(), would.upstream()));
            all.add(new Difference(
                    "backend-path",
                    "as now",
                    was.backendRequest().equals(would.backendRequest()) ? "as now" : "different"));
            all.add(new Difference("limit", limits(was), limits(would)));
        }
        return all.stream().filter(one -> !one.before().equals(one.after())).toList();
    }

    private static String status(ExplainReport report) {
        return report.status() != 0
                ? (report.status() + " " + report.problem()).strip()
                : report.problem().isEmpty() ? "forwarded" : report.problem();
    }

    /** Limits are compared by the terms that apply to the caller instead. */
    private static String names(List<Policy> policies, List<Policy> old) {
        return policies.stream()
                .filter(policy -> !(policy instanceof Policy.RateLimit))
                .map(policy -> policy.name()
                        + (old.stream()
                                        .anyMatch(
                                                before -> before.name().equals(policy.name()) && !before.equals(policy))
                                ? " (changed)"
                                : ""))
                .collect(Collectors.joining(", "));
    }

    private static String limits(ExplainReport report) {
        return report.policies().stream()
                .filter(step ->
                        step.kind().equals("rate-limit") && !step.detail().isEmpty())
                .map(step -> step.name() + ": " + step.detail())
                .collect(Collectors.joining("; "));
    }

    private static WhatIfReport.Change change(Kind kind, List<Sample> samples) {
        List<Request> requests = samples.stream().map(Sample::request).toList();
        return new WhatIfReport.Change(
                samples.size(),
                kind.route,
                kind.differences,
                requests.stream()
                        .map(Request::consumer)
                        .filter(name -> !name.isEmpty())
                        .distinct()
                        .sorted()
                        .limit(MAX_CONSUMERS)
                        .toList(),
                requests.stream()
                        .map(request -> request.method() + " " + request.authority() + request.target())
                        .distinct()
                        .limit(MAX_EXAMPLES)
                        .toList());
    }

    private static List<String> warnings(Snapshot live, GatewayConfig candidate) {
        Stream<String> headers = RouteInspector.matchedHeaders(candidate).stream()
                .filter(name -> !live.routing().headers().contains(HeaderName.of(name)))
                .map(name -> "the header " + name);
        Stream<String> others = candidate.routes().stream()
                .map(Route::match)
                .flatMap(match -> Stream.concat(Stream.of(match), match.extras().not().stream()))
                .flatMap(match -> Stream.concat(
                        match.query().stream().map(field -> "the query parameter " + field.name()),
                        match.cookies().stream().map(field -> "the cookie " + field.name())));
        Stream<String> versions = candidate.apis().stream()
                .map(Api::versioning)
                .filter(versioning -> versioning.by() == Api.By.QUERY)
                .map(versioning -> "the query parameter " + versioning.name());
        Stream<String> uris = candidate.routes().stream()
                .filter(route -> route.match().extras().uri().isPresent())
                .map(_ -> "the query");
        return Stream.of(headers, others, versions, uris)
                .flatMap(names -> names)
                .distinct()
                .limit(MAX_CHANGES)
                .map(name -> "routes depend on " + name + ", which is not recorded: requests were replayed without it")
                .toList();
    }

    private static Stream<String> lostKeys(GatewayConfig live, GatewayConfig candidate) {
        Set<String> kept = candidate.consumers().stream()
                .flatMap(consumer -> consumer.apiKeys().stream())
                .map(key -> key.sha256())
                .collect(Collectors.toSet());
        return live.consumers().stream()
                .filter(consumer -> consumer.apiKeys().stream().anyMatch(key -> !kept.contains(key.sha256())))
                .limit(MAX_CHANGES)
                .map(
                        consumer -> "consumer " + consumer.name()
                                + " loses an API key: requests with it will get 401, but the replay cannot tell them from those with its other keys");
    }
}
