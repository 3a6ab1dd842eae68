package io.weir.node.support;

/** Phrases for messages. */
public final class Wording {
    private Wording() {}

    /** Such as "1 day" and "2 days". */
    public static String count(long number, String noun) {
        return number + " " + noun + (number == 1 ? "" : "s");
    }
}
