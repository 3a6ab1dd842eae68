package io.weir.node.support;

import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Where a feature registers its metrics, once. They are sampled at scrape time, on any thread. The name {@code
 * weir.limit.grants} is exported as {@code weir_limit_grants}, with {@code _total} for a counter. Totals must never decrease.
 */
public interface Metrics {
    void counter(String name, String help, LongSupplier total);

    void gauge(String name, String help, LongSupplier value);

    /** One series for each value of the label. */
    void counters(String name, String help, String label, Supplier<Map<String, Long>> totals);

    /** One series for each value of the label, which disappears with its entry. */
    void gauges(String name, String help, String label, Supplier<Map<String, Double>> values);
}
