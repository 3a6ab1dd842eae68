package io.weir.node.configuration;

import static io.weir.policy.api.testkit.Fuzzing.allocatingAtMost;
import static io.weir.policy.api.testkit.Fuzzing.check;
import static io.weir.policy.api.testkit.Fuzzing.checkEqual;
import static io.weir.policy.api.testkit.Fuzzing.latin1;

import java.util.Arrays;

/** The part of the fuzz target for messages that needs this package. */
public final class TextDeltaFuzzing {
    private static final byte[] BASE = latin1("routes: [a, b, c]\n");

    private TextDeltaFuzzing() {}

    public static void fuzz(byte[] bytes) {
        byte[] base = Arrays.copyOf(bytes, bytes.length == 0 ? 0 : (bytes[bytes.length / 2] & 0xff) % bytes.length);
        byte[] next = Arrays.copyOfRange(bytes, base.length, bytes.length);
        checkEqual(next, TextDelta.apply(base, TextDelta.between(base, next, Integer.MAX_VALUE)), "the changed text");
        int length = allocatingAtMost(65_536 + 2L * bytes.length, () -> {
            try {
                return TextDelta.apply(BASE, bytes).length;
            } catch (IllegalArgumentException e) {
                return 0;
            }
        });
        check(length <= BASE.length + bytes.length, "a text consists of its base and the difference");
    }
}
