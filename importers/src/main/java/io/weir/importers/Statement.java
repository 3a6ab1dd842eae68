package io.weir.importers;

import io.weir.config.parse.ConfigLocation.Position;
import io.weir.config.parse.ConfigText;
import io.weir.config.parse.ForeignYaml;
import io.weir.config.parse.SyntaxNode;
import io.weir.config.parse.SyntaxNodes;
import io.weir.importers.Conversion.Verdict;
import io.weir.protocol.bundle.MaskedText;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A directive or YAML entry of the source, with what became of it. One that nobody has looked at is reported as not possible. */
final class Statement {
    static final int MAX_DEPTH = 100;

    final String place;
    final String name;
    final List<String> arguments;
    final List<Statement> children = new ArrayList<>();
    private final Set<String> reasons = new LinkedHashSet<>();
    private @Nullable Verdict verdict;

    /** Whether the verdict also stands for the children. */
    private boolean whole;

    Statement(String place, List<String> words) {
        this.place = place;
        this.name = words.getFirst();
        this.arguments = List.copyOf(words.subList(1, words.size()));
    }

    /** Empty if there is none. */
    String argument(int index) {
        return index >= 0 && index < arguments.size() ? arguments.get(index) : "";
    }

    String value() {
        return argument(0);
    }

    boolean isPresent() {
        return !arguments.isEmpty() || !children.isEmpty();
    }

    List<Statement> all(String... names) {
        return children.stream()
                .filter(child -> List.of(names).contains(child.name))
                .toList();
    }

    /** The last child of that name, or an empty statement. */
    Statement child(String wanted) {
        return all(wanted).stream().reduce((_, last) -> last).orElseGet(() -> new Statement(place, List.of(wanted)));
    }

    /** Takes a child's value. */
    String text(String field, String otherwise) {
        String value = child(field).taken().value();
        return value.isEmpty() ? otherwise : value;
    }

    /** Takes a child's list. */
    List<Statement> items(String field) {
        List<Statement> items = child(field).taken().children;
        items.forEach(Statement::taken);
        return items;
    }

    List<String> texts(String field) {
        Statement list = child(field).takenWhole();
        return list.children.isEmpty()
                ? list.arguments
                : list.children.stream().map(Statement::value).toList();
    }

    Statement taken() {
        verdict = verdict == null ? Verdict.TAKEN : verdict;
        return this;
    }

    Statement takenWhole() {
        whole = true;
        return taken();
    }

    Statement differs(String how) {
        if (verdict == Verdict.NOT_NEEDED) {
            reasons.clear();
        }
        verdict = verdict == Verdict.NOT_POSSIBLE ? verdict : Verdict.DIFFERENT;
        reasons.add(how);
        return this;
    }

    /** Call for a request header with a fixed value. */
    void setsHeader(String header) {
        if (ConfigText.suggestsCredential(header)) {
            differs("its value is now in the configuration, and in its history");
        }
    }

    /** For what Weir does by itself, sets elsewhere, or what has no effect. A difference or a loss that is also noted wins. */
    void notNeeded(String why) {
        if (verdict == null || verdict == Verdict.TAKEN) {
            verdict = Verdict.NOT_NEEDED;
            reasons.add(why);
        }
        whole = true;
    }

    /** Whether nobody has looked at it. */
    boolean isOpen() {
        return verdict == null;
    }

    boolean isImpossible() {
        return verdict == Verdict.NOT_POSSIBLE;
    }

    void impossible(String why) {
        if (verdict == Verdict.NOT_NEEDED) {
            reasons.clear();
        }
        verdict = Verdict.NOT_POSSIBLE;
        reasons.add(why);
    }

    String reasons() {
        return String.join("; ", reasons);
    }

    /** Has no arguments, which can be secrets. */
    void report(List<Conversion.Line> lines) {
        for (Statement child : children) {
            if (child.verdict == null) {
                lines.add(new Conversion.Line(
                        child.place, child.name, Verdict.NOT_POSSIBLE, "the importer knows no equivalent"));
                continue;
            }
            if (!child.name.equals("-") || !child.reasons.isEmpty()) {
                lines.add(new Conversion.Line(
                        child.place, child.name.equals("-") ? name : child.name, child.verdict, child.reasons()));
            }
            if (!child.whole) {
                child.report(lines);
            }
        }
    }

    /** Items of lists are named {@code -}. Entries without a value are left out. */
    static Statement ofYaml(MaskedText text, String file) throws IOException {
        SyntaxNode root = ForeignYaml.read(text.text(), file);
        Statement made = of(text, file, "", root.at(), root, 0);
        text.end();
        return made;
    }

    private static String valueOf(SyntaxNode.Scalar scalar) {
        String text = scalar.text();
        return scalar.form() == SyntaxNode.Scalar.Form.TRUTH && text.matches("(?i)true|false")
                ? text.toLowerCase(Locale.ROOT)
                : text;
    }

    private static Statement of(MaskedText text, String file, String name, Position at, SyntaxNode value, int depth)
            throws IOException {
        String place = file + ":" + at.line();
        if (depth > MAX_DEPTH) {
            throw new IOException(place + ": is nested deeper than " + MAX_DEPTH + " levels once aliases are expanded");
        }
        Statement made = new Statement(
                place,
                value instanceof SyntaxNode.Scalar scalar
                        ? List.of(name, text.unmask(valueOf(scalar)))
                        : List.of(name));
        for (SyntaxNode item : SyntaxNodes.items(value)) {
            made.children.add(of(text, file, "-", item.at(), item, depth + 1));
        }
        if (value instanceof SyntaxNode.Mapping mapping) {
            for (Map.Entry<String, SyntaxNode.Entry> field : mapping.entries().entrySet()) {
                SyntaxNode.Entry entry = field.getValue();
                if (!SyntaxNodes.isNull(entry.value())) {
                    made.children.add(
                            of(text, file, text.unmask(field.getKey()), entry.keyAt(), entry.value(), depth + 1));
                }
            }
        }
        return made;
    }
}
