package io.weir.node.log;

import io.weir.config.change.CommonEnds;

/**
 * Sets the text of one entry.
 *
 * @param text empty to remove the entry
 * @param keepStart how many characters of the former text stay before {@code text}
 * @param keepEnd how many of them stay after it
 */
public record Change(String set, String id, String text, int keepStart, int keepEnd) {
    /** Sets with this prefix change often. No node has a copy for its listeners, and they are read from the leader. */
    public static final String UNFOLLOWED = "~";

    public static Change put(String set, String id, String text) {
        return new Change(set, id, text, 0, 0);
    }

    /** Carries only the part that differs. Its command needs a condition under which the entry is {@code before}. */
    public static Change between(String set, String id, String before, String after) {
        CommonEnds common = CommonEnds.of(before, after);
        int start = common.start();
        int end = common.end();
        // Half of a surrogate pair cannot be encoded.
        start -= start > 0 && Character.isHighSurrogate(after.charAt(start - 1)) ? 1 : 0;
        end -= end > 0 && Character.isLowSurrogate(after.charAt(after.length() - end)) ? 1 : 0;
        return new Change(set, id, after.substring(start, after.length() - end), start, end);
    }

    public String applyTo(String before) {
        if (keepStart == 0 && keepEnd == 0) {
            return text;
        }
        // Unlike the operator, join copies a long text only once.
        return String.join("", before.substring(0, keepStart), text, before.substring(before.length() - keepEnd));
    }

    boolean fits(int lengthBefore) {
        return keepStart >= 0 && keepEnd >= 0 && keepStart <= lengthBefore - keepEnd;
    }

    boolean followed() {
        return !set.startsWith(UNFOLLOWED);
    }

    /** An estimate of its size. */
    int bytes() {
        return set.length() + id.length() + text.length() + 48;
    }

    /** Texts may be secret. */
    @Override
    public String toString() {
        return "a change of " + set;
    }
}
