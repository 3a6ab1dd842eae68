package io.weir.config.parse;

import io.weir.protocol.json.JsonFactories;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.events.CollectionEndEvent;
import org.yaml.snakeyaml.events.CollectionStartEvent;
import org.yaml.snakeyaml.events.Event;
import org.yaml.snakeyaml.events.ScalarEvent;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;

/**
 * The characters that a value takes in a valid YAML or JSON text.
 *
 * @param key in the enclosing mapping; empty in a list
 * @param keyStart with {@code keyEnd}, the characters of the key; in a list both are {@code start}
 * @param end after the last character, without comments and blank lines that follow
 */
record TextSpan(Style style, String key, int keyStart, int keyEnd, int start, int end, List<TextSpan> children) {

    enum Style {
        /** A scalar or an alias. */
        LEAF,
        FLOW,
        BLOCK
    }

    /**
     * Finds a value with its children. Other values are not kept, because the text may be large.
     *
     * @param path the index of the field or item at each level
     */
    static TextSpan find(String text, List<Integer> path) {
        TextSpan span = ConfigText.isJson(text) ? json(text, path) : new YamlSpans(text).root(path);
        for (int index : path) {
            span = span.children.get(index);
        }
        return span;
    }

    /** -1 if there is no such field. */
    int indexOf(String field) {
        return children.stream().map(TextSpan::key).toList().indexOf(field);
    }

    private static TextSpan of(Style style, int start, int end, List<TextSpan> children) {
        return new TextSpan(style, "", start, start, start, end, children);
    }

    private TextSpan under(String name, int from, int to) {
        return new TextSpan(style, name, from, to, start, end, children);
    }

    /** The rest of the path within a child; null if the path does not lead through it. */
    private static @Nullable List<Integer> rest(@Nullable List<Integer> path, int child) {
        return path != null && !path.isEmpty() && path.getFirst() == child ? path.subList(1, path.size()) : null;
    }

    private static TextSpan json(String text, List<Integer> path) {
        // Jackson's offsets are only exact within one buffer.
        try (JsonParser parser = JsonFactories.PLAIN.createParser(ObjectReadContext.empty(), text.toCharArray())) {
            parser.nextToken();
            return json(parser, path);
        }
    }

    private static TextSpan json(JsonParser parser, @Nullable List<Integer> path) {
        int start = offset(parser);
        if (parser.currentToken().isScalarValue()) {
            int length = parser.getString().length();
            return of(
                    Style.LEAF,
                    start,
                    parser.currentToken() == JsonToken.VALUE_STRING
                            ? (int) parser.currentLocation().getCharOffset()
                            : start + length,
                    List.of());
        }
        List<TextSpan> children = new ArrayList<>();
        while (!parser.nextToken().isStructEnd()) {
            int keyStart = offset(parser);
            String key = "";
            if (parser.currentToken() == JsonToken.PROPERTY_NAME) {
                key = parser.currentName();
                parser.nextToken();
            }
            TextSpan child = json(parser, rest(path, children.size()));
            children.add(child.under(key, keyStart, child.start));
        }
        return of(Style.FLOW, start, offset(parser) + 1, path == null ? List.of() : children);
    }

    private static int offset(JsonParser parser) {
        return (int) parser.currentTokenLocation().getCharOffset();
    }

    private static final class YamlSpans {
        private final String text;
        private final Iterator<Event> events;
        private int codePoints;
        private int characters;

        YamlSpans(String text) {
            this.text = text;
            LoaderOptions options = new LoaderOptions();
            options.setCodePointLimit(Integer.MAX_VALUE);
            events = new Yaml(options).parse(new StringReader(text)).iterator();
        }

        TextSpan root(List<Integer> path) {
            events.next(); // the stream's start
            events.next(); // the document's start
            return value(events.next(), path);
        }

        private TextSpan value(Event event, @Nullable List<Integer> path) {
            int start = offset(event.getStartMark());
            if (!(event instanceof CollectionStartEvent collection)) {
                int end = offset(event.getEndMark());
                while (end > start && text.charAt(end - 1) <= ' ') {
                    end--; // a block scalar includes the line ends after it
                }
                return of(Style.LEAF, start, end, List.of());
            }
            List<TextSpan> children = new ArrayList<>();
            Event next = events.next();
            while (!(next instanceof CollectionEndEvent)) {
                List<Integer> rest = rest(path, children.size());
                if (event.is(Event.ID.MappingStart)) {
                    TextSpan key = value(next, null);
                    children.add(value(events.next(), rest)
                            .under(next instanceof ScalarEvent name ? name.getValue() : "", key.start, key.end));
                } else {
                    children.add(value(next, rest));
                }
                next = events.next();
            }
            if (collection.isFlow()
                    && (next.is(Event.ID.SequenceEnd) || text.charAt(offset(next.getStartMark())) == '}')) {
                return of(Style.FLOW, start, offset(next.getEndMark()), path == null ? List.of() : children);
            }
            // A pair without braces, as in [a: b], can only be replaced as a whole.
            boolean pair = collection.isFlow();
            return of(
                    pair ? Style.LEAF : Style.BLOCK,
                    start,
                    children.getLast().end,
                    path == null ? List.of() : children);
        }

        /** Marks count code points. */
        private int offset(Mark mark) {
            characters = text.offsetByCodePoints(characters, mark.getIndex() - codePoints);
            codePoints = mark.getIndex();
            return characters;
        }
    }
}
