package io.weir.policy.api.testkit;

import com.sun.management.ThreadMXBean;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** What fuzz targets share. The checks build no message unless they fail, because they run millions of times. */
public final class Fuzzing {
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    private Fuzzing() {}

    /** Passes each line of the resource {@code fuzz/NAME.base64} to the target. */
    public static void replay(String name, Consumer<byte[]> target) {
        List<String> lines;
        try (InputStream corpus = Fuzzing.class.getResourceAsStream("/fuzz/" + name + ".base64")) {
            check(corpus != null, "the corpus exists");
            lines = latin1(corpus.readAllBytes()).lines().toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        check(!lines.isEmpty(), "the corpus has inputs");
        for (String line : lines) {
            try {
                target.accept(Base64.getDecoder().decode(line));
            } catch (RuntimeException | AssertionError e) {
                throw new AssertionError("the target " + name + " fails with the input " + line, e);
            }
        }
    }

    /** The first byte of an input selects one of {@code count} parsers or modes. */
    public static int choice(byte[] input, int count) {
        return input.length == 0 ? 0 : (input[0] & 0xff) % count;
    }

    /** The input without its first byte. */
    public static byte[] rest(byte[] input) {
        return Arrays.copyOfRange(input, Math.min(1, input.length), input.length);
    }

    /** Splits the bytes into pieces that are not empty. The same bytes are always split alike. */
    public static List<byte[]> pieces(byte[] bytes) {
        SplittableRandom random = new SplittableRandom(Arrays.hashCode(bytes));
        int maxLength = 1 << random.nextInt(7);
        List<byte[]> pieces = new ArrayList<>();
        for (int at = 0; at < bytes.length; ) {
            int end = Math.min(bytes.length, at + 1 + random.nextInt(maxLength));
            pieces.add(Arrays.copyOfRange(bytes, at, end));
            at = end;
        }
        return pieces;
    }

    /** Fails if the parser allocates more on the heap. It must be repeatable: loading classes counts in the first run. */
    public static <T> T allocatingAtMost(long maxBytes, Supplier<T> parser) {
        for (boolean first = true; ; first = false) {
            long before = THREADS.getCurrentThreadAllocatedBytes();
            T result = parser.get();
            long allocated = THREADS.getCurrentThreadAllocatedBytes() - before;
            if (allocated <= maxBytes) {
                return result;
            }
            if (!first) {
                throw new AssertionError("allocated " + allocated + " bytes, expected at most " + maxBytes);
            }
        }
    }

    public static void check(boolean holds, String property) {
        if (!holds) {
            throw new AssertionError("expected that " + property);
        }
    }

    public static void checkEqual(Object expected, Object actual, String what) {
        if (!Objects.deepEquals(expected, actual)) {
            throw new AssertionError(what + ": expected " + text(expected) + ", got " + text(actual));
        }
    }

    private static String text(Object value) {
        return value instanceof byte[] bytes ? Arrays.toString(bytes) : String.valueOf(value);
    }

    public static String latin1(byte[] bytes) {
        return new String(bytes, StandardCharsets.ISO_8859_1);
    }

    public static byte[] latin1(String text) {
        return text.getBytes(StandardCharsets.ISO_8859_1);
    }
}
