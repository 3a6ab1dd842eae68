import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Measures several subjects in alternating rounds, and reports each beside a reference. A ratio is the median of the ratios within the
 * rounds, so a slow minute of the machine affects both of its sides.
 */
final class Comparison {
    static final double NO_TARGET = Double.NaN;

    private static final int MAX_WARM_ROUNDS = 30;
    private static final double QUIET_COMPILER_MICROS = 30_000;

    private final Options options;
    private final Report report;
    private boolean warming;

    /** One round of one subject. Lower is better. */
    interface Load {
        double measure(Subject subject) throws IOException, InterruptedException;
    }

    Comparison(Options options, Report report) {
        this.options = options;
        this.report = report;
    }

    /** The length of the current round. Short rounds warm up the code for opening and closing connections too. */
    int seconds() {
        return warming ? 1 : options.seconds();
    }

    /** Loads each JVM until its compiler has been quiet for three rounds. */
    void warm(List<Subject> subjects, Load load) throws IOException, InterruptedException {
        warming = true;
        for (Subject subject : subjects) {
            int quiet = 0;
            for (int round = 0; quiet < 3 && round < (options.quick() ? 10 : MAX_WARM_ROUNDS); round++) {
                double before = subject.cpuMicros("Compiler");
                load.measure(subject);
                boolean compiled = subject.cpuMicros("Compiler") - before > QUIET_COMPILER_MICROS;
                quiet = !subject.isWeir() ? 3 : compiled ? 0 : quiet + 1;
            }
        }
        warming = false;
    }

    /** Warms up, then measures. */
    void row(String name, String reference, double target, List<Subject> subjects, Load load)
            throws IOException, InterruptedException {
        warm(subjects, load);
        measure(name, reference, target, options.rounds(), subjects, load);
    }

    /** @param target the highest ratio that Weir should have */
    void measure(
            String name, String reference, double target, int rounds, List<Subject> subjects, Load load)
            throws IOException, InterruptedException {
        Map<String, List<Double>> seen = new LinkedHashMap<>();
        for (int round = 0; round < rounds; round++) {
            for (Subject subject : subjects) {
                seen.computeIfAbsent(subject.name(), any -> new ArrayList<>()).add(load.measure(subject));
            }
        }
        seen.forEach((subject, values) -> {
            List<Double> ratios = IntStream.range(0, rounds)
                    .mapToObj(round -> values.get(round) / seen.get(reference).get(round))
                    .toList();
            double ratio = Lab.median(ratios);
            String spread = format("%.2f x %s (%.2f to %.2f)", ratio, reference, Collections.min(ratios), Collections.max(ratios));
            add(name, subject, Lab.median(values), subject.equals(reference) ? "" : spread, verdict(subject, "<=", target, ratio <= target));
        });
    }

    void atMost(String name, Subject subject, double value, double target) {
        add(name, subject.name(), value, "", verdict(subject.name(), "<=", target, value <= target));
    }

    void atLeast(String name, Subject subject, double value, double target) {
        add(name, subject.name(), value, "", verdict(subject.name(), ">=", target, value >= target));
    }

    private static String verdict(String subject, String relation, double target, boolean holds) {
        boolean judged = subject.equals(Subject.WEIR) && !Double.isNaN(target);
        return judged ? format("%s %.2f %s", relation, target, holds ? "holds" : "MISSED") : "";
    }

    private void add(String name, String subject, double value, String ratio, String verdict) {
        System.out.println(format("%-44s %-14s %9.2f  %-34s %s", name, subject, value, ratio, verdict));
        report.row("row", name, "name", subject, "value", value, "ratio", ratio, "target", verdict);
    }

    private static String format(String pattern, Object... values) {
        return String.format(Locale.ROOT, pattern, values);
    }
}
