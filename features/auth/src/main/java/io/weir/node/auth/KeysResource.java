package io.weir.node.auth;

import static io.weir.node.support.Waits.await;

import io.weir.config.model.Consumer;
import io.weir.node.admin.AdminException;
import io.weir.node.admin.AdminExtension;
import io.weir.node.admin.AdminRequest;
import io.weir.node.admin.AdminResponses;
import io.weir.node.admin.AdminRole;
import io.weir.node.admin.AdminRoutes;
import io.weir.node.admin.AdminServices;
import io.weir.node.admin.ConfigProblems;
import io.weir.node.admin.ConfigService;
import io.weir.node.auth.revocation.RevocationService;
import io.weir.node.consumers.StoredConsumers;
import io.weir.node.log.RowNames;
import io.weir.node.usage.ClusterUsage;
import io.weir.node.usage.ClusterUsage.Dimension;
import io.weir.node.usage.DailyUsage;
import io.weir.protocol.admin.KeysReport;
import io.weir.protocol.admin.UsageReport;
import io.weir.protocol.http.value.Unicode;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.BinaryOperator;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/** {@code /v1/consumers/{name}/keys}: a consumer's API keys with their state and use. */
public final class KeysResource implements AdminExtension {
    private static final Duration MONTH = Duration.ofDays(31);

    private final ConfigService config;
    private final RevocationService revocations;
    private final ClusterUsage usage;
    private final StoredConsumers stored;
    private final InstantSource clock;

    public KeysResource(
            ConfigService config,
            RevocationService revocations,
            ClusterUsage usage,
            StoredConsumers stored,
            InstantSource clock) {
        this.stored = stored;
        this.config = config;
        this.revocations = revocations;
        this.usage = usage;
        this.clock = clock;
    }

    @Override
    public void register(AdminRoutes routes, AdminServices ports, ActorSystem<?> system) {
        routes.add(
                        "GET",
                        "/v1/consumers/{name}/keys",
                        AdminRole.VIEWER,
                        "the API keys of a consumer, with state and last use",
                        this::get)
                .alsoForConsumerRole();
    }

    private HttpResponse get(AdminRequest call) {
        call.allowQuery();
        String name = Unicode.normalize(call.segment("name"));
        Instant now = clock.instant();
        Optional<Consumer> found = stored.find(name);
        if (found.isPresent()) {
            ClusterUsage.KeyUses uses = await(usage.keys(name, MONTH));
            return AdminResponses.ok(report(found.get(), now, uses));
        }
        List<Consumer> all = ConfigProblems.requireLive(config).document().consumers();
        Consumer consumer = all.stream()
                .filter(one -> one.name().equals(name))
                .findFirst()
                .orElseThrow(() -> AdminException.unknown(
                        "name",
                        "consumer",
                        name,
                        all.stream().map(Consumer::name),
                        "a name of GET /v1/config/consumers"));
        CompletionStage<ClusterUsage.KeyUses> uses =
                usage.keys(name, MONTH).exceptionally(_ -> new ClusterUsage.KeyUses(Map.of(), List.of()));
        UsageReport month = await(usage.report(query(name, now, MONTH)));
        UsageReport day = await(usage.stored(query(name, now, Duration.ofDays(1))));
        return AdminResponses.ok(withLastUse(report(consumer, now, month, day), await(uses)));
    }

    /** From the daily counts alone, because the other tables are slow to search if there are many consumers. */
    private KeysReport report(Consumer consumer, Instant now, ClusterUsage.KeyUses uses) {
        List<KeysReport.Key> keys = new ArrayList<>();
        Map<String, DailyUsage.KeyUse> others = new TreeMap<>(uses.byName());
        others.remove("");
        for (Consumer.ApiKey key : consumer.apiKeys()) {
            others.remove(RowNames.bounded(key.id()));
            keys.add(key(key, state(consumer, key, now), uses.of(key.id())));
        }
        others.forEach((id, use) -> keys.add(key(removed(id), "removed", use)));
        return new KeysReport(consumer.name(), keys, uses.missing());
    }

    private static Consumer.ApiKey removed(String id) {
        return new Consumer.ApiKey("", Optional.of(id), Optional.empty(), Optional.empty(), List.of());
    }

