package io.weir.node.consumers;

import io.weir.config.model.CallerNames;
import io.weir.config.model.Consumer;
import io.weir.config.parse.ConsumerJson;
import io.weir.node.log.RowNames;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Translates between the names that people use and the {@link Consumer#key keys} that state is kept under. A name stands for the
 * consumer that has it, or else for the last one that had it. Each earlier one has a label such as {@code acme (former 3f9a2c1b7d04)}, or
 * {@code acme (former)} if it had no id. Thread-safe, never blocks.
 */
public final class ConsumerKeys {
    public static final ConsumerKeys NONE = new ConsumerKeys(StoredConsumers.NONE, List::of);

    private static final Pattern LABEL =
            Pattern.compile("(.+) \\(former(?: ([0-9a-f]{" + Consumer.ID_LENGTH + "}))?\\)");

    private final StoredConsumers stored;
    private final Supplier<List<Consumer>> configuration;
    private volatile Names configured = new Names(List.of(), Set.of());

    private record Names(List<Consumer> source, Set<String> bounded) {}

    public ConsumerKeys(StoredConsumers stored, Supplier<List<Consumer>> configuration) {
        this.stored = stored;
        this.configuration = configuration;
    }

    /** The key for a name or a {@link #label}. */
    public String of(String name) {
        Optional<String> inPlace = CallerNames.keyOfShown(name);
        if (inPlace.isPresent() && !stored.has(name) && !isConfigured(name)) {
            return inPlace.get();
        }
        Matcher label = LABEL.matcher(name);
        if (label.matches() && !stored.has(name) && !isConfigured(name)) {
            return Consumer.key(Consumer.keyOfUndeclared(label.group(1)), label.group(2) == null ? "" : label.group(2));
        }
        return Consumer.key(Consumer.keyOfUndeclared(name), currentId(name));
    }

    /** What a report shows for a key. The name in the key may be {@link RowNames#bounded}. */
    public String label(String key) {
        if (CallerNames.hasPlace(key)) {
            return CallerNames.shown(key);
        }
        String name = Consumer.nameOf(key).replace(Consumer.ID_SEPARATOR, '\ufffd');
        String id = Consumer.idOf(key);
        return id.equals(currentId(name)) ? name : name + (id.isEmpty() ? " (former)" : " (former " + id + ")");
    }

    private String currentId(String name) {
        if (!stored.inUse()) {
            return "";
        }
        byte[] row = stored.row(name);
        if (row.length > 0) {
            return ConsumerJson.id(row);
        }
        String last = DeletedIds.id(stored.table().get(DeletedIds.byName(name)));
        return last.isEmpty() || isConfigured(name) ? "" : last;
    }

    @SuppressWarnings("ReferenceEquality") // each revision has one list
    private boolean isConfigured(String name) {
        List<Consumer> all = configuration.get();
        Names known = configured;
        if (known.source != all) {
            known = new Names(
                    all, all.stream().map(one -> RowNames.bounded(one.name())).collect(Collectors.toSet()));
            configured = known;
        }
        return known.bounded.contains(RowNames.bounded(name));
    }

    /** The name at the start of a row's key. The rows of one name are neighbours, and come before that name with a space. */
    public static String nameInRow(String key) {
        for (int i = 1; i < key.length(); i++) {
            if (key.charAt(i) < ' ') {
                return key.substring(0, i);
            }
        }
        return key;
    }

    /** A key as the first of the two names in the key of a row. Only its name is shortened. */
    public static String inRow(String key) {
        String id = Consumer.idOf(key);
        return id.isEmpty() ? RowNames.bounded(key) : Consumer.key(RowNames.bounded(Consumer.nameOf(key)), id);
    }
}
