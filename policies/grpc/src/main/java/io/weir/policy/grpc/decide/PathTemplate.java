package io.weir.policy.grpc.decide;

import java.util.List;

/**
 * A path of google.api.http: {@code /v1/{name=shelves/*}/books:list}. Immutable.
 *
 * <pre>
 * Template = "/" Segments [ Verb ] ;
 * Segments = Segment { "/" Segment } ;
 * Segment  = "*" | "**" | LITERAL | Variable ;
 * Variable = "{" FieldPath [ "=" Segments ] "}" ;
 * FieldPath = IDENT { "." IDENT } ;
 * Verb     = ":" LITERAL ;
 * </pre>
 *
 * @param segments what each segment of a path has to be, variables resolved
 * @param verb what stands behind the last colon; empty: there is none
 * @param variables in their order
 */
public record PathTemplate(List<Segment> segments, String verb, List<Variable> variables) {
    public PathTemplate {
        segments = List.copyOf(segments);
        variables = List.copyOf(variables);
    }

    public sealed interface Segment {}

    /** Matches exactly this text. */
    public record Literal(String text) implements Segment {}

    public enum Wild implements Segment {
        /** Any one segment, {@code *}. */
        ONE,
        /** Zero or more remaining segments, {@code **}; only at the end. */
        REST
    }

    /**
     * A captured range of segments.
     *
     * @param field a dotted field path
     * @param from inclusive
     * @param to exclusive; {@link #OPEN} for the end of the path
     */
    public record Variable(String field, int from, int to) {
        public static final int OPEN = -1;

        /** Whether the value may contain slashes, which then differ from encoded ones. */
        public boolean spansSegments() {
            return to != from + 1;
        }
    }

    /** A template syntax error, with its position. */
    public static final class Malformed extends Exception {
        private static final long serialVersionUID = 1L;

        Malformed(String text, int at, String why) {
            super("\"" + text + "\" " + why + " (at character " + (at + 1) + ")");
        }
    }

    public static PathTemplate parse(String text) throws Malformed {
        return new TemplateParser(text).template();
    }

    /** Whether the template ends with {@code **}. */
    boolean isOpen() {
        return !segments.isEmpty() && segments.get(segments.size() - 1) == Wild.REST;
    }

    /** Equal for templates that match the same paths. */
    public String shape() {
        StringBuilder shape = new StringBuilder();
        for (Segment segment : segments) {
            shape.append('/').append(spelled(segment));
        }
        return verb.isEmpty()
                ? shape.toString()
                : shape.append(':').append(verb).toString();
    }

    private static String spelled(Segment segment) {
        if (segment instanceof Literal literal) {
            return literal.text();
        }
        return segment == Wild.ONE ? "*" : "**";
    }
}
