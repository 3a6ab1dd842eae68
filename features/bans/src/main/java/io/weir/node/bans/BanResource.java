package io.weir.node.bans;

import static io.weir.node.support.Waits.await;

import io.weir.config.model.CallerNames;
import io.weir.config.model.Credential;
import io.weir.config.model.GatewayConfig;
import io.weir.config.model.Listener;
import io.weir.config.model.Policy;
import io.weir.config.model.RouteDescription;
import io.weir.config.parse.Units;
import io.weir.node.admin.AdminException;
import io.weir.node.admin.AdminExtension;
import io.weir.node.admin.AdminRequest;
import io.weir.node.admin.AdminResponses;
import io.weir.node.admin.AdminRole;
import io.weir.node.admin.AdminRoutes;
import io.weir.node.admin.AdminServices;
import io.weir.node.admin.ConfigProblems;
import io.weir.node.admin.ConfigService;
import io.weir.node.admin.JsonBody;
import io.weir.node.bans.decide.Ban;
import io.weir.node.bans.decide.BanKey;
import io.weir.node.bans.decide.Prefix;
import io.weir.node.consumers.ConsumerKeys;
import io.weir.node.consumers.StoredConsumers;
import io.weir.node.state.Snapshot;
import io.weir.node.support.RecordTexts;
import io.weir.node.support.ReplicationResult;
import io.weir.protocol.admin.BansReport;
import io.weir.protocol.http.value.IpAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/** {@code /v1/bans}: lists, adds and lifts bans. */
final class BanResource implements AdminExtension {
    static final String PATH = "/v1/bans";

    /** They are never evicted, so they must leave room for the others. */
    private static final int MAX_MANUAL = BanWriter.MAX_BANS / 4;

    private static final int SHOWN = 100;
    private static final int MAX_NAME = 1_000;
    private static final int MAX_REASON = 120;
    private static final int MIN_V4_BITS = 8;
    private static final int MIN_V6_BITS = 16;
    private static final String NETWORK = "an address or a network, such as 203.0.113.7 or 2001:db8::/48";

    private final ConfigService config;
    private final Bans bans;
    private final ConsumerKeys keys;
    private final StoredConsumers stored;
    private final Supplier<Snapshot> snapshot;

    BanResource(
            ConfigService config, Bans bans, ConsumerKeys keys, StoredConsumers stored, Supplier<Snapshot> snapshot) {
        this.snapshot = snapshot;
        this.config = config;
        this.bans = bans;
        this.keys = keys;
        this.stored = stored;
    }

    @Override
    public void register(AdminRoutes routes, AdminServices ports, ActorSystem<?> system) {
        routes.add("GET", PATH, AdminRole.VIEWER, "the bans that hold now", this::list)
                .addWithBody(
                        "POST",
                        PATH,
                        AdminRole.OPERATOR,
                        "bans an address, a network or a consumer on all nodes",
                        call -> {
                            call.allowQuery();
                            JsonBody body =
                                    JsonBody.read(call, system, "address", "consumer", "policy", "for", "reason");
                            return add(call, body);
                        })
                .add("DELETE", PATH, AdminRole.OPERATOR, "lifts bans on all nodes", this::lift);
    }

    private HttpResponse list(AdminRequest call) {
        call.allowQuery("policy", "address", "consumer", "limit");
        int limit = call.number("limit", 1, 2 * BanWriter.MAX_BANS, SHOWN);
        List<Ban> found = select(call, ofPolicies(call));
        return AdminResponses.ok(new BansReport(
                views(found, limit),
                found.size(),
                BanPolicy.in(document()).map(BanPolicy::name).toList()));
    }

    private Stream<Ban> ofPolicies(AdminRequest call) {
        return policies(call.query("policy")).stream().flatMap(bans::of);
    }

    /** An address selects the bans that cover it, and those within it. */
    private List<Ban> select(AdminRequest call, Stream<Ban> all) {
        Optional<Prefix> address = call.query("address").map(BanResource::network);
        Optional<String> consumer = call.query("consumer").map(keys::of);
        return all.filter(ban -> address.isEmpty()
                        || ban.key()
                                .network()
                                .filter(one -> one.covers(address.get())
                                        || address.get().covers(one))
                                .isPresent())
                .filter(ban -> consumer.isEmpty()
                        || ban.key().consumer() && isOf(ban.key().value(), consumer.get()))
                .sorted(Comparator.comparingLong(Ban::since)
                        .reversed()
                        .thenComparing(ban -> ban.key().id()))
                .toList();
    }

    /** The name of a subject stands for it in all places. */
    private static boolean isOf(String banned, String key) {
        return banned.equals(key)
                || CallerNames.hasPlace(banned) && CallerNames.bareName(banned).equals(key);
    }

