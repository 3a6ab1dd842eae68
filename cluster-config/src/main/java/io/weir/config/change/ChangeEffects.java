package io.weir.config.change;

import io.weir.config.access.Access;
import io.weir.config.access.AccessGains;
import io.weir.config.model.GatewayConfig;
import io.weir.protocol.admin.AccessReport.Gain;
import java.time.Instant;
import java.util.List;
import java.util.function.Predicate;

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
}
