package io.weir.config.parse;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Finds the placeholders of a viewer's copy, which replace secrets when that copy is applied. */
public final class HiddenValues {
    /** An object may be called "hidden", and be referred to. */
    private static final Set<String> NAMES = Set.of("name", "to");

    private HiddenValues() {}

    /** The fields that a change sets to the placeholder, such as {@code consumers/acme.basic.password}. */
    public static List<String> added(Parts before, Parts after) {
        Set<String> now = new TreeSet<>();
        after.changedSince(before).forEach(part -> collect(after.text(part), now));
        if (!now.isEmpty()) {
            Set<String> known = new TreeSet<>();
            after.changedSince(before).forEach(part -> collect(before.text(part), known));
            now.removeAll(known);
        }
        return List.copyOf(now);
    }

    private static void collect(String text, Set<String> found) {
        if (!text.contains(ConfigText.HIDDEN)) {
            return;
        }
        PartText part = PartText.of(text);
        for (String section : PartText.SECTIONS) {
            for (PartText.Item item : part.items(section)) {
                if (item.json().contains(ConfigText.HIDDEN)) {
                    collect(item.value(), section + "/" + item.name(), found);
                }
            }
        }
    }

    private static void collect(SyntaxNode value, String path, Set<String> found) {
        SyntaxNodes.items(value).forEach(item -> collect(item, path, found));
        SyntaxNodes.fields(value).forEach((key, child) -> {
            if (!NAMES.contains(key) && SyntaxNodes.text(child).equals(ConfigText.HIDDEN)) {
                found.add(path + "." + key);
            }
            collect(child, path + "." + key, found);
        });
    }
}