    private HttpResponse add(AdminRequest call, JsonBody body) {
        Optional<String> address = body.optional("address", MAX_NAME, NETWORK);
        Optional<String> consumer =
                body.optional("consumer", MAX_NAME, "the name of a consumer, or the subject of a token");
        if (address.isPresent() == consumer.isPresent()) {
            throw AdminException.badRequest("address", "A ban is for one client.", "either address or consumer");
        }
        String value = address.isPresent() ? bannable(address.get()).toString() : keys.of(consumer.orElseThrow());
        String expected = BanReader.DURATION.expected();
        Optional<Duration> duration = body.optional("for", MAX_NAME, expected)
                .map(text -> BanReader.DURATION
                        .apply(text)
                        .orElseThrow(() -> AdminException.invalidValue("for", text, expected)));
        String reason = body.optional("reason", MAX_REASON, "a text of up to " + MAX_REASON + " characters")
                .orElse("no reason was given");
        List<String> warnings = new ArrayList<>();
        List<Ban> added = new ArrayList<>();
        long now = bans.now();
        for (BanPolicy policy : enforcing(body.optional("policy", MAX_NAME, "a ban policy"), consumer.isPresent())) {
            Optional<String> exemption =
                    exemption(policy, address.or(() -> consumer).orElseThrow());
            exemption.ifPresent(warnings::add);
            if (exemption.isEmpty()) {
                BanKey key = new BanKey(policy.name(), consumer.isPresent(), value, "");
                Ban last = bans.table().get(key.id());
                long until = now
                        + duration.map(Duration::toMillis).orElse(policy.terms().forMillis());
                added.add(new Ban(
                        key,
                        now,
                        until,
                        until + policy.terms().forgetMillis(),
                        last == null || last.shadow() ? 1 : last.times(),
                        reason,
                        call.caller().name(),
                        false,
                        List.of()));
            }
        }
        if (added.isEmpty()) {
            throw conflict(String.join(" ", warnings));
        }
        if (bans.table().all().filter(ban -> ban.manual() && ban.holdsAt(now)).count() + added.size() > MAX_MANUAL) {
            throw conflict("Admins can add up to " + MAX_MANUAL + " bans. An address policy takes longer lists.");
        }
        address.map(IpAddress::parse)
                .ifPresent(one -> document().listeners().stream()
                        .filter(listener ->
                                snapshot.get().lists().of(listener.trusted()).contains(one))
                        .forEach(listener -> warnings.add("The ban does not hold on the listener " + listener.name()
                                + ", which trusts this address as a proxy.")));
        consumer.filter(name -> !CallerNames.hasPlace(value)
                        && !stored.has(name)
                        && document().consumers().stream()
                                .noneMatch(one -> one.name().equals(name)))
                .ifPresent(name ->
                        warnings.add("No consumer is named " + name + ". The ban holds for tokens with this subject."));
        consumer.filter(this::standsForAnonymous)
                .ifPresent(name -> warnings.add(
                        "The ban does not hold for requests without a credential, which count as " + name + "."));
        call.attempt()
                .changed(Stream.concat(added.stream().map(ban -> describe(ban, keys)), Stream.of(reason))
                        .toList());
        return write(
                added.stream().collect(Collectors.toMap(ban -> ban.key().id(), RecordTexts::encode)), added, warnings);
    }

    private boolean standsForAnonymous(String consumer) {
        return document().policies().stream()
                .flatMap(policy -> policy instanceof Policy.Authenticate authenticate
                        ? authenticate.requirement().credentials().stream()
                        : Stream.empty())
                .anyMatch(credential -> credential instanceof Credential.Anonymous anonymous
                        && anonymous.consumer().equals(Optional.of(consumer)));
    }

    /** The policies in which a new ban would have an effect. */
    private List<BanPolicy> enforcing(Optional<String> name, boolean byConsumer) {
        Set<String> used = new HashSet<>();
        document().listeners().forEach(listener -> used.addAll(listener.policies()));
        RouteDescription.of(document()).forEach(route -> used.addAll(route.policyNames()));
        List<BanPolicy> policies = policies(name).stream()
                .filter(policy ->
                        policy.byConsumer() == byConsumer && !policy.terms().shadow() && used.contains(policy.name()))
                .toList();
        if (policies.isEmpty()) {
            throw conflict(name.map(one -> "The policy " + one + " would not").orElse("No policy would")
                    + " enforce this ban. It needs a ban policy with key: "
                    + (byConsumer ? "consumer on a route" : "address on a listener or route") + ", without shadow.");
        }
        return policies;
    }

    /** Why the policy would never reject this client. Of a network, it only leaves out the exempt addresses. */
    private Optional<String> exemption(BanPolicy policy, String client) {
        byte[] address = policy.byConsumer() ? null : IpAddress.parse(client);
        if (policy.byConsumer() && policy.allows(keys.of(client))
                || address != null && snapshot.get().lists().of(policy.allow()).contains(address)) {
            return Optional.of("The policy " + policy.name() + " allows " + client + ".");
        }
        List<Listener> all = document().listeners();
        List<Listener> own = all.stream()
                .filter(listener -> listener.policies().contains(policy.name()))
                .toList();
        boolean trusted = address != null
                && (own.isEmpty() ? all : own)
                        .stream()
                                .allMatch(listener -> snapshot.get()
                                        .lists()
                                        .of(listener.trusted())
                                        .contains(address));
        return trusted
                ? Optional.of("The policy " + policy.name() + " does not ban the trusted proxy " + client + ".")
                : Optional.empty();
    }

