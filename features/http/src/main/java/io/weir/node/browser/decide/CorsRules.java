package io.weir.node.browser.decide;

import io.weir.node.state.decide.Preflight;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.Octets;
import io.weir.protocol.http.RequestHead;
import java.util.List;

/** CORS decisions (Fetch, CORS protocol). Pure; does not allocate for non-preflight requests. */
public final class CorsRules {
    private static final HeaderName ORIGIN = HeaderName.of("origin");
    private static final HeaderName REQUEST_HEADERS = HeaderName.of("access-control-request-headers");
    /** No legitimate preflight lists more header names. */
    private static final int MAX_NAMES = 100;

    private final OriginSet origins;
    private final boolean allowsAnyOrigin;
    private final boolean credentials;
    private final List<String> methods;
    private final boolean anyMethod;
    private final HeaderName[] headers;
    private final boolean anyHeader;

    /** The outcome of a preflight. */
    public enum Verdict {
        ALLOWED,
        OTHER_ORIGIN,
        OTHER_METHOD,
        OTHER_HEADER
    }

    public CorsRules(BrowserPolicy.Cors policy) {
        allowsAnyOrigin = policy.origins().equals(BrowserPolicy.ANY);
        origins = OriginSet.of(allowsAnyOrigin ? List.of() : policy.origins());
        credentials = policy.credentials();
        methods = policy.methods();
        anyMethod = methods.equals(BrowserPolicy.ANY);
        anyHeader = policy.headers().equals(BrowserPolicy.ANY);
        headers = policy.headers().stream().map(HeaderName::of).toArray(HeaderName[]::new);
    }

    /** Whether responses have {@code *} and so do not vary by origin. Browsers reject it with credentials. */
    public boolean sendsWildcard() {
        return allowsAnyOrigin && !credentials;
    }

    /** The index of the {@code Origin} header if allowed; -1 otherwise or if it is repeated. */
    public int allowedOrigin(RequestHead head) {
        int field = head.indexOf(ORIGIN, 0);
        if (field < 0 || head.indexOf(ORIGIN, field + 1) >= 0) {
            return -1;
        }
        boolean allowed =
                allowsAnyOrigin || origins.contains(head.buffer(), head.valueStart(field), head.valueEnd(field));
        return allowed ? field : -1;
    }

    /** @param announced the request announced by the preflight {@code head} */
    public Verdict preflight(RequestHead head, Preflight announced) {
        if (allowedOrigin(head) < 0) {
            return Verdict.OTHER_ORIGIN;
        }
        String method = announced.methodText();
        if (anyMethod ? !Octets.isToken(method) : !methods.contains(method)) {
            return Verdict.OTHER_METHOD;
        }
        int names = 0;
        for (int i = head.indexOf(REQUEST_HEADERS, 0); i >= 0; i = head.indexOf(REQUEST_HEADERS, i + 1)) {
            int here = countAllowed(head.buffer(), head.valueStart(i), head.valueEnd(i));
            names += here;
            if (here < 0 || names > MAX_NAMES) {
                return Verdict.OTHER_HEADER;
            }
        }
        return Verdict.ALLOWED;
    }

    /** How many names there are in the list, or -1 when one is not allowed. */
    private int countAllowed(byte[] buffer, int start, int end) {
        int count = 0;
        int from = start;
        while (from < end && count <= MAX_NAMES) {
            int comma = from;
            while (comma < end && buffer[comma] != ',') {
                comma++;
            }
            int first = Octets.skipSpaces(buffer, from, comma);
            int last = Octets.trimEnd(buffer, first, comma);
            if (last > first) {
                count++;
                if (!isAllowed(buffer, first, last)) {
                    return -1;
                }
            }
            from = comma + 1;
        }
        return count;
    }

    private boolean isAllowed(byte[] buffer, int start, int end) {
        for (int i = start; i < end; i++) {
            if (!Octets.isToken(buffer[i])) {
                return false;
            }
        }
        for (HeaderName name : headers) {
            if (name.matches(buffer, start, end)) {
                return true;
            }
        }
        return anyHeader;
    }
}
