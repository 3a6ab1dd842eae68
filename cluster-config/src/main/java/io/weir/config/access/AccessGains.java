package io.weir.config.access;

import io.weir.config.model.RouteDescription;
import io.weir.protocol.admin.AccessReport.Gain;
import java.time.Instant;
import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Finds who gains access to which route through a change. In doubt, it reports a gain. */
public final class AccessGains {
    final Access before;
    final Access after;

    private final Map<Heading, Set<String>> routes = new LinkedHashMap<>();

    /** Routes share their lists of grants, so most pairs of lists are compared once. */
    private final IdentityHashMap<List<Grant>, IdentityHashMap<List<Grant>, List<Grant>>> differences =
            new IdentityHashMap<>();

    private record Heading(String who, boolean conditional, String reason) {}

    private AccessGains(Access before, Access after) {
        this.before = before;
        this.after = after;
    }

    public static List<Gain> between(Access before, Access after, Instant now) {
        AccessGains gains = new AccessGains(before, after);
        RouteGains.compare(gains);
        ListenerGains.compare(gains);
        ConsumerGains.compare(gains, now);
        return gains.routes.entrySet().stream()
                .map(gain -> Gain.of(
                        gain.getKey().who,
                        List.copyOf(gain.getValue()),
                        gain.getKey().conditional,
                        gain.getKey().reason))
                .toList();
    }

    void add(String who, boolean conditional, String reason, Collection<String> names) {
        if (!names.isEmpty()) {
            routes.computeIfAbsent(new Heading(who, conditional, reason), _ -> new LinkedHashSet<>())
                    .addAll(names);
        }
    }

    /** For those who can reach the route now, and had none of the former grants. */
    void add(RouteDescription route, List<Grant> former, String reason) {
        add(route, after.exact(route), former, reason);
    }

    void add(RouteDescription route, List<Grant> grants, List<Grant> former, String reason) {
        difference(grants, former)
                .forEach(gained -> add(gained.who(), gained.isConditional(), reason, List.of(route.name())));
    }

    List<Grant> difference(List<Grant> grants, List<Grant> former) {
        return differences
                .computeIfAbsent(grants, _ -> new IdentityHashMap<>())
                .computeIfAbsent(former, _ -> subtract(shown(grants), shown(former)));
    }

    private List<Grant> shown(List<Grant> grants) {
        return before.hasCustomers() || after.hasCustomers()
                ? grants
                : grants.stream()
                        .flatMap(grant -> grant.withoutCustomers().stream())
                        .toList();
    }

    static List<Grant> subtract(List<Grant> grants, List<Grant> former) {
        return grants.stream().flatMap(grant -> grant.without(former).stream()).toList();
    }
}
