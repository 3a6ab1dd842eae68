package io.weir.config.change;

import java.util.List;
import java.util.Objects;

/**
 * The items of two lists without their common start and end.
 *
 * @param start the length of the common start
 */
public record ChangedRange<T>(int start, List<T> before, List<T> after) {
    public static <T> ChangedRange<T> of(List<T> before, List<T> after) {
        int max = Math.min(before.size(), after.size());
        int start = 0;
        while (start < max && Objects.equals(before.get(start), after.get(start))) {
            start++;
        }
        int end = 0;
        while (end < max - start
                && Objects.equals(before.get(before.size() - 1 - end), after.get(after.size() - 1 - end))) {
            end++;
        }
        return new ChangedRange<>(
                start, before.subList(start, before.size() - end), after.subList(start, after.size() - end));
    }
}
