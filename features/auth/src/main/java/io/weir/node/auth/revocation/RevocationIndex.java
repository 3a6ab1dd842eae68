package io.weir.node.auth.revocation;

import io.weir.node.auth.Revocations;
import io.weir.node.auth.revocation.RevocationService.Revocation;
import io.weir.node.log.Change;
import io.weir.node.log.Rows;
import io.weir.node.state.StalenessGuard;
import io.weir.protocol.http.value.Unicode;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/** The local index of revocations. Single writer, readable from any thread. */
final class RevocationIndex implements Revocations {
    private final Map<Kind, Map<String, Revocation>> byValue = new EnumMap<>(Kind.class);
    private final ConcurrentSkipListMap<String, Revocation> byId = new ConcurrentSkipListMap<>();
    private final AtomicLong version = new AtomicLong();

    /** What is cached for a credential depends on the stored consumers too. */
    volatile LongSupplier consumers = () -> 0;

    private volatile Ending ending = (_, _, _) -> List.of();
    private final StalenessGuard freshness = new StalenessGuard();

    RevocationIndex() {
        for (Kind kind : Kind.values()) {
            byValue.put(kind, new ConcurrentHashMap<>());
        }
    }

    @Override
    public boolean isRevoked(Kind kind, String value) {
        return of(kind).containsKey(value);
    }

    @Override
    public long revokedAtMillis(Kind kind, String value) {
        Revocation revocation = of(kind).get(value);
        return revocation == null ? Long.MIN_VALUE : revocation.at().toEpochMilli();
    }

    @Override
    public long version() {
        return version.get() + consumers.getAsLong();
    }

    @Override
    public StalenessGuard freshness() {
        return freshness;
    }

    private Map<String, Revocation> of(Kind kind) {
        return Objects.requireNonNull(byValue.get(kind));
    }

    /** Earlier releases stored names in any Unicode form, so several revocations may share a key. */
    private static String key(Revocation revocation) {
        return revocation.kind() == Kind.CONSUMER ? Unicode.normalize(revocation.value()) : revocation.value();
    }

    void put(Revocation revocation) {
        of(revocation.kind()).put(key(revocation), revocation);
        byId.put(revocation.id(), revocation);
        version.incrementAndGet();
    }

    void remove(String id) {
        Revocation gone = byId.remove(id);
        if (gone != null) {
            String key = key(gone);
            boolean spellings = gone.kind() == Kind.CONSUMER && key.chars().anyMatch(c -> c > 0x7f);
            Optional<Revocation> other = spellings
                    ? byId.values().stream()
                            .filter(one -> one.kind() == Kind.CONSUMER && key(one).equals(key))
                            .findAny()
                    : Optional.empty();
            other.ifPresentOrElse(
                    one -> of(gone.kind()).put(key, one), () -> of(gone.kind()).remove(key));
            version.incrementAndGet();
        }
    }

    @Override
    public void onEnding(Ending listener) {
        ending = listener;
    }

    /** @param change of an entry, which this index does not have yet */
    List<Rows> rowsWith(Change change) {
        Revocation ended = byId.get(change.id());
        return ended == null || ended.kind() != Kind.CONSUMER
                ? List.of()
                : ending.rows(
                        key(ended), ended.at().toEpochMilli(), !change.text().isEmpty());
    }

    Optional<Revocation> find(String id) {
        return Optional.ofNullable(byId.get(id));
    }

    List<Revocation> list(Optional<Kind> kind, String after, int max) {
        return byId.tailMap(after, false).values().stream()
                .filter(revocation -> kind.isEmpty() || kind.get() == revocation.kind())
                .limit(max)
                .toList();
    }

    /** Approximate during writes, which suffices for a limit and a metric. */
    int count() {
        int count = 0;
        for (Map<String, Revocation> revoked : byValue.values()) {
            count += revoked.size();
        }
        return count;
    }

    List<String> expired(Instant now) {
        List<String> expired = new ArrayList<>();
        byId.forEach((id, revocation) -> {
            if (revocation.expires().filter(end -> end.isBefore(now)).isPresent()) {
                expired.add(id);
            }
        });
        return expired;
    }
}