    private static KeysReport.Key key(Consumer.ApiKey key, String state, DailyUsage.KeyUse use) {
        return new KeysReport.Key(
                key.id(),
                key.sha256(),
                state,
                key.scopes(),
                key.expires().map(Instant::toString).orElse(""),
                time(use.lastUsed()),
                time(use.lastDenied()),
                use.requests(),
                use.denied());
    }

    private static String time(long epochSecond) {
        return epochSecond == 0 ? "" : Instant.ofEpochSecond(epochSecond).toString();
    }

    /** The other tables lose the rarest consumers. */
    private static KeysReport withLastUse(KeysReport report, ClusterUsage.KeyUses uses) {
        BinaryOperator<String> later = BinaryOperator.maxBy(Comparator.naturalOrder());
        return new KeysReport(
                report.consumer(),
                report.keys().stream()
                        .map(key -> new KeysReport.Key(
                                key.name(),
                                key.sha256(),
                                key.state(),
                                key.scopes(),
                                key.expires(),
                                later.apply(
                                        key.lastUsed(), time(uses.of(key.name()).lastUsed())),
                                later.apply(
                                        key.lastDenied(),
                                        time(uses.of(key.name()).lastDenied())),
                                key.requests(),
                                key.denied()))
                        .toList(),
                report.missing());
    }

    private static ClusterUsage.Query query(String consumer, Instant now, Duration period) {
        ClusterUsage.Selection keys =
                ClusterUsage.Selection.of(Map.of(Dimension.CONSUMER, consumer), Dimension.KEY, Dimension.OUTCOME);
        return new ClusterUsage.Query(now.minus(period), now, keys, Optional.empty(), false);
    }

    private KeysReport report(Consumer consumer, Instant now, UsageReport month, UsageReport day) {
        List<KeysReport.Key> keys = new ArrayList<>();
        for (Consumer.ApiKey key : consumer.apiKeys()) {
            keys.add(key(key, state(consumer, key, now), month, day));
        }
        month.rows().stream()
                .map(row -> row.key().getOrDefault("key", ""))
                .filter(id -> !id.isEmpty() && !id.equals(ClusterUsage.OTHER))
                .filter(id ->
                        consumer.apiKeys().stream().noneMatch(key -> key.id().equals(id)))
                .distinct()
                .forEach(id -> keys.add(key(removed(id), "removed", month, day)));
        return new KeysReport(consumer.name(), keys, month.missing());
    }

    private String state(Consumer consumer, Consumer.ApiKey key, Instant now) {
        if (isRevoked(Revocations.Kind.API_KEY, key.sha256())
                || isRevoked(Revocations.Kind.CONSUMER, consumer.name())) {
            return "revoked";
        }
        if (key.expires().filter(end -> !now.isBefore(end)).isPresent()) {
            return "expired";
        }
        return key.notBefore().filter(now::isBefore).isPresent() ? "not-yet-valid" : "valid";
    }

    private boolean isRevoked(Revocations.Kind kind, String value) {
        return revocations.find(revocations.idOf(kind, value)).isPresent();
    }

    private static KeysReport.Key key(Consumer.ApiKey key, String state, UsageReport month, UsageReport day) {
        return new KeysReport.Key(
                key.id(),
                key.sha256(),
                state,
                key.scopes(),
                key.expires().map(Instant::toString).orElse(""),
                last(month, key, figures -> figures.denied() == 0),
                last(month, key, figures -> figures.denied() > 0),
                sum(day, key, UsageReport.Figures::requests),
                sum(day, key, UsageReport.Figures::denied));
    }

    private static Stream<UsageReport.Row> rows(UsageReport report, Consumer.ApiKey key) {
        return report.rows().stream().filter(row -> key.id().equals(row.key().get("key")));
    }

    private static String last(UsageReport report, Consumer.ApiKey key, Predicate<UsageReport.Figures> which) {
        return rows(report, key)
                .filter(row -> which.test(row.figures()))
                .map(row -> Objects.requireNonNullElse(row.last(), ""))
                .max(String::compareTo)
                .orElse("");
    }

    private static long sum(UsageReport report, Consumer.ApiKey key, ToLongFunction<UsageReport.Figures> figure) {
        return rows(report, key).map(UsageReport.Row::figures).mapToLong(figure).sum();
    }
}
