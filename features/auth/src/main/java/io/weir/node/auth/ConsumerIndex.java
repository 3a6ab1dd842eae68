package io.weir.node.auth;

import io.weir.config.model.Consumer;
import io.weir.node.auth.Authenticator.Result;
import io.weir.node.auth.decide.ApiKeyIndex;
import io.weir.node.consumers.StoredConsumers;
import io.weir.node.consumers.UniqueValue;
import io.weir.policy.api.ConsumerPlan;
import io.weir.policy.api.DenialReason;
import io.weir.policy.api.FilterContext;
import io.weir.policy.api.Identity;
import io.weir.policy.api.Identity.CredentialLifetime;
import io.weir.protocol.hash.Sha256;
import io.weir.protocol.http.value.QueryBytes;
import java.security.DigestException;
import java.security.MessageDigest;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The consumers of a revision and the stored ones, found by their names and API keys. A stored one replaces a configured one of its name. Thread-safe. */
public final class ConsumerIndex {
    /** Bounds the hashing work per request; longer keys never match. */
    static final int MAX_KEY_LENGTH = 1024;

    static final String API_KEY = "api-key";

    /** No consumer has the key. Only such keys count as failed logins. */
    static final Result UNKNOWN = new Result.InvalidCredential(null);

    private static final ThreadLocal<Scratch> SCRATCH = ThreadLocal.withInitial(Scratch::new);

    private final Revocations revocations;
    private final List<Consumer> all;
    private final Map<String, Compiled> byName;
    private final Map<Consumer.TokenSubject, ConsumerPlan> bySubject = new HashMap<>();
    private final ApiKeyIndex index;
    private final Key[] keys;
    private final StoredConsumers stored;
    private final InstantSource clock;

    /** For each configured key, the last version of the stored consumers at which none of them replaced it, plus 1. */
    private final AtomicLongArray checked;

    private final StoredKeys<Key> recent;

    /** @param result returned when the key matches */
    record Key(
            ConsumerPlan owner,
            String id,
            String sha256,
            byte[] hash,
            long notBeforeMillis,
            long expiresMillis,
            Result result) {
        Identity identity() {
            return ((Result.ValidCredential) result).identity();
        }

        boolean isTimely(InstantSource clock) {
            if (notBeforeMillis == Long.MIN_VALUE && expiresMillis == Long.MAX_VALUE) {
                return true;
            }
            long now = clock.millis();
            return now >= notBeforeMillis && now < expiresMillis;
        }
    }

    private static final class Scratch {
        final MessageDigest sha256 = Sha256.digest();
        final byte[] hash = new byte[32];
        final byte[] key = new byte[MAX_KEY_LENGTH];
    }

    private record Compiled(Consumer consumer, ConsumerPlan plan, List<Key> keys) {}

    public ConsumerIndex(List<Consumer> consumers, Revocations revocations, InstantSource clock) {
        this(consumers, revocations, StoredConsumers.NONE, clock);
    }

    ConsumerIndex(List<Consumer> consumers, Revocations revocations, StoredConsumers stored, InstantSource clock) {
        this(consumers, revocations, stored, clock, Map.of());
    }

    private ConsumerIndex(
            List<Consumer> consumers,
            Revocations revocations,
            StoredConsumers stored,
            InstantSource clock,
            Map<String, Compiled> previous) {
        this.clock = clock;
        this.revocations = revocations;
        this.stored = stored;
        recent = new StoredKeys<>(stored, this::storedKey);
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
        checked = new AtomicLongArray(keys.length);
    }

    /** The index of another revision, which shares the unchanged consumers with this one. */
    ConsumerIndex with(List<Consumer> consumers) {
        return consumers.equals(all) ? this : new ConsumerIndex(consumers, revocations, stored, clock, byName);
    }

    private Compiled compile(Consumer consumer) {
        ConsumerPlan plan = ConsumerPlan.of(consumer);
        Identity identity = identity(plan, API_KEY);
        return new Compiled(
                consumer,
                plan,
                consumer.apiKeys().stream()
                        .map(key -> key(key, HexFormat.of().parseHex(key.sha256()), identity))
                        .toList());
    }

