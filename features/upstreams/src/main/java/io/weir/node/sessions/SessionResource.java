package io.weir.node.sessions;

import static io.weir.node.support.Waits.await;

import io.weir.config.model.Consumer;
import io.weir.config.model.RequestKey;
import io.weir.config.model.Upstream.Sticky;
import io.weir.node.admin.AdminException;
import io.weir.node.admin.AdminExtension;
import io.weir.node.admin.AdminRequest;
import io.weir.node.admin.AdminResponses;
import io.weir.node.admin.AdminRole;
import io.weir.node.admin.AdminRoutes;
import io.weir.node.admin.AdminServices;
import io.weir.node.admin.ConfigProblems;
import io.weir.node.admin.ConfigService;
import io.weir.node.admin.JsonBody;
import io.weir.node.consumers.ConsumerKeys;
import io.weir.node.sessions.SessionAdmin.Page;
import io.weir.node.sessions.SessionAdmin.Selection;
import io.weir.node.sessions.SessionAdmin.Session;
import io.weir.node.sessions.decide.Assignment;
import io.weir.protocol.admin.SessionsView;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.jspecify.annotations.Nullable;

/** {@code /v1/sessions}. A key is often enough to impersonate a client, so it travels in a body, and only its id is shown. */
public final class SessionResource implements AdminExtension {
    private static final String PATH = "/v1/sessions";
    private static final int MAX_SESSIONS = 1000;
    private static final int USUAL_SESSIONS = 100;
    private static final int MAX_TEXT = 8_000;
    private static final Pattern SHOWN_ID = Pattern.compile(SessionTerms.DIGEST + "[0-9a-f]{16}");
    private static final String UPSTREAM = "the name of an upstream";

    private final ConfigService config;
    private final SessionAdmin sessions;
    private final ConsumerKeys consumers;

    /** @param sticky null if it has no sessions by key, or no longer */
    private record Target(String upstream, Sticky.@Nullable Learned sticky) {
        boolean isBy(RequestKey.Kind kind) {
            return sticky != null && sticky.key().kind() == kind;
        }
    }

    public SessionResource(ConfigService config, SessionAdmin sessions, ConsumerKeys consumers) {
        this.consumers = consumers;
        this.config = config;
        this.sessions = sessions;
    }

    @Override
    public void register(AdminRoutes routes, AdminServices ports, ActorSystem<?> system) {
        routes.add("GET", PATH, AdminRole.VIEWER, "learned sessions of an upstream", this::list)
                .addQuery(PATH + "/find", AdminRole.VIEWER, "the endpoint of one session", call -> find(call, system))
                .addWithBody("POST", PATH + "/end", AdminRole.OPERATOR, "ends a session", call -> end(call, system))
                .addWithBody(
                        "POST",
                        PATH + "/move",
                        AdminRole.OPERATOR,
                        "moves a session to an endpoint",
                        call -> move(call, system));
    }

    private HttpResponse list(AdminRequest call) {
        call.allowQuery("upstream", "endpoint", "limit", "after");
        Target target = target(call.requiredQuery("upstream", UPSTREAM));
        int max = call.number("limit", 0, MAX_SESSIONS, USUAL_SESSIONS);
        long from = call.query("after")
                .map(after -> {
                    if (!after.matches("[0-9a-f]{16}")) {
                        throw AdminException.invalidValue("after", after, "the value of next in the previous page");
                    }
                    return HexFormat.fromHexDigitsToLong(after) + 1;
                })
                .orElse(0L);
        Page page = await(sessions.list(
                new Selection(target.upstream, call.query("endpoint").orElse(""), from, max + 1)));
        call.query("endpoint")
                .filter(endpoint -> !page.byEndpoint().containsKey(endpoint))
                .ifPresent(endpoint -> {
                    List<String> all = sessions.endpoints(target.upstream, false);
                    if (!all.contains(endpoint)) {
                        throw AdminException.unknown(
                                "endpoint", "endpoint", endpoint, all.stream(), "an endpoint of GET /v1/upstreams");
                    }
                });
        List<Session> listed =
                page.sessions().subList(0, Math.min(max, page.sessions().size()));
        return AdminResponses.ok(new SessionsView(
                target.upstream,
                page.byEndpoint().values().stream().mapToLong(count -> count).sum(),
                page.byEndpoint().entrySet().stream()
                        .filter(count -> !count.getKey().isEmpty())
                        .map(count -> new SessionsView.SessionCount(count.getKey(), count.getValue()))
                        .toList(),
                listed.stream()
                        .map(session -> view(target, session, session.endpoint()))
                        .toList(),
                max > 0 && page.sessions().size() > max ? hex(listed.getLast().id()) : null));
    }

    private HttpResponse find(AdminRequest call, ActorSystem<?> system) {
        JsonBody body = JsonBody.read(call, system, "upstream", "key");
        Target target = target(call, body);
        Session session = session(target, body);
        return AdminResponses.ok(view(target, session, session.endpoint()));
    }

    private HttpResponse end(AdminRequest call, ActorSystem<?> system) {
        JsonBody body = JsonBody.read(call, system, "upstream", "key");
        Target target = target(call, body);
        Session session = session(target, body);
        change(call, target, session, Assignment.NOWHERE, "ended");
        return AdminResponses.ok(view(target, session, session.endpoint()));
    }

