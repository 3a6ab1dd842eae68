package io.weir.config.parse;

import io.weir.config.parse.SyntaxNode.Mapping;
import io.weir.config.parse.SyntaxNode.Scalar;
import io.weir.config.parse.SyntaxNode.Sequence;
import io.weir.config.parse.TextSpan.Style;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.nodes.NodeId;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.resolver.Resolver;

/**
 * Edits values in a YAML or JSON text and keeps all other characters. It does not know what aliases refer to, so the caller verifies the result.
 * Paths are those of {@link TextSpan#find}.
 */
final class TextEditor {
    /** Each step parses the text. An update that would parse more characters than this replaces the whole object. */
    private static final long MAX_PARSED = 4 << 20;

    private static final int MIN_STEPS = 16;
    private static final Pattern PLAIN = Pattern.compile("[\\w/][\\w./*%-]*");
    private static final Pattern UNPRINTABLE = Pattern.compile("[^\\x20-\\x7e\\xa1-\\u2027\\u202a-\\ud7ff]");
    private static final Resolver RESOLVER = new Resolver();

    private final boolean json;
    private final String newline;
    private final String original;
    private String text;
    private int steps;
    private long parsed;

    TextEditor(String text) {
        this.text = text;
        original = text;
        json = ConfigText.isJson(text);
        newline = text.contains("\r\n") ? "\r\n" : "\n";
    }

    /** Adds an object at the end of a section, which need not exist. */
    String add(String section, SyntaxNode value) {
        TextSpan root = find(List.of());
        int index = root.indexOf(section);
        TextSpan list = index < 0 ? null : find(List.of(index));
        if (list != null
                && (!list.children().isEmpty()
                        || list.style() == Style.FLOW
                                && (root.style() == Style.FLOW || lineEnd(list.keyEnd()) < list.end()))) {
            insert(list, list.children().size(), null, value);
        } else if (root.style() == Style.BLOCK) {
            String indent = indent(root.children().getFirst().keyStart());
            String item = newline + indent + "  - " + block(value, indent + "    ");
            int at = lineEnd(list == null ? root.end() : list.end());
            splice(at, at, list == null ? newline + indent + section + ":" + item : item);
            if (list != null) {
                splice(list.keyEnd(), list.end(), ":");
            }
        } else if (list == null) {
            insert(root, root.children().size(), section, SyntaxNodes.list(List.of(value)));
        } else {
            replace(list, SyntaxNodes.list(List.of(value)));
        }
        return text;
    }

    String delete(String section, int index) {
        TextSpan list = find(List.of(find(List.of()).indexOf(section)));
        remove(list, index, true);
        if (list.style() == Style.BLOCK && list.children().size() == 1) {
            int at = text.indexOf(':', list.keyEnd()) + 1;
            splice(at, at, " []");
        }
        return text;
    }

    /** Deletes many objects, and parses the text once. */
    String deleteAll(String section, Set<Integer> indexes) {
        TextSpan list = find(List.of(find(List.of()).indexOf(section)));
        List<TextSpan> items = list.children();
        if (list.style() == Style.FLOW) {
            int first = items.getFirst().start();
            String separator = beginsLine(first) ? "," + newline + text.substring(lineStart(first), first) : ", ";
            String kept = IntStream.range(0, items.size())
                    .filter(i -> !indexes.contains(i))
                    .mapToObj(i ->
                            text.substring(items.get(i).start(), items.get(i).end()))
                    .collect(Collectors.joining(separator));
            return kept.isEmpty()
                    ? text.substring(0, list.start()) + "[]" + text.substring(list.end())
                    : text.substring(0, first)
                            + kept
                            + text.substring(items.getLast().end());
        }
        int at = text.indexOf(':', list.keyEnd()) + 1;
        StringBuilder kept =
                new StringBuilder(text.substring(0, at)).append(indexes.size() == items.size() ? " []" : "");
        for (int index : new TreeSet<>(indexes)) {
            kept.append(text, at, lineStart(dash(list, index)));
            int end = lineEnd(items.get(index).end());
            at = Math.min(text.length(), end + (text.startsWith("\r\n", end) ? 2 : 1));
        }
        return kept.append(text, at, text.length()).toString();
    }

    /** Rewrites only the fields and items that differ. */
    String change(String section, int index, SyntaxNode before, SyntaxNode after) {
        List<Integer> path = List.of(find(List.of()).indexOf(section), index);
        update(path, before, after);
        if (isExhausted()) {
            text = original;
            replace(find(path), after);
        }
        return text;
    }

    private boolean isExhausted() {
        return steps > MIN_STEPS && parsed > MAX_PARSED;
    }

