package io.weir.config;

/** The numbers of rounds of random tests. {@code ./weir test --long} takes twenty times as many. */
public final class Rounds {
    private static final int LONG_FACTOR = 20;

    private Rounds() {}

    public static int of(int usual) {
        return Boolean.getBoolean("weir.long") ? LONG_FACTOR * usual : usual;
    }
}
