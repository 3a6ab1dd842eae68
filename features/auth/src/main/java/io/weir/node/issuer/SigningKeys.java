package io.weir.node.issuer;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.weir.config.model.TokenIssuer;
import io.weir.node.auth.token.OwnIssuer;
import io.weir.node.issuer.decide.KeyRing;
import io.weir.node.issuer.decide.KeyRing.Terms;
import io.weir.node.secrets.Vault;
import io.weir.node.secrets.Vault.RecordId;
import io.weir.node.support.Failures;
import io.weir.policy.api.Filter.Outcome;
import io.weir.policy.api.FilterContext;
import io.weir.protocol.admin.SigningKeysReport;
import io.weir.protocol.json.DataFormat;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The {@link KeyRing} of one issuer, which is a record of the vault. Requests drive its changes, so there is no timer. A change is a
 * compare-and-set, so one of several nodes succeeds and the others use its keys. Only the first key is waited for. Thread-safe.
 */
public final class SigningKeys implements OwnIssuer {
    /** Part of the stored format. */
    private static final String KIND = "token-signing-keys";

    /** Bounds the writes of a node without a majority, and of nodes whose clocks disagree. */
    private static final long PAUSE_NANOS = Duration.ofSeconds(10).toNanos();

    private static final Logger LOG = LoggerFactory.getLogger(SigningKeys.class);

    private final Store store;
    private final RecordId id;
    private final AtomicReference<CompletableFuture<Void>> update =
            new AtomicReference<>(CompletableFuture.completedFuture(null));
    private volatile long pausedUntilNanos;
    private volatile @Nullable Signer signer;

    /** By key id: when this node learned that the key has a successor. */
    private volatile Map<String, Long> succeededNanos = Map.of();

    /** The signing keys of all issuers. */
    public static final class Store implements OwnIssuer.Directory {
        private final Vault vault;
        private final Executor workers;
        private final InstantSource clock;
        private final LongSupplier nanos;
        private final Cache<RecordId, SigningKeys> inUse =
                Caffeine.newBuilder().weakValues().build();

        /** @param workers where keys are generated */
        public Store(Vault vault, Executor workers, InstantSource clock, LongSupplier nanos) {
            this.vault = vault;
            this.workers = workers;
            this.clock = clock;
            this.nanos = nanos;
            vault.onChange(id -> Optional.ofNullable(inUse.getIfPresent(id)).ifPresent(SigningKeys::load));
        }

        boolean isAvailable() {
            return vault.isAvailable();
        }

        /** Writes nothing, so a revision that is only staged or tried leaves no keys. */
        @Override
        public SigningKeys of(TokenIssuer endpoint) {
            SigningKeys keys = inUse.get(
                    new RecordId(KIND, endpoint.keySet() + " of " + endpoint.issuer()),
                    id -> new SigningKeys(this, id));
            keys.load();
            return keys;
        }
    }

    private SigningKeys(Store store, RecordId id) {
        this.store = store;
        this.id = id;
        pausedUntilNanos = store.nanos.getAsLong();
    }

    @Override
    public Map<String, PublicKey> publicKeys() {
        Signer current = signer;
        return current == null ? Map.of() : current.publicKeys;
    }

    @Override
    public CompletionStage<?> catchUp() {
        return fetch();
    }

    @Override
    public BiPredicate<String, String> issuedFor(Map<String, Object> claims) {
        Signer current = signer;
        return current == null ? (_, _) -> false : current.issuedFor(claims);
    }

    /** Creates no key. */
    List<SigningKeysReport.Key> report(TokenIssuer endpoint) {
        Signer current = signer;
        if (current == null) {
            return List.of();
        }
        long now = seconds();
        KeyRing.Key signing = current.ring.signing(now);
        return current.ring.keys().stream()
                .map(key -> new SigningKeysReport.Key(
                        key.id(),
                        endpoint.issuer(),
                        endpoint.keySet(),
                        key.equals(signing) ? "signing" : now < key.signsUntil() ? "next" : "retired",
                        Instant.ofEpochSecond(key.signsFrom()).toString(),
                        key.hasSuccessor()
                                ? Instant.ofEpochSecond(key.signsUntil()).toString()
                                : ""))
                .toList();
    }

    long seconds() {
        return store.clock.instant().getEpochSecond();
    }

