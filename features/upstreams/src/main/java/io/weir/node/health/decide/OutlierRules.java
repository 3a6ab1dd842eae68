package io.weir.node.health.decide;

import io.weir.config.model.Upstream.Health.Outliers;
import io.weir.protocol.cluster.HealthMessage.Sample;
import java.util.Collection;
import java.util.Optional;

/** Compares the requests of one endpoint with those of the others. */
final class OutlierRules {
    /** An error rate must also be this multiple of the others', so that a margin suits high rates too. */
    private static final double MIN_ERROR_RATIO = 1.5;
    /** Smaller differences in latency are no reason to give up a server. */
    private static final double MIN_EXTRA_NANOS = 20e6;

    private OutlierRules() {}

    /**
     * How the endpoint does worse than the others; empty if it does not, or if chance could explain it.
     *
     * @param medianNanos see {@link #medianNanos}
     * @param minEvidence the least value of the G-test; 0 accepts any difference
     */
    static Optional<String> fault(
            Outliers settings, Sample own, Sample others, double medianNanos, double minEvidence) {
        if (own.requests() <= 0 || others.requests() < 1) {
            return Optional.empty();
        }
        double rate = own.errors() / own.requests();
        double usual = Math.max(0, others.errors() / others.requests());
        if (settings.errorMarginPercent() > 0
                && rate >= Math.max(usual + settings.errorMarginPercent() / 100.0, usual * MIN_ERROR_RATIO)
                && evidence(own.errors(), own.requests(), others.errors(), others.requests()) >= minEvidence) {
            return Optional.of(Math.round(100 * rate) + "% errors, the others have " + Math.round(100 * usual) + "%");
        }
        if (own.timed() > 0
                && others.timed() >= 1
                && typicalNanos(own) > slowNanos(settings, medianNanos)
                && own.slow() / own.timed() >= Math.max(0.5, others.slow() / others.timed())
                && evidence(own.slow(), own.timed(), others.slow(), others.timed()) >= minEvidence) {
            return Optional.of("latency of " + Math.round(typicalNanos(own) / 1e6) + " ms, the median is "
                    + Math.max(1, Math.round(medianNanos / 1e6)) + " ms");
        }
        return Optional.empty();
    }

    /** The latency above which a response is slow; infinite if there is none. */
    static double slowNanos(Outliers settings, double medianNanos) {
        return settings.latencyFactor() == 0
                ? Double.POSITIVE_INFINITY
                : Math.max(settings.latencyFactor() * medianNanos, medianNanos + MIN_EXTRA_NANOS);
    }

    /** The lower median of the endpoints' latencies; infinite if none has one. */
    static double medianNanos(Collection<Sample> endpoints) {
        double[] sorted = endpoints.stream()
                .filter(sample -> sample.timed() >= 0.5)
                .mapToDouble(OutlierRules::typicalNanos)
                .sorted()
                .toArray();
        return sorted.length == 0 ? Double.POSITIVE_INFINITY : sorted[(sorted.length - 1) / 2];
    }

    /** The geometric mean, which a few very slow requests hardly move. */
    private static double typicalNanos(Sample sample) {
        return Math.exp(sample.logLatency() / sample.timed());
    }

    /** The G-test for two proportions. Unlike the z-test it does not overrate a few events. Chi-squared with 1 degree of freedom. */
    private static double evidence(double bad, double all, double othersBad, double othersAll) {
        return 2
                * (logLikelihood(bad, all)
                        + logLikelihood(othersBad, othersAll)
                        - logLikelihood(bad + othersBad, all + othersAll));
    }

    private static double logLikelihood(double bad, double all) {
        return bad <= 0 || bad >= all ? 0 : bad * Math.log(bad / all) + (all - bad) * Math.log1p(-bad / all);
    }
}
