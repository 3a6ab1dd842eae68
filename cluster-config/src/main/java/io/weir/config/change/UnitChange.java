package io.weir.config.change;

import io.weir.config.model.BilledUnits;
import io.weir.config.model.GatewayConfig;
import io.weir.config.model.Plan;
import io.weir.config.model.RouteDescription;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** A route of a plan whose requests are another number of units after a change. A route that is new in its plans had one unit. */
public record UnitChange(RouteDescription route, BilledUnits before, boolean isNew) {

    /** Empty without bills. */
    public static List<UnitChange> between(GatewayConfig before, GatewayConfig after) {
        if (!Plan.areBilled(after.plans())) {
            return List.of();
        }
        Map<String, BilledUnits> known = RouteDescription.of(before).stream()
                .filter(route -> !route.plans().isEmpty())
                .collect(Collectors.toMap(RouteDescription::name, RouteDescription::units));
        return RouteDescription.of(after).stream()
                .filter(route -> !route.plans().isEmpty())
                .map(route -> new UnitChange(
                        route, known.getOrDefault(route.name(), BilledUnits.ONE), !known.containsKey(route.name())))
                .filter(change -> !change.before.equals(change.route.units()))
                .toList();
    }
}
