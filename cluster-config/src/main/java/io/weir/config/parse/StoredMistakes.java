package io.weir.config.parse;

import io.weir.config.access.SharedSubjects;
import io.weir.config.model.ClosedRoute;
import io.weir.config.model.GatewayConfig;
import io.weir.config.parse.ParseResult.InvalidTextException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The mistakes that a stored revision may have, because earlier releases accepted them: {@link Conflicts} and {@link SharedSubjects}, which get a warning, and
 * unsafe routes, which are {@linkplain ClosedRoute closed}. Nodes read every text tolerantly, so a revision means the same however it
 * becomes live. Only a change that brings a new mistake is rejected.
 */
public final class StoredMistakes {
    private StoredMistakes() {}

    /** @throws InvalidTextException if {@code next} has such a mistake that {@code live} does not have */
    public static void requireNoNew(GatewayConfig live, Configuration next, String fileName) {
        Set<String> added = new HashSet<>(Conflicts.added(live, next.document()));
        next.document().closed().forEach((route, closed) -> {
            if (!live.closed().containsKey(route)) {
                added.add(closed.reason());
            }
        });
        Set<String> shared = reasons(SharedSubjects.undecided(next.document()));
        if (!shared.isEmpty()) {
            shared.removeAll(reasons(SharedSubjects.undecided(live)));
            added.addAll(shared);
        }
        if (!added.isEmpty()) {
            // Only the reader knows the lines.
            ReadContext reading = ReadContext.of(fileName);
            reading.checks().tolerate(message -> !added.contains(message));
            throw new InvalidTextException(
                    ConfigReader.read(next.text(), fileName, reading).mistakes());
        }
    }

    private static Set<String> reasons(Map<String, ClosedRoute> byRoute) {
        return byRoute.values().stream().map(ClosedRoute::reason).collect(Collectors.toCollection(HashSet::new));
    }

    static Map<String, ClosedRoute> closedRoutes(GatewayConfig config) {
        Map<String, ClosedRoute> closed = new HashMap<>();
        PolicyKind.providers().forEach(provider -> provider.closedRoutes(config).forEach(closed::putIfAbsent));
        return closed;
    }
}