    private HttpResponse move(AdminRequest call, ActorSystem<?> system) {
        JsonBody body = JsonBody.read(call, system, "upstream", "key", "endpoint");
        Target target = target(call, body);
        String endpoint = body.text("endpoint", MAX_TEXT, "an endpoint of the upstream, as host:port");
        List<String> usable = sessions.endpoints(target.upstream, true);
        if (!usable.contains(endpoint)) {
            throw AdminException.unknown(
                    "endpoint",
                    "usable endpoint",
                    endpoint,
                    usable.stream(),
                    "a healthy endpoint of GET /v1/upstreams");
        }
        Session session = session(target, body);
        change(call, target, session, endpoint, "moved to " + endpoint);
        return AdminResponses.ok(view(target, session, endpoint));
    }

    private void change(AdminRequest call, Target target, Session session, String to, String done) {
        String result = await(sessions.move(target.upstream, session, to))
                .orElseThrow(() -> AdminException.notStored("It may still take effect."));
        if (!result.equals(to)) {
            throw AdminException.of(
                    409, "concurrent-change", "The session has changed meanwhile", "Nothing was changed; repeat it.");
        }
        call.attempt()
                .changed(List.of(
                        "session " + SessionTerms.DIGEST + hex(session.id()) + " of " + target.upstream + ": " + done));
    }

    private Target target(AdminRequest call, JsonBody body) {
        call.allowQuery();
        Target target = target(body.text("upstream", MAX_TEXT, UPSTREAM));
        if (!sessions.mayChange(target.upstream)) {
            throw AdminException.notStored("Single sessions need a majority, and release 0.8.0 on all nodes.");
        }
        return target;
    }

    private Target target(String upstream) {
        ConfigProblems.requireUpstream(config, upstream);
        Sticky sticky = config.live().document().upstreams().stream()
                .filter(candidate -> candidate.name().equals(upstream))
                .flatMap(known -> known.sticky().stream())
                .findFirst()
                .orElse(null);
        return new Target(upstream, sticky instanceof Sticky.Learned learned ? learned : null);
    }

    private Session session(Target target, JsonBody body) {
        String key = body.text("key", MAX_TEXT, "a key as clients send it, or as it is listed");
        // In a query or a path, "a+b" and "a%20b" can be what a client sends, or what that decodes to.
        LongStream ids = SHOWN_ID.matcher(key).matches()
                ? LongStream.of(HexFormat.fromHexDigitsToLong(key.substring(SessionTerms.DIGEST.length())))
                : LongStream.of(
                        SessionTerms.id(target.sticky, asSent(target, key)),
                        SessionTerms.id(null, asSent(target, key)));
        List<Session> found = ids.distinct()
                .boxed()
                .flatMap(id -> await(sessions.find(target.upstream, id)).stream())
                .toList();
        if (found.size() > 1) {
            throw AdminException.of(
                    409,
                    "ambiguous-key",
                    "The key names two sessions",
                    "Use " + SessionTerms.DIGEST + hex(found.getFirst().id()) + " if clients send it like this, and "
                            + SessionTerms.DIGEST + hex(found.getLast().id()) + " if it is decoded.");
        }
        return found.stream()
                .findFirst()
                .orElseThrow(() -> AdminException.of(
                        404,
                        "not-found",
                        "Not found",
                        "The upstream " + target.upstream + " has no session with this key."));
    }

    /** Clients without a consumer have their address as the key. */
    private String asSent(Target target, String key) {
        byte[] bytes = address(target, key)
                .orElseGet(() -> (target.isBy(RequestKey.Kind.CONSUMER) ? consumers.of(key) : key)
                        .getBytes(StandardCharsets.UTF_8));
        return StickyFilter.text(bytes, 0, bytes.length);
    }

    private static Optional<byte[]> address(Target target, String key) {
        boolean mayBeOne = target.isBy(RequestKey.Kind.ADDRESS)
                || target.isBy(RequestKey.Kind.CONSUMER) && key.matches("[\\d.]{7,}|.*:.*");
        try {
            return mayBeOne ? Optional.of(InetAddress.ofLiteral(key).getAddress()) : Optional.empty();
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    private SessionsView.Session view(Target target, Session session, String endpoint) {
        boolean isShown = target.sticky != null
                && !target.sticky.key().mayBeSecret()
                && !session.key().isEmpty()
                && !session.key().startsWith(SessionTerms.DIGEST);
        return new SessionsView.Session(
                isShown ? shown(target, session.key()) : SessionTerms.DIGEST + hex(session.id()), endpoint);
    }

    /** The key of a session has one character for each byte. Those of addresses are mostly no UTF-8. */
    private String shown(Target target, String key) {
        byte[] bytes = key.getBytes(StandardCharsets.ISO_8859_1);
        String text = new String(bytes, StandardCharsets.UTF_8);
        boolean isConsumer = target.isBy(RequestKey.Kind.CONSUMER);
        boolean isAnonymous = isConsumer
                && text.matches("(?s).*[\\p{Cc}\ufffd].*")
                && Consumer.idOf(text).isEmpty();
        try {
            return target.isBy(RequestKey.Kind.ADDRESS) || isAnonymous
                    ? InetAddress.getByAddress(bytes).getHostAddress()
                    : isConsumer ? consumers.label(text) : text;
        } catch (UnknownHostException noAddress) {
            return text;
        }
    }

    private static String hex(long id) {
        return HexFormat.of().toHexDigits(id);
    }
}
