package io.weir.policy.cache;

import io.weir.config.model.RewritePolicy;
import io.weir.config.model.Template.Variable;
import io.weir.config.parse.HeaderEditTarget;
import io.weir.config.parse.MappingReader;
import io.weir.config.parse.PolicyKind;
import io.weir.config.parse.Units;
import io.weir.config.parse.ValueParsers;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Reads {@code cache}. */
final class CachePolicyReader {
    private static final String KEY = "a mapping such as { query: [id, page], headers: [X-Tenant] }";
    private static final String PARAMETER = "the name of a query parameter";
    private static final String COOKIE = "the name of a cookie";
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
        long memory = fields.size("memory", CachePolicy.MEMORY, MIN_MEMORY, MAX_MEMORY);
        long normal = Math.min(CachePolicy.MAX_ENTRY, memory);
        long entry = fields.size("max-entry", normal, MIN_ENTRY, MAX_ENTRY);
        Optional<MappingReader> key = fields.child("key", KEY);
        CachePolicy policy = new CachePolicy(
                name,
                memory,
                entry,
                key.filter(of -> of.has("query")).map(of -> of.words("query", PARAMETER, CachePolicyReader::parameter)),
                key.map(of -> of.words("headers", ValueParsers.FIELD, ValueParsers::headerName))
                        .orElse(List.of()),
                key.map(of -> of.words("cookies", COOKIE, CachePolicyReader::cookie))
                        .orElse(List.of()),
                key.flatMap(of -> of.value("consumer", ValueParsers::bool, ValueParsers.TRUTH))
                        .orElse(false),
                key.flatMap(of -> of.value("authenticated", ValueParsers::bool, ValueParsers.TRUTH))
                        .orElse(true),
                fields.duration("heuristic", CachePolicy.HEURISTIC, Duration.ZERO),
                fields.duration("negative", Duration.ZERO, Duration.ZERO),
                fields.flag("strip-tags", false),
                fields.flag("cluster", true),
                fields.child("disk", DISK).map(disk -> disk(disk, entry)),
                key.map(CachePolicyReader::queryRules).orElse(CachePolicy.QueryRules.NONE),
                fields.value("client-no-cache", ValueParsers.either("ignore", "honor"), "honor or ignore")
                        .orElse(false),
                fields.child("bypass", "a mapping such as { cookies: [session] }")
                        .map(CachePolicyReader::bypass)
                        .orElse(CachePolicy.Bypass.NONE),
                fields.value(
                        "status-header",
                        text -> HeaderEditTarget.addableHeader(text)
                                .filter(header -> !header.equalsIgnoreCase("Cache-Status")),
                        "a header name, e.g. X-Cache-Status"),
                key.map(of -> of.words("ignore-headers", ValueParsers.FIELD, ValueParsers::headerName))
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
                fields.words("cookies", COOKIE, CachePolicyReader::cookie),
                fields.words("headers", ValueParsers.FIELD, ValueParsers::headerName),
                fields.words("query", PARAMETER, CachePolicyReader::parameter));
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
                key.flag("sort-query", false), key.words("ignore-query", PARAMETER, CachePolicyReader::parameter));
    }

    private static CachePolicy.Disk disk(MappingReader fields, long entry) {
        String path = fields.required("path", CachePolicyReader::path, PATH, "cache");
        long size = fields.size("size", CachePolicy.DISK, MIN_DISK, MAX_DISK);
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
            case REQUEST_HEADER, QUERY -> true; // RequestInputs adds them
            case PATH, PATH_REST, MATCH, REQUEST_METHOD, REQUEST_HOST, REQUEST_PATH, API_NAME, API_VERSION -> true;
            case REQUEST_SCHEME, REQUEST_PORT, REQUEST_AUTHORITY, MAP ->
                true; // a map stands for the variables that it reads
            case REQUEST_URI, REQUEST_QUERY ->
                cache.query().isEmpty() && cache.queryRules().equals(CachePolicy.QueryRules.NONE);
            case RESPONSE_HEADER, RESPONSE_STATUS, CACHE_STATUS -> true;
        };
    }
}
