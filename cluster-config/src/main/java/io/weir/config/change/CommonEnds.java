package io.weir.config.change;

/** The lengths of the common start and the common end of two texts. They do not overlap. */
public record CommonEnds(int start, int end) {
    private static final int BLOCK = 1024;

    public static CommonEnds of(String a, String b) {
        int max = Math.min(a.length(), b.length());
        int start = 0;
        while (start + BLOCK <= max && a.regionMatches(start, b, start, BLOCK)) {
            start += BLOCK;
        }
        while (start < max && a.charAt(start) == b.charAt(start)) {
            start++;
        }
        int end = 0;
        while (start + end + BLOCK <= max
                && a.regionMatches(a.length() - end - BLOCK, b, b.length() - end - BLOCK, BLOCK)) {
            end += BLOCK;
        }
        while (start + end < max && a.charAt(a.length() - 1 - end) == b.charAt(b.length() - 1 - end)) {
            end++;
        }
        return new CommonEnds(start, end);
    }
}
