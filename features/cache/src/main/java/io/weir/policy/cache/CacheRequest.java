package io.weir.policy.cache;

import io.weir.policy.api.FilterContext;
import io.weir.policy.cache.PeerCacheProtocol.PeerCacheRequest;
import io.weir.policy.cache.PurgeLog.PurgeTarget;
import io.weir.policy.cache.decide.CacheControl;
import io.weir.policy.cache.decide.Storability;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.RequestHead;
import io.weir.protocol.http.value.ByteRanges;
import io.weir.protocol.http.value.HttpDate;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The cache's view of a GET or HEAD.
 *
 * @param primary the key of its URL
 * @param discriminator the policy's addition to the key; may be empty
 * @param target the path and the significant query
 * @param conditional validates the client's own copy, so its result must not be stored for others
 * @param preconditions that only the backend can evaluate
 * @param authorized has a credential that the response could depend on
 * @param sharedOnly accepts only responses marked as shared, because others were requested without a credential
 * @param credentials see {@link UnkeyedCredentials#in}
 */
record CacheRequest(
        String primary,
        String discriminator,
        String route,
        String authority,
        String target,
        CacheControl control,
        boolean conditional,
        boolean ranged,
        boolean preconditions,
        boolean authorized,
        boolean sharedOnly,
        List<String> credentials) {
    static final HeaderName IF_NONE_MATCH = HeaderName.of("if-none-match");
    static final HeaderName IF_MODIFIED_SINCE = HeaderName.of("if-modified-since");
    static final HeaderName RANGE = HeaderName.of("range");
    static final HeaderName IF_RANGE = HeaderName.of("if-range");
    private static final HeaderName IF_MATCH = HeaderName.of("if-match");
    private static final HeaderName IF_UNMODIFIED_SINCE = HeaderName.of("if-unmodified-since");
    private static final HeaderName CACHE_CONTROL = HeaderName.of("cache-control");
    private static final HeaderName PRAGMA = HeaderName.of("pragma");
    static final HeaderName AUTHORIZATION = HeaderName.of("authorization");
    private static final CacheControl NO_CACHE = CacheControl.parse("no-cache");

    static CacheRequest of(FilterContext exchange, CacheKeyRule rule, RouteKey route) {
        RequestHead head = exchange.head();
        String authority = authority(head, exchange.isSecure());
        String target = target(exchange, rule);
        boolean known = exchange.identity() != null;
        boolean ofItsOwn = rule.byConsumer() && exchange.consumer() != null;
        List<String> credentials = rule.credentials().in(exchange, head);
        String discriminator = rule.discriminator(exchange, head, route);
        if (route.split()) {
            discriminator += "\n>" + route.route() + ' ' + exchange.request().chooseUpstream();
        }
        if (route.editsLifetime() && !credentials.isEmpty()) {
            // A stored response does not show whose lifetime it has, so that of a visitor must not be found.
            discriminator += "\n?";
        }
        return new CacheRequest(
                primary(exchange.isSecure(), authority, target),
                discriminator,
                route.route(),
                authority,
                target,
                rule.ignoresClient() ? CacheControl.NONE : control(head),
                has(head, IF_NONE_MATCH) || !route.changed() && has(head, IF_MODIFIED_SINCE),
                ByteRanges.isKnown(text(head, RANGE)),
                has(head, IF_MATCH) || has(head, IF_UNMODIFIED_SINCE),
                (known ? !ofItsOwn : has(head, AUTHORIZATION) || rule.byConsumer() && route.guardedElsewhere())
                        || rule.own().hasExtraIdentity(exchange),
                rule.isSharedOnly(exchange),
                credentials);
    }

    static String authority(RequestHead head, boolean secure) {
        return authority(head.text(head.hostStart(), head.authorityEnd()), secure);
    }

    /** Omits the default port (RFC 9110 §4.2.3). */
    static String authority(String named, boolean secure) {
        String implied = secure ? ":443" : ":80";
        return named.endsWith(implied) ? named.substring(0, named.length() - implied.length()) : named;
    }

    /** A client request relayed by a peer. */
    static CacheRequest byPeer(RequestHead head, PeerCacheRequest ask) {
        String authority = authority(head, ask.secure());
        String query = head.hasQuery() ? "?" + head.text(head.queryStart(), head.queryEnd()) : "";
        String target = head.forwardedPath() + query;
        String text = ask.discriminator(); // see peerDiscriminator
        int end = text.indexOf('\n');
        return new CacheRequest(
                primary(ask.secure(), authority, target),
                text.substring(end + 1),
                ask.route(),
                authority,
                target,
                control(head),
                has(head, IF_NONE_MATCH) || has(head, IF_MODIFIED_SINCE),
                false,
                false,
                false,
                text.startsWith("+"),
                end <= 1 ? List.of() : List.of(text.substring(1, end).split(",", -1)));
    }

    /** A copy without the client's conditions, ranges and directives, whose response suits all clients. */
    CacheRequest unconditional() {
        return new CacheRequest(
                primary,
                discriminator,
                route,
                authority,
                target,
                CacheControl.NONE,
                false,
                false,
                false,
                authorized,
                sharedOnly,
                credentials);
    }

    /** Whether it needs a complete response rather than one still arriving. */
    boolean needsCompleteBody() {
        return conditional || ranged;
    }

    boolean isSecure() {
        return primary.charAt(0) == 's';
    }

    static String primary(boolean secure, String authority, String target) {
        return (secure ? "s" : "p") + authority + target;
    }

    /** Omits credentials in the query, which are private and do not reach backends. */
    private static String target(FilterContext exchange, CacheKeyRule rule) {
        RequestHead head = exchange.head();
        String path = head.forwardedPath();
        if (!exchange.current().hasQuery()) {
            return path;
        }
        String query = rule.query(exchange.request().query());
        return query.isEmpty() && !head.hasEmptyQuery() ? path : path + "?" + query;
    }

    /** RFC 9111 §5.4: {@code Pragma} applies if there is no {@code Cache-Control}. */
    private static CacheControl control(RequestHead head) {
        String text = head.joined(CACHE_CONTROL, ",");
        if (text != null) {
            return CacheControl.parse(text);
        }
        String pragma = head.joined(PRAGMA, ",");
        return pragma != null && CacheControl.parse(pragma).noCache() ? NO_CACHE : CacheControl.NONE;
    }

    /** Whether it has a range in another unit than bytes, which selects other data. */
    static boolean hasForeignRange(RequestHead head) {
        return has(head, RANGE) && !ByteRanges.isKnown(text(head, RANGE));
    }

    static boolean has(RequestHead head, HeaderName name) {
        return head.indexOf(name, 0) >= 0;
    }

    boolean isDiscriminated() {
        return !discriminator.isEmpty();
    }

    /** Whether a response stored under its key may serve it. */
    boolean accepts(CachedResponse found) {
        return found.route().equals(route)
                && (!sharedOnly || Storability.isShareable(found.control()))
                && (credentials.isEmpty()
                        || found.isForEveryone()
                        || found.isFreshAsset()
                        || !isPersonal(found.head()));
    }

    /** Whether the backend gets a credential that neither the key nor this response's {@code Vary} has. */
    boolean isPersonal(StoredHead response) {
        return !credentials.isEmpty() && !response.vary().containsAll(credentials);
    }

    /** The discriminator as sent to peers, after a line with what {@link #accepts} needs. */
    String peerDiscriminator() {
        return (sharedOnly ? "+" : "-") + String.join(",", credentials) + '\n' + discriminator;
    }

    /** Decides the owner, which is the same for requests with and without credentials. */
    String ownerKey() {
        return primary + '\n' + RouteKey.name(route) + '\n' + discriminator;
    }

    /** The key for request coalescing. */
    String coalescingKey() {
        return primary + '\n' + route + '\n' + peerDiscriminator();
    }

    /** The attributes that purges match, as far as they are known before the response. */
    PurgeTarget place() {
        return new PurgeTarget(authority, target, List.of());
    }

    static String text(RequestHead head, HeaderName name) {
        @Nullable String text = head.joined(name, ",");
        return text == null ? "" : text;
    }

    static long date(RequestHead head, HeaderName name, long nowSeconds) {
        String text = text(head, name);
        return text.isEmpty() ? HttpDate.NONE : HttpDate.parse(text, nowSeconds);
    }
}
