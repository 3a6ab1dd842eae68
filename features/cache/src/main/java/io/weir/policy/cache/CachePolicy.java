package io.weir.policy.cache;

import io.weir.config.model.Policy;
import io.weir.config.model.PrivateFolder;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Caches responses (RFC 9111).
 *
 * @param memoryBytes capacity per node
 * @param maxEntryBytes size limit per response
 * @param query parameters in the cache key, others are not forwarded; empty uses the whole query
 * @param headers request headers in the cache key
 * @param cookies cookies in the cache key
 * @param consumer caches separately per consumer
 * @param authenticated caches authenticated requests separately from anonymous ones
 * @param defaultTtl freshness of successes without an explicit lifetime; with {@link Duration#ZERO}, {@code heuristic} decides
 * @param heuristic maximum heuristic freshness; {@link Duration#ZERO} disables it
 * @param negative freshness of errors without an explicit lifetime
 * @param stripTags hides {@code Cache-Tag} and {@code Surrogate-Key} from clients
 * @param cluster whether nodes fetch entries from each other
 * @param disk empty for memory only
 * @param queryRules further rules for the query in the key
 * @param ignoresClient whether {@code Cache-Control} and {@code Pragma} of requests have no effect
 * @param statusHeader a response header for the outcome in one word
 * @param ignoredCookies cookies that are not forwarded; a final {@code *} matches any rest of a name
 */
public record CachePolicy(
        String name,
        long memoryBytes,
        long maxEntryBytes,
        Optional<List<String>> query,
        List<String> headers,
        List<String> cookies,
        boolean consumer,
        boolean authenticated,
        Duration defaultTtl,
        Duration heuristic,
        Duration negative,
        boolean stripTags,
        boolean cluster,
        Optional<Disk> disk,
        QueryRules queryRules,
        boolean ignoresClient,
        Bypass bypass,
        Optional<String> statusHeader,
        List<String> ignoredHeaders,
        List<String> ignoredCookies)
        implements Policy {
    public static final long MEMORY = 64L << 20;
    public static final long MAX_ENTRY = 8L << 20;
    public static final long DISK = 1L << 30;
    public static final Duration HEURISTIC = Duration.ofMinutes(10);

    /**
     * The disk tier.
     *
     * @param path a directory, absolute or relative to the data directory; each policy gets a subdirectory
     * @param sizeBytes capacity per node
     */
    public record Disk(String path, long sizeBytes) implements PrivateFolder {}

    /**
     * @param sorted whether the order of parameters with different names is irrelevant
     * @param ignored parameters that are neither in the key nor forwarded; a final {@code *} matches any rest of a name
     */
    public record QueryRules(boolean sorted, List<String> ignored) {
        public static final QueryRules NONE = new QueryRules(false, List.of());

        public QueryRules {
            ignored = List.copyOf(ignored);
        }

        boolean ignores(String name) {
            return matches(ignored, name);
        }
    }

    /**
     * A request that has one of these neither uses nor fills the cache.
     *
     * @param cookies a final {@code *} matches any rest of a name
     */
    public record Bypass(List<String> cookies, List<String> headers, List<String> query) {
        public static final Bypass NONE = new Bypass(List.of(), List.of(), List.of());
    }

    public CachePolicy {
        query = query.map(List::copyOf);
        headers = List.copyOf(headers);
        cookies = List.copyOf(cookies);
    }

    /** @param patterns a final {@code *} matches any rest of a name */
    static boolean matches(List<String> patterns, String name) {
        for (String pattern : patterns) {
            if (pattern.endsWith("*")
                    ? name.regionMatches(0, pattern, 0, pattern.length() - 1)
                    : name.equals(pattern)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Identifies the policy across nodes and on disk: responses that were stored under another identity are not used. It differs from
     * that of the releases before 0.8.0, which have stored personal responses. Leave out a new component while it has its default.
     */
    public String identity() {
        return toString().replace(", ignoresClient=" + ignoresClient, "").replace(", statusHeader=" + statusHeader, "");
    }

    @Override
    public List<String> removedResponseHeaders() {
        return Stream.concat(
                        stripTags ? Stream.of("Cache-Tag", "Surrogate-Key") : Stream.empty(), statusHeader.stream())
                .toList();
    }
}