    private Key key(Consumer.ApiKey key, byte[] hash, Identity owner) {
        long end = key.expires().map(Instant::toEpochMilli).orElse(Long.MAX_VALUE);
        Identity identity = new Identity(
                owner.consumer(),
                API_KEY,
                Set.copyOf(key.scopes()),
                Map.of(),
                owner.requestLines(),
                lifetime(owner.consumer(), hasValidKey(key.sha256(), clock))
                        .and(revocations.lifetime(Revocations.Kind.API_KEY, key.sha256()))
                        .until(end));
        return new Key(
                owner.consumer(),
                key.id(),
                key.sha256(),
                hash,
                key.notBefore().map(Instant::toEpochMilli).orElse(Long.MIN_VALUE),
                end,
                new Result.ValidCredential(identity));
    }

    private @Nullable Key storedKey(byte[] hash) {
        Consumer consumer = stored.candidate(hash).orElse(null);
        if (consumer == null) {
            return null;
        }
        String sha256 = HexFormat.of().formatHex(hash);
        for (Consumer.ApiKey key : consumer.apiKeys()) {
            if (key.sha256().equals(sha256)) {
                return key(key, hash, identity(ConsumerPlan.of(consumer), API_KEY));
            }
        }
        return null;
    }

    /** Static, so that the result does not refer to the index. */
    private static Predicate<Consumer> hasValidKey(String sha256, InstantSource clock) {
        return holder -> holder.apiKeys().stream()
                .anyMatch(key -> key.sha256().equals(sha256)
                        && key.expires().map(clock.instant()::isBefore).orElse(true));
    }

    /** Of a stored or configured consumer. It ends when the consumer no longer passes {@code hasCredential}. */
    Identity identity(Consumer consumer, String method, Predicate<Consumer> hasCredential) {
        ConsumerPlan plan = ConsumerPlan.of(consumer);
        return new Identity(
                plan, method, Set.of(), Map.of(), IdentityHeaders.lines(plan), lifetime(plan, hasCredential));
    }

    private Identity identity(ConsumerPlan plan, String method) {
        return new Identity(plan, method, Set.of(), Map.of(), IdentityHeaders.lines(plan), lifetime(plan));
    }

    /** Until the caller is revoked, or, if it is a consumer, disabled, deleted or removed from one of its groups. */
    CredentialLifetime lifetime(ConsumerPlan caller) {
        return lifetime(caller, _ -> true);
    }

    CredentialLifetime lifetime(ConsumerPlan caller, Predicate<Consumer> hasCredential) {
        return caller.declared()
                ? new WhileHeld(stored, revocations, caller.name(), caller.key(), caller.groups(), hasCredential)
                : new UntilDisabled(stored, revocations, caller.name());
    }

    /** Of a caller that is no consumer. A disabled consumer of its name shuts it out. */
    private record UntilDisabled(StoredConsumers stored, Revocations revocations, String name)
            implements CredentialLifetime {
        @Override
        public boolean isRevoked() {
            return isRevoked(_ -> Optional.empty());
        }

        @Override
        public boolean isRevoked(Function<String, Optional<Consumer>> configured) {
            return revocations.isRevoked(Revocations.Kind.CONSUMER, name)
                    || stored.forOpenRequests()
                            .find(name)
                            .or(() -> configured.apply(name))
                            .filter(Consumer::disabled)
                            .isPresent();
        }

        @Override
        public long version() {
            return revocations.version();
        }
    }

    /**
     * Follows a consumer wherever it is kept, also through a move. Does not refer to the index, since a stream may keep it for many
     * revisions.
     */
    private record WhileHeld(
            StoredConsumers stored,
            Revocations revocations,
            String name,
            String key,
            Set<String> groups,
            Predicate<Consumer> hasCredential)
            implements CredentialLifetime {
        @Override
        public boolean isRevoked() {
            return isRevoked(stored.forOpenRequests().find(name), false);
        }

        @Override
        public boolean isRevoked(Function<String, Optional<Consumer>> configured) {
            return isRevoked(stored.forOpenRequests().find(name).or(() -> configured.apply(name)), true);
        }

        private boolean isRevoked(Optional<Consumer> holder, boolean ifAbsent) {
            return revocations.isRevoked(Revocations.Kind.CONSUMER, name)
                    || holder.map(one -> one.disabled()
                                    || !one.key().equals(key)
                                    || !one.groups().containsAll(groups)
                                    || !hasCredential.test(one))
                            .orElse(ifAbsent);
        }

        @Override
        public long version() {
            return revocations.version();
        }
    }

