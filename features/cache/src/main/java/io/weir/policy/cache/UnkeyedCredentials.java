package io.weir.policy.cache;

import io.weir.config.model.Uses;
import io.weir.policy.api.FilterContext;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.RequestHead;
import io.weir.protocol.http.value.Cookies;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * Finds what may identify a user to the backend without being in the key: cookies, and headers such as {@code X-Api-Key}.
 * {@code Authorization} has its own rules (RFC 9111 §3.5). Immutable.
 */
final class UnkeyedCredentials {
    private static final HeaderName COOKIE = HeaderName.of("cookie");
    private static final List<String> ONLY_COOKIE = List.of("cookie");
    private static final HeaderName[] ENDINGS =
            Uses.CREDENTIAL_ENDINGS.stream().map(HeaderName::loose).toArray(HeaderName[]::new);

    private final List<HeaderName> keyedHeaders;
    private final List<String> keyedCookies;
    private final List<String> ignoredCookies;

    UnkeyedCredentials(CachePolicy policy) {
        keyedHeaders = policy.headers().stream().map(HeaderName::of).toList();
        keyedCookies = policy.cookies();
        ignoredCookies = policy.ignoredCookies();
    }

    /** Keeps the cookies of {@code key.ignore-cookies} from the backend, whose response then cannot depend on them. */
    void removeIgnored(FilterContext exchange) {
        if (ignoredCookies.isEmpty()) {
            return;
        }
        for (String name : Cookies.names(exchange.head(), "")) {
            if (CachePolicy.matches(ignoredCookies, name) && !keyedCookies.contains(name)) {
                exchange.request().removeCookie(name);
            }
        }
    }

    /** The lower-case names of the headers in which the backend gets them. */
    List<String> in(FilterContext exchange, RequestHead head) {
        List<String> names = CacheRequest.has(head, COOKIE) && hasUnkeyedCookie(exchange) ? ONLY_COOKIE : List.of();
        for (int field = 0; field < head.headerCount(); field++) {
            if (suggestsCredential(head, field)) {
                String name =
                        head.text(head.nameStart(field), head.nameEnd(field)).toLowerCase(Locale.ROOT);
                if (!names.contains(name) && isForwardedUnkeyed(exchange, HeaderName.of(name))) {
                    names = new ArrayList<>(names);
                    names.add(name);
                }
            }
        }
        return names;
    }

    private static boolean suggestsCredential(RequestHead head, int field) {
        int start = head.nameStart(field);
        int end = head.nameEnd(field);
        for (HeaderName ending : ENDINGS) {
            if (end - start >= ending.length() && ending.matches(head.buffer(), end - ending.length(), end)) {
                return !CacheRequest.AUTHORIZATION.matches(head.buffer(), start, end);
            }
        }
        return false;
    }

    private boolean isForwardedUnkeyed(FilterContext exchange, HeaderName name) {
        return !keyedHeaders.contains(name) && exchange.request().header(name) != null;
    }

    private boolean hasUnkeyedCookie(FilterContext exchange) {
        String forwarded =
                keyedHeaders.contains(COOKIE) ? null : exchange.request().header(COOKIE);
        if (forwarded == null || keyedCookies.isEmpty()) {
            return forwarded != null;
        }
        Set<String> unseen = new HashSet<>(keyedCookies); // the key has only the first cookie of a name
        for (String cookie : forwarded.split(";", -1)) {
            int equals = cookie.indexOf('=');
            if (!cookie.isBlank()
                    && (equals < 0 || !unseen.remove(cookie.substring(0, equals).stripLeading()))) {
                return true;
            }
        }
        return false;
    }
}
