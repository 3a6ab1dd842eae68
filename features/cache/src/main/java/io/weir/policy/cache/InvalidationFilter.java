package io.weir.policy.cache;

import io.weir.policy.api.Filter;
import io.weir.policy.api.FilterContext;
import io.weir.policy.api.ResponseObserver;
import io.weir.protocol.http.Method;
import io.weir.protocol.http.ParsedRequest;
import io.weir.protocol.http.ParsedResponse;
import io.weir.protocol.http.RequestHead;
import io.weir.protocol.http.RequestParser;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashSet;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Lets a route without a cache invalidate entries that other routes store for the same URLs. */
public final class InvalidationFilter implements Filter {
    private final CacheStores stores;
    private final ResourceAliases same;

    public InvalidationFilter(CacheStores stores, ResourceAliases same) {
        this.stores = stores;
        this.same = same;
    }

    @Override
    public Outcome onRequest(FilterContext exchange) {
        Invalidation.watch(stores, same, exchange);
        return Outcome.CONTINUE;
    }

    /** After a successful unsafe request, invalidates its URL and those named in the response (RFC 9111 §4.4). */
    static final class Invalidation implements ResponseObserver {
        /** Scheme, authority, path and query (RFC 3986 appendix B). {@code java.net.URI} rejects URLs that browsers send. */
        private static final Pattern REFERENCE = Pattern.compile("(?:([^:/?#]+):)?(?://([^/?#]*))?([^?#]*)(\\?[^#]*)?");

        private final CacheStores stores;
        private final ResourceAliases same;
        private final boolean secure;
        private final String authority;
        private final String target;

        private Invalidation(CacheStores stores, ResourceAliases same, FilterContext exchange) {
            this.stores = stores;
            this.same = same;
            RequestHead head = exchange.head();
            secure = exchange.isSecure();
            authority = CacheRequest.authority(head, secure);
            String query = head.hasQuery() ? exchange.request().query() : "";
            target = head.forwardedPath() + (query.isEmpty() ? "" : "?" + query);
        }

        /** Observes the response if the method is unsafe. */
        static void watch(CacheStores stores, ResourceAliases same, FilterContext exchange) {
            if (isUnsafe(exchange.head().method())) {
                exchange.response().watch(new Invalidation(stores, same, exchange));
            }
        }

        /** Unknown methods are unsafe (RFC 9110 §9.2.1). */
        private static boolean isUnsafe(Method method) {
            return switch (method) {
                case GET, HEAD, OPTIONS, TRACE, CONNECT -> false;
                default -> true;
            };
        }

        @Override
        public boolean onHead(ParsedResponse head, FilterContext exchange) {
            if (head.status() >= 200 && head.status() < 400) {
                StoredHead response = StoredHead.of(head, 0);
                Set<String> targets = new LinkedHashSet<>();
                targets.add(target);
                named(response.header("location"), targets);
                named(response.header("content-location"), targets);
                targets.stream()
                        .flatMap(one -> same.targets(one).stream())
                        .distinct()
                        .forEach(one -> stores.invalidate(authority + one));
            }
            return false;
        }

        /** Only same-origin references count, so that one origin cannot invalidate another's entries. */
        private void named(String reference, Set<String> targets) {
            Matcher url = REFERENCE.matcher(reference);
            if (reference.isEmpty() || !url.lookingAt()) {
                return;
            }
            String scheme = url.group(1);
            boolean relative = scheme == null && url.group(2) == null;
            if (!relative
                    && !(isHere(url.group(2))
                            && (scheme == null || scheme.equalsIgnoreCase(secure ? "https" : "http")))) {
                return;
            }
            String base = !relative ? "/" : target.contains("?") ? target.substring(0, target.indexOf('?')) : target;
            String path = url.group(3);
            if (!path.startsWith("/")) {
                path = path.isEmpty() ? base : base.substring(0, base.lastIndexOf('/') + 1) + path;
            }
            String query = Objects.requireNonNullElse(url.group(4), "");
            // The keys have the path as the parser normalizes it. A malformed reference invalidates nothing.
            byte[] request = ("GET " + path + " HTTP/1.0\r\n\r\n").getBytes(StandardCharsets.ISO_8859_1);
            ParsedRequest head = new ParsedRequest(request.length);
            if (RequestParser.acceptingHiddenParents(head).parseWhole(request)) {
                targets.add(head.forwardedPath() + query);
            }
        }

        private boolean isHere(@Nullable String host) {
            return host != null
                    && CacheRequest.authority(host.toLowerCase(Locale.ROOT), secure)
                            .equals(authority);
        }

        @Override
        public void onData(byte[] data) {}

        @Override
        public void onEnd() {}

        @Override
        public boolean onProblem(int status, FilterContext exchange) {
            return false;
        }

        @Override
        public void onClose() {}

        @Override
        public boolean needsRest() {
            return false;
        }
    }
}
