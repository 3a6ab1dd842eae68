package io.weir.node.sessions;

import io.weir.config.model.RequestKey;
import io.weir.config.model.Upstream.Sticky;
import io.weir.node.sessions.decide.SessionTables;
import io.weir.node.state.Snapshots;
import io.weir.node.state.UpstreamPlan;
import io.weir.protocol.hash.Sha256;
import io.weir.protocol.http.value.PercentEncoding;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** What the live configuration says about the sessions of each upstream. Thread-safe. */
public interface SessionTerms extends SessionTables.Terms {
    /** A longer key is replaced by this prefix and its SHA-256 in hex. */
    String DIGEST = "sha256:";

    int MAX_KEY_BYTES = 512;

    /** Null if the upstream has no sessions by key. */
    Sticky.@Nullable Learned of(String upstream);

    static SessionTerms of(Snapshots snapshots) {
        return new SessionTerms() {
            @Override
            public Sticky.@Nullable Learned of(String upstream) {
                UpstreamPlan plan = snapshots.current().upstreams().get(upstream);
                return plan == null ? null : StickyFilter.learned(plan);
            }

            @Override
            public int count() {
                return (int) snapshots.current().upstreams().values().stream()
                        .filter(StickyFilter::serves)
                        .count();
            }
        };
    }

    @Override
    default long idleMillis(String upstream) {
        Sticky.Learned sticky = of(upstream);
        return sticky == null ? 0 : sticky.idle().toMillis();
    }

    @Override
    default boolean showsKeys(String upstream) {
        Sticky.Learned sticky = of(upstream);
        return sticky != null && !sticky.key().mayBeSecret();
    }

    default boolean isRegional(String upstream) {
        Sticky.Learned sticky = of(upstream);
        return sticky != null && sticky.scope().isRegional();
    }

    /**
     * The id of a session, which is never 0. A key of the query or the path counts as a backend reads it.
     *
     * @param key as it is sent, with one character for each byte
     */
    static long id(Sticky.@Nullable Learned sticky, String key) {
        RequestKey.Kind kind = sticky == null ? null : sticky.key().kind();
        boolean isQuery = kind == RequestKey.Kind.QUERY;
        boolean isEncoded = (isQuery || kind == RequestKey.Kind.PATH) && (key.contains("%") || key.contains("+"));
        byte[] bytes =
                (isEncoded ? PercentEncoding.decodeBytes(key, isQuery) : key).getBytes(StandardCharsets.ISO_8859_1);
        long id = ByteBuffer.wrap(Sha256.scratch(bytes, 0, bytes.length)).getLong();
        return id == 0 ? 1 : id;
    }
}
