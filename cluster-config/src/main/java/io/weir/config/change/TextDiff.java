package io.weir.config.change;

import com.github.difflib.algorithm.Change;
import com.github.difflib.algorithm.DiffAlgorithmListener;
import com.github.difflib.algorithm.myers.MyersDiff;
import com.github.difflib.patch.DeltaType;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CancellationException;

/** Compares texts line by line, in the unified format of {@code diff -u}. Pure. */
public final class TextDiff {
    private static final int CONTEXT = 3;
    /** Bounds memory and the size of the result. */
    private static final int MAX_CHARACTERS = 4 << 20;
    /** The search is quadratic in the number of differing lines. Beyond this, the whole range is one hunk. */
    private static final int MAX_DIFFERENCES = 2_000;

    private TextDiff() {}

    /** Empty for equal texts. An empty text stands for a part that does not exist. */
    public static String unified(String name, String before, String after) {
        if (before.equals(after)) {
            return "";
        }
        CommonEnds common = CommonEnds.of(before, after);
        int start = common.start() + 1;
        int end = before.length() - common.end();
        for (int i = 0; i <= 2 * CONTEXT; i++) {
            start = before.lastIndexOf('\n', start - 2) + 1;
            end = nextLine(before, end);
        }
        int afterEnd = end + after.length() - before.length();
        if (end + afterEnd - 2 * start > MAX_CHARACTERS) {
            return "Files a/" + name + " and b/" + name + " differ\n";
        }
        int skipped = 0;
        for (int at = 0; at < start; at = nextLine(before, at)) {
            skipped++;
        }
        List<String> old = lines(before, start, end);
        List<String> now = lines(after, start, afterEnd);
        List<Change> changes = changes(old, now);
        StringBuilder diff = new StringBuilder("--- " + (before.isEmpty() ? "/dev/null" : "a/" + name) + "\n+++ "
                + (after.isEmpty() ? "/dev/null" : "b/" + name) + "\n");
        int first = 0;
        for (int i = 1; i <= changes.size(); i++) {
            if (i == changes.size() || changes.get(i).startOriginal - changes.get(i - 1).endOriginal > 2 * CONTEXT) {
                hunk(diff, changes.subList(first, i), old, now, skipped);
                first = i;
            }
        }
        return diff.toString();
    }

    private static List<Change> changes(List<String> old, List<String> now) {
        try {
            return new MyersDiff<String>()
                    .computeDiff(old, now, new Limit()).stream()
                            .sorted(Comparator.comparingInt(change -> change.startOriginal))
                            .toList();
        } catch (CancellationException _) {
            return List.of(new Change(DeltaType.CHANGE, 0, old.size(), 0, now.size()));
        }
    }

    private static void hunk(
            StringBuilder diff, List<Change> changes, List<String> old, List<String> now, int skipped) {
        Change first = changes.getFirst();
        Change last = changes.getLast();
        int lead = Math.min(CONTEXT, first.startOriginal);
        int trail = Math.min(CONTEXT, old.size() - last.endOriginal);
        diff.append("@@ -")
                .append(range(skipped, first.startOriginal - lead, last.endOriginal + trail))
                .append(" +")
                .append(range(skipped, first.startRevised - lead, last.endRevised + trail))
                .append(" @@\n");
        int at = first.startOriginal - lead;
        for (Change change : changes) {
            write(diff, ' ', old.subList(at, change.startOriginal));
            write(diff, '-', old.subList(change.startOriginal, change.endOriginal));
            write(diff, '+', now.subList(change.startRevised, change.endRevised));
            at = change.endOriginal;
        }
        write(diff, ' ', old.subList(at, at + trail));
    }

    private static String range(int skipped, int from, int to) {
        return (skipped + from + (to > from ? 1 : 0)) + "," + (to - from);
    }

    private static void write(StringBuilder diff, char sign, List<String> lines) {
        lines.forEach(line ->
                diff.append(sign).append(line).append(line.endsWith("\n") ? "" : "\n\\ No newline at end of file\n"));
    }

    private static int nextLine(String text, int from) {
        int end = text.indexOf('\n', from);
        return end < 0 ? text.length() : end + 1;
    }

    /** With their line ends. */
    private static List<String> lines(String text, int from, int to) {
        List<String> lines = new ArrayList<>();
        for (int at = from; at < to; at = nextLine(text, at)) {
            lines.add(text.substring(at, nextLine(text, at)));
        }
        return lines;
    }

    private static final class Limit implements DiffAlgorithmListener {
        @Override
        public void diffStart() {}

        @Override
        public void diffStep(int differences, int max) {
            if (differences > MAX_DIFFERENCES) {
                throw new CancellationException();
            }
        }

        @Override
        public void diffEnd() {}
    }
}
