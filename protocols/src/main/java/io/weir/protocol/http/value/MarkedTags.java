package io.weir.protocol.http.value;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Entity tags extended with a digest of the gateway's transformation rules: {@code W/"abc~k3jf9d2a"}. This prevents a
 * 304 for a response produced under earlier rules. A response with only a date gets a tag derived from it.
 *
 * @param tags the upstream's tags
 * @param date the seconds from a date-derived tag; {@link HttpDate#NONE} if there was none
 */
public record MarkedTags(List<String> tags, long date) {
    private static final String WEAK = "W/";
    private static final String OF_DATE = "date-";
    private static final char MARK = '~';

    /** Length of the rules digest in characters. */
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
     * Converts client tags back to upstream tags.
     *
     * @param list the {@code If-None-Match} or {@code If-Match} value, not {@code *}
     * @param digest tags without this digest are dropped; null keeps all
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

    /** The tags as a header value; empty if none remain. */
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
