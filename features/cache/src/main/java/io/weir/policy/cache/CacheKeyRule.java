package io.weir.policy.cache;

import io.weir.policy.api.ConsumerPlan;
import io.weir.policy.api.FilterContext;
import io.weir.policy.api.Identity;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.RequestHead;
import io.weir.protocol.http.value.Cookies;
import io.weir.protocol.http.value.HeaderValueEncoder;
import io.weir.protocol.http.value.QueryParameter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeSet;

/** Computes the cache keys of one policy. Thread-safe. */
final class CacheKeyRule {
    private static final HeaderName[] OVERRIDES = {
        HeaderName.loose("x-http-method-override"),
        HeaderName.loose("x-http-method"),
        HeaderName.loose("x-method-override"),
        HeaderName.loose("x-original-url"),
        HeaderName.loose("x-rewrite-url"),
        HeaderName.loose("x-original-host"),
        HeaderName.loose("x-host"),
        HeaderName.loose("x-http-host-override"),
        HeaderName.loose("x-original-uri"),
        HeaderName.loose("x-override-url"),
        HeaderName.loose("x-url-scheme"),
        HeaderName.loose("x-middleware-prefetch"),
        HeaderName.loose("x-invoke-status"),
    };
    private static final HeaderName CONNECTION = HeaderName.of("connection");

    /** Legitimate {@code Connection} options. */
    private static final Set<String> OF_CONNECTIONS =
            Set.of("", "close", "keep-alive", "upgrade", "http2-settings", "te", "trailer", "proxy-connection");

    private final GatewaySetHeaders own = new GatewaySetHeaders();

    private final Optional<List<String>> query;
    private final List<HeaderName> headers;
    private final List<String> cookies;
    private final PassedOn passedOn;
    private final UnkeyedCredentials credentials;
    private final boolean consumer;
    private final boolean authenticated;
    private final CachePolicy.QueryRules queryRules;
    private final boolean dropsParameters;
    private final boolean ignoresClient;

    CacheKeyRule(CachePolicy policy) {
        authenticated = policy.authenticated();
        query = policy.query();
        queryRules = policy.queryRules();
        dropsParameters = query.isPresent() || !queryRules.ignored().isEmpty();
        ignoresClient = policy.ignoresClient();
        headers = policy.headers().stream().map(HeaderName::of).toList();
        cookies = policy.cookies();
        consumer = policy.consumer();
        passedOn = new PassedOn(policy);
        credentials = new UnkeyedCredentials(policy);
    }

    UnkeyedCredentials credentials() {
        return credentials;
    }

    /** Headers that the gateway sets itself. */
    GatewaySetHeaders own() {
        return own;
    }

    /** Whether the response varies on something that is in neither the client's request nor the key. */
    boolean isBeyondKey(List<String> vary) {
        return vary.contains("*") || own.isAmong(vary, consumer) || passedOn.leavesOut(vary);
    }

    /**
     * Whether an unkeyed header overrides the request line. Some frameworks honor such headers, which would poison the
     * cache. Also true if a significant header is hidden from the backend.
     */
    boolean isOverridden(RequestHead head) {
        for (HeaderName name : OVERRIDES) {
            if (head.indexOf(name, 0) >= 0 && headers.stream().noneMatch(counted -> same(counted, name))) {
                return true;
            }
        }
        return hidesHeaders(head);
    }

    /** Headers named in {@code Connection} are not forwarded (RFC 9110 §7.6.1). */
    private static boolean hidesHeaders(RequestHead head) {
        String named = head.joined(CONNECTION, ",");
        if (named == null) {
            return false;
        }
        for (String name : named.split(",", -1)) {
            String field = name.strip().toLowerCase(Locale.ROOT);
            if (!OF_CONNECTIONS.contains(field) && head.indexOf(HeaderName.of(field), 0) >= 0) {
                return true;
            }
        }
        return false;
    }

    private static boolean same(HeaderName one, HeaderName other) {
        return one.toString().equals(other.toString());
    }

    boolean ignoresClient() {
        return ignoresClient;
    }

    boolean byConsumer() {
        return consumer;
    }

