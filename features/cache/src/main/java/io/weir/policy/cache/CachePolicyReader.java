package io.weir.policy.cache;

import io.weir.config.model.RewritePolicy;
import io.weir.config.model.Template.Variable;
import io.weir.config.parse.HeaderEditTarget;
import io.weir.config.parse.MappingReader;
import io.weir.config.parse.PolicyKind;
import io.weir.config.parse.Units;
import io.weir.config.parse.ValueType;
import io.weir.config.parse.ValueTypes;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Reads {@code cache}. */
final class CachePolicyReader {
    private static final String KEY = "a mapping such as { query: [id, page], headers: [X-Tenant] }";
    private static final ValueType<String> PARAMETER =
            ValueType.text("parameter name", CachePolicyReader::parameter, "the name of a query parameter");
    private static final ValueType<String> COOKIE =
            ValueType.text("cookie name", CachePolicyReader::cookie, "the name of a cookie");
    private static final String DISK = "a mapping such as { path: cache, size: 4GiB }";
    private static final String PATH = "a folder relative to weir.node.data-dir, without '..'";
    private static final int MAX_FOLDER_NAME = 255;
    private static final long MIN_DISK = 1 << 20;
    private static final long MAX_DISK = 1L << 44;
    /** Entries larger than the disk size divided by this are not written to disk. */
    private static final long DISK_ENTRIES = 8;

    private static final long MIN_MEMORY = 64 << 10;
    private static final long MAX_MEMORY = 1L << 40;
    private static final long MIN_ENTRY = 1 << 10;
    private static final long MAX_ENTRY = 1L << 30;

    private CachePolicyReader() {}

    static CachePolicy read(String name, MappingReader fields) {
        long memory = fields.about("The memory for stored responses on each node. It is outside of the heap.")
                .size("memory", CachePolicy.MEMORY, MIN_MEMORY, MAX_MEMORY);
        long normal = Math.min(CachePolicy.MAX_ENTRY, memory);
        long entry = fields.about(
                        "The largest body that is stored. It must not be larger than `memory`.",
                        "`8MiB`, or `memory` if that is less")
                .size("max-entry", normal, MIN_ENTRY, MAX_ENTRY);
        Optional<MappingReader> key = fields.about("The parts of a request that distinguish one response from another.")
                .child("key", KEY);
        CachePolicy policy = new CachePolicy(
                name,
                memory,
                entry,
                key.filter(of -> of.has("query"))
                        .map(of -> of.about(
                                        "The parameters that distinguish responses. The others are not"
                                                + " forwarded, unless a rule of the route uses them.",
                                        "the whole query")
                                .words("query", PARAMETER)),
                key.map(of -> of.about("The request headers that distinguish responses, besides those in `Vary`.")
                                .words("headers", ValueTypes.HEADER))
                        .orElse(List.of()),
                key.map(of -> of.about("The cookies that distinguish responses.")
                                .words("cookies", COOKIE))
                        .orElse(List.of()),
                key.map(of -> of.about(
                                        "Each consumer gets separate responses, by its name, groups and plan. So does each"
                                                + " `Authorization` header that is forwarded. The route needs `authenticate`.")
                                .flag("consumer", false))
                        .orElse(false),
                key.map(of -> of.about("A request with credentials gets a response that was stored for"
                                        + " anonymous requests only if that has `public`, `s-maxage` or"
                                        + " `must-revalidate`. With `false`, it always gets it.")
                                .flag("authenticated", true))
                        .orElse(true),
                fields.about(
                                "How long the statuses 200, 203 and 204 are fresh if they have no explicit lifetime. It takes"
                                        + " the place of `heuristic`.")
                        .duration("default-ttl", Duration.ZERO, Duration.ZERO),
                fields.about("A response without an explicit lifetime is fresh for a tenth of the time since its"
                                + " `Last-Modified`, but at most for this long. With `0`, it is not fresh at all.")
                        .duration("heuristic", CachePolicy.HEURISTIC, Duration.ZERO),
                fields.about("How long the statuses 404, 405, 410, 414 and 501 are"
                                + " fresh if they have no explicit lifetime.")
                        .duration("negative", Duration.ZERO, Duration.ZERO),
                fields.about("Removes `Cache-Tag` and `Surrogate-Key` from responses.")
                        .flag("strip-tags", false),
                fields.about("The nodes share their stored responses.").flag("cluster", true),
                fields.about("Stores responses on each node's disk too.")
                        .child("disk", DISK)
                        .map(disk -> disk(disk, entry)),
                key.map(CachePolicyReader::queryRules).orElse(CachePolicy.QueryRules.NONE),
                fields.about("With `ignore`, the `Cache-Control` and `Pragma` of requests have no"
                                + " effect on the cache, so that a reload does not reach the backend.")
                        .valueOr("client-no-cache", ValueType.either("ignore", "honor"), false),
                fields.about("A request that has one of these, with any value, neither uses nor fills the cache.")
                        .child("bypass", "a mapping such as { cookies: [session] }")
                        .map(CachePolicyReader::bypass)
                        .orElse(CachePolicy.Bypass.NONE),
                fields.about("A response header that says what the cache did, such as `HIT`,"
                                + " `MISS` or `BYPASS`. It has the access log's `cache` in"
                                + " capitals, and replaces the backend's header of that name.")
                        .value(
                                "status-header",
                                ValueTypes.HEADER.parsedBy(
                                        text -> HeaderEditTarget.addableHeader(text)
                                                .filter(header -> !header.equalsIgnoreCase("Cache-Status")),
                                        "a header name, e.g. X-Cache-Status")),
                key.map(of -> of.about("Headers that policies set and on which responses do not"
                                        + " depend, such as a trace id from `ext-authz`.")
                                .words("ignore-headers", ValueTypes.HEADER))
                        .orElse(List.of()),
                key.map(of -> of.about(
                                        "Cookies that are not forwarded, unless they are in `cookies` or the request bypasses the cache."
                                                + " A name that ends in `*` is a prefix, as in `_ga*`.")
                                .words("ignore-cookies", COOKIE))
                        .orElse(List.of()));
        key.ifPresent(MappingReader::end);
        fields.end();
        if (policy.disk().isPresent() && name.length() > MAX_FOLDER_NAME) {
            fields.mistake(
                    "disk",
                    "needs a folder with the policy's name, which is too long",
                    "a name of at most " + MAX_FOLDER_NAME + " characters");
        }
        if (entry > memory) {
            fields.mistake("max-entry", "is larger than memory", "at most " + Units.size(memory));
        }
        return policy;
    }

