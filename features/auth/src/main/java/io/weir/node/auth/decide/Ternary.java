package io.weir.node.auth.decide;

/** Kleene's three-valued logic. An unknown value never makes a condition true, even when negated. */
public enum Ternary {
    YES,
    NO,
    UNKNOWN;

    public static Ternary of(boolean holds) {
        return holds ? YES : NO;
    }

    Ternary negated() {
        return switch (this) {
            case YES -> NO;
            case NO -> YES;
            case UNKNOWN -> UNKNOWN;
        };
    }

    Ternary and(Ternary other) {
        if (this == NO || other == NO) {
            return NO;
        }
        return this == YES ? other : UNKNOWN;
    }

    Ternary or(Ternary other) {
        return negated().and(other.negated()).negated();
    }
}
