package io.weir.node.idempotency;

import io.weir.config.model.RequestKey;
import io.weir.node.cluster.decide.RegionLoss;
import io.weir.node.idempotency.FingerprintFilter.Fingerprint;
import io.weir.node.idempotency.KeyState.Kind;
import io.weir.node.state.CoreContext;
import io.weir.node.state.DryRun;
import io.weir.node.state.KeyReader;
import io.weir.policy.api.Blame;
import io.weir.policy.api.ClusterRecords;
import io.weir.policy.api.Filter;
import io.weir.policy.api.FilterContext;
import io.weir.policy.api.Identity;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.ParsedResponse;
import io.weir.protocol.http.Problem;
import io.weir.protocol.http.RequestHead;
import io.weir.protocol.http.value.StructuredField;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Forwards a request only after the cluster has confirmed its claim of the key (draft-ietf-httpapi-idempotency-key-header). A key
 * becomes free only if its request was certainly not sent, or at the end of its lifetime. That a claim is no longer renewed only
 * changes the response to later requests.
 */
final class IdempotencyFilter implements Filter {
    static final String REPLAYED = "Idempotent-Replayed";

    /** Outlasts the election of a leader. */
    private static final Duration ABANDONED_AFTER = FirstRequest.RENEWAL.multipliedBy(3);

    private static final long FIRST_POLL_NANOS = 20_000_000;
    private static final long MAX_POLL_NANOS = 500_000_000;
    private static final int MAX_KEY_LENGTH = 255;

    private static final Problem MISSING =
            Problem.of(400, "idempotency-key-missing", "The request needs an idempotency key");
    private static final Problem INVALID =
            Problem.of(400, "idempotency-key-invalid", "The idempotency key cannot be used");
    private static final Problem IN_USE =
            Problem.of(409, "idempotency-key-in-use", "A request with this idempotency key is in progress");
    private static final Problem NOT_STORED =
            Problem.of(410, "idempotency-response-not-stored", "The response to this idempotency key is not stored");
    private static final Problem REUSED = Problem.of(
                    422, "idempotency-key-reused", "The idempotency key belongs to another request")
            .withDetail("Method, host, path, query and body must be those of the first request");
    private static final Problem TOO_MANY =
            Problem.of(429, "too-many-idempotency-keys", "The client's idempotency keys have used up its share");
    private static final Problem UNKNOWN = Problem.of(
                    502, "idempotency-result-unknown", "The result of the request with this idempotency key is unknown")
            .withDetail("It may have taken effect, and is not sent again. Check its effect before you use a new key");
    private static final Problem FULL = Problem.of(503, "idempotency-store-full", "No room for a new idempotency key");

    private final IdempotencyPolicy policy;
    private final ClusterRecords records;
    private final HeaderName header;
    private final KeyReader scope;

    IdempotencyFilter(IdempotencyPolicy policy, ClusterRecords records) {
        this.policy = policy;
        this.records = records;
        header = HeaderName.of(policy.header());
        scope = KeyReader.of(policy.scope(), new byte[0]);
    }

    @Override
    public Outcome explain(FilterContext exchange, Consumer<String> note) {
        return DryRun.isReplay(exchange) ? Outcome.CONTINUE : onRequest(exchange);
    }

    @Override
    public Outcome onRequest(FilterContext exchange) {
        RequestHead head = exchange.head();
        if (!policy.methods().contains(head.methodText())) {
            return Outcome.CONTINUE;
        }
        int field = head.indexOf(header, 0);
        if (field < 0) {
            return policy.required()
                    ? exchange.deny(MISSING.withDetail("Expected the header " + policy.header()))
                    : Outcome.CONTINUE;
        }
        String key = key(head.text(head.valueStart(field), head.valueEnd(field)));
        if (key == null || head.indexOf(header, field + 1) >= 0) {
            return exchange.deny(INVALID.withDetail(
                    "Expected one header " + policy.header() + " with 1 to 255 printable ASCII characters"));
        }
        Identity identity = exchange.identity();
        String consumer = identity == null ? null : identity.ownerKey();
        String scoped = policy.scope().kind() == RequestKey.Kind.CONSUMER ? consumer : scope(exchange);
        if (scoped == null) {
            return exchange.deny(
                    INVALID.withDetail("Keys belong to a " + policy.scope() + ", and the request has none"));
        }
        CoreContext core = CoreContext.of(exchange);
        // A consumer has one share of the store, however many scopes it has.
        String owner = consumer == null ? "\n" + scoped : consumer;
        return FingerprintFilter.withDigest(
                core, policy.maxRequestBytes(), digest -> new Lookup(core, owner, key + "\n" + scoped, digest).claim());
    }

    /** The draft has a quoted string, and most clients send the bare text. Both name the same key. */
    private static @Nullable String key(String value) {
        String key = value;
        if (value.startsWith("\"")) {
            StructuredField.Item item = StructuredField.item(value, StructuredField.Rules.LAST_KEY_COUNTS);
            key = item == null ? "" : item.bare().string();
        }
        for (int i = 0; i < key.length(); i++) {
            if (key.charAt(i) < ' ' || key.charAt(i) > '~') {
                return null;
            }
        }
        return key.isEmpty() || key.length() > MAX_KEY_LENGTH ? null : key;
    }

