package io.weir.config.model;

import java.util.List;
import java.util.Optional;

/** Match conditions and the handling of matching requests. */
public record Route(
        String name,
        Match match,
        List<String> policies,
        Action action,
        Optional<Rewrite> rewrite,
        FieldEdits request,
        FieldEdits response) {
    public Route {
        policies = List.copyOf(policies);
    }

    /** The action of a route for requests that passed its policies. */
    public sealed interface Action {
        /** To one of the upstreams, by weight. */
        record Forward(List<Target> targets) implements Action {
            public Forward {
                targets = List.copyOf(targets);
            }
        }

        /** @param weight 0 to 1,000,000, relative to the others */
        record Target(String upstream, int weight) {}

        /** @param location absolute, or a path; {@code {path}} and {@code {query}} stand for the request's own */
        record Redirect(int status, String location) implements Action {}

        /** A fixed response. */
        record Respond(int status, String body, String contentType) implements Action {}
    }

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

    /**
     * Replaces a path prefix before forwarding.
     *
     * @param mapsLocation whether URLs in responses are mapped back
     */
    public record Rewrite(String prefix, String replacement, boolean mapsLocation) {
        public Rewrite(String prefix, String replacement) {
            this(prefix, replacement, true);
        }
    }
}
