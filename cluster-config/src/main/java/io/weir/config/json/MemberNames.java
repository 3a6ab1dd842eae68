package io.weir.config.json;

import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Finds duplicate names in JSON objects that are read without a tree. One instance serves all objects of one depth in turn. */
public final class MemberNames {
    /** Up to this many names are compared one by one. */
    private static final int FEW = 16;

    private final String[] first = new String[FEW];
    private int count;
    private @Nullable Set<String> all;
    private @Nullable MemberNames inner;

    /** Begins an object that is nested in the current one, and returns its names. */
    public MemberNames openInner() {
        MemberNames next = inner == null ? new MemberNames() : inner;
        inner = next;
        next.count = 0;
        next.all = null;
        return next;
    }

    /** Returns false if the object has the name already. */
    public boolean add(String name) {
        if (count == FEW) {
            if (all == null) {
                all = new HashSet<>(Arrays.asList(first));
            }
            return all.add(name);
        }
        for (int i = 0; i < count; i++) {
            if (first[i].hashCode() == name.hashCode() && first[i].equals(name)) {
                return false;
            }
        }
        first[count++] = name;
        return true;
    }
}
