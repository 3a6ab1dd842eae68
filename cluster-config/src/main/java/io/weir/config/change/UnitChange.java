package io.weir.config.change;

import io.weir.config.model.BilledUnits;
import io.weir.config.model.GatewayConfig;
import io.weir.config.model.Plan;
import io.weir.config.model.RouteDescription;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A route of a plan whose requests are another number of units after a change. A route that is new in its plans had one unit. */
public record UnitChange(RouteDescription route, BilledUnits before, boolean isNew) {

    /** Empty without bills. */
    public static List<UnitChange> between(GatewayConfig before, GatewayConfig after) {
        if (!Plan.areBilled(after.plans())) {
            return List.of();
        }
        // A route keeps its name, or else its match.
        Map<Object, BilledUnits> known = new HashMap<>();
        RouteDescription.of(before).stream()
                .filter(route -> !route.plans().isEmpty())
                .forEach(route -> {
                    known.put(route.name(), route.units());
                    known.putIfAbsent(route.match(), route.units());
                });
        return RouteDescription.of(after).stream()
                .filter(route -> !route.plans().isEmpty())
                .map(route -> Optional.ofNullable(known.getOrDefault(route.name(), known.get(route.match())))
                        .map(units -> new UnitChange(route, units, false))
                        .orElseGet(() -> new UnitChange(route, BilledUnits.ONE, true)))
                .filter(change -> !change.before.equals(change.route.units()))
                .toList();
    }
}
