package io.weir.config.parse;

import io.weir.config.parse.ConfigLocation.ConfigPath;
import io.weir.config.parse.ConfigLocation.Position;
import io.weir.config.parse.SyntaxNode.ListItemSink;
import io.weir.config.parse.SyntaxNode.SyntaxException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.events.AliasEvent;
import org.yaml.snakeyaml.events.CollectionStartEvent;
import org.yaml.snakeyaml.events.Event;
import org.yaml.snakeyaml.events.NodeEvent;
import org.yaml.snakeyaml.events.ScalarEvent;
import org.yaml.snakeyaml.nodes.NodeId;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.parser.Parser;
import org.yaml.snakeyaml.parser.ParserImpl;
import org.yaml.snakeyaml.reader.ReaderException;
import org.yaml.snakeyaml.reader.StreamReader;
import org.yaml.snakeyaml.resolver.Resolver;

/**
 * Parses YAML into a {@link SyntaxNode}. Uses only parser events, so tags cannot instantiate objects. Aliases share their
 * target but count as expanded, so that a small text cannot become a huge configuration. Merge keys are applied
 * here, so that they mean the same in every place and in every file.
 */
final class YamlTree {
    static final String MERGE_KEY = "<<";

    private static final int MAX_DEPTH = 50;
    private static final int MAX_FOREIGN_DEPTH = 100;
    private static final int MAX_NODES = 4_000_000;

    private final Parser events;
    private final Mistakes mistakes;
    private final ListItemSink lists;
    private final boolean foreign;
    private final Resolver resolver = new Resolver();
    private final Map<String, Anchored> anchors = new HashMap<>();
    private int nodes;

    /**
     * The target of an alias.
     *
     * @param value null while it is still being parsed
     * @param nodes its size with aliases expanded
     */
    private record Anchored(@Nullable SyntaxNode value, int nodes) {}

    private YamlTree(Parser events, Mistakes mistakes, ListItemSink lists, boolean foreign) {
        this.foreign = foreign;
        this.events = events;
        this.mistakes = mistakes;
        this.lists = lists;
    }

    /** Duplicate keys go to {@code mistakes}; the first one counts. */
    static SyntaxNode read(String text, Mistakes mistakes) throws SyntaxException {
        return read(text, mistakes, ListItemSink.NONE);
    }

    /** @param lists receives the items of top-level lists */
    static SyntaxNode read(String text, Mistakes mistakes, ListItemSink lists) throws SyntaxException {
        return read(text, mistakes, lists, false);
    }

    /** See {@link ForeignYaml}. Entries whose key is no scalar are left out. */
    static SyntaxNode readForeign(String text) throws SyntaxException {
        return read(text, new Mistakes(""), ListItemSink.NONE, true);
    }

    private static SyntaxNode read(String text, Mistakes mistakes, ListItemSink lists, boolean foreign)
            throws SyntaxException {
        LoaderOptions options = new LoaderOptions();
        options.setCodePointLimit(foreign ? Integer.MAX_VALUE : ConfigReader.MAX_CHARACTERS);
        options.setProcessComments(false);
        StreamReader reader = new StreamReader(text);
        try {
            return new YamlTree(new ParserImpl(reader, options), mistakes, lists, foreign).document();
        } catch (NumberFormatException _) {
            // The scanner parses the eight digits of an escape as a signed number.
            throw new SyntaxException(at(reader.getMark()), "has an escape that is no character");
        } catch (MarkedYAMLException e) {
            Mark mark = e.getProblemMark() == null ? e.getContextMark() : e.getProblemMark();
            String problem = e.getProblem() == null ? "not valid YAML" : e.getProblem();
            throw new SyntaxException(mark == null ? Position.START : at(mark), problem);
        } catch (ReaderException e) {
            throw new SyntaxException(
                    placeOf(e.getCodePoint(), text),
                    "has the character U+%04X, which YAML allows only as an escape".formatted(e.getCodePoint()));
        } catch (YAMLException e) {
            throw new SyntaxException(Position.START, String.valueOf(e.getMessage()));
        }
    }

    /** The position in the library's exception is relative to its buffer. */
    private static Position placeOf(int codePoint, String text) {
        List<String> lines =
                text.substring(0, text.indexOf(codePoint) + 1).lines().toList();
        return lines.isEmpty()
                ? Position.START
                : new Position(lines.size(), lines.getLast().length());
    }

