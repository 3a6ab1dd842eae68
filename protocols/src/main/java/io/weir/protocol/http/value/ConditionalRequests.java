package io.weir.protocol.http.value;

/** Evaluates conditional requests against a stored response (RFC 9111 §4.3, RFC 9110 §13). */
public final class ConditionalRequests {

    /** RFC 9110 §8.8.2.2: a modification date this long before the response is a strong validator. */
    private static final long STRONG_AFTER_SECONDS = 60;

    private ConditionalRequests() {}

    /**
     * A response's validators.
     *
     * @param etag empty if none
     * @param lastModified {@link HttpDate#NONE} if absent
     * @param date when it was generated or received
     */
    public record Validators(String etag, long lastModified, long date) {
        private boolean isDateStrong() {
            return lastModified != HttpDate.NONE && date - lastModified >= STRONG_AFTER_SECONDS;
        }
    }

    /**
     * Whether the client's copy matches the stored one. Entity tags take precedence over dates (RFC 9110 §13.2.2).
     *
     * @param ifNoneMatch empty if absent
     * @param ifModifiedSince {@link HttpDate#NONE} if absent; compared with the response date if there is no
     *     modification date
     */
    public static boolean isUnchanged(String ifNoneMatch, long ifModifiedSince, Validators stored) {
        if (!ifNoneMatch.isEmpty()) {
            return matchesWeakly(ifNoneMatch, stored.etag);
        }
        if (ifModifiedSince == HttpDate.NONE) {
            return false;
        }
        long changed = stored.lastModified == HttpDate.NONE ? stored.date : stored.lastModified;
        return changed != HttpDate.NONE && changed <= ifModifiedSince;
    }

    /** Weak comparison with each of a list, or {@code *} (RFC 9110 §8.8.3.2). */
    public static boolean matchesWeakly(String list, String etag) {
        if (list.strip().equals("*")) {
            return true;
        }
        String wanted = EntityTags.opaque(etag);
        for (String tag : EntityTags.split(list)) {
            if (EntityTags.opaque(tag).equals(wanted)) {
                return true;
            }
        }
        return false;
    }

    /** Evaluates {@code If-Range} with strong comparison (RFC 9110 §13.1.5, §14.2). */
    public static boolean matchesIfRange(String ifRange, long ifRangeDate, Validators stored) {
        if (ifRange.isEmpty()) {
            return true;
        }
        if (ifRangeDate == HttpDate.NONE) {
            return !EntityTags.isWeak(ifRange) && ifRange.equals(stored.etag);
        }
        return ifRangeDate == stored.lastModified && stored.isDateStrong();
    }

    /**
     * Whether a 304 applies to the stored response being revalidated (§4.3.4). A strong validator must match; a 304
     * without validators always applies.
     */
    public static boolean isConfirmed(Validators said, Validators stored) {
        if (!said.etag.isEmpty() && !stored.etag.isEmpty()) {
            return EntityTags.isWeak(said.etag)
                    ? EntityTags.opaque(said.etag).equals(EntityTags.opaque(stored.etag))
                    : said.etag.equals(stored.etag);
        }
        boolean strongTag = !said.etag.isEmpty() && !EntityTags.isWeak(said.etag);
        if (said.lastModified != HttpDate.NONE) {
            return said.lastModified == stored.lastModified && (!strongTag || said.isDateStrong());
        }
        return said.etag.isEmpty();
    }
}
