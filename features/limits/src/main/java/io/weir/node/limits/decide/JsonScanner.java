package io.weir.node.limits.decide;

import io.weir.config.json.JsonPointer;
import io.weir.protocol.http.Octets;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Finds the highest numbers, or small values, at some places of JSON texts that arrive byte by byte. Unlike a parser it keeps no other strings, so its memory
 * is bounded whatever the size of the text. It does not validate, and compares names as they are written. Each item of an array at the
 * top is a text too, unless a pointer names it. A number may be in quotes, as protobuf's JSON writes all 64-bit integers.
 */
public final class JsonScanner {
    private static final byte[] DATA = Octets.ascii("data:");
    private static final byte[] BYTE_ORDER_MARK = {(byte) 0xef, (byte) 0xbb, (byte) 0xbf};
    private static final int MAX_NUMBER = 40;
    private static final int MAX_NAME = 800;
    private static final int MAX_VALUE = 64 * 1024;

    /** Takes the members that the pointers name. Those of more than 64 KiB are left out, and so are objects that other pointers lead into. */
    public interface Members {
        boolean wants(String pointer);

        /** @param json the member's value; not validated */
        void accept(String pointer, byte[] json);
    }

    /** A step of the pointers. Names have one character for each byte of UTF-8. */
    private static final class Place {
        final Map<String, Place> members = new HashMap<>();
        final int index;

        /** Null if pointers only lead through it. */
        @Nullable
        String pointer;

        Place(int index) {
            this.index = index;
        }
    }

    /** The places to look at, for any number of scanners. Immutable. */
    public static final class Pointers {
        private final Place root = new Place(0);
        private final Map<String, Place> byPointer = new HashMap<>();
        private int places = 1;

        public Pointers(Collection<String> pointers) {
            for (String pointer : pointers) {
                Place place = root;
                for (String token : JsonPointer.tokens(pointer)) {
                    place = place.members.computeIfAbsent(
                            new String(token.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1),
                            _ -> new Place(places++));
                }
                place.pointer = pointer;
                byPointer.put(pointer, place);
            }
        }
    }

    /** An open object or array that lies on the way to a place. */
    private static final class Level {
        final Place place;

        /** The position in an array; -1 in an object. */
        long item;

        Level(Place place, long item) {
            this.place = place;
            this.item = item;
        }
    }

    private final Place root;
    private final Map<String, Place> byPointer;
    private final double[] highestByPlace;
    private final boolean[] found;
    private boolean hasNumber;
    private final Deque<Level> levels = new ArrayDeque<>();
    private final StringBuilder number = new StringBuilder();
    private final StringBuilder name = new StringBuilder();

    /** The open levels below the last of {@link #levels}. */
    private long ignored;

    /** Of the next value; null if no pointer leads there. */
    private @Nullable Place next;

    private boolean expectsName;
    private boolean inName;
    private boolean inString;

    /** Whether the string is the value at a place, and has had only the characters of a number. */
    private boolean inQuotedNumber;

    private boolean escaped;

    /** How much of {@link #DATA} the line has begun with; -1 in another line. */
    private int prefix;

    /** How much of {@link #BYTE_ORDER_MARK} the events have begun with; its length once they are past it. */
    private int mark;

    private byte previous;

    private final @Nullable Members members;
    private final StringBuilder value = new StringBuilder(0);

    /** Of the member whose value is being collected, and its depth. */
    private @Nullable String collected;

    private int collectedAt;
    private long taken;

    public JsonScanner(Pointers pointers) {
        this(pointers, null);
    }

    public JsonScanner(Pointers pointers, @Nullable Members members) {
        this.members = members;
        root = pointers.root;
        byPointer = pointers.byPointer;
        highestByPlace = new double[pointers.places];
        found = new boolean[highestByPlace.length];
        next = root;
    }

    /** At any of these pointers of the constructor; 0 if none was found. */
    public double highest(List<String> pointers) {
        double highest = 0;
        for (int i = 0; i < pointers.size(); i++) {
            highest = Math.max(highest, highestByPlace[Objects.requireNonNull(byPointer.get(pointers.get(i))).index]);
        }
        return highest;
    }

    /** Whether one of these pointers has led to a number from 0. */
    public boolean hasNumber(List<String> pointers) {
        return pointers.stream().anyMatch(pointer -> found[Objects.requireNonNull(byPointer.get(pointer)).index]);
    }

    /** Whether any pointer has led to a number from 0. */
    public boolean hasNumber() {
        return hasNumber;
    }

    /** How many bytes of JSON it has read. Comments and other lines of events are none. */
    public long taken() {
        return taken;
    }

    /** Forgets an unfinished text. */
    public void restart() {
        collected = null;
        levels.clear();
        ignored = 0;
        next = root;
        inString = false;
        escaped = false;
        expectsName = false;
        number.setLength(0);
    }