    /** The tags of other tools in a valid text, such as {@code !secret} or {@code !include}. They are ignored, so the value is plain text. */
    static List<ParseResult.Mistake> foreignTags(String file, String text) {
        List<ParseResult.Mistake> found = new ArrayList<>();
        if (text.indexOf('!') < 0 || ConfigText.isJson(text)) {
            return found;
        }
        LoaderOptions options = new LoaderOptions();
        options.setCodePointLimit(ConfigReader.MAX_CHARACTERS);
        Parser events = new ParserImpl(new StreamReader(text), options);
        for (Event event = events.getEvent(); !event.is(Event.ID.StreamEnd); event = events.getEvent()) {
            String tag = event instanceof ScalarEvent scalar
                    ? scalar.getTag()
                    : event instanceof CollectionStartEvent start ? start.getTag() : null;
            if (tag != null && tag.length() > 1 && !tag.startsWith(Tag.PREFIX)) {
                Position at = at(event.getStartMark());
                found.add(
                        new ParseResult.Mistake(
                                file,
                                at.line(),
                                at.column(),
                                "",
                                "has a YAML tag, which is ignored",
                                "a value without a tag; quotes around a text that begins with !; env:NAME or file:PATH for a secret"));
            }
        }
        return found;
    }

    private SyntaxNode document() throws SyntaxException {
        events.getEvent(); // the stream's start
        if (!events.getEvent().is(Event.ID.DocumentStart)) {
            return new SyntaxNode.Scalar(Position.START, "", SyntaxNode.Scalar.Form.NOTHING);
        }
        SyntaxNode tree = value(events.getEvent(), ConfigPath.ROOT, 0);
        events.getEvent(); // the document's end
        Event next = events.getEvent();
        if (!next.is(Event.ID.StreamEnd)) {
            throw new SyntaxException(at(next.getStartMark()), "has a second YAML document");
        }
        return tree;
    }

    private SyntaxNode value(Event event, ConfigPath path, int depth) throws SyntaxException {
        if (event instanceof AliasEvent alias) {
            return aliased(alias);
        }
        count(event, 1);
        int maxDepth = foreign ? MAX_FOREIGN_DEPTH : MAX_DEPTH;
        if (depth > maxDepth) {
            throw new SyntaxException(at(event), "nested deeper than " + maxDepth + " levels");
        }
        String anchor = ((NodeEvent) event).getAnchor();
        int before = nodes - 1;
        if (anchor != null) {
            anchors.put(anchor, new Anchored(null, 0));
            lists.anchor();
        }
        SyntaxNode tree;
        if (event.is(Event.ID.MappingStart)) {
            tree = mapping(event, path, depth);
        } else if (event.is(Event.ID.SequenceStart)) {
            List<SyntaxNode> items = new ArrayList<>();
            for (Event item = events.getEvent(); !item.is(Event.ID.SequenceEnd); item = events.getEvent()) {
                items.add(value(item, path.item(items.size()), depth + 1));
            }
            tree = new SyntaxNode.Sequence(at(event), items);
        } else {
            ScalarEvent scalar = (ScalarEvent) event;
            tree = new SyntaxNode.Scalar(at(event), scalar.getValue(), form(scalar));
        }
        if (anchor != null) {
            anchors.put(anchor, new Anchored(tree, nodes - before));
        }
        return tree;
    }

    private SyntaxNode aliased(AliasEvent alias) throws SyntaxException {
        Anchored anchored = anchors.get(alias.getAnchor());
        if (anchored == null) {
            throw new SyntaxException(at(alias.getStartMark()), "found undefined alias " + alias.getAnchor());
        }
        if (anchored.value == null) {
            throw new SyntaxException(at(alias.getStartMark()), "the alias " + alias.getAnchor() + " contains itself");
        }
        count(alias, anchored.nodes);
        return anchored.value;
    }

    private void count(Event event, int more) throws SyntaxException {
        nodes += more;
        if (nodes > MAX_NODES) {
            throw new SyntaxException(at(event), "too many values once aliases are expanded");
        }
    }

