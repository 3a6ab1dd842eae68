package io.weir.policy.transform.format;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.StringReader;
import java.util.ArrayDeque;
import java.util.Deque;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.events.Event;
import org.yaml.snakeyaml.events.MappingStartEvent;
import org.yaml.snakeyaml.events.NodeEvent;
import org.yaml.snakeyaml.events.ScalarEvent;
import org.yaml.snakeyaml.events.SequenceStartEvent;
import org.yaml.snakeyaml.parser.ParserImpl;
import org.yaml.snakeyaml.reader.StreamReader;

/** Parses one YAML document from events, so that invalid input is rejected before it is built. Single use. */
final class YamlReader {
    /** The scanner copies its lookahead every 1,024 characters, so long lines take quadratic time. */
    private static final int MAX_LINE_LENGTH = 256 * 1024;

    private final TreeBuilder tree;
    /** For each open collection, whether a key comes next. */
    private final Deque<Boolean> names = new ArrayDeque<>();

    private int documents;

    YamlReader(int depth) {
        tree = new TreeBuilder(depth);
    }

    JsonNode read(String text) throws BodyFault {
        checkLines(text);
        LoaderOptions options = new LoaderOptions();
        options.setCodePointLimit(Integer.MAX_VALUE);
        try {
            ParserImpl parser = new ParserImpl(new StreamReader(new StringReader(text)), options);
            Event event;
            do {
                event = parser.getEvent();
                take(event);
            } while (!event.is(Event.ID.StreamEnd));
        } catch (YAMLException e) {
            throw BodyFault.malformed("The body is not valid YAML");
        }
        return tree.tree();
    }

    private static void checkLines(String text) throws BodyFault {
        int start = 0;
        while (start < text.length()) {
            int end = text.indexOf('\n', start);
            int next = end < 0 ? text.length() : end + 1;
            if (next - start > MAX_LINE_LENGTH) {
                throw BodyFault.malformed("The body has a line of more than " + MAX_LINE_LENGTH + " characters");
            }
            start = next;
        }
    }

    private void take(Event event) throws BodyFault {
        if (event.is(Event.ID.Alias)) {
            throw BodyFault.malformed("The body has an alias, which is not allowed");
        } else if (event instanceof NodeEvent node && node.getAnchor() != null) {
            throw BodyFault.malformed("The body has an anchor, which is not allowed");
        } else if (event instanceof ScalarEvent scalar) {
            scalar(scalar);
        } else if (event instanceof MappingStartEvent mapping) {
            open(mapping.getTag(), true);
        } else if (event instanceof SequenceStartEvent sequence) {
            open(sequence.getTag(), false);
        } else if (event.is(Event.ID.MappingEnd) || event.is(Event.ID.SequenceEnd)) {
            tree.close();
            names.pop();
            valueEnded();
        } else if (event.is(Event.ID.DocumentStart) && ++documents > 1) {
            throw BodyFault.malformed("The body has more than one document");
        }
    }

    private static void checkTag(@org.jspecify.annotations.Nullable String tag) throws BodyFault {
        if (tag != null) {
            throw BodyFault.malformed("The body has a tag, which is not allowed");
        }
    }

    private boolean isName() {
        return Boolean.TRUE.equals(names.peek());
    }

    private void open(@org.jspecify.annotations.Nullable String tag, boolean mapping) throws BodyFault {
        checkTag(tag);
        if (isName()) {
            throw BodyFault.malformed("A name is a mapping or a sequence");
        }
        if (mapping) {
            tree.object();
        } else {
            tree.array();
        }
        names.push(mapping);
    }

    private void valueEnded() {
        if (tree.inObject()) {
            names.pop();
            names.push(true);
        }
    }

    private void scalar(ScalarEvent scalar) throws BodyFault {
        checkTag(scalar.getTag());
        if (isName()) {
            tree.name(scalar.getValue());
            names.pop();
            names.push(false);
            return;
        }
        if (scalar.isPlain()) {
            YamlScalar.put(tree, scalar.getValue());
        } else {
            tree.text(scalar.getValue());
        }
        valueEnded();
    }
}
