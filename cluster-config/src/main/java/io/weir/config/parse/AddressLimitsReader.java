package io.weir.config.parse;

import io.weir.config.model.ListenerLimits.PerAddress;
import java.util.Optional;

/** Reads a listener's per-address limits. */
final class AddressLimitsReader {
    private static final String RATE = "a rate such as 50/s or 100/m, at most 1000000/s";
    private static final double FASTEST = 1e6;
    private static final int MAX_BURST = 10_000;

    private AddressLimitsReader() {}

    /** @param fields of the listener's {@code limits} */
    static PerAddress read(Fields fields) {
        int connections = Numbers.integer(fields, "connections-per-address", 0, 0, 10_000_000);
        double rate = fields.value("new-connections-per-address", AddressLimitsReader::rate, RATE)
                .orElse(0.0);
        int burst = Numbers.integer(fields, "new-connections-burst", usualBurst(rate), 1, MAX_BURST);
        if (fields.has("new-connections-burst") && !fields.has("new-connections-per-address")) {
            String message = "has no effect without new-connections-per-address";
            fields.mistake("new-connections-burst", message, "both, or none");
        }
        return new PerAddress(connections, rate, burst);
    }

    private static Optional<Double> rate(String text) {
        return Terms.rate(text, FASTEST);
    }

    /** One second's worth of connections, at least one. */
    private static int usualBurst(double perSecond) {
        return (int) Math.min(MAX_BURST, RateLimitReader.defaultBurst(perSecond));
    }
}