    /** The keyed part of a query, in the policy's order if it lists parameters. */
    String query(String raw) {
        if (query.isEmpty()) {
            return dropsParameters || queryRules.sorted() ? normalized(raw) : raw;
        }
        StringBuilder kept = new StringBuilder();
        for (String name : query.get()) {
            for (QueryParameter parameter : QueryParameter.in(raw)) {
                if (parameter.name().equals(name)) {
                    kept.append(kept.isEmpty() ? "" : "&").append(parameter.raw());
                }
            }
        }
        return kept.toString();
    }

    private String normalized(String raw) {
        List<QueryParameter> kept = new ArrayList<>();
        for (QueryParameter parameter : QueryParameter.in(raw)) {
            if (isKeyed(parameter.name())) {
                kept.add(parameter);
            }
        }
        if (queryRules.sorted()) {
            // The sort is stable: the order of the values of one name has a meaning.
            kept.sort(Comparator.comparing(QueryParameter::name));
        }
        StringJoiner text = new StringJoiner("&");
        for (QueryParameter parameter : kept) {
            text.add(parameter.raw());
        }
        return text.toString();
    }

    private boolean isKeyed(String name) {
        return query.isPresent() ? query.get().contains(name) : !queryRules.ignores(name);
    }

    /** The URL with only the keyed part of its query. */
    String url(String url) {
        int question = url.indexOf('?');
        String kept = question < 0 ? "" : query(url.substring(question + 1));
        return question < 0 ? url : kept.isEmpty() ? url.substring(0, question) : url.substring(0, question + 1) + kept;
    }

    /** Unkeyed parameters. They must not reach the backend, whose response could depend on them. */
    List<String> unkeyedParameters(FilterContext exchange, RouteKey route) {
        RequestHead head = exchange.head();
        if (!dropsParameters || head.queryStart() == head.queryEnd()) {
            return List.of();
        }
        String raw = head.text(head.queryStart(), head.queryEnd());
        List<String> surplus = new ArrayList<>();
        for (QueryParameter parameter : QueryParameter.in(raw)) {
            String name = parameter.name();
            if (!isKeyed(name) && !route.query().contains(name) && !surplus.contains(name)) {
                surplus.add(name);
            }
        }
        return surplus;
    }

    /** The part of the key besides URL and {@code Vary}; may be empty. */
    String discriminator(FilterContext exchange, RequestHead sent, RouteKey route) {
        String key = ofRequest(exchange, route);
        String passed = passedOn.digest(exchange, sent, route, dropsParameters ? setParameters(exchange, route) : "");
        key = passed.isEmpty() ? key : key + "\n#" + passed;
        // Each spelling is a variant of the normal URL, so that a purge or an invalidation removes them all.
        return exchange.match().isForwardedAsSent() ? exchange.head().sentPath() + " " + key : key;
    }

    /** The client's unkeyed parameters have been removed, so a policy has set those that are left. */
    private String setParameters(FilterContext exchange, RouteKey route) {
        if (!exchange.current().hasQuery()) {
            return "";
        }
        StringBuilder set = new StringBuilder();
        List<String> present = new ArrayList<>();
        for (QueryParameter parameter : QueryParameter.in(exchange.request().query())) {
            present.add(parameter.name());
            if (!isKeyed(parameter.name()) && !route.query().contains(parameter.name())) {
                set.append(parameter.raw()).append('&');
            }
        }
        // A listed parameter that was removed, such as an API key, is not in the URL of the key.
        RequestHead head = exchange.current();
        for (QueryParameter parameter : QueryParameter.in(head.text(head.queryStart(), head.queryEnd()))) {
            if (query.isPresent() && isKeyed(parameter.name()) && !present.contains(parameter.name())) {
                set.append('-').append(parameter.raw()).append('&');
            }
        }
        return set.toString();
    }

