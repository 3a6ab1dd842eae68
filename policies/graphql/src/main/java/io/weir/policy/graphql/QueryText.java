package io.weir.policy.graphql;

import io.weir.policy.graphql.decide.Operation;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A parsed query: its operations by name. Immutable. */
record QueryText(Map<String, Operation> operations) {
    QueryText {
        operations = Map.copyOf(operations);
    }

    /** The operation that a request selects. */
    Operation operation(@Nullable String name) throws Refused {
        if (name == null || name.isEmpty()) {
            if (operations.size() != 1) {
                throw Refused.request("operationName is required when the query has several operations");
            }
            return operations.values().iterator().next();
        }
        Operation named = operations.get(name);
        if (named == null) {
            throw Refused.request("The query has no operation that matches operationName");
        }
        return named;
    }
}
