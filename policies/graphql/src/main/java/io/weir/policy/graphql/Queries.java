package io.weir.policy.graphql;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.weir.protocol.http.Problem;
import org.jspecify.annotations.Nullable;

/** Caches a policy's parsed queries, since clients repeat the same few. Thread-safe. */
final class Queries {
    /** Capacity in characters of query text. The parsed form is a few times larger. */
    private static final long MAX_TEXT = 4L << 20;

    private final QueryReader reader;
    private final PersistedQueries persisted;
    private final Cache<String, Known> known = Caffeine.newBuilder()
            .maximumWeight(MAX_TEXT)
            .weigher((String text, Known read) -> 100 + text.length())
            .build();

    Queries(QueryReader reader, PersistedQueries persisted) {
        this.reader = reader;
        this.persisted = persisted;
    }

    /** Exactly one component is set. */
    private record Known(@Nullable QueryText query, @Nullable Problem refused) {}

    /** Null if not cached. */
    @Nullable
    QueryText known(String text) throws Refused {
        QueryText declared = persisted.of(text);
        if (declared != null) {
            return declared;
        }
        Known before = known.getIfPresent(text);
        return before == null ? null : told(before);
    }

    /** Slow; call on a worker. */
    QueryText read(String text) throws Refused {
        QueryText before = known(text);
        if (before != null) {
            return before;
        }
        Known now = attempt(text);
        known.put(text, now);
        return told(now);
    }

    private Known attempt(String text) {
        try {
            return new Known(reader.read(text), null);
        } catch (Refused e) {
            return new Known(null, e.problem());
        }
    }

    private static QueryText told(Known known) throws Refused {
        QueryText query = known.query;
        if (query != null) {
            return query;
        }
        Problem refused = known.refused;
        throw refused == null ? Refused.request("The query cannot be parsed") : new Refused(refused);
    }
}
