package io.weir.config.parse;

import io.weir.config.parse.ConfigLocation.ConfigPath;
import io.weir.config.parse.SyntaxNode.ListItemSink;
import io.weir.config.parse.SyntaxNode.SyntaxException;
import io.weir.config.size.HeapGuard;
import io.weir.protocol.http.value.Unicode;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.yaml.snakeyaml.error.YAMLException;

/** The text of one part with its objects, for reading and editing them one by one. Immutable. */
public final class PartText {
    public static final List<String> SECTIONS = List.of(
            "listeners",
            "upstreams",
            "policies",
            "apis",
            "routes",
            "consumers",
            "certificates",
            "alerts",
            "plans",
            "webhooks",
            "backups");

    private final ListOffsets<String> offsets;
    private final Map<String, List<Item>> sections;
    private final String defaults;

    /** @param json the object as it is written, with aliases expanded */
    public record Item(String name, String json) {
        public SyntaxNode value() {
            return SyntaxNodes.fromJson(json);
        }
    }

    private PartText(ListOffsets<String> offsets, Map<String, List<Item>> sections, String defaults) {
        this.offsets = offsets;
        this.sections = sections;
        this.defaults = defaults;
    }

    /** @param text valid YAML or JSON */
    public static PartText of(String text) {
        return new PartText(new ListOffsets<>("", Map.of()), Map.of(), "").next(text);
    }

    /** Like {@link #of}, but parses only what differs from this text. */
    public PartText next(String text) {
        return text.equals(text())
                ? this
                : parse(text)
                        .orElseThrow(() -> new IllegalArgumentException("a validated configuration cannot be parsed"));
    }

    private Optional<PartText> parse(String text) {
        boolean plain = ListOffsets.hasPlainOffsets(text);
        Optional<PartText> quick = plain && !offsets.starts().isEmpty()
                ? new Parser(offsets.shorten(text), true).parse(text)
                : Optional.empty();
        return quick.or(() -> new Parser(new ListOffsets.Shortened<>(text, new ArrayDeque<>()), plain).parse(text));
    }

    public String text() {
        return offsets.text();
    }

    public List<Item> items(String section) {
        return Collections.unmodifiableList(list(section));
    }

    private List<Item> list(String section) {
        return sections.getOrDefault(section, List.of());
    }

    public Optional<Item> find(String section, String name) {
        int index = indexOf(section, name);
        return index < 0 ? Optional.empty() : Optional.of(list(section).get(index));
    }

    private int indexOf(String section, String name) {
        List<Item> items = list(section);
        int hash = name.hashCode();
        for (int i = 0; i < items.size(); i++) {
            String other = items.get(i).name;
            if (other.hashCode() == hash && other.equals(name)) {
                return i;
            }
        }
        return -1;
    }

    /**
     * Adds, changes or, without a value, deletes one object.
     *
     * @return empty if the edited text would differ in any other value, for example through an alias
     */
    public Optional<PartText> with(String section, String name, Optional<SyntaxNode> value) {
        int index = indexOf(section, name);
        if (index < 0 && value.isEmpty()) {
            return Optional.of(this);
        }
        try {
            return parse(edit(section, index, value)).filter(next -> differsOnlyIn(next, section, index, value));
        } catch (YAMLException | UncheckedIOException | IndexOutOfBoundsException _) {
            // The text does not have the structure of its values: a section is an alias, or a step has broken unusual
            // syntax.
            return Optional.empty();
        }
    }

    /** As {@link #with}, for the deletion of many objects. */
    public Optional<PartText> without(String section, Set<String> names) {
        List<Item> items = list(section);
        Set<Integer> indexes = IntStream.range(0, items.size())
                .filter(i -> names.contains(Unicode.normalize(items.get(i).name)))
                .boxed()
                .collect(Collectors.toSet());
        if (indexes.isEmpty()) {
            return Optional.of(this);
        }
        List<Item> kept = IntStream.range(0, items.size())
                .filter(i -> !indexes.contains(i))
                .mapToObj(items::get)
                .toList();
        try {
            return parse(new TextEditor(text()).deleteAll(section, indexes))
                    .filter(next -> kept.equals(next.list(section)) && hasSameOthers(next, section));
        } catch (YAMLException | UncheckedIOException | IndexOutOfBoundsException _) {
            return Optional.empty();
        }
    }

