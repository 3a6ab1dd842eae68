package io.weir.node.limits.decide;

import io.weir.config.json.JsonPointer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Finds the highest number at one place of JSON texts that arrive byte by byte. Unlike a parser it keeps no strings, so its memory
 * is fixed whatever the size of the text. It does not validate, and compares names as they are written.
 */
public final class JsonNumberScanner {
    private static final int MAX_NUMBER = 40;

    private final byte[][] names;

    /** For each level that lies on the way to the place: the position in its array, or -1 in an object. */
    private final long[] items;

    private final StringBuilder number = new StringBuilder();
    private long depth;

    /** How many of the open levels are at a member that the pointer names. */
    private int matched;

    private boolean expectsName;
    private boolean inString;
    private boolean escaped;

    /** How many bytes of a name have been equal; -1 if it differs or is no name. */
    private int equal = -1;

    private double highest;

    public JsonNumberScanner(String pointer) {
        names = Arrays.stream(JsonPointer.tokens(pointer))
                .map(name -> name.getBytes(StandardCharsets.UTF_8))
                .toArray(byte[][]::new);
        items = new long[names.length];
    }

    /** 0 if none was found. */
    public double highest() {
        return highest;
    }

    /** Forgets an unfinished text. */
    public void restart() {
        depth = 0;
        matched = 0;
        inString = false;
        escaped = false;
        expectsName = false;
        number.setLength(0);
    }

    public void take(byte next) {
        if (inString) {
            takeInString(next);
            return;
        }
        if (next >= '0' && next <= '9' || next == '-' || !number.isEmpty() && "+.eE".indexOf(next) >= 0) {
            if (depth == names.length && matched == names.length && number.length() < MAX_NUMBER) {
                number.append((char) next);
            }
            return;
        }
        endNumber();
        switch (next) {
            case '"' -> {
                inString = true;
                equal = expectsName ? 0 : -1;
                expectsName = false;
            }
            case '{', '[' -> {
                depth++;
                expectsName = false;
                if (isOnTheWay()) {
                    items[(int) depth - 1] = next == '[' ? 0 : -1;
                    beginMember();
                }
            }
            case ',' -> {
                if (isOnTheWay()) {
                    items[(int) depth - 1] += items[(int) depth - 1] < 0 ? 0 : 1;
                    beginMember();
                }
            }
            case '}', ']' -> {
                depth = Math.max(0, depth - 1);
                matched = (int) Math.min(matched, depth);
                expectsName = false;
            }
            default -> {}
        }
    }

    private boolean isOnTheWay() {
        return depth >= 1 && depth <= names.length && matched >= depth - 1;
    }

    private void beginMember() {
        int level = (int) depth - 1;
        expectsName = items[level] < 0;
        boolean named = !expectsName
                && Arrays.equals(names[level], Long.toString(items[level]).getBytes(StandardCharsets.UTF_8));
        matched = named ? level + 1 : level;
    }

    private void takeInString(byte next) {
        if (next == '"' && !escaped) {
            inString = false;
            matched += equal >= 0 && equal == names[matched].length ? 1 : 0;
            return;
        }
        escaped = next == '\\' && !escaped;
        if (equal >= 0) {
            equal = equal < names[matched].length && names[matched][equal] == next ? equal + 1 : -1;
        }
    }

    private void endNumber() {
        if (!number.isEmpty()) {
            try {
                highest = Math.max(highest, Double.parseDouble(number.toString()));
            } catch (NumberFormatException malformed) {
                // no cost
            }
            number.setLength(0);
        }
    }
}
