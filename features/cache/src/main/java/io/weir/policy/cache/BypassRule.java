package io.weir.policy.cache;

import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.Octets;
import io.weir.protocol.http.RequestHead;
import io.weir.protocol.http.value.Cookies;
import io.weir.protocol.http.value.QueryBytes;

/** Tests requests for the names in {@code bypass}. Immutable. */
final class BypassRule {
    private final String[] cookies;
    private final String[] cookiePrefixes;
    private final HeaderName[] headers;
    private final byte[][] query;

    BypassRule(CachePolicy.Bypass names) {
        cookies = names.cookies().stream().filter(name -> !name.endsWith("*")).toArray(String[]::new);
        cookiePrefixes = names.cookies().stream()
                .filter(name -> name.endsWith("*"))
                .map(name -> name.substring(0, name.length() - 1))
                .toArray(String[]::new);
        headers = names.headers().stream().map(HeaderName::loose).toArray(HeaderName[]::new);
        query = names.query().stream().map(Octets::ascii).toArray(byte[][]::new);
    }

    boolean applies(RequestHead head) {
        for (String name : cookies) {
            if (Cookies.range(head, name) >= 0) {
                return true;
            }
        }
        for (String prefix : cookiePrefixes) {
            if (!Cookies.names(head, prefix).isEmpty()) {
                return true;
            }
        }
        for (HeaderName name : headers) {
            if (head.indexOf(name, 0) >= 0) {
                return true;
            }
        }
        for (byte[] name : query) {
            if (QueryBytes.find(head.buffer(), head.queryStart(), head.queryEnd(), name) >= 0) {
                return true;
            }
        }
        return false;
    }
}
