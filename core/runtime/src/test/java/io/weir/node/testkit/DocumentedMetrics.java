package io.weir.node.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.support.Metrics;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/** Compares the metrics of one feature with their rows in the manual. */
public final class DocumentedMetrics {
    private DocumentedMetrics() {}

    public static void assertListed(String prefix, Consumer<Metrics> register) throws IOException {
        Names names = new Names(new ArrayList<>());
        register.accept(names);
        assertThat(Pattern.compile("(?m)^\\| `(" + prefix + "\\w*)` \\|")
                        .matcher(Files.readString(Repository.path("docs/reference/metrics.md")))
                        .results()
                        .map(row -> row.group(1)))
                .isNotEmpty()
                .containsExactlyInAnyOrderElementsOf(names.scraped());
    }

    /** Collects the names that Prometheus sees. */
    private record Names(List<String> scraped) implements Metrics {
        @Override
        public void counter(String name, String help, LongSupplier total) {
            add(name + ".total");
        }

        @Override
        public void gauge(String name, String help, LongSupplier value) {
            add(name);
        }

        @Override
        public void counters(String name, String help, String label, Supplier<Map<String, Long>> totals) {
            add(name + ".total");
        }

        @Override
        public void gauges(String name, String help, String label, Supplier<Map<String, Double>> values) {
            add(name);
        }

        private void add(String name) {
            scraped.add(name.replace('.', '_'));
        }
    }
}
