package io.weir.config.model;

import java.util.List;
import java.util.Optional;

/**
 * The request attribute used as a key: {@code consumer}, {@code address}, {@code country}, {@code asn}, {@code header:NAME}, {@code query:NAME},
 * {@code cookie:NAME}, {@code path:PARAMETER}, {@code claim:NAME}, {@code group:PATTERN}, {@code metadata:NAME}, {@code route} (one key for each route) or {@code all} (one key for all routes). Limits also take {@code mcp-method} and
 * {@code mcp-tool}, with or without a name, and then apply only to the requests that have such a method or tool.
 *
 * @param name the header, cookie, parameter, claim, groups, metadata, method or tool; empty for other kinds
 */
public record RequestKey(Kind kind, String name) {
    public enum Kind {
        CONSUMER,
        ADDRESS,
        HEADER,
        QUERY,
        PATH,
        CLAIM,
        ROUTE,
        COOKIE,
        MCP_METHOD,
        MCP_TOOL,
        ALL,
        GROUP,
        METADATA,
        COUNTRY,
        ASN
    }

    public static final RequestKey CONSUMER = new RequestKey(Kind.CONSUMER, "");
    public static final RequestKey ADDRESS = new RequestKey(Kind.ADDRESS, "");
    public static final RequestKey ROUTE = new RequestKey(Kind.ROUTE, "");

    /** The keys of a limit or budget that each consumer has once. */
    public static final List<RequestKey> BY_CONSUMER = List.of(CONSUMER);

    /** The value of the key {@code all}. */
    public static final String EVERYTHING = "all";

    /** Whether the key requires an authenticated consumer. */
    public boolean requiresConsumer() {
        return kind == Kind.CONSUMER || kind == Kind.CLAIM || kind == Kind.GROUP || kind == Kind.METADATA;
    }

    /**
     * Whether a route can reach only its own count, or that of the caller whom it serves. Clients and routes choose the other keys, or
     * share the count for requests without the key.
     */
    public boolean isConfined() {
        return kind == Kind.CONSUMER || kind == Kind.ADDRESS || kind == Kind.ROUTE;
    }

    /** Whether it has the same value for all clients. */
    public boolean isCommon() {
        return kind == Kind.ALL || kind == Kind.ROUTE;
    }

    /** What the key needs from a database. */
    public Optional<Geo.Attribute> geoAttribute() {
        return kind == Kind.COUNTRY
                ? Optional.of(Geo.Attribute.COUNTRY)
                : kind == Kind.ASN ? Optional.of(Geo.Attribute.ASN) : Optional.empty();
    }

    /** Whether the key requires the policy {@code mcp}. */
    public boolean requiresMcp() {
        return kind == Kind.MCP_METHOD || kind == Kind.MCP_TOOL;
    }

    @Override
    public String toString() {
        String word = kind.name().toLowerCase(java.util.Locale.ROOT).replace('_', '-');
        return name.isEmpty() ? word : word + ":" + name;
    }

    /** Whether a value of this key is often enough to impersonate the client. */
    public boolean mayBeSecret() {
        return kind == Kind.HEADER || kind == Kind.COOKIE || kind == Kind.QUERY;
    }
}
