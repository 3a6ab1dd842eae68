package io.weir.node.auth;

import io.weir.config.model.Consumer;
import io.weir.node.auth.Authenticator.Result;
import io.weir.node.auth.decide.ApiKeyIndex;
import io.weir.policy.api.ConsumerPlan;
import io.weir.policy.api.DenialReason;
import io.weir.policy.api.FilterContext;
import io.weir.policy.api.Identity;
import io.weir.policy.api.Identity.CredentialLifetime;
import io.weir.protocol.hash.Sha256;
import io.weir.protocol.http.value.QueryBytes;
import java.nio.charset.StandardCharsets;
import java.security.DigestException;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** All consumers of a revision, found by their names and API keys. Thread-safe. */
public final class ConsumerIndex {
    /** Bounds the hashing work per request; longer keys never match. */
    static final int MAX_KEY_LENGTH = 1024;

    private static final String API_KEY = "api-key";

    /** The key is not in the configuration. Only such keys count as failed logins. */
    static final Result UNKNOWN = new Result.InvalidCredential(null);

    private static final ThreadLocal<Scratch> SCRATCH = ThreadLocal.withInitial(Scratch::new);

    private final Revocations revocations;
    private final List<Consumer> all;
    private final Map<String, Compiled> byName;
    private final Map<Consumer.TokenSubject, ConsumerPlan> bySubject = new HashMap<>();
    private final ApiKeyIndex index;
    private final Key[] keys;

    /** @param result returned when the key matches */
    private record Key(
            ConsumerPlan owner,
            String id,
            String sha256,
            byte[] hash,
            long notBeforeMillis,
            long expiresMillis,
            Result result) {
        boolean isTimely() {
            if (notBeforeMillis == Long.MIN_VALUE && expiresMillis == Long.MAX_VALUE) {
                return true;
            }
            long now = System.currentTimeMillis();
            return now >= notBeforeMillis && now < expiresMillis;
        }
    }

    private static final class Scratch {
        final MessageDigest sha256 = Sha256.digest();
        final byte[] hash = new byte[32];
        final byte[] key = new byte[MAX_KEY_LENGTH];
    }

    private record Compiled(Consumer consumer, ConsumerPlan plan, List<Key> keys) {}

    public ConsumerIndex(List<Consumer> consumers, Revocations revocations) {
        this(consumers, revocations, Map.of());
    }

    private ConsumerIndex(List<Consumer> consumers, Revocations revocations, Map<String, Compiled> previous) {
        this.revocations = revocations;
        all = List.copyOf(consumers);
        byName = new HashMap<>(all.size() * 4 / 3 + 1);
        List<Key> found = new ArrayList<>(all.size());
        List<ApiKeyIndex.Entry> entries = new ArrayList<>(all.size());
        for (Consumer consumer : all) {
            Compiled known = previous.get(consumer.name());
            Compiled compiled = known != null && known.consumer.equals(consumer) ? known : compile(consumer);
            byName.put(consumer.name(), compiled);
            consumer.tokens().forEach(subject -> bySubject.put(subject, compiled.plan));
            for (Key key : compiled.keys) {
                entries.add(new ApiKeyIndex.Entry(key.hash, found.size()));
                found.add(key);
            }
        }
        index = new ApiKeyIndex(entries);
        keys = found.toArray(Key[]::new);
    }

    /** The index of another revision, which shares the unchanged consumers with this one. */
    ConsumerIndex with(List<Consumer> consumers) {
        return consumers.equals(all) ? this : new ConsumerIndex(consumers, revocations, byName);
    }

    private Compiled compile(Consumer consumer) {
        ConsumerPlan plan = ConsumerPlan.declared(
                consumer.name(),
                new LinkedHashSet<>(consumer.groups()),
                consumer.plan().orElse(""));
        Identity identity = identity(plan, API_KEY);
        return new Compiled(
                consumer,
                plan,
                consumer.apiKeys().stream()
                        .map(key -> key(key, identity, revocations))
                        .toList());
    }

    private static Key key(Consumer.ApiKey key, Identity owner, Revocations revocations) {
        CredentialLifetime credentialLifetime = revocations
                .lifetime(Revocations.Kind.API_KEY, key.sha256())
                .until(key.expires().map(Instant::toEpochMilli).orElse(Long.MAX_VALUE));
        return new Key(
                owner.consumer(),
                key.id(),
                key.sha256(),
                HexFormat.of().parseHex(key.sha256()),
                key.notBefore().map(Instant::toEpochMilli).orElse(Long.MIN_VALUE),
                key.expires().map(Instant::toEpochMilli).orElse(Long.MAX_VALUE),
                new Result.ValidCredential(owner.withScopes(key.scopes()).limitedTo(credentialLifetime)));
    }