    /**
     * Reads the data of server-sent events. Their lines end with CR, LF or both, and an empty one ends the event.
     *
     * @return whether this byte has ended an event
     */
    public boolean takeInEvents(byte b) {
        if (mark < BYTE_ORDER_MARK.length && b == BYTE_ORDER_MARK[mark]) {
            mark++;
            return false;
        }
        mark = BYTE_ORDER_MARK.length;
        boolean endsLine = b == '\r' || b == '\n';
        boolean endsEvent = endsLine && prefix == 0 && !(previous == '\r' && b == '\n');
        if (prefix == DATA.length) {
            take(b);
        } else if (endsEvent) {
            restart();
        } else if (prefix >= 0) {
            prefix = b == DATA[prefix] ? prefix + 1 : -1;
        }
        prefix = endsLine ? 0 : prefix;
        previous = b;
        return endsEvent;
    }

    /** The same as {@link #take(byte)} for each byte, but faster where no pointer leads. */
    public void take(byte[] data) {
        int at = 0;
        while (at < data.length) {
            at = ignored > 0 && collected == null ? skip(data, at) : at;
            if (at < data.length) {
                take(data[at++]);
            }
        }
    }

    /** Returns the position of the bracket that closes the outermost ignored level, or the end of the data. */
    private int skip(byte[] data, int from) {
        boolean quoted = inString;
        long open = ignored;
        int at = escaped ? from + 1 : from;
        for (; at < data.length; at++) {
            byte b = data[at];
            if (b == '"') {
                quoted = !quoted;
            } else if (quoted) {
                at += b == '\\' ? 1 : 0;
            } else if (b == '{' || b == '[') {
                open++;
            } else if (b == '}' || b == ']') {
                if (open == 1) {
                    break;
                }
                open--;
            }
        }
        int end = Math.min(at, data.length);
        escaped = at > end;
        inString = quoted;
        inName = false;
        inQuotedNumber = false;
        ignored = open;
        taken += end - from;
        return end;
    }

    public void take(byte b) {
        taken++;
        if (collected != null) {
            collect(collected, b);
        }
        if (inString) {
            takeInString(b);
            return;
        }
        if (continuesNumber(b)) {
            if (next != null && number.length() < MAX_NUMBER) {
                number.append((char) b);
            }
            return;
        }
        endNumber();
        switch (b) {
            case '"' -> {
                inString = true;
                inName = expectsName;
                inQuotedNumber = !inName && next != null;
                expectsName = false;
                name.setLength(0);
            }
            case '{', '[' -> open(b == '[');
            case ',' -> {
                Level level = ignored == 0 ? levels.peek() : null;
                if (level != null) {
                    level.item += level.item < 0 ? 0 : 1;
                    beginMember(level);
                }
            }
            case '}', ']' -> close();
            default -> {}
        }
    }

    private boolean continuesNumber(byte b) {
        return b >= '0' && b <= '9' || b == '-' || !number.isEmpty() && "+.eE".indexOf(b) >= 0;
    }

    private void collect(String pointer, byte b) {
        if (!inString && (b == ',' || b == '}') && levels.size() + ignored == collectedAt) {
            collected = null;
            String json = value.substring(value.indexOf(":") + 1);
            Objects.requireNonNull(members).accept(pointer, json.getBytes(StandardCharsets.ISO_8859_1));
        } else if (value.length() < MAX_VALUE) {
            value.append((char) (b & 0xff));
        } else {
            collected = null;
        }
    }

    private void beginValue(Place place) {
        if (members != null && place.pointer != null && members.wants(place.pointer)) {
            collected = place.pointer;
            collectedAt = levels.size();
            value.setLength(0);
        }
    }

    private void open(boolean isArray) {
        if (next == null) {
            ignored++;
            expectsName = false;
        } else {
            collected = next.members.isEmpty() ? collected : null;
            Level level = new Level(next, isArray ? 0 : -1);
            levels.push(level);
            beginMember(level);
        }
    }

    private void close() {
        if (ignored > 0) {
            ignored--;
        } else {
            levels.poll();
        }
        next = ignored == 0 && levels.isEmpty() ? root : null;
        expectsName = false;
    }

    private void beginMember(Level level) {
        expectsName = level.item < 0;
        next = expectsName
                ? null
                : level.place.members.getOrDefault(Long.toString(level.item), levels.size() == 1 ? root : null);
    }

    private void takeInString(byte b) {
        if (b == '"' && !escaped) {
            inString = false;
            if (inName) {
                next = levels.element().place.members.get(name.toString());
                if (next != null) {
                    beginValue(next);
                }
            } else {
                endNumber();
            }
            return;
        }
        if (inQuotedNumber) {
            inQuotedNumber = continuesNumber(b) && number.length() < MAX_NUMBER;
            if (inQuotedNumber) {
                number.append((char) b);
            } else {
                number.setLength(0);
            }
        }
        escaped = b == '\\' && !escaped;
        if (inName && name.length() <= MAX_NAME) {
            name.append((char) (b & 0xff));
        }
    }

    private void endNumber() {
        if (next != null && !number.isEmpty()) {
            try {
                double value = Double.parseDouble(number.toString());
                highestByPlace[next.index] = Math.max(highestByPlace[next.index], value);
                found[next.index] |= value >= 0;
                hasNumber = hasNumber || value >= 0 && byPointer.containsValue(next);
            } catch (NumberFormatException malformed) {
                // no cost
            }
            number.setLength(0);
        }
    }
}