    /** Dates are strings, as in JSON. */
    private SyntaxNode.Scalar.Form form(ScalarEvent scalar) {
        String named = scalar.getTag();
        Tag tag = named == null || named.equals("!")
                ? resolver.resolve(
                        NodeId.scalar, scalar.getValue(), scalar.getImplicit().canOmitTagInPlainScalar())
                : new Tag(named);
        if (Tag.NULL.equals(tag)) {
            return SyntaxNode.Scalar.Form.NOTHING;
        }
        if (Tag.BOOL.equals(tag)) {
            return SyntaxNode.Scalar.Form.TRUTH;
        }
        return Tag.INT.equals(tag) || Tag.FLOAT.equals(tag)
                ? SyntaxNode.Scalar.Form.NUMBER
                : SyntaxNode.Scalar.Form.TEXT;
    }

    private SyntaxNode mapping(Event start, ConfigPath path, int depth) throws SyntaxException {
        Map<String, SyntaxNode.Entry> entries = new LinkedHashMap<>();
        List<SyntaxNode> merged = List.of();
        for (Event event = events.getEvent(); !event.is(Event.ID.MappingEnd); event = events.getEvent()) {
            Position keyAt = at(event);
            int before = nodes;
            SyntaxNode name = value(event, path, depth + 1);
            nodes = before;
            if (!(name instanceof SyntaxNode.Scalar key)) {
                mistakes.add(new ConfigLocation(keyAt, path), "a key must be a scalar", "a field's name");
                value(events.getEvent(), path, depth + 1);
                continue;
            }
            ConfigPath field = path.field(key.text());
            Event next = events.getEvent();
            boolean streamed = path == ConfigPath.ROOT
                    && next.is(Event.ID.SequenceStart)
                    && ((NodeEvent) next).getAnchor() == null
                    && !entries.containsKey(key.text())
                    && lists.takes(key.text());
            SyntaxNode value = streamed ? items(next, key.text(), field) : value(next, field, depth + 1);
            if (isMergeKey(event) && isMergeable(value)) {
                lists.anchor();
                merged = Stream.concat(merged.stream(), sources(value).stream()).toList();
                continue;
            }
            SyntaxNode.Entry entry = new SyntaxNode.Entry(keyAt, value);
            SyntaxNode.Entry first = entries.putIfAbsent(key.text(), entry);
            if (first != null && foreign) {
                entries.put(key.text(), entry);
            } else if (first != null) {
                mistakes.add(
                        new ConfigLocation(keyAt, field),
                        "appears twice; the first one is in line "
                                + first.keyAt().line(),
                        "each field once");
            }
        }
        // The mapping's own keys win, and then those of the earlier source (yaml.org/type/merge.html).
        for (SyntaxNode source : merged) {
            ((SyntaxNode.Mapping) source).entries().forEach(entries::putIfAbsent);
        }
        return new SyntaxNode.Mapping(at(start), entries);
    }

    /** In quotes it is an ordinary key. */
    private static boolean isMergeKey(Event key) {
        return key instanceof ScalarEvent scalar
                && scalar.getValue().equals(MERGE_KEY)
                && (scalar.getTag() == null ? scalar.isPlain() : scalar.getTag().equals(Tag.MERGE.getValue()));
    }

    private static boolean isMergeable(SyntaxNode value) {
        return sources(value).stream().allMatch(SyntaxNode.Mapping.class::isInstance);
    }

    private static List<SyntaxNode> sources(SyntaxNode value) {
        return value instanceof SyntaxNode.Sequence list ? list.items() : List.of(value);
    }

    /** Streams the items of a list. */
    private SyntaxNode items(Event start, String key, ConfigPath path) throws SyntaxException {
        int index = 0;
        for (Event event = events.getEvent(); !event.is(Event.ID.SequenceEnd); event = events.getEvent()) {
            ConfigPath item = path.item(index++);
            lists.take(key, value(event, item, 2), item, event.getStartMark().getIndex());
        }
        return new SyntaxNode.Sequence(at(start), List.of());
    }

    private static Position at(Mark mark) {
        return new Position(mark.getLine() + 1, mark.getColumn() + 1);
    }

    private Position at(Event event) {
        Mark mark = event.getStartMark();
        return new Position(mark.getLine() + 1, mark.getColumn() + 1, mistakes.part());
    }
}
