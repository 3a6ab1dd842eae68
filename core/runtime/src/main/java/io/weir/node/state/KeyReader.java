package io.weir.node.state;

import io.weir.config.model.RequestKey;
import io.weir.config.model.Uses;
import io.weir.policy.api.Blame;
import io.weir.policy.api.ConsumerPlan;
import io.weir.policy.api.FilterContext;
import io.weir.policy.api.Identity;
import io.weir.policy.api.support.Claims;
import io.weir.protocol.hash.Rendezvous;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.RequestHead;
import io.weir.protocol.http.value.ClientAddress;
import io.weir.protocol.http.value.Cookies;
import io.weir.protocol.http.value.PercentEncoding;
import io.weir.protocol.http.value.QueryBytes;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Locates a key in the request as earlier filters have left it, without copying: it is at {@link #range} in {@link #array}. Query parameters are not decoded.
 * Immutable.
 */
public final class KeyReader {
    /** The request has no such key. */
    public static final long NONE = -1;

    private static final int V4_BYTES = 4;
    private static final byte[] EVERYTHING = RequestKey.EVERYTHING.getBytes(StandardCharsets.US_ASCII);

    private final RequestKey key;
    private final HeaderName field;
    private final byte[] name;

    private final byte[] routeKey;

    private final String claimSuffix;
    /** Whether one caller alone has each value. */
    private final boolean personal;

    /** Whether an address counts as its {@link ClientAddress}. */
    private final BooleanSupplier byNetwork;

    private KeyReader(RequestKey key, byte[] routeKey, String claimSuffix, BooleanSupplier byNetwork) {
        this.byNetwork = byNetwork;
        this.claimSuffix = claimSuffix;
        personal = switch (key.kind()) {
            case CLAIM -> key.name().equals("sub");
            case HEADER, QUERY -> Uses.isCredential(key.name());
            case COOKIE -> true;
            default -> false;
        };
        this.key = key;
        this.routeKey = routeKey;
        this.field = HeaderName.of(key.name());
        this.name = key.name().getBytes(StandardCharsets.UTF_8);
    }

    /** @param routeKey the value for the {@code route} key; must not be modified */
    public static KeyReader of(RequestKey key, byte[] routeKey) {
        return new KeyReader(key, routeKey, "", () -> false);
    }

    /** @param claimSuffix is added to the values of claims, to keep those of a team's issuer apart from all others */
    public static KeyReader[] of(List<RequestKey> keys, byte[] routeKey, String claimSuffix) {
        return keys.stream()
                .map(key -> new KeyReader(key, routeKey, claimSuffix, () -> false))
                .toArray(KeyReader[]::new);
    }

    /** The same keys, in which the IPv6 addresses of one /64 are one client. */
    public static KeyReader[] byNetwork(KeyReader[] keys, BooleanSupplier when) {
        return Stream.of(keys)
                .map(one -> new KeyReader(one.key, one.routeKey, one.claimSuffix, when))
                .toArray(KeyReader[]::new);
    }

    /** Who has used up a limit with these keys. The narrowest part decides. */
    public static Blame blame(KeyReader[] keys, FilterContext exchange) {
        Blame narrowest = Blame.SHARED;
        for (KeyReader reader : keys) {
            Blame own = reader.blame(exchange);
            narrowest = own.compareTo(narrowest) < 0 ? own : narrowest;
        }
        return narrowest;
    }

    private Blame blame(FilterContext exchange) {
        if (key.kind() == RequestKey.Kind.CONSUMER) {
            Identity caller = exchange.identity();
            return caller == null ? Blame.ADDRESS : caller.isAnonymous() ? Blame.SHARED : Blame.CLIENT;
        }
        if (key.kind() == RequestKey.Kind.ADDRESS) {
            return Blame.ADDRESS;
        }
        // Requests without the key share one count.
        return personal && range(exchange, array(exchange)) != NONE ? Blame.CLIENT : Blame.SHARED;
    }

    public static int start(long range) {
        return (int) (range >>> 32);
    }

    public static int end(long range) {
        return (int) range;
    }

    /** Whether a limit with these keys counts the request. One with a key of MCP counts only the calls that have that key. */
    public static boolean apply(KeyReader[] keys, FilterContext exchange) {
        for (KeyReader reader : keys) {
            if (reader.key.requiresMcp()) {
                String found = reader.mcpName(exchange);
                if (reader.key.name().isEmpty() ? found.isEmpty() : !found.equals(reader.key.name())) {
                    return false;
                }
            }
        }
        return true;
    }

    private String mcpName(FilterContext exchange) {
        McpCall call = CoreContext.of(exchange).attached(McpCall.class);
        return call == null ? "" : key.kind() == RequestKey.Kind.MCP_TOOL ? call.tool() : call.method();
    }

    /** The array that {@link #range} points into; not to be modified. */
    public byte[] array(FilterContext exchange) {
        return switch (key.kind()) {
            case CONSUMER -> {
                ConsumerPlan consumer = exchange.consumer();
                // Unauthenticated clients are keyed by address.
                yield consumer == null ? exchange.head().clientAddress() : consumer.keyBytes();
            }
            case ADDRESS -> exchange.head().clientAddress();
            case COUNTRY -> exchange.head().clientLocation().countryKey();
            case ASN -> exchange.head().clientLocation().asnKey();
            case HEADER, COOKIE, QUERY -> exchange.current().buffer();
            case PATH -> exchange.head().buffer();
            case ALL -> EVERYTHING;
            case CLAIM -> claim(exchange);
            case GROUP, METADATA -> {
                ConsumerPlan consumer = exchange.consumer();
                yield (consumer == null ? "" : team(key, consumer)).getBytes(StandardCharsets.UTF_8);
            }
            case ROUTE -> routeKey;
            case MCP_METHOD, MCP_TOOL -> mcpName(exchange).getBytes(StandardCharsets.UTF_8);
        };
    }

    /**
     * Start and end packed into one value, or {@link #NONE}.
     *
     * @param array the latest result of {@link #array}
     */
    public long range(FilterContext exchange, byte[] array) {
        return switch (key.kind()) {
            case CONSUMER -> exchange.consumer() == null ? addressRange(array) : array.length;
            case ADDRESS -> addressRange(array);
            case COUNTRY, ASN, ROUTE, ALL -> array.length;
            case CLAIM, GROUP, METADATA, MCP_METHOD, MCP_TOOL -> array.length == 0 ? NONE : array.length;
            case HEADER -> headerRange(exchange.current());
            case COOKIE -> cookieRange(exchange.current());
            case QUERY -> {
                RequestHead head = exchange.current();
                yield QueryBytes.find(head.buffer(), head.queryStart(), head.queryEnd(), name);
            }
            case PATH -> pathRange(exchange);
        };
    }

    /** The key as a backend reads it, or null if that is how it is written. */
    public byte @Nullable [] decoded(byte[] array, int start, int end) {
        boolean query = key.kind() == RequestKey.Kind.QUERY;
        for (int i = start; i < end && (query || key.kind() == RequestKey.Kind.PATH); i++) {
            if (array[i] == '%' || query && array[i] == '+') {
                return PercentEncoding.decodeBytes(
                                new String(array, start, end - start, StandardCharsets.ISO_8859_1), query)
                        .getBytes(StandardCharsets.ISO_8859_1);
            }
        }
        return null;
    }

    /** The hash of the decoded key. A missing key counts as empty. */
    public long hash(byte[] array, long range) {
        int start = range == NONE ? 0 : start(range);
        int end = range == NONE ? 0 : end(range);
        byte[] decoded = decoded(array, start, end);
        return decoded == null ? Rendezvous.hash(array, start, end) : Rendezvous.hash(decoded, 0, decoded.length);
    }

    /** The value of a key {@code group} or {@code metadata}; empty if there is none. Of several groups, the first in the alphabet counts. */
    public static String team(RequestKey key, ConsumerPlan consumer) {
        String pattern = key.name();
        if (key.kind() == RequestKey.Kind.METADATA) {
            return Claims.text(consumer.metadata(), pattern);
        }
        String first = "";
        for (String group : consumer.groups()) {
            boolean matches = pattern.endsWith("*")
                    ? group.regionMatches(0, pattern, 0, pattern.length() - 1)
                    : group.equals(pattern);
            first = matches && (first.isEmpty() || group.compareTo(first) < 0) ? group : first;
        }
        return first;
    }

    /** Empty if the request is unauthenticated or the claim is not a single value. */
    private byte[] claim(FilterContext exchange) {
        Identity identity = exchange.identity();
        String text = identity == null ? "" : Claims.text(identity.claims(), key.name());
        return (claimSuffix.isEmpty() ? text : text + claimSuffix).getBytes(StandardCharsets.UTF_8);
    }

    private long addressRange(byte[] address) {
        return address.length > V4_BYTES && byNetwork.getAsBoolean()
                ? QueryBytes.range(ClientAddress.start(address), ClientAddress.end(address))
                : address.length;
    }

    private long headerRange(RequestHead head) {
        int index = head.indexOf(field, 0);
        return index < 0 ? NONE : QueryBytes.range(head.valueStart(index), head.valueEnd(index));
    }

    private long cookieRange(RequestHead head) {
        long range = Cookies.range(head, key.name());
        return range < 0 || start(range) == end(range) ? NONE : range;
    }

    private long pathRange(FilterContext exchange) {
        int parameter = exchange.route().parameterNames().indexOf(key.name());
        if (parameter < 0 || parameter >= exchange.match().parameters()) {
            return NONE;
        }
        return QueryBytes.range(
                exchange.match().start(parameter), exchange.match().end(parameter));
    }
}
