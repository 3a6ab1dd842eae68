package io.weir.config.model;

import io.weir.protocol.bundle.Bundle;
import io.weir.protocol.hash.Sha256;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Rejects client addresses in {@code deny} and, unless {@code allow} is empty, those outside it.
 *
 * @param allow networks (CIDR), {@code country:CODE}, {@code asn:NUMBER}, or lists: a local or bundled file, a URL, or {@code env:NAME} of a URL
 * @param deny in the same format
 * @param except the clients to which {@code deny} does not apply
 * @param refresh the time between downloads of a list
 */
public record AddressPolicy(String name, List<String> allow, List<String> deny, List<String> except, Duration refresh)
        implements Policy {
    public static final Duration REFRESH = Duration.ofHours(1);

    /** The names of all fields of the configuration that take lists of networks. */
    public static final Set<String> FIELDS = Set.of("allow", "deny", "except", "trusted", "address");

    public AddressPolicy {
        allow = List.copyOf(allow);
        deny = List.copyOf(deny);
        except = List.copyOf(except);
    }

    @Override
    public List<String> networks() {
        return Stream.of(allow, deny, except).flatMap(List::stream).toList();
    }

    public static boolean isUrl(String entry) {
        return entry.regionMatches(true, 0, "http://", 0, 7) || entry.regionMatches(true, 0, "https://", 0, 8);
    }

    /** Whether the entry names a list of networks. */
    public static boolean isList(String entry) {
        return entry.startsWith("file:") || entry.startsWith(Bundle.SCHEME) || isDownloaded(entry);
    }

    public static boolean isDownloaded(String entry) {
        return isUrl(entry) || entry.startsWith("env:") || entry.startsWith("secret:");
    }

    /** The entry for messages. A short digest takes the place of a URL's query, which may have a key. */
    public static String shown(String entry) {
        int query = isUrl(entry) ? entry.indexOf('?') : -1;
        return query < 0
                ? Bundle.shown(entry)
                : entry.substring(0, query) + "?#" + HexFormat.of().formatHex(Sha256.of(entry), 0, 3);
    }

    /** The files and URLs in all fields with networks, as often as they are named. */
    public static Stream<String> listsOf(GatewayConfig document) {
        return Stream.of(
                        document.policies().stream().flatMap(policy -> policy.networks().stream()),
                        document.listeners().stream().flatMap(listener -> listener.trusted().stream()),
                        document.routes().stream()
                                .map(Route::match)
                                .filter(Route.Match::mayHaveAddressLists)
                                .flatMap(Route.Match::addressLists))
                .flatMap(entries -> entries)
                .filter(AddressPolicy::isList);
    }
}
