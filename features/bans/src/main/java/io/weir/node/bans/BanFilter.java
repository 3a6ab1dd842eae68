package io.weir.node.bans;

import io.weir.config.model.CallerNames;
import io.weir.config.model.GatewayConfig;
import io.weir.config.model.RouteDescription;
import io.weir.config.parse.PolicyKind;
import io.weir.node.bans.decide.Ban;
import io.weir.node.bans.decide.BanKey;
import io.weir.node.bans.decide.Prefix;
import io.weir.node.state.AddressLists.Networks;
import io.weir.node.state.CoreContext;
import io.weir.node.state.DryRun;
import io.weir.node.state.ExchangeRecord;
import io.weir.node.state.FormerRoutes;
import io.weir.node.state.ListenerGuard;
import io.weir.node.state.RuleMatches;
import io.weir.policy.api.Blame;
import io.weir.policy.api.DenialReason;
import io.weir.policy.api.Filter;
import io.weir.policy.api.FilterContext;
import io.weir.policy.api.Identity;
import io.weir.protocol.http.Problem;
import io.weir.protocol.http.value.IpAddress;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Rejects the clients that one policy has banned, and reports the strikes of the others. No request waits for it. */
final class BanFilter implements Filter, CoreContext.RecordObserver {
    private static final Problem BANNED = Problem.of(403, "banned", "Temporarily banned");
    /** It takes the place of a 401 while an address is blocked for its wrong credentials. */
    private static final String TOO_MANY_FAILURES = "too-many-failures";

    private static final Set<String> OF_MODELS = Set.of("models", "budget");
    private static final String UNKNOWN_VERSION = "unknown-version";

    private final BanPolicy policy;
    private final Bans bans;
    private final Map<String, Networks> proxies;
    private final Routes routes;
    private final Networks allowed;
    private final Set<String> words;
    private final BitSet statuses = new BitSet();
    private final boolean countsAttacks;

    /**
     * Names of routes.
     *
     * @param withCredentials those that put credentials of the gateway into requests
     * @param ofModels those that lead to providers of models
     */
    record Routes(Set<String> withCredentials, Set<String> ofModels) {
        static Routes of(GatewayConfig config) {
            List<RouteDescription> all = RouteDescription.of(config);
            return new Routes(
                    names(all, RouteDescription::setsCredential),
                    names(
                            all,
                            route -> route.allPolicies().stream()
                                    .anyMatch(policy -> OF_MODELS.contains(
                                            PolicyKind.of(policy).word()))));
        }

        private static Set<String> names(List<RouteDescription> all, Predicate<RouteDescription> wanted) {
            return all.stream().filter(wanted).map(RouteDescription::name).collect(Collectors.toUnmodifiableSet());
        }

        Blame blame(ExchangeRecord record) {
            String route = record.route == null ? "" : record.route.name();
            boolean credentials = withCredentials.contains(route);
            // Some providers report with 400 that the gateway's account has no credit.
            return record.backendStatus == 400
                            && (credentials || record.upstreamCredentials)
                            && ofModels.contains(route)
                    ? Blame.GATEWAY
                    : record.blame(credentials);
        }
    }

    /** @param proxies the trusted ones, by listener */
    BanFilter(BanPolicy policy, Bans bans, Networks allowed, Map<String, Networks> proxies, Routes routes) {
        this.routes = routes;
        this.policy = policy;
        this.bans = bans;
        this.proxies = proxies;
        this.allowed = allowed;
        words = Set.copyOf(policy.on());
        countsAttacks = words.contains(BanPolicy.WAF);
        statuses.set(400, 500, words.contains(BanPolicy.CLIENT_ERRORS));
        words.stream().filter(word -> word.matches("\\d+")).forEach(word -> statuses.set(Integer.parseInt(word)));
    }

    @Override
    public Outcome onRequest(FilterContext exchange) {
        CoreContext.of(exchange).onRecord(this);
        return enforce(exchange);
    }

    private Outcome enforce(FilterContext exchange) {
        Ban ban = policy.terms().shadow() ? null : banOf(exchange);
        if (ban == null) {
            return Outcome.CONTINUE;
        }
        exchange.response()
                .addHeader("Retry-After", Long.toString(Math.max(0, ban.until() - bans.now() - 1) / 1_000 + 1));
        exchange.log().deniedBy(policy.name());
        return exchange.deny(BANNED);
    }

    @Override
    public Outcome explain(FilterContext exchange, Consumer<String> note) {
        Ban ban = DryRun.isReplay(exchange) ? null : banOf(exchange);
        if (ban == null) {
            return Outcome.CONTINUE;
        }
        note.accept("banned by " + policy.name() + (policy.terms().shadow() ? " in shadow mode" : "") + " until "
                + Bans.time(ban.until()) + " (" + ban.reason() + ")");
        return enforce(exchange);
    }

    private @Nullable Ban banOf(FilterContext exchange) {
        if (!policy.byConsumer()) {
            return banOf(exchange.head().listener(), exchange.head().clientAddress());
        }
        Identity caller = exchange.identity();
        if (caller == null) {
            return null;
        }
        String key = caller.consumer().key();
        Ban ban = holding(key, issuer(caller));
        if (ban == null && !caller.consumer().declared() && CallerNames.hasPlace(key)) {
            // An admin's ban of a subject holds in all places.
            ban = holding(caller.consumer().name(), "");
        }
        return ban != null && !isExempt(caller, exchange) ? ban : null;
    }

