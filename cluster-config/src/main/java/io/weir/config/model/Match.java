package io.weir.config.model;

import java.util.List;
import java.util.Optional;

/**
 * A route's conditions, all of which must match. An empty list matches everything.
 *
 * @param hosts exact ({@code api.example.com}) or wildcard ({@code *.example.com}, one or more labels)
 * @param path {@code /exact}, {@code /prefix/**} (any suffix, even empty) or {@code /orders/{id}} (one segment each)
 * @param listeners listener names
 */
public record Match(
        List<String> hosts,
        String path,
        List<String> methods,
        List<FieldMatch> headers,
        List<FieldMatch> query,
        List<String> listeners) {
    public Match {
        hosts = List.copyOf(hosts);
        methods = List.copyOf(methods);
        headers = List.copyOf(headers);
        query = List.copyOf(query);
        listeners = List.copyOf(listeners);
    }

    /** @param value empty checks only for presence */
    public record FieldMatch(String name, Optional<String> value) {}
}