    /**
     * Continues a request with the keys, on its loop. A filter returns what this returns.
     *
     * @param then may return {@code WAIT}
     * @param otherwise responds if there are no keys, and none can be made
     */
    Outcome use(FilterContext exchange, Terms terms, Function<Signer, Outcome> then, Supplier<Outcome> otherwise) {
        CompletableFuture<Optional<Signer>> keys = current(terms);
        Function<Optional<Signer>, Outcome> next = found -> found.map(then).orElseGet(otherwise);
        return keys.isDone() ? next.apply(keys.join()) : exchange.await(keys, next);
    }

    /** Begins a change if one is due. Never fails. */
    CompletableFuture<Optional<Signer>> current(Terms terms) {
        Signer current = signer;
        if (current == null) {
            return update(terms).thenApply(_ -> Optional.ofNullable(signer));
        }
        KeyRing ring = current.ring;
        if (!isPaused()
                && (ring.needsSuccessor(seconds(), terms)
                        || !tidied(ring, terms).equals(ring))) {
            update(terms);
        }
        return CompletableFuture.completedFuture(Optional.of(current));
    }

    private boolean isPaused() {
        return store.nanos.getAsLong() - pausedUntilNanos < 0;
    }

    /** Joins the update that is in progress, if there is one. */
    private CompletableFuture<Void> update(Terms terms) {
        CompletableFuture<Void> last = Objects.requireNonNull(update.get());
        CompletableFuture<Void> next = new CompletableFuture<>();
        if (!last.isDone() || !update.compareAndSet(last, next)) {
            return Objects.requireNonNull(update.get());
        }
        fetch().thenComposeAsync(before -> write(before, terms), store.workers)
                .thenCompose(_ -> fetch())
                .whenComplete((_, failure) -> {
                    if (!isPaused()) {
                        pausedUntilNanos = store.nanos.getAsLong() + PAUSE_NANOS;
                        if (failure != null) {
                            LOG.warn(
                                    "{} cannot be updated: {}",
                                    id,
                                    Failures.unwrap(failure).getMessage());
                        }
                    }
                    next.complete(null);
                });
        return next;
    }

    private CompletionStage<Optional<byte[]>> fetch() {
        return store.vault.fetchAgreed(id);
    }

    private CompletionStage<Boolean> write(Optional<byte[]> before, Terms terms) {
        if (store.vault.isUnreadable(id)) {
            throw new IllegalStateException(
                    "it is encrypted with another cluster secret. Add that secret to weir.cluster.secret-file,"
                            + " or give the token-endpoint another key-set");
        }
        Optional<KeyRing> known = before.map(SigningKeys::parse);
        KeyRing next = known.map(ring -> tidied(ring, terms))
                .orElseGet(() -> KeyRing.first(
                        Signer.newBindingSecret(), Signer.newId(), Signer.newPrivateKey(), seconds(), terms));
        if (next.needsSuccessor(seconds(), terms)) {
            next = next.withSuccessor(Signer.newId(), Signer.newPrivateKey(), seconds(), terms);
        }
        if (known.equals(Optional.of(next))) {
            return CompletableFuture.completedFuture(false);
        }
        return store.vault.replace(id, before, DataFormat.JSON.bytes(next));
    }

    private KeyRing tidied(KeyRing ring, Terms terms) {
        long now = store.nanos.getAsLong();
        return ring.tidied(
                seconds(),
                terms,
                key -> TimeUnit.NANOSECONDS.toSeconds(now - succeededNanos.getOrDefault(key.id(), now))
                        >= terms.overlapSeconds(key));
    }

    private synchronized void load() {
        try {
            KeyRing ring = store.vault.get(id).map(SigningKeys::parse).orElse(null);
            Signer before = signer;
            if (ring == null) {
                signer = null;
            } else if (before == null || !before.ring.equals(ring)) {
                Map<String, Long> since = new HashMap<>();
                ring.keys().stream()
                        .filter(KeyRing.Key::hasSuccessor)
                        .forEach(key ->
                                since.put(key.id(), succeededNanos.getOrDefault(key.id(), store.nanos.getAsLong())));
                succeededNanos = since;
                signer = new Signer(ring);
                LOG.info(
                        "{} has the keys {}",
                        id,
                        ring.keys().stream().map(KeyRing.Key::id).toList());
            }
        } catch (GeneralSecurityException | IllegalStateException e) {
            LOG.error("{} cannot be used: {}", id, e.getMessage());
        }
    }

    /** The parser's message is dropped, since it may quote a key. */
    private static KeyRing parse(byte[] json) {
        try {
            return DataFormat.JSON.read(json, KeyRing.class);
        } catch (IOException _) {
            throw new IllegalStateException("this version does not support its format");
        }
    }
}
