package io.weir.config.change;

import io.weir.config.access.Access;
import io.weir.config.access.AccessGains;
import io.weir.config.model.GatewayConfig;
import io.weir.protocol.admin.AccessReport.Gain;
import java.time.Instant;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** What a change does to access and to counts. */
public record ChangeEffects(List<Gain> newAccess, List<String> lostCounts) {
    public static final ChangeEffects NONE = new ChangeEffects(List.of(), List.of());

    /**
     * @param storedCustomers whether a stored consumer has signed up in a portal
     * @param stored whether a stored consumer has this name
     */
    public static ChangeEffects between(
            GatewayConfig before, GatewayConfig after, boolean storedCustomers, Predicate<String> stored, Instant now) {
        return new ChangeEffects(
                AccessGains.between(new Access(before, storedCustomers), new Access(after, storedCustomers), now),
                CountChanges.between(before, after, stored));
    }

    /** A new credential is no gain, because nobody has it yet. One that was valid earlier is: it may have been removed after a leak. */
    public ChangeEffects with(RestoredAccess restored) {
        Stream<Gain> again = restored.credentials().stream()
                .map(action -> Gain.ofAllRoutes("whoever has an earlier credential", "this would " + action));
        return new ChangeEffects(Stream.concat(newAccess.stream(), again).toList(), lostCounts);
    }
}
