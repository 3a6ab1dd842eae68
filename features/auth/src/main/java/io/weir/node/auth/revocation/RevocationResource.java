package io.weir.node.auth.revocation;

import static io.weir.node.support.Waits.await;

import io.weir.config.model.Consumer;
import io.weir.config.model.EnumNames;
import io.weir.node.admin.AdminException;
import io.weir.node.admin.AdminExtension;
import io.weir.node.admin.AdminRequest;
import io.weir.node.admin.AdminResponses;
import io.weir.node.admin.AdminRole;
import io.weir.node.admin.AdminRoutes;
import io.weir.node.admin.AdminServices;
import io.weir.node.admin.ConfigService;
import io.weir.node.admin.JsonBody;
import io.weir.node.auth.Revocations.Kind;
import io.weir.node.auth.revocation.RevocationService.Revocation;
import io.weir.node.cluster.NodeScope;
import io.weir.node.consumers.StoredConsumers;
import io.weir.node.consumers.UniqueValue;
import io.weir.node.support.ReplicationResult;
import io.weir.node.usage.ClusterUsage;
import io.weir.node.usage.NameCheck;
import io.weir.protocol.admin.RevocationsReport;
import io.weir.protocol.http.value.Unicode;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** {@code /v1/revocations}: revokes credentials on all nodes before they expire. */
public final class RevocationResource implements AdminExtension {
    private static final Logger LOG = LoggerFactory.getLogger(RevocationResource.class);

    /** No login session outlives this. The end of a token is not known from its id. */
    private static final Duration SESSION_LIFETIME = Duration.ofDays(90);

    private static final int MAX = 100_000;

    /** Beyond that, for keys and consumers, so that revoked tokens never keep a leaked key valid. */
    private static final int RESERVED = 10_000;

    private static final int MAX_LISTED = 1000;
    private static final int USUALLY_LISTED = 100;
    private static final int MAX_VALUE_LENGTH = 256;
    private static final String KINDS =
            Arrays.stream(Kind.values()).map(EnumNames::of).collect(Collectors.joining(", "));

    private final ActorSystem<?> system;
    private final RevocationService revocationService;
    private final ConfigService config;
    private final NameCheck names;
    private final StoredConsumers stored;

    public RevocationResource(
            ActorSystem<?> system,
            ConfigService config,
            RevocationService revocationService,
            NameCheck names,
            StoredConsumers stored) {
        this.stored = stored;
        this.system = system;
        this.revocationService = revocationService;
        this.config = config;
        this.names = names;
    }

    @Override
    public void register(AdminRoutes routes, AdminServices ports, ActorSystem<?> system) {
        routes.add("GET", "/v1/revocations", AdminRole.VIEWER, "lists revocations", this::list)
                .addWithBody(
                        "POST",
                        "/v1/revocations",
                        AdminRole.OPERATOR,
                        "revokes a credential on all nodes",
                        this::revoke)
                .add("DELETE", "/v1/revocations/{id}", AdminRole.OPERATOR, "removes a revocation", this::restore);
    }

    HttpResponse list(AdminRequest call) {
        call.allowQuery("kind", "after", "limit");
        Optional<Kind> kind = call.query("kind").map(word -> kind(word));
        String after = call.query("after").orElse("");
        int max = call.number("limit", 1, MAX_LISTED, USUALLY_LISTED);
        List<Revocation> page = revocationService.list(kind, after, max);
        Map<Target, List<String>> matches =
                matches(page.stream().map(Target::of).collect(Collectors.toSet()));
        List<RevocationsReport.Revocation> listed = page.stream()
                .map(one -> report(one, matches.getOrDefault(Target.of(one), List.of())))
                .toList();
        return AdminResponses.ok(new RevocationsReport(revocationService.count(), listed));
    }

    HttpResponse revoke(AdminRequest call) {
        call.allowQuery();
        JsonBody body = JsonBody.read(call, system, "kind", "value", "expires");
        Instant now = NodeScope.clock(system).instant();
        Kind kind = kind(body.text("kind", MAX_VALUE_LENGTH, KINDS));
        String value = value(kind, body);
        Optional<Instant> expires = body.future("expires", now).or(() -> defaultExpiry(kind, now));
        int max = kind == Kind.TOKEN || kind == Kind.SESSION ? MAX : MAX + RESERVED;
        if (revocationService.count() >= max
                && revocationService.find(revocationService.idOf(kind, value)).isEmpty()) {
            throw AdminException.of(
                    409,
                    "too-many-revocations",
                    "Too many revocations",
                    "There are " + max
                            + ". Remove those that are not needed, or rotate the signing key of the tokens.");
        }
        call.attempt().changed(List.of("revocation of " + EnumNames.of(kind) + " " + value + ": added"));
        ReplicationResult spread = await(
                revocationService.revoke(kind, value, expires, call.caller().name()));
        return revoked(new Target(kind, value), spread);
    }

    private record Target(Kind kind, String value) {
        static Target of(Revocation revocation) {
            return new Target(revocation.kind(), revocation.value());
        }
    }

