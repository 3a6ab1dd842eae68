package io.weir.node.admin;

import io.weir.config.model.Consumer;
import io.weir.config.model.GatewayConfig;
import io.weir.config.model.Policy;
import io.weir.config.model.RequestKey;
import io.weir.config.model.Upstream;
import io.weir.config.model.Upstream.Sticky;
import io.weir.node.state.CombinedKey;
import io.weir.protocol.admin.SessionsView;
import io.weir.protocol.hash.Sha256;
import io.weir.protocol.http.value.IpAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/** {@code /v1/limits} and {@code /v1/sessions}: per-key cluster state. */
final class KeyedResource {
    private static final int MAX_SESSIONS = 1000;
    private static final int USUAL_SESSIONS = 100;
    private static final int DIGEST_BYTES = 8;

    /** Nodes store only the digest of a long key. */
    private static final Pattern LONG_KEY = Pattern.compile("sha256:[0-9a-f]{64}");

    private final AdminServices ports;

    KeyedResource(AdminServices ports) {
        this.ports = ports;
    }

    CompletionStage<HttpResponse> limit(AdminRequest call) {
        call.allowQuery("policy", "key");
        String name = call.requiredQuery("policy", "the name of a rate-limit policy");
        String key = call.requiredQuery("key", "a consumer, an address, … depending on the policy's key");
        GatewayConfig document = ports.config().live().document();
        Policy.RateLimit named = document.policies().stream()
                .filter(Policy.RateLimit.class::isInstance)
                .map(Policy.RateLimit.class::cast)
                .flatMap(limit -> Stream.concat(
                        Stream.of(limit), limit.plans().keySet().stream().map(limit::ofPlan)))
                .filter(limit -> limit.name().equals(name))
                .findFirst()
                .orElseThrow(() -> AdminException.notFound(
                        "policy",
                        "There is no rate-limit policy \"" + name + "\".",
                        "the name of a rate-limit policy, or NAME/PLAN"));
        Policy.RateLimit policy = ofPlan(named, key, document.consumers());
        byte[] bytes = limitKey(policy.keys(), key, document.consumers());
        boolean resets = call.request().method().value().equals("DELETE");
        if (resets && policy.keys().stream().allMatch(part -> isPlain(part.kind()))) {
            call.attempt().changed(List.of("limit " + policy.name() + " of " + key + ": reset"));
        }
        CompletionStage<Boolean> done =
                resets ? ports.limits().reset(policy, bytes) : CompletableFuture.completedFuture(true);
        return done.thenCompose(possible -> {
                    if (!possible) {
                        throw AdminException.of(
                                503, "not-replicated", "The limit cannot be reset yet", "Update all nodes first.");
                    }
                    return ports.limits().limit(policy, bytes, key);
                })
                .thenCompose(AdminResponses::ok);
    }

    CompletionStage<HttpResponse> sessions(AdminRequest call) {
        call.allowQuery("upstream", "limit");
        String upstream = call.requiredQuery("upstream", "the name of an upstream");
        int max = call.number("limit", 0, MAX_SESSIONS, USUAL_SESSIONS);
        Upstream known = ports.config().live().document().upstreams().stream()
                .filter(candidate -> candidate.name().equals(upstream))
                .findFirst()
                .orElseThrow(() -> AdminException.notFound(
                        "upstream", "There is no upstream \"" + upstream + "\".", "a name of GET /v1/upstreams"));
        return ports.sessions()
                .sessions(upstream, max)
                .thenApply(view -> AdminResponses.json(200, redacted(known, view)));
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

    /** Converts a key entered by an operator to the bytes that requests are counted under. */
    private static byte[] limitKey(List<RequestKey> keys, String text, List<Consumer> consumers) {

        String[] values = split(text, keys);
        if (values.length < keys.size()) {
            throw AdminException.badRequest(
                    "key",
                    "The policy's key has " + keys.size() + " parts.",
                    "values for " + keys + ", separated by commas");
        }
        return CombinedKey.of(IntStream.range(0, values.length)
                .mapToObj(i -> keyPart(keys.get(i), values[i], consumers))
                .toList());
    }

    /** Further commas belong to the last part that can have any. */
    private static String[] split(String text, List<RequestKey> keys) {
        List<String> values = new ArrayList<>(List.of(text.split(",", -1)));
        int free = keys.size() - 1;
        while (free > 0
                && Set.of(RequestKey.Kind.ROUTE, RequestKey.Kind.ADDRESS)
                        .contains(keys.get(free).kind())) {
            free--;
        }
        while (values.size() > keys.size()) {
            values.set(free, values.get(free) + "," + values.remove(free + 1));
        }
        return values.toArray(String[]::new);
    }

    private static byte[] keyPart(RequestKey key, String text, List<Consumer> consumers) {
        byte[] plain = text.getBytes(StandardCharsets.UTF_8);
        return switch (key.kind()) {
            case HEADER, COOKIE, QUERY, PATH, CLAIM, ROUTE -> plain;
            case ADDRESS ->
                address(text)
                        .orElseThrow(() -> AdminException.badRequest(
                                "key", "\"" + text + "\" is not an address.", "an IPv4 or IPv6 address"));
            // Anonymous clients are counted by address.
            case CONSUMER ->
                consumers.stream().anyMatch(consumer -> consumer.name().equals(text))
                        ? plain
                        : address(text)
                                .orElseThrow(() -> AdminException.notFound(
                                        "key",
                                        "There is no consumer \"" + text + "\".",
                                        "a consumer's name, or the address of an anonymous client"));
        };
    }

    /** Four or sixteen bytes. */
    private static Optional<byte[]> address(String text) {
        return Optional.ofNullable(IpAddress.parse(text));
    }

    /**
     * Redacts learned sessions. A key from a header, cookie or query parameter is often enough to impersonate the client, so
     * only a prefix of its SHA-256 is shown.
     */
    private static SessionsView redacted(Upstream upstream, SessionsView whole) {
        boolean plain = upstream.sticky().orElse(null) instanceof Sticky.Learned learned
                && isPlain(learned.key().kind());
        return plain
                ? whole
                : new SessionsView(
                        whole.upstream(),
                        whole.count(),
                        whole.sessions().stream()
                                .map(session -> new SessionsView.Session(digest(session.key()), session.endpoint()))
                                .toList());
    }

    private static boolean isPlain(RequestKey.Kind kind) {
        return kind != RequestKey.Kind.HEADER && kind != RequestKey.Kind.COOKIE && kind != RequestKey.Kind.QUERY;
    }

    private static String digest(String key) {
        if (LONG_KEY.matcher(key).matches()) {
            return key.substring(0, "sha256:".length() + 2 * DIGEST_BYTES);
        }
        byte[] hash = Sha256.of(key.getBytes(StandardCharsets.ISO_8859_1));
        return "sha256:" + HexFormat.of().formatHex(hash, 0, DIGEST_BYTES);
    }
}