    private TextSpan find(List<Integer> path) {
        steps++;
        parsed += text.length();
        return TextSpan.find(text, path);
    }

    private void update(List<Integer> path, SyntaxNode before, SyntaxNode after) {
        if (isExhausted() || SyntaxNodes.same(before, after)) {
            return;
        }
        TextSpan span = find(path);
        if (span.style() != Style.LEAF
                && before instanceof Mapping
                && !SyntaxNodes.fields(after).isEmpty()) {
            if (span.indexOf(YamlTree.MERGE_KEY) < 0
                    || SyntaxNodes.fields(before).containsKey(YamlTree.MERGE_KEY)) {
                updateFields(path, SyntaxNodes.fields(before), SyntaxNodes.fields(after));
            } else {
                updateMerged(path, SyntaxNodes.fields(before), SyntaxNodes.fields(after));
            }
        } else if (span.style() != Style.LEAF
                && before instanceof Sequence
                && !SyntaxNodes.items(after).isEmpty()) {
            updateItems(path, SyntaxNodes.items(before), SyntaxNodes.items(after));
        } else {
            replace(span, after);
        }
    }

    /** Adds before it removes, because a block mapping cannot be empty. */
    private void updateFields(List<Integer> path, Map<String, SyntaxNode> before, Map<String, SyntaxNode> after) {
        after.forEach((key, value) -> {
            if (!before.containsKey(key) && !isExhausted()) {
                TextSpan mapping = find(path);
                insert(mapping, mapping.children().size(), key, value);
            }
        });
        int index = 0;
        for (Map.Entry<String, SyntaxNode> field : before.entrySet()) {
            SyntaxNode value = after.get(field.getKey());
            if (value != null) {
                update(child(path, index++), field.getValue(), value);
            } else if (!isExhausted()) {
                remove(find(path), index, false);
            }
        }
    }

    /** A merged field is overridden. YAML cannot remove one, so the mapping is then written out. */
    private void updateMerged(List<Integer> path, Map<String, SyntaxNode> before, Map<String, SyntaxNode> after) {
        if (!after.keySet().containsAll(before.keySet())) {
            replace(find(path), SyntaxNodes.mapping(after));
            return;
        }
        after.forEach((key, value) -> {
            SyntaxNode old = before.get(key);
            if (isExhausted() || old != null && SyntaxNodes.same(old, value)) {
                return;
            }
            TextSpan mapping = find(path);
            int index = mapping.indexOf(key);
            if (old == null || index < 0) {
                insert(mapping, mapping.children().size(), key, value);
            } else {
                update(child(path, index), old, value);
            }
        });
    }

    private void updateItems(List<Integer> path, List<SyntaxNode> before, List<SyntaxNode> after) {
        int old = before.size();
        int wanted = after.size();
        while (old > 0 && wanted > 0 && SyntaxNodes.same(before.get(old - 1), after.get(wanted - 1))) {
            old--;
            wanted--;
        }
        for (int i = 0; i < Math.max(old, wanted) && !isExhausted(); i++) {
            if (i >= wanted) {
                remove(find(path), wanted, true);
            } else if (i >= old) {
                insert(find(path), i, null, after.get(i));
            } else {
                update(child(path, i), before.get(i), after.get(i));
            }
        }
    }

    private static List<Integer> child(List<Integer> path, int index) {
        return Stream.concat(path.stream(), Stream.of(index)).toList();
    }

    private void replace(TextSpan span, SyntaxNode value) {
        boolean empty = span.start() == span.end();
        if (span.keyStart() < span.keyEnd() && (empty || span.style() == Style.BLOCK)) {
            splice(span.keyEnd(), span.end(), ": " + flow(value));
        } else {
            splice(span.start(), span.end(), (empty ? " " : "") + flow(value));
        }
    }

    /** @param key null in a list */
    private void insert(TextSpan parent, int index, @Nullable String key, SyntaxNode value) {
        String entry = (key == null ? "" : string(key) + ": ") + flow(value);
        if (parent.children().isEmpty()) {
            splice(parent.end() - 1, parent.end() - 1, entry);
            return;
        }
        TextSpan neighbour = parent.children().get(Math.max(0, index - 1));
        int start = neighbour.keyStart();
        int end = neighbour.end();
        String separator;
        if (parent.style() == Style.FLOW) {
            separator = beginsLine(start) ? "," + newline + text.substring(lineStart(start), start) : ", ";
        } else {
            if (key == null) {
                start = dash(parent, Math.max(0, index - 1));
                String marker = "-"
                        + " "
                                .repeat(
                                        lineEnd(start) < neighbour.start()
                                                ? 1
                                                : Math.max(1, neighbour.start() - start - 1));
                entry = marker
                        + (neighbour.style() == Style.BLOCK
                                ? block(value, indent(start) + " ".repeat(marker.length()))
                                : entry);
            }
            separator = newline + indent(start);
            end = lineEnd(end);
        }
        if (index == 0) {
            splice(start, start, entry + separator);
        } else {
            splice(end, end, separator + entry);
        }
    }

