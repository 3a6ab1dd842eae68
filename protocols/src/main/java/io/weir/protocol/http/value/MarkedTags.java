package io.weir.protocol.http.value;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Entity tags that name the rules by which the gateway has changed a response, besides the backend's own tag: {@code W/"abc~k3jf9d2a"}.
 * A client that has a response of earlier rules is so not told that it still holds. A response with a date alone gets a tag made of it.
 *
 * @param tags for the backend
 * @param date from the tag of a response that had none, in seconds; {@link HttpDate#NONE}: there was no such tag
 */
public record MarkedTags(List<String> tags, long date) {
    private static final String WEAK = "W/";
    private static final String OF_DATE = "date-";
    private static final char MARK = '~';

    /** Characters of a digest of rules. */
    public static final int DIGEST_LENGTH = 8;

    /** The backend's tag with the digest; without one, a tag for the date. Null: there is neither. */
    public static @Nullable String mark(@Nullable String tag, long lastModified, String digest) {
        if (tag != null && tag.length() > 1 && tag.endsWith("\"")) {
            return tag.substring(0, tag.length() - 1) + MARK + digest + '"';
        }
        return lastModified == HttpDate.NONE
                ? null
                : WEAK + '"' + OF_DATE + Long.toHexString(lastModified) + MARK + digest + '"';
    }

    /**
     * What clients say, as the backend knows it.
     *
     * @param list of {@code If-None-Match} or {@code If-Match}, not {@code *}
     * @param digest tags with another one, or none, are left out; null: all stay
     */
    public static MarkedTags read(String list, @Nullable String digest) {
        List<String> tags = new ArrayList<>();
        long date = HttpDate.NONE;
        int at = 0;
        while (true) {
            int open = list.indexOf('"', at);
            int close = open < 0 ? -1 : list.indexOf('"', open + 1);
            if (close < 0) {
                return new MarkedTags(List.copyOf(tags), date);
            }
            String weak = list.startsWith(WEAK, open - WEAK.length()) ? WEAK : "";
            String opaque = list.substring(open + 1, close);
            int mark = opaque.length() - DIGEST_LENGTH - 1;
            boolean marked = mark >= 0 && opaque.charAt(mark) == MARK;
            String own = marked ? opaque.substring(0, mark) : opaque;
            if (digest == null || marked && opaque.endsWith(digest)) {
                if (marked && own.startsWith(OF_DATE)) {
                    date = seconds(own);
                } else {
                    tags.add(weak + '"' + own + '"');
                }
            }
            at = close + 1;
        }
    }

    /** For a header; empty: none is left. */
    public String list() {
        return String.join(", ", tags);
    }

    /** The same in strong form. */
    public String strongList() {
        return String.join(
                ", ",
                tags.stream()
                        .map(tag -> tag.startsWith(WEAK) ? tag.substring(WEAK.length()) : tag)
                        .toList());
    }

    private static long seconds(String ofDate) {
        try {
            return Long.parseLong(ofDate, OF_DATE.length(), ofDate.length(), 16);
        } catch (NumberFormatException notOurs) {
            return HttpDate.NONE;
        }
    }
}
