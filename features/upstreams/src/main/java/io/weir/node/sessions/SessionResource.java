package io.weir.node.sessions;

import static io.weir.node.support.Waits.await;

import io.weir.config.model.Consumer;
import io.weir.config.model.RequestKey;
import io.weir.config.model.Upstream;
import io.weir.config.model.Upstream.Sticky;
import io.weir.node.admin.AdminException;
import io.weir.node.admin.AdminExtension;
import io.weir.node.admin.AdminRequest;
import io.weir.node.admin.AdminResponses;
import io.weir.node.admin.AdminRole;
import io.weir.node.admin.AdminRoutes;
import io.weir.node.admin.AdminServices;
import io.weir.node.admin.ConfigService;
import io.weir.node.consumers.ConsumerKeys;
import io.weir.node.sessions.SessionService.SessionQuery;
import io.weir.protocol.admin.SessionsView;
import io.weir.protocol.hash.Sha256;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/** {@code /v1/sessions}. */
public final class SessionResource implements AdminExtension {
    private static final int MAX_SESSIONS = 1000;
    private static final int USUAL_SESSIONS = 100;
    private static final int DIGEST_BYTES = 8;

    /** Nodes store only the digest of a long key. */
    private static final Pattern LONG_KEY = Pattern.compile("sha256:[0-9a-f]{64}");

    private final ConfigService config;
    private final SessionQuery sessions;
    private final ConsumerKeys consumers;

    public SessionResource(ConfigService config, SessionQuery sessions, ConsumerKeys consumers) {
        this.consumers = consumers;
        this.config = config;
        this.sessions = sessions;
    }

    @Override
    public void register(AdminRoutes routes, AdminServices ports, ActorSystem<?> system) {
        routes.add("GET", "/v1/sessions", AdminRole.VIEWER, "learned sessions of an upstream", this::sessions);
    }

    HttpResponse sessions(AdminRequest call) {
        call.allowQuery("upstream", "limit");
        String upstream = call.requiredQuery("upstream", "the name of an upstream");
        int max = call.number("limit", 0, MAX_SESSIONS, USUAL_SESSIONS);
        Upstream known = config.live().document().upstreams().stream()
                .filter(candidate -> candidate.name().equals(upstream))
                .findFirst()
                .orElseThrow(() -> AdminException.unknown(
                        "upstream",
                        "upstream",
                        upstream,
                        config.live().document().upstreams().stream().map(Upstream::name),
                        "a name of GET /v1/upstreams"));
        SessionsView view = await(sessions.sessions(upstream, max));
        return AdminResponses.json(200, redacted(known, view));
    }

    /**
     * Redacts learned sessions. A key from a header, cookie or query parameter is often enough to impersonate the client, so
     * only a prefix of its SHA-256 is shown.
     */
    private SessionsView redacted(Upstream upstream, SessionsView whole) {
        UnaryOperator<String> shown = upstream.sticky().orElse(null) instanceof Sticky.Learned learned
                        && !learned.key().mayBeSecret()
                ? (learned.key().kind() == RequestKey.Kind.CONSUMER ? this::consumer : UnaryOperator.identity())
                : SessionResource::digest;
        return new SessionsView(
                whole.upstream(),
                whole.count(),
                whole.sessions().stream()
                        .map(session -> new SessionsView.Session(shown.apply(session.key()), session.endpoint()))
                        .toList());
    }

    /** The key of a session has one character for each byte. Those of anonymous clients are addresses, and mostly no UTF-8. */
    private String consumer(String key) {
        String text = new String(key.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8);
        return text.indexOf('\ufffd') < 0 || !Consumer.idOf(text).isEmpty() ? consumers.label(text) : key;
    }

    private static String digest(String key) {
        if (LONG_KEY.matcher(key).matches()) {
            return key.substring(0, "sha256:".length() + 2 * DIGEST_BYTES);
        }
        byte[] hash = Sha256.of(key.getBytes(StandardCharsets.ISO_8859_1));
        return "sha256:" + HexFormat.of().formatHex(hash, 0, DIGEST_BYTES);
    }
}
