package io.weir.config.parse;

import io.weir.config.adapt.RulePlaces;
import io.weir.config.change.ChangedRange;
import io.weir.config.model.AdaptationRule;
import io.weir.config.model.AdaptationRule.ValuePlace;
import io.weir.config.model.Api;
import io.weir.config.model.GatewayConfig;
import io.weir.config.model.Policy;
import io.weir.config.model.Route;
import io.weir.config.model.Route.Action;
import io.weir.config.model.RouteDescription;
import io.weir.config.model.ShapeMap;
import io.weir.config.model.Step;
import io.weir.config.model.Upstream;
import io.weir.config.model.Use;
import io.weir.config.model.Use.Part;
import io.weir.config.model.Use.Role;
import io.weir.config.model.Uses;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Finds each write that follows a judgement of the same part of a request: the backend then gets something else than was judged. It
 * works on what the kinds declare, and knows none of them. Not thread-safe.
 *
 * <p>A {@linkplain StoredMistakes stored revision} may have such a conflict.
 */
final class Conflicts {
    /** Those that choose their endpoints by something in the request. */
    private final Map<String, Upstream> upstreams = new HashMap<>();

    /** By the lists of a {@link RouteDescription.Describer}, which most routes share. */
    private final IdentityHashMap<List<Policy>, List<Use>> declared = new IdentityHashMap<>();

    /** The shapes of routes that have no conflict. */
    private final ShapeMap<Boolean> clean = new ShapeMap<>();

    /** The lists of policies that have no conflict on a route that uses nothing itself. Such routes often differ in their hosts and upstreams. */
    private final IdentityHashMap<List<Policy>, Boolean> cleanIfPlain = new IdentityHashMap<>();

    /** @param rejects false if it only gets a warning */
    record Conflict(String message, String expected, boolean rejects) {}

    Conflicts(Collection<Upstream> upstreams) {
        for (Upstream upstream : upstreams) {
            if (upstream.balance().key().isPresent() || upstream.sticky().isPresent()) {
                this.upstreams.put(upstream.name(), upstream);
            }
        }
    }

    private static List<Conflict> of(GatewayConfig config) {
        return of(RouteDescription.of(config), config.upstreams());
    }

    static List<Conflict> of(List<RouteDescription> routes, List<Upstream> upstreams) {
        Conflicts search = new Conflicts(upstreams);
        List<Conflict> all = new ArrayList<>();
        for (RouteDescription route : routes) {
            List<Conflict> found = search.of(route);
            if (!found.isEmpty()) {
                all.addAll(found);
            }
        }
        return all;
    }

    /** The messages of the conflicts that reject {@code next}, and that {@code live} does not have. */
    static Set<String> added(GatewayConfig live, GatewayConfig next) {
        Set<String> added = of(affected(live, next), next.upstreams()).stream()
                .filter(Conflict::rejects)
                .map(Conflict::message)
                .collect(Collectors.toCollection(HashSet::new));
        if (!added.isEmpty()) {
            of(live).forEach(known -> added.remove(known.message()));
        }
        return added;
    }

    /** Leaves out routes whose conflicts cannot have changed. */
    private static List<RouteDescription> affected(GatewayConfig live, GatewayConfig next) {
        if (!live.policies().equals(next.policies())
                || !live.upstreams().equals(next.upstreams())
                || !live.apis().equals(next.apis())) {
            return RouteDescription.of(next);
        }
        RouteDescription.Describer describer = new RouteDescription.Describer(next.policies());
        return ChangedRange.of(live.routes(), next.routes()).after().stream()
                .map(describer::of)
                .toList();
    }

    List<Conflict> of(RouteDescription route) {
        Route own = route.route().orElse(null);
        if (own != null && (clean.get(own) != null || isPlain(own) && cleanIfPlain.containsKey(route.policies()))) {
            return List.of();
        }
        List<Conflict> found = search(route);
        if (found.isEmpty() && own != null) {
            clean.put(own, true);
            if (isPlain(own)) {
                cleanIfPlain.put(route.policies(), true);
            }
        }
        return found;
    }

    /** Whether only its policies add to its {@link #uses}. */
    private boolean isPlain(Route route) {
        return route.action() instanceof Action.Forward forward
                && route.match().headers().isEmpty()
                && route.request().isEmpty()
                && forward.splitBy().isEmpty()
                && (upstreams.isEmpty()
                        || forward.upstreams().stream()
                                .allMatch(name -> ofUpstream(name).isEmpty()));
    }

    private List<Conflict> search(RouteDescription route) {
        Set<Conflict> found = new LinkedHashSet<>();
        for (RouteDescription branch : route.branches()) {
            List<Use> uses = uses(branch);
            for (Use read : uses) {
                for (Use write : read.role() == Role.WRITES ? List.<Use>of() : uses) {
                    if (write.role() == Role.WRITES && read.step().isBefore(write.step()) && read.hasSamePart(write)) {
                        conflict(route, read, write).ifPresent(found::add);
                    }
                }
            }
        }
        return found.stream()
                .filter(one -> one.rejects || !found.contains(new Conflict(one.message, one.expected, true)))
                .toList();
    }

