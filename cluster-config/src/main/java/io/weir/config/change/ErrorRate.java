package io.weir.config.change;

import io.weir.protocol.admin.UsageReport;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.ToLongFunction;

/** Requests, and those among them that have failed: unless stated otherwise, they got 500 or more, or have lost their route. */
public record ErrorRate(long requests, long errors) {
    public static final ErrorRate NONE = new ErrorRate(0, 0);

    private static final int MIN_ERRORS = 5;
    private static final double MIN_RISE = 0.02;
    /** Standard deviations. High, because the test is repeated every few seconds. */
    private static final double Z = 3;

    private static final int MIN_BASELINE = 10;
    private static final double FAR = 0.2;

    /** @param routes of {@link AffectedRoutes} */
    public static ErrorRate of(UsageReport byRoute, List<String> routes) {
        return of(byRoute, routes, UsageReport.Figures::failures);
    }

    /** Before a change. Requests that an earlier change has cut off do not excuse the next one. */
    public static ErrorRate baseline(UsageReport byRoute, List<String> routes) {
        return of(byRoute, routes, UsageReport.Figures::errors);
    }

    /** The responses with 4xx that the gateway has only passed on. */
    public static ErrorRate ofBackendRejections(UsageReport byRoute, List<String> routes) {
        return of(byRoute, routes, figures -> Math.max(0, figures.clientErrors() - figures.denied()));
    }

    private static ErrorRate of(UsageReport byRoute, List<String> routes, ToLongFunction<UsageReport.Figures> errors) {
        Set<String> names = new HashSet<>(routes);
        return byRoute.rows().stream()
                .filter(row -> names.contains(AffectedRoutes.ALL)
                        || names.contains(row.key().get("route")))
                .map(row -> new ErrorRate(row.figures().requests(), errors.applyAsLong(row.figures())))
                .reduce(NONE, ErrorRate::plus);
    }

    public ErrorRate plus(ErrorRate other) {
        return new ErrorRate(requests + other.requests, errors + other.errors);
    }

    /** Whether the rise is too large for chance, by the Wilson score intervals, and large enough to matter. */
    public boolean isClearlyAbove(ErrorRate before) {
        return errors >= MIN_ERRORS && bound(-Z) > (before.errors == 0 ? 0 : before.bound(Z)) + MIN_RISE;
    }

    /** For responses that clients can cause, whose share varies by itself. */
    public boolean isFarAbove(ErrorRate before) {
        return before.requests >= MIN_BASELINE && isClearlyAbove(before) && share() >= before.share() + FAR;
    }

    public double share() {
        return (double) errors / Math.max(1, requests);
    }

    private double bound(double z) {
        double variance = (double) errors * (requests - errors) / requests;
        return (errors + z * z / 2 + z * Math.sqrt(variance + z * z / 4)) / (requests + z * z);
    }

    @Override
    public String toString() {
        return errors + " of " + requests;
    }
}