    /** A revocation that matches nothing is kept, because the credential may be configured later, or return with a rollback. */
    private HttpResponse revoked(Target target, ReplicationResult spread) {
        String id = revocationService.idOf(target.kind, target.value);
        int status = status(id, "added", spread);
        List<String> configured = matches(Set.of(target)).getOrDefault(target, List.of());
        Optional<String> unknown = await(unknown(target, configured));
        boolean undeclared = target.kind == Kind.CONSUMER && unknown.isEmpty();
        List<String> matches = undeclared ? List.of("consumer " + target.value) : configured;
        return AdminResponses.json(
                status,
                new RevocationsReport.Revoked(
                        id,
                        spread.applied(),
                        spread.missing(),
                        NodeScope.clock(system).instant().toString(),
                        target.kind == Kind.TOKEN || target.kind == Kind.SESSION ? null : matches,
                        unknown.stream().toList()));
    }

    private CompletionStage<Optional<String>> unknown(Target target, List<String> matches) {
        Optional<String> sentence = switch (target.kind) {
            case API_KEY -> Optional.of("No consumer has an API key with this SHA-256");
            case SIGNATURE_KEY -> Optional.of("No consumer has a signature key with the id \"" + target.value + "\"");
            case CONSUMER, TOKEN, SESSION -> Optional.empty();
        };
        return target.kind == Kind.CONSUMER
                // The revocation is in force, so a failure to read usage must not fail the request.
                ? names.of(
                                ClusterUsage.Dimension.CONSUMER,
                                target.value,
                                NodeScope.clock(system).instant())
                        .exceptionally(_ -> Optional.of("The consumer is not configured"))
                : CompletableFuture.completedFuture(sentence.filter(_ -> matches.isEmpty()));
    }

    /** The configured credentials that each target applies to. */
    private Map<Target, List<String>> matches(Set<Target> targets) {
        Map<Target, List<String>> found = new HashMap<>();
        BiConsumer<Target, Supplier<String>> check = (target, text) -> {
            if (targets.contains(target)) {
                found.computeIfAbsent(target, _ -> new ArrayList<>()).add(text.get());
            }
        };
        Set<Consumer> owners =
                targets.stream().flatMap(target -> storedOwner(target).stream()).collect(Collectors.toSet());
        for (Consumer consumer : Stream.concat(config.live().document().consumers().stream(), owners.stream())
                .toList()) {
            String name = consumer.name();
            check.accept(new Target(Kind.CONSUMER, name), () -> "consumer " + name);
            consumer.apiKeys()
                    .forEach(key -> check.accept(
                            new Target(Kind.API_KEY, key.sha256()), () -> "API key " + key.label() + " of " + name));
            consumer.signatureKeys()
                    .forEach(key -> check.accept(
                            new Target(Kind.SIGNATURE_KEY, key.id()),
                            () -> "signature key " + key.id() + " of " + name));
        }
        return found;
    }

    private Optional<Consumer> storedOwner(Target target) {
        return switch (target.kind) {
            case CONSUMER -> stored.find(target.value);
            case API_KEY -> stored.find(new UniqueValue(UniqueValue.Kind.API_KEY, target.value));
            case SIGNATURE_KEY -> stored.find(new UniqueValue(UniqueValue.Kind.SIGNATURE_KEY, target.value));
            case TOKEN, SESSION -> Optional.empty();
        };
    }

    HttpResponse restore(AdminRequest call) {
        call.allowQuery();
        String id = call.segment("id");
        if (revocationService.find(id).isEmpty()) {
            throw AdminException.notFound("id", "There is no such revocation.", "an id of GET /v1/revocations");
        }
        call.attempt().changed(List.of("revocation " + id + ": removed"));
        ReplicationResult spread = await(revocationService.restore(id));
        return AdminResponses.json(
                status(id, "removed", spread),
                new RevocationsReport.Applied(
                        id,
                        spread.applied(),
                        spread.missing(),
                        NodeScope.clock(system).instant().toString()));
    }

    private static int status(String id, String what, ReplicationResult spread) {
        if (!spread.stored()) {
            throw AdminException.notStored();
        }
        LOG.info(
                "revocation {} {}{}",
                id,
                what,
                spread.everywhere()
                        ? " on all nodes"
                        : "; not yet confirmed by " + String.join(", ", spread.missing()));
        return spread.everywhere() ? 200 : 202;
    }

    private static Kind kind(String word) {
        for (Kind kind : Kind.values()) {
            if (EnumNames.of(kind).equals(word)) {
                return kind;
            }
        }
        throw AdminException.badRequest("kind", "There is no such kind.", KINDS);
    }

    private static String value(Kind kind, JsonBody body) {
        String expected =
                kind == Kind.API_KEY ? "the SHA-256 of the key in hex" : "the identifier of the " + EnumNames.of(kind);
        String value = body.text("value", MAX_VALUE_LENGTH, expected);
        if (kind != Kind.API_KEY) {
            return kind == Kind.CONSUMER ? Unicode.normalize(value) : value;
        }
        String hash = value.toLowerCase(Locale.ROOT);
        if (hash.length() != 64 || !hash.chars().allMatch(c -> Character.digit(c, 16) >= 0 && c < 128)) {
            throw AdminException.badRequest(
                    "value", "The value is not 64 hex digits. Never send the key itself.", expected);
        }
        return hash;
    }

    private static Optional<Instant> defaultExpiry(Kind kind, Instant now) {
        return kind == Kind.SESSION ? Optional.of(now.plus(SESSION_LIFETIME)) : Optional.empty();
    }

    private static RevocationsReport.Revocation report(Revocation revocation, List<String> matches) {
        return new RevocationsReport.Revocation(
                revocation.id(),
                EnumNames.of(revocation.kind()),
                revocation.value(),
                revocation.at().toString(),
                revocation.expires().map(Instant::toString).orElse(""),
                revocation.by(),
                matches);
    }
}
