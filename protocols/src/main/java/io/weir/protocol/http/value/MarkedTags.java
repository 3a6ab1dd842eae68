package io.weir.protocol.http.value;

import org.jspecify.annotations.Nullable;

/**
 * Entity tags extended with a digest of the gateway's transformation rules. This prevents a 304 for a response that was produced under
 * earlier rules. Clients and caches keep such tags across releases, so the forms must keep their meaning:
 *
 * <pre>
 * backend     client
 * "a"         "a~k3jf9d2a"             the body is unchanged
 * "a"         W/"a~k3jf9d2a"           the body is changed
 * W/"a"       W/"a~w~k3jf9d2a"
 * a           a~k3jf9d2a
 * only a date W/"date-6553f100~k3jf9d2a"
 * </pre>
 */
public final class MarkedTags {
    /** Length of the rules digest in characters. */
    public static final int DIGEST_LENGTH = 8;

    private static final String MARK = "~";
    private static final String OWN_WEAK = "~w";
    private static final String OF_DATE = "W/\"date-";

    private MarkedTags() {}

    /**
     * The tag with the digest; without one, a tag for the date. Null: there is neither.
     *
     * @param tag the backend's, which may have been {@linkplain EntityTags#weaken weakened}
     */
    public static @Nullable String mark(@Nullable String tag, long lastModified, String digest) {
        if (tag == null || tag.isEmpty()) {
            return lastModified == HttpDate.NONE
                    ? null
                    : OF_DATE + Long.toHexString(lastModified) + MARK + digest + '"';
        }
        String form = tag;
        if (EntityTags.isWeak(tag)) {
            String own = EntityTags.restore(tag);
            if (own.equals(tag)) {
                form = EntityTags.append(tag, OWN_WEAK);
            } else if (!looksMarked(EntityTags.WEAK + own)) {
                form = EntityTags.WEAK + own;
            }
        }
        return EntityTags.append(form, MARK + digest);
    }

    /** Such a tag keeps the mark of its weakening, since it would otherwise be read as another form. */
    private static boolean looksMarked(String weak) {
        return weak.startsWith(OF_DATE)
                || EntityTags.hasSuffix(weak, OWN_WEAK)
                || EntityTags.hasSuffix(weak, EntityTags.WEAKENED);
    }

    /**
     * The backend's tag for a marked one.
     *
     * @param digest null stands for any
     * @return null if the tag lacks the digest, or stands for a {@link #date}
     */
    public static @Nullable String unmark(String tag, @Nullable String digest) {
        String form = withoutDigest(tag, digest);
        if (form == null || !EntityTags.isWeak(form)) {
            return form;
        } else if (EntityTags.hasSuffix(form, OWN_WEAK)) {
            return EntityTags.cut(form, OWN_WEAK.length());
        }
        return seconds(form) == HttpDate.NONE ? EntityTags.opaque(EntityTags.restore(form)) : null;
    }

    /** The seconds that a tag stands for; {@link HttpDate#NONE} for all other tags. */
    public static long date(String tag, @Nullable String digest) {
        String form = withoutDigest(tag, digest);
        return form == null ? HttpDate.NONE : seconds(form);
    }

    private static @Nullable String withoutDigest(String tag, @Nullable String digest) {
        int length = MARK.length() + DIGEST_LENGTH;
        boolean marked = tag.startsWith(MARK, EntityTags.end(tag) - length)
                && (digest == null || EntityTags.hasSuffix(tag, digest));
        return marked ? EntityTags.cut(tag, length) : null;
    }

    private static long seconds(String form) {
        if (!form.startsWith(OF_DATE)) {
            return HttpDate.NONE;
        }
        try {
            return Long.parseLong(form, OF_DATE.length(), form.length() - 1, 16);
        } catch (NumberFormatException notOurs) {
            return HttpDate.NONE;
        }
    }
}
