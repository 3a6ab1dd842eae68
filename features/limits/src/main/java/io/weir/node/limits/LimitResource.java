package io.weir.node.limits;

import static io.weir.node.support.Waits.await;

import io.weir.config.model.Consumer;
import io.weir.config.model.GatewayConfig;
import io.weir.config.model.Policy;
import io.weir.config.model.RequestKey;
import io.weir.node.admin.AdminException;
import io.weir.node.admin.AdminExtension;
import io.weir.node.admin.AdminRequest;
import io.weir.node.admin.AdminResponses;
import io.weir.node.admin.AdminRole;
import io.weir.node.admin.AdminRoutes;
import io.weir.node.admin.AdminServices;
import io.weir.node.admin.ConfigService;
import io.weir.node.consumers.StoredConsumers;
import io.weir.node.state.LimitQuery;
import io.weir.node.state.NetworkCounts;
import io.weir.protocol.http.value.ClientAddress;
import io.weir.protocol.http.value.IpAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/** {@code /v1/limits}: the bucket and quota of one key. */
public final class LimitResource implements AdminExtension {
    private final ConfigService config;
    private final LimitQuery limits;
    private final StoredConsumers stored;
    private final NetworkCounts networks;

    public LimitResource(ConfigService config, LimitQuery limits, StoredConsumers stored, NetworkCounts networks) {
        this.networks = networks;
        this.stored = stored;
        this.config = config;
        this.limits = limits;
    }

    @Override
    public void register(AdminRoutes routes, AdminServices ports, ActorSystem<?> system) {
        routes.add("GET", "/v1/limits", AdminRole.VIEWER, "one bucket of a limit", this::limit)
                .add("DELETE", "/v1/limits", AdminRole.OPERATOR, "fills the bucket and quota of one key", this::limit);
    }

    HttpResponse limit(AdminRequest call) {
        boolean resets = call.request().method().value().equals("DELETE");
        if (resets) {
            call.allowQuery("policy", "key");
        } else {
            call.allowQuery("policy", "key", "region");
        }
        String name = call.requiredQuery("policy", "the name of a rate-limit policy");
        String key = call.requiredQuery("key", "a consumer, an address, … depending on the policy's key");
        GatewayConfig document = config.live().document();
        List<Policy.RateLimit> known = document.policies().stream()
                .filter(Policy.RateLimit.class::isInstance)
                .map(Policy.RateLimit.class::cast)
                .flatMap(Policy.RateLimit::withPlanLimits)
                .toList();
        Policy.RateLimit named = known.stream()
                .filter(limit -> limit.name().equals(name))
                .findFirst()
                .orElseThrow(() -> AdminException.unknown(
                        "policy",
                        "rate-limit policy",
                        name,
                        known.stream().map(Policy::name),
                        "the name of a rate-limit policy, or NAME/PLAN"));
        List<Consumer> consumers = Stream.concat(
                        Stream.of(split(key, named.keys())).flatMap(part -> stored.find(part).stream()),
                        document.consumers().stream())
                .toList();
        Policy.RateLimit policy = ofPlan(named, key, consumers);
        boolean byNetwork = document.policies().stream()
                .anyMatch(any -> any instanceof Policy.RateLimit whole
                        && whole.withPlanLimits().anyMatch(named::equals)
                        && networks.of(whole).getAsBoolean());
        byte[] bytes = limitKey(policy.keys(), key, consumers, byNetwork);
        Optional<String> region = call.query("region");
        if (region.isPresent()) {
            List<String> regions = limits.regions(policy);
            if (!regions.contains(region.get())) {
                throw AdminException.invalidValue(
                        "region",
                        region.get(),
                        regions.isEmpty()
                                ? "no region, because the whole gateway shares this limit"
                                : "one of " + String.join(", ", regions));
            }
            return AdminResponses.ok(await(limits.limit(policy, bytes, key, region.get())));
        }
        if (resets && policy.keys().stream().noneMatch(RequestKey::mayBeSecret)) {
            call.attempt().changed(List.of("limit " + policy.name() + " of " + key + ": reset"));
        }
        if (resets) {
            Optional.ofNullable(await(limits.limit(policy, bytes, key)).quota())
                    .ifPresent(quota -> call.attempt().changed(List.of("the quota's count was " + quota.used())));
            await(limits.reset(policy, bytes));
        }
        return AdminResponses.ok(await(limits.limit(policy, bytes, key)));
    }

