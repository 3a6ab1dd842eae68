package io.weir.policy.api.testkit;

/** The numbers of seeds and the sizes of tests. {@code ./weir test --long} takes the larger ones. */
public final class Scale {
    private static final boolean LONG = Boolean.getBoolean("weir.long");

    private Scale() {}

    public static boolean isLong() {
        return LONG;
    }

    public static int of(int usual, int full) {
        return LONG ? full : usual;
    }
}
