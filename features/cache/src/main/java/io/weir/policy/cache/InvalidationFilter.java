package io.weir.policy.cache;

import io.weir.policy.api.Filter;
import io.weir.policy.api.FilterContext;
import io.weir.policy.api.ResponseObserver;
import io.weir.protocol.http.Method;
import io.weir.protocol.http.ParsedResponse;
import io.weir.protocol.http.RequestHead;
import java.net.URI;
import java.util.LinkedHashSet;
import java.util.Locale;
import java.util.Set;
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
            if (reference.isEmpty()) {
                return;
            }
            try {
                String scheme = secure ? "https" : "http";
                URI url = URI.create(scheme + "://" + authority + target).resolve(reference);
                if (scheme.equalsIgnoreCase(url.getScheme())
                        && isHere(url.getRawAuthority())
                        && url.getRawPath() != null) {
                    targets.add(url.getRawPath() + (url.getRawQuery() == null ? "" : "?" + url.getRawQuery()));
                }
            } catch (IllegalArgumentException malformed) {
                // A malformed reference invalidates nothing.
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