    /** See {@link StoredConsumers#rejectsCredentials}. */
    boolean rejectsCredentials() {
        return stored.rejectsCredentials();
    }

    /** The consumer of this revision with that name, even if a stored one replaces it. */
    public Optional<Consumer> findConfigured(String name) {
        return Optional.ofNullable(byName.get(name)).map(Compiled::consumer);
    }

    StoredConsumers stored() {
        return stored;
    }

    /** An identity for a caller that is no consumer. */
    Identity undeclared(String name, String method) {
        return identity(ConsumerPlan.undeclared(name, Set.of()), method);
    }

    /** Those of the configuration. */
    List<Consumer> all() {
        return all;
    }

    /** The consumer with this name, or null. */
    public @Nullable ConsumerPlan find(String name) {
        Compiled compiled = byName.get(name);
        return stored.find(name).map(ConsumerPlan::of).orElse(compiled == null ? null : compiled.plan);
    }

    /** The stored or else the configured consumer with this name. */
    Optional<Consumer> consumer(String name) {
        return stored.find(name).or(() -> findConfigured(name));
    }

    /** The consumer declared with this issuer and subject, else the one named like the subject, or null. */
    @Nullable
    ConsumerPlan bySubject(String issuer, String subject) {
        ConsumerPlan declared = declared(issuer, subject);
        return declared == null ? find(subject) : declared;
    }

    /** Whether a consumer declares this issuer and subject. */
    boolean isDeclared(String issuer, String subject) {
        return declared(issuer, subject) != null;
    }

    private @Nullable ConsumerPlan declared(String issuer, String subject) {
        ConsumerPlan configured = bySubject.get(new Consumer.TokenSubject(issuer, subject));
        return stored.find(UniqueValue.subject(issuer, subject))
                .map(ConsumerPlan::of)
                .orElse(configured == null || stored.has(configured.name()) ? null : configured);
    }

    /** The identity of a consumer of the configuration, even if a stored one replaces it. */
    Identity configured(String name, String method) {
        Compiled compiled = byName.get(name);
        if (compiled == null) {
            throw new IllegalArgumentException("there is no consumer \"" + name + "\"");
        }
        return identity(compiled.plan, method);
    }

    /** Whether a stored consumer has the name of this identity. */
    boolean isReplaced(Result known) {
        return known instanceof Result.ValidCredential valid
                && stored.has(valid.identity().consumer().name());
    }

    /** The identity of whoever has this name now. */
    Identity named(String name, String method) {
        ConsumerPlan plan = find(name);
        return plan == null ? undeclared(name, method) : identity(plan, method);
    }

    /** For a credential that only names its caller: the same result, or that of the stored consumer with its name. */
    Result current(Result known) {
        return known instanceof Result.ValidCredential valid && isReplaced(known)
                ? new Result.ValidCredential(named(
                        valid.identity().consumer().name(), valid.identity().method()))
                : known;
    }

    /** Looks up the key in {@code buffer[start, end)}: valid, invalid or {@link #UNKNOWN}. */
    Result byKey(byte[] buffer, int start, int end, FilterContext.Log log) {
        return byKey(null, buffer, start, end, log);
    }

    /** @param list is searched instead of the consumers, if there is one */
    Result byKey(@Nullable KeyList list, byte[] buffer, int start, int end, FilterContext.Log log) {
        if (end - start > MAX_KEY_LENGTH) {
            return Result.WRONG;
        }
        Key key = find(list, buffer, start, end);
        if (key == null) {
            return UNKNOWN;
        }
        // Rules and backends go by the name, and would take the caller for that consumer.
        if (list != null && (byName.containsKey(key.owner.name()) || stored.has(key.owner.name()))) {
            return Result.InvalidCredential.because(DenialReason.NAME_OF_A_CONSUMER);
        }
        return use(key, log);
    }