    private void remove(TextSpan parent, int index, boolean isList) {
        TextSpan entry = parent.children().get(index);
        if (parent.style() == Style.FLOW) {
            removeInFlow(parent, index);
            return;
        }
        int start = isList ? dash(parent, index) : entry.keyStart();
        int end = lineEnd(entry.end());
        if (beginsLine(start)) {
            splice(lineStart(start), Math.min(text.length(), end + (text.startsWith("\r\n", end) ? 2 : 1)), "");
        } else {
            // The next entry moves up behind the dash, unless a comment is in between.
            splice(start, skipSpace(end), "");
        }
    }

    private void removeInFlow(TextSpan parent, int index) {
        TextSpan entry = parent.children().get(index);
        int next = nextToken(entry.end());
        if (text.charAt(next) == ',') {
            splice(next, skipSpace(next + 1), "");
            splice(entry.keyStart(), entry.end(), "");
        } else if (index == 0) {
            splice(entry.keyStart(), entry.end(), "");
        } else {
            int comma = nextToken(parent.children().get(index - 1).end());
            String between = text.substring(comma + 1, entry.keyStart());
            splice(comma, entry.end(), between.isBlank() ? "" : between);
        }
    }

    /** The dash of an item in a block list. */
    private int dash(TextSpan list, int index) {
        int at = nextToken(
                index == 0 ? list.start() : list.children().get(index - 1).end());
        while (text.charAt(at) != '-') {
            at = nextToken(lineEnd(at)); // an anchor or tag of the list
        }
        return at;
    }

    /** Skips white space and comments. */
    private int nextToken(int from) {
        int at = from;
        while (at < text.length() && (text.charAt(at) <= ' ' || text.charAt(at) == '#')) {
            at = text.charAt(at) == '#' ? lineEnd(at) : at + 1;
        }
        return at;
    }

    /** Skips white space, unless a comment follows. */
    private int skipSpace(int from) {
        int next = nextToken(from);
        return text.substring(from, next).isBlank() ? next : from;
    }

    private int lineStart(int from) {
        int at = from;
        while (at > 0 && "\r\n\ufeff".indexOf(text.charAt(at - 1)) < 0) {
            at--;
        }
        return at;
    }

    private int lineEnd(int from) {
        int at = from;
        while (at < text.length() && "\r\n".indexOf(text.charAt(at)) < 0) {
            at++;
        }
        return at;
    }

    private boolean beginsLine(int at) {
        return text.substring(lineStart(at), at).isBlank();
    }

    private String indent(int at) {
        return " ".repeat(at - lineStart(at));
    }

    private void splice(int from, int to, String replacement) {
        text = text.substring(0, from) + replacement + text.substring(to);
    }

    /** One field a line. */
    private String block(SyntaxNode value, String indent) {
        return SyntaxNodes.fields(value).isEmpty() ? flow(value) : fields(value, newline + indent);
    }

    private String flow(SyntaxNode value) {
        return switch (value) {
            case Scalar scalar -> scalar.form() == Scalar.Form.TEXT ? string(scalar.text()) : ConfigText.json(scalar);
            case Sequence list -> list.items().stream().map(this::flow).collect(Collectors.joining(", ", "[", "]"));
            case Mapping _ -> {
                String fields = fields(value, ", ");
                yield fields.isEmpty() ? "{}" : "{ " + fields + " }";
            }
        };
    }

    private String fields(SyntaxNode mapping, String separator) {
        return SyntaxNodes.fields(mapping).entrySet().stream()
                .map(field -> string(field.getKey()) + ": " + flow(field.getValue()))
                .collect(Collectors.joining(separator));
    }

    private String string(String value) {
        if (!json
                && PLAIN.matcher(value).matches()
                && RESOLVER.resolve(NodeId.scalar, value, true).equals(Tag.STR)) {
            return value;
        }
        return UNPRINTABLE
                .matcher(ConfigText.json(SyntaxNodes.string(value)))
                .replaceAll(match -> Matcher.quoteReplacement(escaped(match.group())));
    }

    private String escaped(String character) {
        return character.length() == 2 && !json
                ? "\\U%08x".formatted(character.codePointAt(0))
                : character.chars().mapToObj(unit -> "\\u%04x".formatted(unit)).collect(Collectors.joining());
    }
}
