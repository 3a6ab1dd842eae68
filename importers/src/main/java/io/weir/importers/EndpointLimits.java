package io.weir.importers;

import static io.weir.importers.Draft.map;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;

/** Collects the connection limits of the servers of one upstream. Weir has one limit for all of them: the lowest. */
final class EndpointLimits {
    /** The highest limit, and the longest queue. */
    static final long MAX = 1_000_000;

    private final String option;

    /** Their limits would slow the servers that usually get the requests. */
    private final Set<Statement> backups = new HashSet<>();

    /** 0 for a server without a limit. */
    private final Map<Statement, Long> servers = new LinkedHashMap<>();

    /** @param option its name in the source */
    EndpointLimits(String option) {
        this.option = option;
    }

    /** @param limit empty if the server has none */
    void add(Statement server, String limit, boolean isBackup) {
        if (isBackup) {
            backups.add(server);
        }
        if (!limit.matches("\\d{0,15}")) {
            server.impossible(option + " is not a number");
        }
        servers.put(server, Draft.number(limit) instanceof Long number ? Math.min(number, MAX) : 0);
    }

    /** The field {@code limits} for HTTP; empty if no server has a limit. */
    Map<String, Object> ofRequests(long queue) {
        OptionalLong limit = lowest();
        return limit.isEmpty() ? map() : map("endpoint-concurrency", limit.getAsLong(), "queue", Math.min(queue, MAX));
    }

    /** The field {@code limits} for TCP; empty if no server has a limit. */
    Map<String, Object> ofConnections() {
        OptionalLong limit = lowest();
        return limit.isEmpty() ? map() : map("connections", limit.getAsLong());
    }

    private OptionalLong lowest() {
        OptionalLong lowest = servers.entrySet().stream()
                .filter(server -> !backups.contains(server.getKey()))
                .mapToLong(Map.Entry::getValue)
                .filter(limit -> limit > 0)
                .min();
        servers.forEach((server, own) -> {
            if (own != lowest.orElse(0)) {
                server.differs(
                        lowest.isEmpty()
                                ? "the " + option + " of a backup has no effect"
                                : "the lowest " + option + " of the main servers, " + lowest.getAsLong()
                                        + ", applies to each server");
            }
        });
        return lowest;
    }
}