    private @Nullable String scope(FilterContext exchange) {
        if (policy.scope().kind() == RequestKey.Kind.ROUTE) {
            return exchange.route().name();
        }
        byte[] array = scope.array(exchange);
        long range = scope.range(exchange, array);
        int length = KeyReader.end(range) - KeyReader.start(range);
        return length == 0 ? null : new String(array, KeyReader.start(range), length, StandardCharsets.ISO_8859_1);
    }

    /** One request, until it has the claim or its response. Confined to its loop. */
    private final class Lookup {
        private final CoreContext exchange;
        private final String owner;
        private final String key;
        private final Fingerprint fingerprint;
        private final @Nullable DryRun dry;
        private final long waitEndNanos = System.nanoTime() + policy.maxWait().toNanos();
        private long pollNanos = FIRST_POLL_NANOS;

        /** A claim that the request has not received yet. */
        private @Nullable CompletionStage<ClusterRecords.Result> pending;

        Lookup(CoreContext exchange, String owner, String key, Fingerprint fingerprint) {
            this.exchange = exchange;
            dry = DryRun.of(exchange);
            this.owner = owner;
            this.key = key;
            this.fingerprint = fingerprint;
            exchange.onEnd(this::releasePending);
        }

        private void releasePending() {
            if (pending != null) {
                pending.thenAccept(result -> {
                    if (result instanceof ClusterRecords.Claim claim) {
                        claim.release();
                    }
                });
            }
        }

        Outcome claim() {
            if (dry != null) {
                dry.note("forwards it only if its key is new, without retries once it is sent");
                return exchange.await(
                        records.get(owner, key),
                        found -> found.map(this::onFound).orElse(Outcome.CONTINUE));
            }
            byte[] running = KeyState.withoutResponse(Kind.RUNNING, fingerprint.digest(), 0)
                    .encode();
            pending = records.claim(owner, key, running);
            return exchange.await(patiently(pending), this::onClaim);
        }

        /** The log ends the wait by its own timeout, which is longer between regions. */
        private <T> CompletionStage<T> patiently(CompletionStage<T> reply) {
            if (!reply.toCompletableFuture().isDone()) {
                exchange.extendWait(RegionLoss.ELECTION_NANOS);
            }
            return reply;
        }

        private Outcome onClaim(ClusterRecords.Result result) {
            pending = null;
            if (result instanceof ClusterRecords.Claim claim) {
                FirstRequest.begin(exchange, claim, fingerprint.digest(), policy.maxResponseBytes());
                return Outcome.CONTINUE;
            }
            return result instanceof ClusterRecords.Found found
                    ? onFound(found)
                    : exchange.deny(result == ClusterRecords.Full.OWNER ? TOO_MANY : FULL);
        }

        private Outcome onFound(ClusterRecords.Found found) {
            KeyState state = KeyState.decode(found.value());
            if (!fingerprint.matches(state.fingerprint())) {
                return exchange.deny(REUSED);
            }
            return switch (state.kind()) {
                case RUNNING -> found.age().compareTo(ABANDONED_AFTER) > 0 ? exchange.deny(UNKNOWN) : waitOrDeny();
                case UNKNOWN -> exchange.deny(UNKNOWN);
                case TOO_LARGE ->
                    exchange.deny(NOT_STORED.withDetail("The first request got the status " + state.status()
                            + ", with a response that was too large to store. It is not sent again"));
                case RESPONSE -> replay(state);
            };
        }

        private Outcome waitOrDeny() {
            long left = waitEndNanos - System.nanoTime();
            if (left <= 0 || dry != null) {
                exchange.response().addHeader("Retry-After", "1");
                return exchange.deny(IN_USE);
            }
            CompletableFuture<Boolean> due = new CompletableFuture<>();
            exchange.background().schedule(Duration.ofNanos(Math.min(left, pollNanos)), () -> due.complete(true));
            pollNanos = Math.min(2 * pollNanos, MAX_POLL_NANOS);
            return exchange.await(
                    due,
                    _ -> exchange.await(
                            patiently(records.get(owner, key)),
                            found -> found.isPresent() ? onFound(found.get()) : claim()));
        }

        private Outcome replay(KeyState state) {
            if (dry != null) {
                dry.note("the stored response of this key is replayed");
                exchange.response().send(state.status(), "", new byte[0]);
                return Outcome.RESPONDED;
            }
            byte[] lines = ("HTTP/1.1 " + state.status() + " \r\n"
                            + new String(state.headers(), StandardCharsets.ISO_8859_1)
                            + (state.trailers().length == 0 ? "Content-Length: " + state.body().length + "\r\n" : "")
                            + "\r\n")
                    .getBytes(StandardCharsets.ISO_8859_1);
            ParsedResponse head = new ParsedResponse();
            if (head.parse(lines, lines.length) != lines.length) {
                throw new IllegalStateException("the stored response head is invalid: " + head.fault());
            }
            // The first response has been judged already, and may have been about the gateway.
            exchange.log().blame(Blame.GATEWAY);
            exchange.response().addHeader(REPLAYED, "true");
            return exchange.replay(head, state.body(), state.trailers());
        }
    }
}
