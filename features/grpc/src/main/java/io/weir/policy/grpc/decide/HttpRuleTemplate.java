package io.weir.policy.grpc.decide;

import java.util.ArrayList;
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
public record HttpRuleTemplate(List<Segment> segments, String verb, List<Variable> variables) {
    public HttpRuleTemplate {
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

    public static HttpRuleTemplate parse(String text) throws Malformed {
        return new TemplateParser(text).template();
    }

    /** Whether the template ends with {@code **}. */
    boolean isOpen() {
        return !segments.isEmpty() && segments.getLast() == Wild.REST;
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

    /** Reads one template, from left to right. One use. */
    private static final class TemplateParser {
        private final String text;
        private final List<Segment> segments = new ArrayList<>();
        private final List<Variable> variables = new ArrayList<>();
        private int at;

        TemplateParser(String text) {
            this.text = text;
        }

        HttpRuleTemplate template() throws Malformed {
            expect('/', "does not begin with a slash");
            segments(false);
            String verb = "";
            if (at < text.length() && text.charAt(at) == ':') {
                at++;
                verb = literal("has no verb after its colon");
            }
            if (at < text.length()) {
                throw wrong("has an unexpected \"" + text.charAt(at) + "\" after its end");
            }
            return new HttpRuleTemplate(segments, verb, variables);
        }

        private void segments(boolean inVariable) throws Malformed {
            segment(inVariable);
            while (at < text.length() && text.charAt(at) == '/') {
                at++;
                segment(inVariable);
            }
        }

        private void segment(boolean inVariable) throws Malformed {
            if (!segments.isEmpty() && segments.getLast() == Wild.REST) {
                throw wrong("has a segment after **, which must be last");
            }
            if (text.startsWith("**", at)) {
                at += 2;
                segments.add(Wild.REST);
            } else if (text.startsWith("*", at)) {
                at++;
                segments.add(Wild.ONE);
            } else if (text.startsWith("{", at)) {
                if (inVariable) {
                    throw wrong("has a variable within a variable");
                }
                at++;
                variable();
            } else {
                segments.add(new Literal(literal("has an empty segment")));
            }
        }

        private void variable() throws Malformed {
            String field = fieldPath();
            int from = segments.size();
            if (at < text.length() && text.charAt(at) == '=') {
                at++;
                segments(true);
            } else {
                segments.add(Wild.ONE);
            }
            expect('}', "has an unclosed variable");
            if (variables.stream().anyMatch(known -> known.field().equals(field))) {
                throw wrong("has " + field + " twice");
            }
            boolean open = segments.getLast() == Wild.REST;
            variables.add(new Variable(field, from, open ? Variable.OPEN : segments.size()));
        }

        private String fieldPath() throws Malformed {
            int start = at;
            identifier();
            while (at < text.length() && text.charAt(at) == '.') {
                at++;
                identifier();
            }
            return text.substring(start, at);
        }

        private void identifier() throws Malformed {
            int start = at;
            while (at < text.length() && isOfName(text.charAt(at), at > start)) {
                at++;
            }
            if (at == start) {
                throw wrong("lacks a field name");
            }
        }

        private static boolean isOfName(char c, boolean later) {
            return c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z' || c == '_' || later && c >= '0' && c <= '9';
        }

        private String literal(String otherwise) throws Malformed {
            int start = at;
            while (at < text.length() && isOfLiteral(text.charAt(at))) {
                at++;
            }
            if (at == start) {
                throw wrong(otherwise);
            }
            return text.substring(start, at);
        }

        /** Characters allowed unescaped in a segment (RFC 3986 §3.3), except those reserved by the grammar. */
        private static boolean isOfLiteral(char c) {
            return isOfName(c, true) || "-.~!$&'()+,;@".indexOf(c) >= 0;
        }

        private void expect(char c, String otherwise) throws Malformed {
            if (at >= text.length() || text.charAt(at) != c) {
                throw wrong(otherwise);
            }
            at++;
        }

        private Malformed wrong(String why) {
            return new Malformed(text, at, why);
        }
    }
}