    /** Edits a copy that has only the object, its neighbours and the ends of the lists. */
    private String edit(String section, int index, Optional<SyntaxNode> value) {
        int[] starts = offsets.starts().getOrDefault(section, new int[0]);
        boolean located = index >= 0 && starts.length > 0;
        int first = located ? Math.max(0, index - 1) : 0;
        ListOffsets.Shortened<String> shortened = located
                ? offsets.shorten(text(), starts[first], starts[index] + 1)
                : offsets.shorten(text(), text().length(), text().length());
        TextEditor editor = new TextEditor(shortened.text());
        if (value.isEmpty()) {
            return offsets.expand(shortened, editor.delete(section, index - first));
        }
        return offsets.expand(
                shortened,
                index < 0
                        ? editor.add(section, value.get())
                        : editor.change(
                                section,
                                index - first,
                                TextFields.typed(
                                        section, list(section).get(index).value()),
                                TextFields.typed(section, value.get())));
    }

    private boolean differsOnlyIn(PartText next, String section, int index, Optional<SyntaxNode> value) {
        List<Item> before = new ArrayList<>(list(section));
        List<Item> after = new ArrayList<>(next.list(section));
        int at = index < 0 ? before.size() : index;
        if (index >= 0) {
            before.remove(index);
        }
        if (value.isPresent()
                && (at >= after.size() || !isSame(section, after.remove(at).value(), value.get()))) {
            return false;
        }
        return before.equals(after) && hasSameOthers(next, section);
    }

    private static boolean isSame(String section, SyntaxNode written, SyntaxNode wanted) {
        return SyntaxNodes.same(written, wanted)
                || SyntaxNodes.same(TextFields.typed(section, written), TextFields.typed(section, wanted));
    }

    private boolean hasSameOthers(PartText next, String section) {
        return defaults.equals(next.defaults)
                && SECTIONS.stream()
                        .allMatch(other -> other.equals(section) || list(other).equals(next.list(other)));
    }

    /** Parses a shortened text, and fills in the omitted objects from this one. */
    private final class Parser implements ListItemSink {
        private final HeapGuard guard = HeapGuard.start();
        private final ListOffsets.Shortened<String> shortened;
        private final Map<String, List<Item>> found = new HashMap<>();
        private final Map<String, ListOffsets.Collector> collectors = new HashMap<>();
        private boolean reusable;
        private int omitted;

        Parser(ListOffsets.Shortened<String> shortened, boolean reusable) {
            this.shortened = shortened;
            this.reusable = reusable;
        }

        Optional<PartText> parse(String text) {
            Mistakes mistakes = new Mistakes("");
            SyntaxNode root;
            try {
                root = ConfigReader.tree(shortened.text(), "", mistakes, this);
            } catch (SyntaxException _) {
                return Optional.empty();
            }
            if (!mistakes.isEmpty() || !shortened.runs().isEmpty()) {
                return Optional.empty();
            }
            for (String section : SECTIONS) {
                // Lists with an anchor are not streamed.
                SyntaxNodes.items(SyntaxNodes.field(root, section))
                        .forEach(item -> take(section, item, ConfigPath.ROOT, 0));
            }
            Map<String, int[]> starts = new HashMap<>();
            collectors.forEach((section, collector) -> starts.put(section, collector.starts()));
            return Optional.of(new PartText(
                    new ListOffsets<>(text, reusable ? starts : Map.of()),
                    found,
                    ConfigText.json(SyntaxNodes.field(root, "defaults"))));
        }

        @Override
        public void anchor() {
            reusable = false;
        }

        @Override
        public boolean takes(String field) {
            return SECTIONS.contains(field);
        }

        @Override
        public void take(String field, SyntaxNode item, ConfigPath path, int offset) {
            guard.check();
            List<Item> items = found.computeIfAbsent(
                    field, _ -> new ArrayList<>(list(field).size() + 1));
            ListOffsets.Collector collector = collectors.computeIfAbsent(field, _ -> new ListOffsets.Collector());
            ListOffsets.Run<String> run = shortened.runs().peek();
            if (run != null && run.at() == offset && run.list().equals(field)) {
                shortened.runs().remove();
                items.addAll(list(field).subList(run.from(), run.to()));
                collector.reused(run, offsets);
                omitted += run.length();
            }
            collector.parsed(offset + omitted, item.at());
            items.add(new Item(SyntaxNodes.text(SyntaxNodes.field(item, "name")), ConfigText.json(item)));
        }
    }
}