    /** Notes the key in the log. Returns its result if it is valid now. */
    Result use(Key key, FilterContext.Log log) {
        log.apiKey(key.owner, key.id);
        if (isValid(key)) {
            return key.result;
        }
        return key.isTimely(clock) ? Result.InvalidCredential.because(DenialReason.REVOKED) : Result.WRONG;
    }

    private @Nullable Key find(@Nullable KeyList list, byte[] buffer, int start, int end) {
        Scratch scratch = SCRATCH.get();
        scratch.sha256.update(buffer, start, end - start);
        try {
            scratch.sha256.digest(scratch.hash, 0, scratch.hash.length);
        } catch (DigestException impossible) {
            throw new IllegalStateException(impossible);
        }
        return list == null ? byHash(scratch.hash) : list.find(scratch.hash);
    }

    /** The key of this consumer whose SHA-256, in hex, passes the test together with the consumer's id; valid or not. */
    @Nullable
    Key keyOf(String name, BiPredicate<String, String> test) {
        Consumer owner = consumer(name).orElse(null);
        if (owner == null) {
            return null;
        }
        for (Consumer.ApiKey candidate : owner.apiKeys()) {
            if (test.test(owner.id(), candidate.sha256())) {
                Key key = byHash(HexFormat.of().parseHex(candidate.sha256()));
                return key != null && key.owner.key().equals(owner.key()) ? key : null;
            }
        }
        return null;
    }

    private @Nullable Key byHash(byte[] hash) {
        int found = index.find(hash);
        if (!stored.inUse()) {
            return found == ApiKeyIndex.NOT_FOUND ? null : keys[found];
        }
        return found != ApiKeyIndex.NOT_FOUND && !isReplaced(found) ? keys[found] : recent.find(hash);
    }

    private boolean isReplaced(int configured) {
        long version = stored.version() + 1;
        if (checked.get(configured) == version) {
            return false;
        }
        Key key = keys[configured];
        boolean replaced = stored.has(key.owner.name()) || storedKey(key.hash) != null;
        checked.set(configured, replaced ? 0 : version);
        return replaced;
    }

    /** Whether the list, or without one a consumer, has the key, valid or not. */
    boolean containsKey(@Nullable KeyList list, byte[] buffer, int start, int end, boolean encoded) {
        byte[] key = encoded ? SCRATCH.get().key : buffer;
        int from = encoded ? 0 : start;
        int to = encoded ? QueryBytes.decode(buffer, start, end, key) : end;
        return to >= from && to - from <= MAX_KEY_LENGTH && find(list, key, from, to) != null;
    }

    /** Like {@link #byKey} for a percent-encoded key from a query. */
    Result byEncodedKey(@Nullable KeyList list, byte[] buffer, int start, int end, FilterContext.Log log) {
        byte[] key = SCRATCH.get().key;
        int length = QueryBytes.decode(buffer, start, end, key);
        return length < 0 ? Result.WRONG : byKey(list, key, 0, length, log);
    }

    /** For a request that is only explained. A declared consumer has the scopes of all its keys. */
    Identity assumed(String name) {
        Compiled known = compiled(name);
        return known == null
                ? undeclared(name, "jwt")
                : identity(known.plan, known.keys.isEmpty() ? "jwt" : API_KEY)
                        .withScopes(known.consumer.apiKeys().stream()
                                .flatMap(key -> key.scopes().stream())
                                .toList());
    }

    /** Whether the consumer has API keys, and all of them are revoked or outside their validity. */
    boolean hasOnlyInvalidKeys(String name) {
        Compiled known = compiled(name);
        return known != null && !known.keys.isEmpty() && known.keys.stream().noneMatch(this::isValid);
    }

    private @Nullable Compiled compiled(String name) {
        return stored.find(name).map(this::compile).orElse(byName.get(name));
    }

    private boolean isValid(Key key) {
        return key.isTimely(clock) && !revocations.isRevoked(Revocations.Kind.API_KEY, key.sha256);
    }
}
