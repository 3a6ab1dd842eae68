package io.weir.node.bans;

import io.weir.config.model.GatewayConfig;
import io.weir.config.model.Policy;
import io.weir.config.model.RouteDescription;
import io.weir.config.parse.AddressPolicyReader;
import io.weir.config.parse.MappingReader;
import io.weir.config.parse.Syntax;
import io.weir.config.parse.Units;
import io.weir.config.parse.ValueType;
import io.weir.config.parse.ValueTypes;
import io.weir.node.bans.decide.BanTerms;
import io.weir.policy.api.DenialReason;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads the policy {@code ban}. */
final class BanReader {
    static final ValueType<Duration> DURATION = ValueType.duration(Duration.ofSeconds(1), Duration.ofDays(365));
    private static final Set<String> OF_CREDENTIALS =
            Set.of("401", "403", BanPolicy.CLIENT_ERRORS, DenialReason.BACKEND.word());
    private static final Duration WEEK = Duration.ofDays(7);

    private static final Set<String> WORDS = Stream.concat(
                    Stream.of(BanPolicy.CLIENT_ERRORS, BanPolicy.WAF, BanPolicy.NO_ROUTE),
                    EnumSet.complementOf(EnumSet.of(DenialReason.BANNED, DenialReason.OTHER)).stream()
                            .map(DenialReason::word))
            .collect(Collectors.toUnmodifiableSet());

    private static final ValueType<String> CAUSE = ValueType.of(
            text -> Optional.of(text).filter(word -> WORDS.contains(word) || word.matches("[2-5]\\d\\d")),
            "a status such as 404, 4xx, waf, no-route, or a reason of the access log such as wrong-credential",
            new Syntax.WholeNumber(200, 599),
            new Syntax.Words(List.of(BanPolicy.CLIENT_ERRORS, BanPolicy.WAF, BanPolicy.NO_ROUTE)),
            new Syntax.Text("reason", ""));

    private BanReader() {}

    static BanPolicy read(String name, MappingReader fields) {
        List<String> on = fields.about(
                        "The [responses that count](reference/policies/ban.md#what-counts). With `[]`, the policy has only the bans that admins add.",
                        "required")
                .oneOrMore("on", CAUSE);
        boolean byConsumer = fields.about(
                        "Who is counted and banned: the client's address, or the authenticated caller.")
                .valueOr("key", ValueType.either("consumer", "address"), false);
        BanPolicy policy = new BanPolicy(
                name,
                byConsumer,
                on,
                terms(fields),
                fields.about(
                                "Clients in these networks are neither counted nor banned. A file or URL has a list of networks.")
                        .words("allow", AddressPolicyReader.NETWORKS),
                fields.about("With `key: consumer`, the consumers that are neither counted nor banned.")
                        .words("allow-consumers", ValueTypes.TEXT),
                fields.about(
                                "With `false`, a listener that has the policy only enforces its bans. The routes that have it count.")
                        .flag("count-on-listener", true));
        fields.end();
        if (!fields.has("on")) {
            fields.missing("on", "the responses that count, such as [401, 404]");
        }
        String unused = byConsumer ? "count-on-listener" : "allow-consumers";
        if (fields.has(unused)) {
            fields.mistake(unused, "has no effect with this key", "key: " + (byConsumer ? "address" : "consumer"));
        }
        return policy;
    }

    private static BanTerms terms(MappingReader fields) {
        int after = fields.about("The number of such responses, over all nodes, that starts a ban.")
                .integer("after", 20, 1, 1_000);
        Duration within = fields.about("The sliding window in which they are counted.")
                .valueOr(
                        "within", ValueType.duration(Duration.ofSeconds(1), Duration.ofDays(1)), Duration.ofMinutes(1));
        Duration first = fields.about("The duration of a first ban. Each repetition doubles it.")
                .valueOr("for", DURATION, Duration.ofHours(1));
        Duration max = fields.about(
                        "The longest ban. Set it to the value of `for` if bans shall not grow.",
                        "7d, or `for` if that is longer")
                .value("max-for", DURATION)
                .orElse(first.compareTo(WEEK) > 0 ? first : WEEK);
        Duration forget = fields.about(
                        "A ban is a repetition if it begins within this time after the end of the last one.")
                .valueOr("forget-after", DURATION, WEEK);
        boolean shadow = fields.about("Reports bans, but rejects no request.").flag("shadow", false);
        if (max.compareTo(first) < 0) {
            fields.mistake("max-for", "is shorter than a first ban", "at least " + Units.duration(first));
        }
        return new BanTerms(after, within.toMillis(), first.toMillis(), max.toMillis(), forget.toMillis(), shadow);
    }

    /** Valid policies that cannot do what they seem to. */
    static List<String> warnings(GatewayConfig config, List<RouteDescription> routes) {
        List<String> warnings = new ArrayList<>();
        for (BanPolicy policy : BanPolicy.in(config).toList()) {
            String start = "policy " + policy.name() + ": ";
            boolean onRoute =
                    routes.stream().anyMatch(route -> route.policyNames().contains(policy.name()));
            boolean onListener = config.listeners().stream()
                    .anyMatch(listener -> listener.policies().contains(policy.name()));
            boolean listenerCounts = onListener && policy.countsOnListener();
            if (!onRoute && !onListener) {
                continue; // reported like any policy that nothing uses
            }
            if (!onRoute && !listenerCounts && !policy.on().isEmpty()) {
                warnings.add(start + "it counts nothing, because no route has it and count-on-listener is false");
            } else if (!listenerCounts && policy.on().contains(BanPolicy.NO_ROUTE)) {
                warnings.add(start + "no-route counts only on a listener");
            }
            if (policy.on().stream().anyMatch(cause -> cause.startsWith("5"))) {
                warnings.add(start + "server errors never count, because they are not the fault of a client");
            }
            if (policy.on().stream().anyMatch(OF_CREDENTIALS::contains)) {
                routes.stream()
                        .filter(route -> route.policyNames().contains(policy.name())
                                && !route.has(Policy.Authenticate.class)
                                && route.sendsCredentials(config.upstreams()))
                        .findFirst()
                        .ifPresent(route -> warnings.add(start + "a 401 or 403 from the backend of " + route.label()
                                + " does not count, because it may be about the credentials that the gateway sends"));
            }
            config.listeners().stream()
                    .filter(listener -> !policy.byConsumer()
                            && listener.tcp().isEmpty()
                            && (onRoute || listener.policies().contains(policy.name())))
                    .filter(listener -> listener.trusted().stream().anyMatch(network -> network.endsWith("/0")))
                    .forEach(listener -> warnings.add(start + "the listener " + listener.name()
                            + " trusts every address as a proxy, and trusted proxies are never banned"));
        }
        return warnings;
    }
}