    /** A consumer with a plan is counted under the plan's terms. */
    private static Policy.RateLimit ofPlan(Policy.RateLimit policy, String key, List<Consumer> consumers) {
        int at = policy.keys().stream().map(RequestKey::kind).toList().indexOf(RequestKey.Kind.CONSUMER);
        String[] values = split(key, policy.keys());
        return consumers.stream()
                .filter(consumer ->
                        at >= 0 && at < values.length && consumer.name().equals(values[at]))
                .findFirst()
                .flatMap(Consumer::plan)
                .map(policy::forPlan)
                .orElse(policy);
    }

    /**
     * Converts a key entered by an operator to the bytes that requests are counted under.
     *
     * @param consumers the stored ones first, because they replace configured ones of their names
     */
    public static byte[] limitKey(List<RequestKey> keys, String text, List<Consumer> consumers, boolean byNetwork) {
        String[] values = split(text, keys);
        if (values.length < keys.size()) {
            throw AdminException.badRequest(
                    "key",
                    "The policy's key has " + keys.size() + " parts.",
                    "values for " + keys + ", separated by commas");
        }
        return CombinedKey.of(IntStream.range(0, values.length)
                .mapToObj(i -> keyPart(keys.get(i), values[i], consumers, byNetwork))
                .toList());
    }

    /** Further commas belong to the last part that can have any. */
    private static String[] split(String text, List<RequestKey> keys) {
        List<String> values = new ArrayList<>(List.of(text.split(",", -1)));
        int free = keys.size() - 1;
        while (free > 0
                && Set.of(RequestKey.Kind.ROUTE, RequestKey.Kind.ADDRESS, RequestKey.Kind.COUNTRY, RequestKey.Kind.ASN)
                        .contains(keys.get(free).kind())) {
            free--;
        }
        while (values.size() > keys.size()) {
            values.set(free, values.get(free) + "," + values.remove(free + 1));
        }
        return values.toArray(String[]::new);
    }

    private static byte[] keyPart(RequestKey key, String text, List<Consumer> consumers, boolean byNetwork) {
        byte[] plain = text.getBytes(StandardCharsets.UTF_8);
        return switch (key.kind()) {
            case COUNTRY, ASN, HEADER, COOKIE, QUERY, PATH, CLAIM, GROUP, METADATA, ROUTE, MCP_METHOD, MCP_TOOL ->
                plain;
            case ALL -> RequestKey.EVERYTHING.getBytes(StandardCharsets.UTF_8);
            case ADDRESS ->
                address(text, byNetwork)
                        .orElseThrow(() -> AdminException.badRequest(
                                "key", "\"" + text + "\" is not an address.", "an IPv4 or IPv6 address"));
            // Anonymous clients are counted by address.
            case CONSUMER ->
                consumers.stream()
                        .filter(consumer -> consumer.name().equals(text))
                        .findFirst()
                        .map(consumer -> consumer.key().getBytes(StandardCharsets.UTF_8))
                        .or(() -> address(text, byNetwork))
                        .orElseThrow(() -> AdminException.unknown(
                                "key",
                                "consumer",
                                text,
                                consumers.stream().map(Consumer::name),
                                "a consumer's name, or the address of an anonymous client"));
        };
    }

    private static Optional<byte[]> address(String text, boolean byNetwork) {
        return Optional.ofNullable(IpAddress.parse(text)).map(whole -> byNetwork ? ClientAddress.bytes(whole) : whole);
    }
}
