package io.weir.config.parse;

import io.weir.config.parse.ConfigLocation.Position;
import io.weir.config.parse.ParseResult.Mistake;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Collects the errors of one configuration. */
public final class Mistakes {
    /** Bounds the size of the error response. */
    private static final int MAX = 1_000;

    private final String file;
    private final List<Mistake> found = new ArrayList<>();

    Mistakes(String file) {
        this.file = file;
    }

    public void add(ConfigLocation place, String message, String expected) {
        add(place.at(), place.path().toString(), message, expected);
    }

    public void add(Position at, String path, String message, String expected) {
        if (found.size() < MAX) {
            found.add(new Mistake(file, at.line(), at.column(), path, message, expected));
        }
    }

    /** Whether the limit is reached, so that further errors are discarded. */
    boolean full() {
        return found.size() >= MAX;
    }

    int count() {
        return found.size();
    }

    boolean isEmpty() {
        return found.isEmpty();
    }

    /** In the order of the text. */
    List<Mistake> sorted() {
        List<Mistake> sorted = new ArrayList<>(found);
        sorted.sort(Comparator.comparingInt(Mistake::line).thenComparingInt(Mistake::column));
        return List.copyOf(sorted);
    }
}