    private @Nullable Ban holding(String consumer, String issuer) {
        Ban ban = bans.table().ofConsumer(policy.name(), policy.terms().shadow(), consumer, issuer);
        return ban != null && ban.holdsAt(bans.now()) ? ban : null;
    }

    private @Nullable Ban banOf(String listener, byte[] address) {
        Ban ban = bans.table().ofAddress(policy.name(), policy.terms().shadow(), address);
        return ban != null && ban.holdsAt(bans.now()) && !isExempt(listener, address) ? ban : null;
    }

    private boolean isExempt(String listener, byte[] address) {
        Networks trusted = proxies.get(listener);
        return allowed.contains(address) || trusted != null && trusted.contains(address);
    }

    /** All anonymous callers share one consumer, so one of them could get the others banned. */
    private boolean isExempt(Identity caller, FilterContext exchange) {
        return caller.isAnonymous()
                || policy.allows(caller.consumer().key())
                || allowed.contains(exchange.head().clientAddress());
    }

    private static String issuer(Identity caller) {
        return caller.consumer().declared()
                ? ""
                : caller.claims().get("iss") instanceof String issuer ? issuer : caller.method();
    }

    @Override
    public void recorded(CoreContext exchange, ExchangeRecord record) {
        String cause = BANNED.type().equals(record.problemType) ? null : cause(exchange, record);
        BanKey key = cause == null || banOf(exchange) != null ? null : keyOf(exchange);
        if (key != null) {
            bans.strike(
                    key,
                    policy.terms(),
                    record.route == null ? Objects.requireNonNull(cause) : cause + " on " + record.route.name(),
                    routes(exchange, record));
        }
    }

    /** Its route, and the one that it had before a recent change. */
    private static List<String> routes(CoreContext exchange, ExchangeRecord record) {
        return record.route == null
                ? List.of()
                : Stream.concat(Stream.of(record.route.name()), lostRoute(exchange, record).stream())
                        .toList();
    }

    /** Null if the response does not count. */
    private @Nullable String cause(CoreContext exchange, ExchangeRecord record) {
        RuleMatches matches = countsAttacks ? exchange.attached(RuleMatches.class) : null;
        if (matches != null && matches.attack()) {
            return BanPolicy.WAF;
        }
        int status = record.effectiveStatus();
        String reason = record.denialReason == null ? record.problemType : record.denialReason.word();
        boolean selected = selects(status, reason)
                || TOO_MANY_FAILURES.equals(reason) && selects(401, DenialReason.WRONG_CREDENTIAL.word());
        if (!selected
                || !policy.counts(routes.blame(record))
                || (status == 404 || UNKNOWN_VERSION.equals(reason))
                        && lostRoute(exchange, record).isPresent()) {
            return null;
        }
        return reason == null ? Integer.toString(status) : status + " " + reason;
    }

    /** The route that the request had before a recent change, if another one gets it now. */
    private static Optional<String> lostRoute(CoreContext exchange, ExchangeRecord record) {
        FormerRoutes.Former former = exchange.formerRoute();
        return former != null && record.route != null && former.precedes(record.route)
                ? Optional.of(former.route())
                : Optional.empty();
    }

    private boolean selects(int status, @Nullable String reason) {
        return statuses.get(status) || reason != null && words.contains(reason);
    }

    /** Null if the client is not counted. */
    private @Nullable BanKey keyOf(FilterContext exchange) {
        if (policy.byConsumer()) {
            Identity caller = exchange.identity();
            return caller == null || isExempt(caller, exchange)
                    ? null
                    : new BanKey(policy.name(), true, caller.consumer().key(), issuer(caller));
        }
        byte[] address = exchange.head().clientAddress();
        boolean shared = IpAddress.isUnknownClient(address);
        return shared || isExempt(exchange.head().listener(), address)
                ? null
                : BanKey.of(policy.name(), Prefix.of(address));
    }

    /** The filters of the policies that listeners have. */
    static final class OfListeners implements ListenerGuard {
        private static final BanFilter[] NONE = {};

        private final Map<String, BanFilter[]> byListener;

        OfListeners(Map<String, BanFilter[]> byListener) {
            this.byListener = Map.copyOf(byListener);
        }

        @Override
        public boolean refuses(String listener, byte[] address) {
            for (BanFilter filter : byListener.getOrDefault(listener, NONE)) {
                if (!filter.policy.terms().shadow() && filter.banOf(listener, address) != null) {
                    return true;
                }
            }
            return false;
        }

        @Override
        public Outcome onRequest(FilterContext exchange) {
            for (BanFilter filter : filtersOf(exchange)) {
                Outcome outcome =
                        filter.policy.countsOnListener() ? filter.onRequest(exchange) : filter.enforce(exchange);
                if (outcome != Outcome.CONTINUE) {
                    return outcome;
                }
            }
            return Outcome.CONTINUE;
        }

        @Override
        public Outcome explain(FilterContext exchange, Consumer<String> note) {
            for (BanFilter filter : filtersOf(exchange)) {
                if (filter.explain(exchange, note) != Outcome.CONTINUE) {
                    return Outcome.RESPONDED;
                }
            }
            return Outcome.CONTINUE;
        }

        @Override
        public void onMalformed(FilterContext exchange) {
            for (BanFilter filter : filtersOf(exchange)) {
                if (filter.policy.countsOnListener()) {
                    CoreContext.of(exchange).onRecord(filter);
                }
            }
        }

        private BanFilter[] filtersOf(FilterContext exchange) {
            return byListener.getOrDefault(exchange.head().listener(), NONE);
        }
    }
}