    private String ofRequest(FilterContext exchange, RouteKey route) {
        boolean byRoute = exchange.route().api() != null || route.sharesUrls();
        boolean reads =
                !route.headers().isEmpty() || dropsParameters && !route.query().isEmpty();
        Map<String, String> groups = route.groups() ? exchange.match().groups() : Map.of();
        if (headers.isEmpty() && cookies.isEmpty() && groups.isEmpty() && !consumer && !byRoute && !reads) {
            return "";
        }
        StringBuilder key = new StringBuilder(exchange.route().name());
        RequestHead head = exchange.current();
        for (HeaderName name : headers) {
            String value = head.joined(name, ",");
            key.append('\n').append(value == null ? "" : "=" + value);
        }
        for (String name : cookies) {
            String value = Cookies.value(head, name);
            key.append('\n').append(value == null ? "" : "=" + value);
        }
        if (consumer) {
            Identity caller = exchange.identity();
            key.append('\n').append(caller == null ? "" : consumerKey(caller));
        }
        if (!groups.isEmpty()) {
            key.append('\n').append(groups);
        }
        if (reads) {
            read(exchange, route, key);
        }
        return key.toString();
    }

    /** With the attributes that backends always see, so that leaving a group also changes the key. */
    private static String consumerKey(Identity identity) {
        ConsumerPlan caller = identity.consumer();
        String groups = caller.groups().isEmpty() ? "" : String.join(",", new TreeSet<>(caller.groups()));
        // The name of a configured consumer can be given to another customer.
        String text = Objects.requireNonNullElse(identity.ownerKey(), caller.key()) + "\n" + groups + "\n"
                + caller.plan() + (caller.externalId().isEmpty() ? "" : "\n" + caller.externalId());
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) > 0xff) {
                // Keys are stored in ISO-8859-1, where names in other scripts would all look alike.
                return "%" + HeaderValueEncoder.value(text);
            }
        }
        return "=" + text;
    }

    /** Whether responses to anonymous requests may serve this one only if marked as shared. */
    boolean isSharedOnly(FilterContext exchange) {
        boolean known = exchange.identity() != null || CacheRequest.has(exchange.head(), CacheRequest.AUTHORIZATION);
        boolean ofItsOwn = consumer && exchange.consumer() != null;
        return known && authenticated && !ofItsOwn;
    }

    /** Appends the inputs of the route's rules, including changes by earlier filters. */
    private void read(FilterContext exchange, RouteKey route, StringBuilder key) {
        key.append("\n~");
        for (HeaderName name : route.headers()) {
            String value = exchange.request().header(name);
            key.append('\n').append(value == null ? "" : "=" + value);
        }
        RequestHead head = exchange.current();
        if (dropsParameters && head.hasQuery() && !route.query().isEmpty()) {
            for (QueryParameter parameter : QueryParameter.in(head.text(head.queryStart(), head.queryEnd()))) {
                if (route.query().contains(parameter.name())) {
                    key.append("\n&").append(parameter.raw());
                }
            }
        }
    }

    /**
     * Request headers that the gateway sets. The client's values never reach a backend, so they cannot select a
     * variant. Thread-safe.
     */
    static final class GatewaySetHeaders {
        private static final Set<String> ALWAYS =
                Set.of("x-forwarded-for", "x-request-id", "client-cert", "client-cert-chain");

        /** These headers are determined by the consumer. */
        private static final String OF_CONSUMER = "x-consumer-";

        private volatile Set<HeaderName> identity = Set.of();

        /** Keeps the headers of earlier revisions, whose exchanges may still be running. */
        synchronized void add(HeaderName... fields) {
            Set<HeaderName> all = new LinkedHashSet<>(identity);
            all.addAll(List.of(fields));
            identity = Set.copyOf(all);
        }

        /**
         * Whether the gateway sets any of these headers.
         *
         * @param vary lower-case names
         * @param byConsumer whether the key includes the consumer
         */
        boolean isAmong(List<String> vary, boolean byConsumer) {
            for (String name : vary) {
                boolean setByGateway = byConsumer && name.startsWith(OF_CONSUMER);
                if (!setByGateway && (ALWAYS.contains(name) || identity.contains(HeaderName.loose(name)))) {
                    return true;
                }
            }
            return false;
        }

        /** Whether the backend gets identity data beyond the consumer, such as a claim or auth server headers. */
        boolean hasExtraIdentity(FilterContext exchange) {
            for (HeaderName name : identity) {
                if (!name.toString().startsWith(OF_CONSUMER)
                        && exchange.request().header(name) != null) {
                    return true;
                }
            }
            return false;
        }
    }
}
