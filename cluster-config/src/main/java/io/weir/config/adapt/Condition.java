package io.weir.config.adapt;

import io.weir.config.model.AdaptationRule.When;
import java.util.HashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Selects the requests that a rule applies to. Immutable.
 *
 * @param path null for every path
 * @param wholeOnly excludes partial updates
 */
record Condition(List<String> methods, @Nullable PathRule path, boolean wholeOnly) {
    static Condition of(When when, boolean wholeUnlessNamed) {
        PathRule path = when.path().map(text -> new PathRule(text, text)).orElse(null);
        return new Condition(
                when.methods(), path, wholeUnlessNamed && !when.methods().contains("PATCH"));
    }

    boolean holds(Operation operation) {
        return isForMethod(operation) && (path == null || path.matches(operation.path(), new HashMap<>()));
    }

    /** HEAD gets the same headers as GET (RFC 9110 §9.3.2). */
    boolean isForMethod(Operation operation) {
        String method = operation.method();
        return !(wholeOnly && operation.partial())
                && (methods.isEmpty() || methods.contains(method) || method.equals("HEAD") && methods.contains("GET"));
    }
}
