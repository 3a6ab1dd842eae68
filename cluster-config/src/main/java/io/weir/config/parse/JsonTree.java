package io.weir.config.parse;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import io.weir.config.parse.ConfigLocation.ConfigPath;
import io.weir.config.parse.ConfigLocation.Position;
import io.weir.config.parse.Tree.ListItemSink;
import io.weir.config.parse.Tree.SyntaxException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Parses JSON into a {@link Tree}, using the streaming parser for token positions. */
final class JsonTree {
    private static final int MAX_DEPTH = 50;
    private static final JsonFactory FACTORY = JsonFactory.builder()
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
    static Tree read(String text, Mistakes mistakes) throws SyntaxException {
        return read(text, mistakes, ListItemSink.NONE);
    }

    /** @param lists receives the items of top-level lists */
    static Tree read(String text, Mistakes mistakes, ListItemSink lists) throws SyntaxException {
        try (JsonParser parser = FACTORY.createParser(text)) {
            JsonTree reader = new JsonTree(parser, mistakes, lists);
            if (parser.nextToken() == null) {
                return new Tree.Scalar(Position.START, "", Tree.Scalar.Form.NOTHING);
            }
            Tree tree = reader.value(ConfigPath.ROOT);
            if (parser.nextToken() != null) {
                throw new SyntaxException(reader.here(), "there is more text after the top-level value");
            }
            return tree;
        } catch (JsonParseException e) {
            throw new SyntaxException(at(e.getLocation()), firstLine(e.getOriginalMessage()));
        } catch (JsonProcessingException e) {
            throw new SyntaxException(at(e.getLocation()), firstLine(e.getOriginalMessage()));
        } catch (IOException e) {
            throw new SyntaxException(Position.START, firstLine(String.valueOf(e.getMessage())));
        }
    }

    private Tree value(ConfigPath path) throws IOException {
        Position at = here();
        JsonToken token = parser.currentToken();
        if (token == JsonToken.START_OBJECT) {
            return mapping(at, path);
        }
        if (token == JsonToken.START_ARRAY) {
            List<Tree> items = new ArrayList<>();
            while (parser.nextToken() != JsonToken.END_ARRAY) {
                items.add(value(path.item(items.size())));
            }
            return new Tree.Sequence(at, items);
        }
        return new Tree.Scalar(at, parser.getText(), form(token));
    }

    private static Tree.Scalar.Form form(JsonToken token) {
        if (token == JsonToken.VALUE_NULL) {
            return Tree.Scalar.Form.NOTHING;
        }
        if (token.isBoolean()) {
            return Tree.Scalar.Form.TRUTH;
        }
        return token.isNumeric() ? Tree.Scalar.Form.NUMBER : Tree.Scalar.Form.TEXT;
    }

    private Tree mapping(Position at, ConfigPath path) throws IOException {
        Map<String, Tree.Entry> entries = new LinkedHashMap<>();
        while (parser.nextToken() != JsonToken.END_OBJECT) {
            String key = parser.currentName();
            Position keyAt = here();
            ConfigPath field = path.field(key);
            JsonToken token = parser.nextToken();
            boolean streamed = path == ConfigPath.ROOT
                    && token == JsonToken.START_ARRAY
                    && !entries.containsKey(key)
                    && lists.takes(key);
            Tree value = streamed ? items(key, field) : value(field);
            Tree.Entry first = entries.putIfAbsent(key, new Tree.Entry(keyAt, value));
            if (first != null) {
                String where = "appears twice; the first one is in line "
                        + first.keyAt().line();
                mistakes.add(new ConfigLocation(keyAt, field), where, "each field once");
            }
        }
        return new Tree.Mapping(at, entries);
    }

    /** Streams the items of a list. */
    private Tree items(String key, ConfigPath path) throws IOException {
        Position at = here();
        for (int i = 0; parser.nextToken() != JsonToken.END_ARRAY; i++) {
            ConfigPath item = path.item(i);
            int offset = (int) parser.currentTokenLocation().getCharOffset();
            lists.take(key, value(item), item, offset);
        }
        return new Tree.Sequence(at, List.of());
    }

    private Position here() {
        return at(parser.currentTokenLocation());
    }

    private static Position at(JsonLocation location) {
        return location == null
                ? Position.START
                : new Position(Math.max(1, location.getLineNr()), Math.max(1, location.getColumnNr()));
    }

    private static String firstLine(String message) {
        int end = message.indexOf('\n');
        return end < 0 ? message : message.substring(0, end);
    }
}
