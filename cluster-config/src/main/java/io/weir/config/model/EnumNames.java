package io.weir.config.model;

import java.util.Locale;

/** The names of enum constants in configuration, logs, metrics and the admin API. */
public final class EnumNames {
    private EnumNames() {}

    /** {@code LEAST_REQUEST} as {@code least-request}. */
    public static String of(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
