package io.weir.config.parse;

import io.weir.config.parse.ConfigLocation.ConfigPath;
import io.weir.config.parse.ConfigLocation.Position;
import io.weir.config.parse.SyntaxNode.ListItemSink;
import io.weir.config.parse.SyntaxNode.SyntaxException;
import io.weir.protocol.json.JsonFactories;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.TokenStreamLocation;
import tools.jackson.core.json.JsonFactory;

/** Parses JSON into a {@link SyntaxNode}, using the streaming parser for token positions. */
final class JsonTree {
    private static final int MAX_DEPTH = 50;
    private static final JsonFactory FACTORY = JsonFactories.builder()
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxNestingDepth(MAX_DEPTH)
                    .maxStringLength(ConfigReader.MAX_CHARACTERS)
                    .build())
            .build();

    private final JsonParser parser;
    private final Mistakes mistakes;
    private final ListItemSink lists;

    private JsonTree(JsonParser parser, Mistakes mistakes, ListItemSink lists) {
        this.parser = parser;
        this.mistakes = mistakes;
        this.lists = lists;
    }

    /** Duplicate keys go to {@code mistakes}; the first one counts. */
    static SyntaxNode read(String text, Mistakes mistakes) throws SyntaxException {
        return read(text, mistakes, ListItemSink.NONE);
    }

    /** @param lists receives the items of top-level lists */
    static SyntaxNode read(String text, Mistakes mistakes, ListItemSink lists) throws SyntaxException {
        try (JsonParser parser = FACTORY.createParser(ObjectReadContext.empty(), text)) {
            JsonTree reader = new JsonTree(parser, mistakes, lists);
            if (parser.nextToken() == null) {
                return new SyntaxNode.Scalar(Position.START, "", SyntaxNode.Scalar.Form.NOTHING);
            }
            SyntaxNode tree = reader.value(ConfigPath.ROOT);
            if (parser.nextToken() != null) {
                throw new SyntaxException(reader.here(), "there is more text after the top-level value");
            }
            return tree;
        } catch (JacksonException e) {
            throw new SyntaxException(at(e.getLocation()), firstLine(e.getOriginalMessage()));
        }
    }

    private SyntaxNode value(ConfigPath path) {
        Position at = here();
        JsonToken token = parser.currentToken();
        if (token == JsonToken.START_OBJECT) {
            return mapping(at, path);
        }
        if (token == JsonToken.START_ARRAY) {
            List<SyntaxNode> items = new ArrayList<>();
            while (parser.nextToken() != JsonToken.END_ARRAY) {
                items.add(value(path.item(items.size())));
            }
            return new SyntaxNode.Sequence(at, items);
        }
        return new SyntaxNode.Scalar(at, parser.getString(), form(token));
    }

    private static SyntaxNode.Scalar.Form form(JsonToken token) {
        if (token == JsonToken.VALUE_NULL) {
            return SyntaxNode.Scalar.Form.NOTHING;
        }
        if (token.isBoolean()) {
            return SyntaxNode.Scalar.Form.TRUTH;
        }
        return token.isNumeric() ? SyntaxNode.Scalar.Form.NUMBER : SyntaxNode.Scalar.Form.TEXT;
    }

    private SyntaxNode mapping(Position at, ConfigPath path) {
        Map<String, SyntaxNode.Entry> entries = new LinkedHashMap<>();
        while (parser.nextToken() != JsonToken.END_OBJECT) {
            String key = parser.currentName();
            Position keyAt = here();
            ConfigPath field = path.field(key);
            JsonToken token = parser.nextToken();
            boolean streamed = path == ConfigPath.ROOT
                    && token == JsonToken.START_ARRAY
                    && !entries.containsKey(key)
                    && lists.takes(key);
            SyntaxNode value = streamed ? items(key, field) : value(field);
            SyntaxNode.Entry first = entries.putIfAbsent(key, new SyntaxNode.Entry(keyAt, value));
            if (first != null) {
                String where = "appears twice; the first one is in line "
                        + first.keyAt().line();
                mistakes.add(new ConfigLocation(keyAt, field), where, "each field once");
            }
        }
        return new SyntaxNode.Mapping(at, entries);
    }

    /** Streams the items of a list. */
    private SyntaxNode items(String key, ConfigPath path) {
        Position at = here();
        for (int i = 0; parser.nextToken() != JsonToken.END_ARRAY; i++) {
            ConfigPath item = path.item(i);
            int offset = (int) parser.currentTokenLocation().getCharOffset();
            lists.take(key, value(item), item, offset);
        }
        return new SyntaxNode.Sequence(at, List.of());
    }

    private Position here() {
        Position at = at(parser.currentTokenLocation());
        return new Position(at.line(), at.column(), mistakes.part());
    }

    private static Position at(TokenStreamLocation location) {
        return location == null
                ? Position.START
                : new Position(Math.max(1, location.getLineNr()), Math.max(1, location.getColumnNr()));
    }

    private static String firstLine(String message) {
        int end = message.indexOf('\n');
        return end < 0 ? message : message.substring(0, end);
    }
}