    private static CachePolicy.Bypass bypass(MappingReader fields) {
        CachePolicy.Bypass bypass = new CachePolicy.Bypass(
                fields.about("The names of cookies. A name that ends in `*` is a prefix, as in `logged_in_*`.")
                        .words("cookies", COOKIE),
                fields.about("The names of request headers.").words("headers", ValueTypes.HEADER),
                fields.about("The names of query parameters.").words("query", PARAMETER));
        fields.end();
        if (bypass.equals(CachePolicy.Bypass.NONE)) {
            fields.mistakes().add(fields.place(), "has no names", "at least one in cookies, headers or query");
        }
        return bypass;
    }

    private static CachePolicy.QueryRules queryRules(MappingReader key) {
        if (key.has("query") && key.has("ignore-query")) {
            key.mistake("ignore-query", "cannot be combined with query", "one of the two");
        }
        return new CachePolicy.QueryRules(
                key.about("`?a=1&b=2` and `?b=2&a=1` share a response. The values of one name"
                                + " keep their order, and the backend gets the client's order.")
                        .flag("sort-query", false),
                key.about("The parameters that do not distinguish responses. They are not forwarded. A name"
                                + " that ends in `*` is a prefix, as in `utm_*`. Use either this or `query`.")
                        .words("ignore-query", PARAMETER));
    }

    private static CachePolicy.Disk disk(MappingReader fields, long entry) {
        String path = fields.about("The folder, relative to `weir.node.data-dir`.")
                .required("path", ValueType.text("path", CachePolicyReader::path, PATH), "cache");
        long size = fields.about("The disk space on each node. It must be at least eight times `max-entry`.")
                .size("size", CachePolicy.DISK, MIN_DISK, MAX_DISK);
        fields.end();
        if (size < DISK_ENTRIES * entry) {
            String min = Units.size(DISK_ENTRIES * entry);
            fields.mistake("size", "is too small for entries of max-entry", "at least " + min);
        }
        return new CachePolicy.Disk(path, size);
    }

    private static Optional<String> path(String text) {
        boolean plain = !text.isBlank() && text.chars().allMatch(c -> c >= ' ' && c < 127);
        return plain && !List.of(text.split("/", -1)).contains("..") ? Optional.of(text) : Optional.empty();
    }

    private static Optional<String> parameter(String text) {
        boolean plain = !text.isEmpty() && text.chars().allMatch(c -> c > ' ' && c < 127 && "&=#+%".indexOf(c) < 0);
        return plain ? Optional.of(text) : Optional.empty();
    }

    private static Optional<String> cookie(String text) {
        boolean plain = !text.isEmpty() && text.chars().allMatch(c -> c > ' ' && c < 127 && "=;,\"".indexOf(c) < 0);
        return plain ? Optional.of(text) : Optional.empty();
    }

    /** A value that changes a response and is not in the key would reach the next client. */
    static void checkKey(CachePolicy cache, PolicyKind.RouteCheck route) {
        Stream.concat(route.policies().stream(), route.backendPolicies().stream())
                .forEach(policy -> {
                    for (Variable variable : policy.variables()) {
                        if (!isInKey(cache, variable)
                                && !(variable.kind() == Variable.Kind.CLIENT_ADDRESS
                                        && policy instanceof RewritePolicy rewrite
                                        && rewrite.onlyForwardsAddress())) {
                            String message = "\"" + policy.name() + "\" uses {" + variable + "}, which \""
                                    + cache.name() + "\" does not include in its cache key";
                            route.mistake(message, "the value in the cache key, or a separate route");
                        }
                    }
                });
    }

    private static boolean isInKey(CachePolicy cache, Variable variable) {
        return switch (variable.kind()) {
            case CONSUMER_NAME, CONSUMER_GROUPS, CONSUMER_PLAN, CONSUMER_EXTERNAL_ID, CONSUMER_METADATA ->
                cache.consumer();
            case JWT, REQUEST_ID, CLIENT_ADDRESS -> false;
            case REQUEST_HEADER, QUERY, CLIENT_COUNTRY, CLIENT_ASN -> true; // RequestInputs adds them
            case PATH, PATH_REST, MATCH, REQUEST_METHOD, REQUEST_HOST, REQUEST_PATH, API_NAME, API_VERSION -> true;
            case REQUEST_SCHEME, REQUEST_PORT, REQUEST_AUTHORITY, MAP ->
                true; // a map stands for the variables that it reads
            case REQUEST_URI, REQUEST_QUERY ->
                cache.query().isEmpty() && cache.queryRules().equals(CachePolicy.QueryRules.NONE);
            case RESPONSE_HEADER, RESPONSE_STATUS, CACHE_STATUS -> true;
        };
    }
}
