package io.weir.config.change;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Replaces the characters from {@code start} up to {@code end} of a text. The edits of one list are in order, do not overlap, and all refer
 * to the text before the first of them.
 *
 * <p>Distant edits are separated as in a patience diff: the lines that occur once in each text are matched, and the longest ascending
 * series of these matches cuts both texts into sections. Of each section, the common start and end are dropped. So a wrong match makes the
 * result longer, but never wrong. Unlike {@link TextDiff}, this takes almost linear time for any input.
 */
public record TextEdit(int start, int end, String text) {
    /** Edits that are closer are joined, because each one has a cost of its own. */
    private static final int MIN_GAP = 64;

    /** Bounds the memory. Of a text with several times {@link #SAMPLED_FROM} characters, only that fraction of the lines is matched. */
    private static final int MAX_LINES = 1 << 16;

    private static final int SAMPLED_FROM = 1 << 19;

    /** The edits that turn {@code before} into {@code after}. None of them splits a surrogate pair. */
    public static List<TextEdit> between(String before, String after) {
        CommonEnds common = CommonEnds.of(before, after);
        int start = common.start() - (splitsPair(after, common.start()) ? 1 : 0);
        int kept = common.end() - (splitsPair(after, after.length() - common.end()) ? 1 : 0);
        Cut from = new Cut(start, start);
        Cut end = new Cut(before.length() - kept, after.length() - kept);
        List<Cut> cuts = Math.min(end.before, end.after) - start > MIN_GAP
                ? ascending(matches(before, after, start, end))
                : new ArrayList<>();
        cuts.add(end);
        List<Section> sections = new ArrayList<>();
        for (Cut to : cuts) {
            add(new Section(from, to).trimmed(before, after), sections);
            from = to;
        }
        return sections.stream()
                .map(one -> new TextEdit(one.from.before, one.to.before, after.substring(one.from.after, one.to.after)))
                .toList();
    }

    private static void add(Section section, List<Section> sections) {
        if (section.from.equals(section.to)) {
            return;
        }
        int last = sections.size() - 1;
        if (last >= 0 && section.from.before - sections.get(last).to.before < MIN_GAP) {
            sections.set(last, new Section(sections.get(last).from, section.to));
        } else {
            sections.add(section);
        }
    }

    private static boolean splitsPair(String text, int at) {
        return at > 0 && at < text.length() && Character.isSurrogatePair(text.charAt(at - 1), text.charAt(at));
    }

    /** An offset in each of the two texts. */
    private record Cut(int before, int after) {}

    private record Section(Cut from, Cut to) {
        Section trimmed(String before, String after) {
            int max = Math.min(to.before - from.before, to.after - from.after);
            int start = 0;
            while (start < max && before.charAt(from.before + start) == after.charAt(from.after + start)) {
                start++;
            }
            start -= start > 0 && splitsPair(after, from.after + start) ? 1 : 0;
            int end = 0;
            while (start + end < max && before.charAt(to.before - 1 - end) == after.charAt(to.after - 1 - end)) {
                end++;
            }
            end -= end > 0 && splitsPair(after, to.after - end) ? 1 : 0;
            return new Section(
                    new Cut(from.before + start, from.after + start), new Cut(to.before - end, to.after - end));
        }
    }

    /** The ends of the lines that occur once in each text, in the order of {@code before}. */
    private static List<Cut> matches(String before, String after, int start, Cut end) {
        int stride = Math.max(1, (Math.max(end.before, end.after) - start) / SAMPLED_FROM);
        Map<Integer, Integer> inAfter = lines(after, start, end.after, stride);
        List<Cut> matches = new ArrayList<>();
        lines(before, start, end.before, stride).forEach((hash, offset) -> {
            int other = inAfter.getOrDefault(hash, -1);
            if (offset >= 0 && other >= 0) {
                matches.add(new Cut(offset, other));
            }
        });
        matches.sort((one, other) -> Integer.compare(one.before, other.before));
        return matches;
    }

