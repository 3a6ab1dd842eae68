package io.weir.node.portal;

import io.weir.config.model.Consumer;
import io.weir.config.model.Credential;
import io.weir.config.model.GatewayConfig;
import io.weir.config.model.Plan;
import io.weir.config.model.RouteDescription;
import io.weir.node.consumers.StoredConsumers;
import io.weir.protocol.admin.AccessReport;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the paying accounts that no login leads to after a change. Their keys and their fees go on, and their owners cannot leave. */
final class LostAccounts {
    private static final int MAX = 1_000;

    private LostAccounts() {}

    /** All that a login's account follows from, besides its subject and its claims. */
    private record Way(String realm, String issuer, Optional<String> companyClaim) {}

    /** Reads the stored consumers, but only if the change closes a way. Blocks. */
    static List<String> warnings(GatewayConfig live, GatewayConfig next, StoredConsumers stored) {
        if (!live.hasPortal() || !stored.inUse() || !Plan.areBilled(next.plans())) {
            return List.of();
        }
        Set<Way> open = ways(next);
        return ways(live).stream()
                .filter(way -> !open.contains(way))
                .flatMap(way -> warning(way, open, next, stored).stream())
                .distinct()
                .sorted()
                .toList();
    }

    private static Optional<String> warning(Way closed, Set<Way> open, GatewayConfig next, StoredConsumers stored) {
        boolean onlyCompanies =
                open.stream().anyMatch(way -> way.realm.equals(closed.realm) && way.issuer.equals(closed.issuer));
        if (onlyCompanies && closed.companyClaim.isEmpty()) {
            return Optional.empty();
        }
        List<String> lost = stored
                .search(
                        Consumer.SIGNED_UP_PREFIX,
                        "",
                        MAX,
                        "",
                        consumer -> pays(consumer, next) && (!onlyCompanies || isOfCompany(consumer, stored)))
                .stream()
                .map(Consumer::name)
                .toList();
        return lost.isEmpty()
                ? Optional.empty()
                : Optional.of((onlyCompanies
                                ? "without the company-claim " + closed.companyClaim.orElseThrow()
                                : "without a portal that has the former realm and logins at " + closed.issuer)
                        + ", the owners of these accounts can no longer reach them, while their keys and fees go on: "
                        + AccessReport.Gain.some(lost) + (lost.size() == MAX ? ", at least" : ""));
    }

    private static boolean pays(Consumer consumer, GatewayConfig config) {
        return !consumer.disabled()
                && consumer.plan().flatMap(config::plan).flatMap(Plan::price).isPresent();
    }

    /** An owner that has come by invitation keeps the account. */
    private static boolean isOfCompany(Consumer consumer, StoredConsumers stored) {
        List<Team.Member> members =
                Team.read(stored.portalRows().team(consumer.name())).members();
        return !members.isEmpty() && members.stream().filter(Team.Member::owner).allMatch(Team.Member::byClaim);
    }

    private static Set<Way> ways(GatewayConfig config) {
        return RouteDescription.of(config).stream()
                .flatMap(route -> route.policies(PortalPolicy.class)
                        .flatMap(portal -> PortalModule.credentials(route.policies()).stream()
                                .flatMap(LostAccounts::issuers)
                                .map(issuer -> new Way(portal.realm(), issuer, portal.companyClaim()))))
                .collect(Collectors.toSet());
    }

    private static Stream<String> issuers(Credential credential) {
        if (credential instanceof Credential.Oidc oidc) {
            return Stream.of(oidc.issuer());
        } else if (credential instanceof Credential.Introspection asked) {
            return asked.issuer().stream();
        }
        return credential instanceof Credential.Jwt jwt ? jwt.issuers().stream() : Stream.empty();
    }
}
