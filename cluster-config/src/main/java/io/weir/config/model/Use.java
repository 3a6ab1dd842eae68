package io.weir.config.model;

/**
 * What a policy or a route does with one part of a request.
 *
 * @param owner for messages, such as the name of a policy in quotes
 * @param name of the header or parameter; empty for other parts, and for any header
 */
public record Use(String owner, Step step, Role role, Part part, String name) {
    public enum Role {
        /** Access, a count or money depends on it. A later write is an error. */
        JUDGES,
        /** A choice depends on it that gives nobody more rights, such as that of an endpoint. A later write gets a warning. */
        CHOOSES_BY,
        WRITES
    }

    public enum Part {
        HEADER,
        /** That a header does not come from the client. Whatever fills it from other parts of the request writes this. */
        HEADER_ORIGIN,
        QUERY,
        BODY,
        /** The form in which the client writes the body, if it can choose one: a decoder writes this part. */
        BODY_FORMAT,
        /** Who gets the response. */
        RECIPIENT,
        /** Which upstream gets the request. */
        UPSTREAM
    }

    /** Header names are compared as many backends do: without regard to case, and with {@code _} for {@code -}. */
    public boolean hasSamePart(Use other) {
        return part == other.part
                && (part == Part.HEADER || part == Part.HEADER_ORIGIN
                        ? name.isEmpty() || name.replace('_', '-').equalsIgnoreCase(other.name.replace('_', '-'))
                        : name.equals(other.name));
    }
}
