package io.weir.protocol.http.value;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Reads lists of entity tags (RFC 9110 §8.8.3), and weakens tags in a way that can be undone.
 *
 * <p>The strong tag {@code "a"} becomes {@code W/"a~weir"} if the gateway changes the body. The mark tells it from a tag that the
 * backend has made weak, which must return as it is. Many backends send tags without quotes, so those are read too.
 */
public final class EntityTags {
    static final String WEAK = "W/";
    static final String WEAKENED = "~weir";

    private EntityTags() {}

    /** The members of {@code If-Match} or {@code If-None-Match} as they are written. A comma within quotes separates nothing. */
    public static List<String> split(String list) {
        List<String> tags = new ArrayList<>(2);
        boolean quoted = false;
        for (int at = 0, start = 0; at <= list.length(); at++) {
            if (at == list.length() || list.charAt(at) == ',' && !quoted) {
                String tag = list.substring(start, at).strip();
                if (!tag.isEmpty()) {
                    tags.add(tag);
                }
                start = at + 1;
            } else {
                quoted ^= list.charAt(at) == '"';
            }
        }
        return tags;
    }

    /** Replaces each tag of a list. The list keeps its spelling if no tag changes. */
    public static String map(String list, UnaryOperator<String> change) {
        List<String> tags = split(list);
        List<String> changed = new ArrayList<>(tags);
        changed.replaceAll(change);
        return changed.equals(tags) ? list : String.join(", ", changed);
    }

    public static boolean isStrong(String tag) {
        return tag.length() > 1 && tag.startsWith("\"") && tag.endsWith("\"");
    }

    public static boolean isWeak(String tag) {
        return tag.length() > WEAK.length() + 1 && tag.startsWith("W/\"") && tag.endsWith("\"");
    }

    /** Without {@code W/}. Two tags with the same result match weakly (§8.8.3.2). */
    public static String opaque(String tag) {
        return isWeak(tag) ? tag.substring(WEAK.length()) : tag;
    }

    /** The tag for a changed body (§8.8.1). Only a strong tag changes. */
    public static String weaken(String tag) {
        return isStrong(tag) ? WEAK + append(tag, WEAKENED) : tag;
    }

    /** Undoes {@link #weaken}, also for a client that has dropped {@code W/}. */
    public static String restore(String tag) {
        return (isWeak(tag) || isStrong(tag)) && hasSuffix(tag, WEAKENED) ? opaque(cut(tag, WEAKENED.length())) : tag;
    }

    /**
     * The tag for a 304, which must name the copy that the client holds (RFC 9111 §4.3.4). The 304 itself does not show whether the
     * body of that copy was changed.
     *
     * @param held the client's {@code If-None-Match}
     * @param confirmed the tag of the backend's 304
     * @param toBackend gives the backend's tag for one of the client, or null
     * @return null if the client holds no such copy
     */
    public static @Nullable String held(
            @Nullable String held, String confirmed, Function<String, @Nullable String> toBackend) {
        if (held != null) {
            String wanted = opaque(restore(confirmed));
            for (String tag : split(held)) {
                String own = toBackend.apply(tag);
                if (own != null && opaque(own).equals(wanted)) {
                    return tag;
                }
            }
        }
        return null;
    }

    /** The end of the tag's text: before its closing quote, if it has one. */
    static int end(String tag) {
        return isStrong(tag) || isWeak(tag) ? tag.length() - 1 : tag.length();
    }

    static boolean hasSuffix(String tag, String suffix) {
        return tag.startsWith(suffix, end(tag) - suffix.length());
    }

    static String append(String tag, String suffix) {
        return tag.substring(0, end(tag)) + suffix + tag.substring(end(tag));
    }

    static String cut(String tag, int length) {
        return tag.substring(0, end(tag) - length) + tag.substring(end(tag));
    }
}