    private List<Use> uses(RouteDescription branch) {
        List<Use> all = new ArrayList<>(declared(branch.policies()));
        declared(branch.backendPolicies()).stream()
                .filter(use -> use.step().followsAdaptation() || use.part() == Part.UPSTREAM)
                .forEach(all::add);
        Uses own = new Uses("the route");
        branch.match()
                .headers()
                .forEach(field -> own.at(Step.Fixed.MATCH).add(Role.CHOOSES_BY, Part.HEADER, field.name()));
        if (branch.action() instanceof Action.Forward forward) {
            branch.requestEdits().forEach(own::writes);
            forward.splitBy().ifPresent(own.at(Step.Fixed.BALANCE)::choosesBy);
            branch.upstreams().forEach(name -> all.addAll(ofUpstream(name)));
            branch.adaptations().forEach(adaptation -> all.addAll(ofAdaptation(adaptation)));
        }
        all.addAll(own.list());
        return all;
    }

    private List<Use> declared(List<Policy> policies) {
        return declared.computeIfAbsent(
                policies,
                _ -> policies.stream()
                        .flatMap(policy -> PolicyKind.of(policy).usesOf(policy).stream())
                        .toList());
    }

    private List<Use> ofUpstream(String name) {
        Upstream upstream = upstreams.get(name);
        if (upstream == null) {
            return List.of();
        }
        Uses uses = new Uses("upstream \"" + name + "\"").at(Step.Fixed.BALANCE);
        upstream.balance().key().ifPresent(uses::choosesBy);
        if (upstream.sticky().orElse(null) instanceof Upstream.Sticky.Learned learned) {
            uses.choosesBy(learned.key());
        }
        return uses.list();
    }

    private static List<Use> ofAdaptation(Api.Adaptation adaptation) {
        Uses uses = new Uses("the adaptation").at(Step.Fixed.ADAPT);
        for (AdaptationRule rule : adaptation.request()) {
            if (RulePlaces.of(rule).stream().anyMatch(ValuePlace::inBody)) {
                uses.writes(Part.BODY);
            }
            RulePlaces.filled(rule)
                    .filter(place -> place.kind() == ValuePlace.Kind.HEADER
                            && RulePlaces.of(rule).size() > 1)
                    .ifPresent(place -> uses.writes(Part.HEADER_ORIGIN, List.of(place.name())));
            RulePlaces.filled(rule)
                    .filter(place -> place.kind() == ValuePlace.Kind.HEADER || place.kind() == ValuePlace.Kind.QUERY)
                    .ifPresent(place -> uses.writes(
                            place.kind() == ValuePlace.Kind.HEADER ? Part.HEADER : Part.QUERY, List.of(place.name())));
        }
        return uses.list();
    }

    private static Optional<Conflict> conflict(RouteDescription route, Use read, Use write) {
        // Routes often replace the header that they match. Only a value about the caller suggests that the match was
        // meant to test it.
        if (read.step() == Step.Fixed.MATCH
                && read.part() == Part.HEADER
                && !write.step().isBefore(Step.Fixed.ADAPT)) {
            return Optional.empty();
        }
        String what = switch (read.part()) {
            case HEADER, QUERY ->
                " sets the " + (read.part() == Part.HEADER ? "header " : "parameter ") + write.name() + " after "
                        + read.owner() + " has read it, so the client's value counts there";
            case HEADER_ORIGIN ->
                " fills the header " + write.name() + " from the request after " + read.owner()
                        + (read.name().isEmpty() ? " may have set it" : " has set it")
                        + ", so a client can choose it";
            case BODY -> " changes the body after " + read.owner() + " has judged it";
            case BODY_FORMAT ->
                " decodes the body after " + read.owner() + " has judged it, so a client can hide its content";
            case RECIPIENT -> " could give others a response that " + read.owner() + " has made for one caller";
            case UPSTREAM -> " would send the route's secret headers to all its providers";
        };
        String expected = switch (read.part()) {
            case HEADER, QUERY ->
                read.step() == Step.Fixed.MATCH
                        ? "an authorize policy that tests the caller"
                        : "another name for one of the two; or a value that is set earlier, as by authenticate or ext-authz";
            case HEADER_ORIGIN -> "another name for one of the two";
            case BODY, BODY_FORMAT, RECIPIENT -> "a route with only one of the two";
            case UPSTREAM -> "credentials on each upstream";
        };
        return Optional.of(
                new Conflict(route.label() + ": " + write.owner() + what, expected, read.role() == Role.JUDGES));
    }
}