    private HttpResponse lift(AdminRequest call) {
        call.allowQuery("policy", "address", "consumer", "all");
        Optional<Prefix> address = call.query("address").map(BanResource::network);
        if (Stream.of(address.isPresent(), call.query("consumer").isPresent(), call.flag("all"))
                        .filter(given -> given)
                        .count()
                != 1) {
            throw AdminException.badRequest(
                    "address", "It is not clear which bans to lift.", "one of address, consumer and all=true");
        }
        await(bans.store().catchUp().exceptionally(_ -> {
            throw AdminException.notStored();
        }));

        // A rollback would bring back the bans of a deleted policy.
        Stream<Ban> all = call.query("policy").isPresent() ? ofPolicies(call) : bans.unexpired();
        Map<Boolean, List<Ban>> within = select(call, all).stream()
                .collect(Collectors.partitioningBy(ban -> address.isEmpty()
                        || address.get().covers(ban.key().network().orElseThrow())));
        List<Ban> lifted = within.getOrDefault(true, List.of());
        List<String> wider = within.getOrDefault(false, List.of()).stream()
                .map(ban -> "The policy " + ban.key().policy() + " still bans the whole network "
                        + ban.key().value() + ".")
                .toList();
        if (lifted.isEmpty()) {
            throw AdminException.notFound(
                    address.isPresent() ? "address" : call.flag("all") ? "all" : "consumer",
                    ("There is no such ban. " + String.join(" ", wider)).strip(),
                    "a ban of GET " + PATH);
        }
        call.attempt()
                .changed(lifted.stream()
                        .map(ban -> "lifted the ban of " + client(ban, keys) + " in "
                                + ban.key().policy())
                        .toList());
        return write(BanWriter.removalsOf(lifted), lifted, wider);
    }

    private HttpResponse write(Map<String, String> changes, List<Ban> changed, List<String> warnings) {
        ReplicationResult result = await(bans.store().put(changes));
        if (!result.stored()) {
            throw AdminException.notStored();
        }
        return AdminResponses.json(
                result.everywhere() ? 200 : 202,
                new BansReport.BansChanged(
                        views(changed, SHOWN), changed.size(), warnings, result.applied(), result.missing()));
    }

    private GatewayConfig document() {
        return ConfigProblems.requireLive(config).document();
    }

    private List<BanPolicy> policies(Optional<String> name) {
        List<BanPolicy> policies = BanPolicy.in(document())
                .filter(policy -> name.map(policy.name()::equals).orElse(true))
                .toList();
        if (name.isPresent() && policies.isEmpty()) {
            throw AdminException.unknown(
                    "policy",
                    "ban policy",
                    name.get(),
                    BanPolicy.in(document()).map(BanPolicy::name),
                    "a policy of GET " + PATH);
        }
        return policies;
    }

    private static Prefix network(String text) {
        return Prefix.parse(text).orElseThrow(() -> AdminException.invalidValue("address", text, NETWORK));
    }

    /** A missing digit must not ban a large part of the internet. */
    private static Prefix bannable(String text) {
        Prefix network = network(text);
        int min = network.v4() ? MIN_V4_BITS : MIN_V6_BITS;
        if (network.bits() < min) {
            throw AdminException.invalidValue("address", text, "a prefix of at least " + min + " bits");
        }
        return network;
    }

    private static AdminException conflict(String detail) {
        return AdminException.of(409, "cannot-ban", "The client cannot be banned", detail);
    }

    private List<BansReport.Ban> views(List<Ban> all, int limit) {
        Set<String> shadows = BanPolicy.in(document())
                .filter(policy -> policy.terms().shadow())
                .map(BanPolicy::name)
                .collect(Collectors.toSet());
        return all.stream()
                .limit(limit)
                .map(ban -> new BansReport.Ban(
                        ban.key().policy(),
                        ban.key().consumer() ? "consumer" : "address",
                        client(ban, keys),
                        ban.key().issuer(),
                        Bans.time(ban.since()),
                        Bans.time(ban.until()),
                        ban.times(),
                        ban.reason(),
                        ban.by(),
                        shadows.contains(ban.key().policy())))
                .toList();
    }

    static String client(Ban ban, ConsumerKeys keys) {
        return ban.key().consumer() ? keys.label(ban.key().value()) : ban.key().value();
    }

    /** A line for the audit log. */
    static String describe(Ban ban, ConsumerKeys keys) {
        return (ban.shadow() ? "would ban " : "banned ") + client(ban, keys) + " for "
                + Units.duration(Duration.ofMillis(ban.until() - ban.since())) + " in "
                + ban.key().policy();
    }
}