    private Identity identity(ConsumerPlan plan, String method) {
        CredentialLifetime credentialLifetime = revocations.lifetime(Revocations.Kind.CONSUMER, plan.name());
        return new Identity(plan, method, Set.of(), Map.of(), IdentityHeaders.lines(plan), credentialLifetime);
    }

    /** An identity for a caller that the configuration does not declare. */
    Identity undeclared(String name, String method) {
        return identity(new ConsumerPlan(name, Set.of(), name.getBytes(StandardCharsets.UTF_8)), method);
    }

    List<Consumer> all() {
        return all;
    }

    /** The configured consumer with this name, or null. */
    @Nullable
    ConsumerPlan find(String name) {
        Compiled compiled = byName.get(name);
        return compiled == null ? null : compiled.plan;
    }

    /** The consumer declared with this issuer and subject, else the one named like the subject, or null. */
    @Nullable
    ConsumerPlan bySubject(String issuer, String subject) {
        ConsumerPlan declared = bySubject.get(new Consumer.TokenSubject(issuer, subject));
        return declared == null ? find(subject) : declared;
    }

    /** Whether a consumer declares this issuer and subject. */
    boolean isDeclared(String issuer, String subject) {
        return bySubject.containsKey(new Consumer.TokenSubject(issuer, subject));
    }

    /** The identity of a declared consumer authenticated by {@code method}. */
    Identity named(String name, String method) {
        ConsumerPlan plan = find(name);
        if (plan == null) {
            throw new IllegalArgumentException("there is no consumer \"" + name + "\"");
        }
        return identity(plan, method);
    }

    /** Looks up the key in {@code buffer[start, end)}: valid, invalid or {@link #UNKNOWN}. */
    Result byKey(byte[] buffer, int start, int end, FilterContext.Log log) {
        if (end - start > MAX_KEY_LENGTH) {
            return Result.WRONG;
        }
        int found = find(buffer, start, end);
        if (found == ApiKeyIndex.NOT_FOUND) {
            return UNKNOWN;
        }
        Key key = keys[found];
        log.apiKey(key.owner, key.id);
        if (isValid(key)) {
            return key.result;
        }
        return key.isTimely() ? Result.InvalidCredential.because(DenialReason.REVOKED) : Result.WRONG;
    }

    private int find(byte[] buffer, int start, int end) {
        Scratch scratch = SCRATCH.get();
        scratch.sha256.update(buffer, start, end - start);
        try {
            scratch.sha256.digest(scratch.hash, 0, scratch.hash.length);
        } catch (DigestException impossible) {
            throw new IllegalStateException(impossible);
        }
        return index.find(scratch.hash);
    }

    /** Whether the key is configured, valid or not. */
    boolean containsKey(byte[] buffer, int start, int end, boolean encoded) {
        byte[] key = encoded ? SCRATCH.get().key : buffer;
        int from = encoded ? 0 : start;
        int to = encoded ? QueryBytes.decode(buffer, start, end, key) : end;
        return to >= from && to - from <= MAX_KEY_LENGTH && find(key, from, to) != ApiKeyIndex.NOT_FOUND;
    }

    /** Like {@link #byKey} for a percent-encoded key from a query. */
    Result byEncodedKey(byte[] buffer, int start, int end, FilterContext.Log log) {
        byte[] key = SCRATCH.get().key;
        int length = QueryBytes.decode(buffer, start, end, key);
        return length < 0 ? Result.WRONG : byKey(key, 0, length, log);
    }

    /** For a request that is only explained. A declared consumer has the scopes of all its keys. */
    public Identity assumed(String name) {
        Compiled known = byName.get(name);
        return known == null
                ? undeclared(name, "jwt")
                : identity(known.plan, known.keys.isEmpty() ? "jwt" : API_KEY)
                        .withScopes(known.consumer.apiKeys().stream()
                                .flatMap(key -> key.scopes().stream())
                                .toList());
    }

    /** Whether the consumer has API keys, and all of them are revoked or outside their validity. */
    public boolean hasOnlyInvalidKeys(String name) {
        Compiled known = byName.get(name);
        return known != null && !known.keys.isEmpty() && known.keys.stream().noneMatch(this::isValid);
    }

    private boolean isValid(Key key) {
        return key.isTimely() && !revocations.isRevoked(Revocations.Kind.API_KEY, key.sha256);
    }
}
