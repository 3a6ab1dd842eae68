package io.weir.node.bans;

import io.weir.config.model.CallerNames;
import io.weir.config.model.GatewayConfig;
import io.weir.config.model.Policy;
import io.weir.node.bans.decide.Ban;
import io.weir.node.bans.decide.BanTerms;
import io.weir.policy.api.Blame;
import java.util.List;
import java.util.stream.Stream;

/**
 * Bans the clients that cause too many responses of some kinds.
 *
 * @param on statuses, {@code 4xx}, {@code waf}, {@code no-route}, and reasons of denials
 * @param allow networks that are neither counted nor banned
 * @param countsOnListener false if a listener with the policy only enforces the bans of its routes
 */
public record BanPolicy(
        String name,
        boolean byConsumer,
        List<String> on,
        BanTerms terms,
        List<String> allow,
        List<String> allowConsumers,
        boolean countsOnListener)
        implements Policy {
    static final String CLIENT_ERRORS = "4xx";
    static final String WAF = "waf";
    static final String NO_ROUTE = "no-route";

    static Stream<BanPolicy> in(GatewayConfig config) {
        return config.policies().stream().filter(BanPolicy.class::isInstance).map(BanPolicy.class::cast);
    }

    @Override
    public boolean fitsListeners() {
        return !byConsumer;
    }

    @Override
    public boolean countsForOthers() {
        return !on.isEmpty();
    }

    /** Whether it counts a response with this blame. An address may have several callers. */
    boolean counts(Blame blame) {
        return blame == Blame.CLIENT || blame == Blame.ADDRESS && !byConsumer;
    }

    /** Whether {@code allow-consumers} has the caller with this key. A team's issuer cannot get its callers exempted by their names. */
    boolean allows(String key) {
        return !allowConsumers.isEmpty() && allowConsumers.contains(CallerNames.shown(key));
    }

    /** Whether the ban is of this policy as it is now: its key and its mode may have changed since. */
    boolean has(Ban ban) {
        return ban.key().policy().equals(name)
                && ban.key().consumer() == byConsumer
                && (terms.shadow() || !ban.shadow());
    }

    @Override
    public List<String> networks() {
        return allow;
    }
}
