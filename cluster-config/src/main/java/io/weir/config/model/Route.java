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
}
