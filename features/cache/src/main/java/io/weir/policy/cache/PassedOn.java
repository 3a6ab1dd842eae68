package io.weir.policy.cache;

import io.weir.policy.api.FilterContext;
import io.weir.policy.api.Identity;
import io.weir.protocol.hash.Sha256;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.RequestHead;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a route tells its backend about the caller: the headers that earlier policies have set, such as a claim, a tenant from an
 * authorization server or a client certificate. A response may depend on any of them, so all are part of the key. Immutable.
 */
final class PassedOn {
    /** {@code key.consumer} decides about these. */
    private static final HeaderName[] OF_CONSUMER =
            names(List.of("x-consumer-name", "x-consumer-groups", "x-consumer-plan"));

    /** As with {@code X-Forwarded-For}, a response that depends on these must say so. */
    private static final List<String> OF_CONNECTION = List.of("x-real-ip", "x-original-forwarded-for");

    /** The URL decides these, unless a trusted proxy has sent them. */
    private static final List<String> OF_URL = List.of("x-scheme", "x-forwarded-scheme", "x-forwarded-port");

    /** With these, a trusted proxy reports the URL that its client has used. Backends choose sites and build links by them. */
    private static final List<String> OF_PUBLIC_URL = List.of(
            "x-forwarded-host",
            "x-forwarded-prefix",
            "x-forwarded-port",
            "x-forwarded-scheme",
            "x-forwarded-ssl",
            "forwarded");

    private static final Pattern HOST_OR_SCHEME =
            Pattern.compile("(?:^|[;,])\\s*((?:host|proto)=[^;,]*)", Pattern.CASE_INSENSITIVE);

    private static final int DIGEST_BYTES = 16;

    private final List<String> unkeyed;
    private final HeaderName[] skipped;
    private final HeaderName[] ofPublicUrl;
    private final boolean byConsumer;
    private final boolean byCredential;

    PassedOn(CachePolicy policy) {
        unkeyed = Stream.concat(policy.ignoredHeaders().stream(), OF_CONNECTION.stream())
                .map(name -> name.toLowerCase(Locale.ROOT))
                .toList();
        skipped = names(Stream.concat(unkeyed.stream(), OF_URL.stream()).toList());
        ofPublicUrl = names(
                OF_PUBLIC_URL.stream().filter(name -> !unkeyed.contains(name)).toList());
        byConsumer = policy.consumer();
        byCredential = !unkeyed.contains("authorization");
    }

    private static HeaderName[] names(List<String> names) {
        return names.stream().map(HeaderName::of).toArray(HeaderName[]::new);
    }

    /** @param vary lower-case names */
    boolean leavesOut(List<String> vary) {
        return !Collections.disjoint(vary, unkeyed);
    }

    /**
     * Empty if nothing is passed on. A digest, because the values may be secrets, and keys are stored and shown.
     *
     * @param sent the head as the client has sent it
     * @param parameters those that policies have set
     */
    String digest(FilterContext exchange, RequestHead sent, RouteKey route, String parameters) {
        RequestHead head = exchange.current();
        Identity identity = exchange.identity();
        String all = parameters;
        for (int field = 0; field < head.headerCount() && head.isSetByPolicy(field); field++) {
            if (!isOneOf(skipped, head, field) && (identity == null || !isOneOf(OF_CONSUMER, head, field))) {
                all += "\n" + head.text(head.nameStart(field), head.valueEnd(field));
            }
        }
        for (HeaderName name : ofPublicUrl) {
            // The current request lacks those of a client that is not trusted.
            String value = CacheRequest.has(sent, name) ? head.joined(name, ",") : null;
            String differing = value == null ? "" : beyondUrl(name.toString(), value, exchange);
            all = differing.isEmpty() ? all : all + "\n\n" + name + ":" + differing;
        }
        if (byConsumer && identity != null) {
            // A token that is forwarded or exchanged has more than the consumer's name.
            String credential = !byCredential ? null : exchange.request().header(CacheRequest.AUTHORIZATION);
            all = credential == null ? all : all + "\n\n" + credential;
            String token = byCredential ? exchange.tokenForBackend() : null;
            all = token == null || credential != null && credential.endsWith(token) ? all : all + "\n\n" + token;
            all = route.metadata() ? all + "\n\n" + identity.consumer().metadata() : all;
        }
        all = route.country() ? all + "\n\n" + head.clientLocation().countryText() : all;
        all = route.asn() ? all + "\n\n" + head.clientLocation().asnText() : all;
        return all.isEmpty()
                ? ""
                : Base64.getUrlEncoder().withoutPadding().encodeToString(Arrays.copyOf(Sha256.of(all), DIGEST_BYTES));
    }

    /** Empty if the header only repeats the URL of the request, as it does behind most load balancers. */
    private static String beyondUrl(String name, String value, FilterContext exchange) {
        boolean secure = exchange.isSecure();
        if (name.equals("forwarded")) { // it also names the client
            return HOST_OR_SCHEME
                    .matcher(value)
                    .results()
                    .map(found -> found.group(1))
                    .collect(Collectors.joining(";"));
        }
        boolean repeats = switch (name) {
            case "x-forwarded-host" ->
                CacheRequest.authority(value, secure).equalsIgnoreCase(CacheRequest.authority(exchange.head(), secure));
            case "x-forwarded-port" -> value.equals(secure ? "443" : "80");
            case "x-forwarded-scheme" -> value.equals(secure ? "https" : "http");
            default -> false;
        };
        return repeats ? "" : value;
    }

    private static boolean isOneOf(HeaderName[] names, RequestHead head, int field) {
        for (HeaderName name : names) {
            if (name.matches(head.buffer(), head.nameStart(field), head.nameEnd(field))) {
                return true;
            }
        }
        return false;
    }
}