    /** The end of each line by its hash; -1 if it is repeated. A brace ends a line too, because JSON may have no line breaks. */
    private static Map<Integer, Integer> lines(String text, int start, int end, int stride) {
        Map<Integer, Integer> lines = new HashMap<>();
        int hash = 0;
        for (int at = start; at < end && lines.size() < MAX_LINES; at++) {
            char c = text.charAt(at);
            hash = 31 * hash + c;
            if (c == '\n' || c == '}') {
                if (((hash * 0x9E3779B1) >>> 16) % stride == 0) {
                    lines.merge(hash, at + 1, (_, _) -> -1);
                }
                hash = 0;
            }
        }
        return lines;
    }

    /** The longest series whose offsets ascend in both texts, by patience sorting. */
    private static List<Cut> ascending(List<Cut> matches) {
        int[] tops = new int[matches.size()];
        int[] previous = new int[matches.size()];
        int piles = 0;
        for (int i = 0; i < matches.size(); i++) {
            int low = 0;
            int high = piles;
            while (low < high) {
                int middle = (low + high) >>> 1;
                if (matches.get(tops[middle]).after < matches.get(i).after) {
                    low = middle + 1;
                } else {
                    high = middle;
                }
            }
            previous[i] = low == 0 ? -1 : tops[low - 1];
            tops[low] = i;
            piles = Math.max(piles, low + 1);
        }
        List<Cut> series = new ArrayList<>();
        for (int i = piles == 0 ? -1 : tops[piles - 1]; i >= 0; i = previous[i]) {
            series.add(matches.get(i));
        }
        Collections.reverse(series);
        return series;
    }

    /**
     * Applies one list of edits after the other, and copies the text only once.
     *
     * @throws IllegalArgumentException if an edit does not fit
     */
    public static String applyAll(String text, List<List<TextEdit>> steps) {
        List<Piece> pieces = List.of(new Piece(text, 0, text.length()));
        for (List<TextEdit> edits : steps) {
            pieces = apply(pieces, edits);
        }
        StringBuilder result = new StringBuilder(Piece.length(pieces));
        pieces.forEach(piece -> result.append(piece.source, piece.start, piece.end));
        return result.toString();
    }

    /** The edits that do what these lists do one after the other. It needs no text. */
    public static List<TextEdit> combine(List<List<TextEdit>> steps) {
        int endless = Integer.MAX_VALUE / 2;
        List<Piece> pieces = List.of(new Piece("", 0, endless));
        for (List<TextEdit> edits : steps) {
            pieces = apply(pieces, edits);
        }
        List<TextEdit> combined = new ArrayList<>();
        StringBuilder inserted = new StringBuilder();
        int kept = 0;
        for (Piece piece : pieces) {
            if (piece.end <= piece.source.length()) {
                inserted.append(piece.source, piece.start, piece.end);
                continue;
            }
            if (piece.start > kept || !inserted.isEmpty()) {
                combined.add(new TextEdit(kept, piece.start, inserted.toString()));
                inserted.setLength(0);
            }
            kept = piece.end;
        }
        return combined;
    }

    /** @param source empty for a range of the unknown first text of {@link #combine} */
    private record Piece(String source, int start, int end) {
        static int length(List<Piece> pieces) {
            return pieces.stream().mapToInt(piece -> piece.end - piece.start).sum();
        }
    }

    private static List<Piece> apply(List<Piece> pieces, List<TextEdit> edits) {
        int length = Piece.length(pieces);
        List<Piece> result = new ArrayList<>();
        int index = 0;
        int offset = 0; // of the piece at the index
        int at = 0;
        for (int i = 0; i <= edits.size(); i++) {
            TextEdit edit = i < edits.size() ? edits.get(i) : new TextEdit(length, length, "");
            if (edit.start < at || edit.end < edit.start || edit.end > length) {
                throw new IllegalArgumentException("an edit does not fit the text");
            }
            while (at < edit.start) {
                Piece piece = pieces.get(index);
                int pieceEnd = offset + piece.end - piece.start;
                if (at < pieceEnd) {
                    int to = Math.min(edit.start, pieceEnd);
                    result.add(new Piece(piece.source, piece.start + at - offset, piece.start + to - offset));
                    at = to;
                } else {
                    offset = pieceEnd;
                    index++;
                }
            }
            result.add(new Piece(edit.text, 0, edit.text.length()));
            at = edit.end;
        }
        return result;
    }

    /** Texts may be secret. */
    @Override
    public String toString() {
        return "an edit from " + start + " to " + end;
    }
}
