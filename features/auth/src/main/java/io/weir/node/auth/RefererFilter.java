package io.weir.node.auth;

import io.weir.config.model.Credential;
import io.weir.config.model.Credential.Place;
import io.weir.config.model.Credential.TokenPlace;
import io.weir.config.model.Policy;
import io.weir.policy.api.Filter;
import io.weir.policy.api.FilterContext;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.RequestHead;
import io.weir.protocol.http.value.QueryBytes;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Strips credentials from {@code Referer}. Browsers send a page's query with its subrequests and links (RFC 9110 §10.1.3). */
public final class RefererFilter implements Filter {
    private static final HeaderName REFERER = HeaderName.of("referer");

    private final byte[][] parameters;

    private RefererFilter(List<String> parameters) {
        this.parameters = parameters.stream()
                .map(name -> name.getBytes(StandardCharsets.UTF_8))
                .toArray(byte[][]::new);
    }

    /**
     * @param policies those of the host
     * @return empty: none of them has credentials in queries
     */
    public static Optional<Filter> of(Collection<Policy.Authenticate> policies) {
        List<String> parameters = policies.stream()
                .flatMap(policy -> policy.requirement().credentials().stream())
                .flatMap(RefererFilter::parameter)
                .distinct()
                .toList();
        return parameters.isEmpty() ? Optional.empty() : Optional.of(new RefererFilter(parameters));
    }

    private static Stream<String> parameter(Credential credential) {
        if (credential instanceof Credential.ApiKey key) {
            return key.place() == Place.QUERY ? Stream.of(key.name()) : Stream.empty();
        }
        Optional<TokenPlace> place = credential instanceof Credential.Jwt jwt
                ? jwt.from()
                : credential instanceof Credential.Introspection introspection
                        ? introspection.from()
                        : Optional.empty();
        return place.filter(from -> from.place() == Place.QUERY).map(TokenPlace::name).stream();
    }

    @Override
    public Outcome onRequest(FilterContext exchange) {
        RequestHead head = exchange.head();
        for (int field = head.indexOf(REFERER, 0); field >= 0; field = head.indexOf(REFERER, field + 1)) {
            int end = head.valueEnd(field);
            int query = queryStart(head.buffer(), head.valueStart(field), end);
            if (hasCredential(head.buffer(), query, end)) {
                exchange.request().setHeader(REFERER, without(head, head.valueStart(field), query, end));
                return Outcome.CONTINUE;
            }
        }
        return Outcome.CONTINUE;
    }

    private static int queryStart(byte[] buffer, int start, int end) {
        int at = start;
        while (at < end && buffer[at] != '?') {
            at++;
        }
        return Math.min(at + 1, end);
    }

    private boolean hasCredential(byte[] buffer, int start, int end) {
        for (byte[] parameter : parameters) {
            if (QueryBytes.find(buffer, start, end, parameter) >= 0) {
                return true;
            }
        }
        return false;
    }

    private String without(RequestHead head, int start, int query, int end) {
        StringBuilder kept = new StringBuilder(head.text(start, query - 1));
        char before = '?';
        int from = query;
        while (from < end) {
            int to = from;
            while (to < end && head.buffer()[to] != '&') {
                to++;
            }
            if (!hasCredential(head.buffer(), from, to)) {
                kept.append(before).append(head.text(from, to));
                before = '&';
            }
            from = to + 1;
        }
        return kept.toString();
    }
}
