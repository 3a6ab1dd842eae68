package io.weir.node.alerts;

import io.weir.config.model.Alert;
import io.weir.config.model.Alert.Condition;
import io.weir.config.model.Alert.Scope;
import io.weir.config.model.Alert.Signal;
import io.weir.config.model.EnumNames;
import io.weir.protocol.admin.AlertsReport;
import java.math.BigDecimal;
import java.math.MathContext;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Describes an alert for people, and names the page that it leads to. Pure. */
final class AlertText {
    private static final Pattern MILLIS = Pattern.compile("(\\d+(?:\\.\\d+)?) ms .*");

    private AlertText() {}

    /** @param value the measurement that met the condition; it may come from a node of another release */
    static String summary(Condition when, String value) {
        Matcher millis = MILLIS.matcher(value);
        String measured = millis.matches()
                ? EnumNames.of(when.signal()) + " " + duration(Double.parseDouble(millis.group(1)))
                : value;
        String who = when.scope() != Scope.ALL
                ? when.subject()
                : when.signal() == Signal.EXPIRY ? "a certificate" : "the gateway";
        // Next to a rate limit, "limit" would be taken for its rate.
        String threshold = (when.signal() == Signal.LIMITED ? "alert threshold " : "limit ") + limit(when);
        if (when.signal() == Signal.EXPIRY && value.startsWith(AlertSignals.EXPIRED)) {
            return who + " has expired: " + value;
        }
        return who + " " + trouble(when) + ": " + (measured.isEmpty() ? "" : measured + ", ") + threshold;
    }

    private static String trouble(Condition when) {
        boolean above = when.threshold().above();
        String other = above ? "is above its limit" : "is below its limit";
        return switch (when.signal()) {
            case REQUESTS -> above ? "has too much traffic" : "has too little traffic";
            case ERRORS, BURN -> above ? "is failing" : other;
            case CLIENT_ERRORS -> above ? "is rejecting requests" : other;
            case P50, P90, P95, P99 -> above ? "is slow" : other;
            case LIMITED -> above ? "denies requests" : other;
            case UNHEALTHY -> above ? "has unhealthy endpoints" : other;
            case BUDGET -> above ? other : "is using up its error budget";
            case SPEND -> above ? "spends too much" : other;
            case TOKENS -> above ? "uses too many tokens" : other;
            case EXPIRY -> above ? other : "expires soon";
            case STORAGE -> above ? "has problems with its files" : other;
        };
    }

    private static String limit(Condition when) {
        double value = when.threshold().value();
        return switch (when.signal()) {
            case P50, P90, P95, P99, EXPIRY -> duration(value);
            default -> plain(BigDecimal.valueOf(value)) + (when.threshold().percent() ? "%" : "");
        };
    }

    private static String duration(double millis) {
        double days = millis / TimeUnit.DAYS.toMillis(1);
        if (days >= 1) {
            return rounded(days) + (days == 1 ? " day" : " days");
        }
        return millis < 1000 ? rounded(millis) + " ms" : rounded(millis / 1000) + " s";
    }

    private static String rounded(double value) {
        return plain(BigDecimal.valueOf(value).round(new MathContext(3)));
    }

    private static String plain(BigDecimal value) {
        return value.stripTrailingZeros().toPlainString();
    }

    static AlertsReport.Subject subject(Alert rule) {
        Condition when = rule.when();
        String name = when.scope() == Scope.ALL ? "" : when.subject();
        String encoded = URLEncoder.encode(name, StandardCharsets.UTF_8).replace("+", "%20");
        String page = switch (when.scope()) {
            case ROUTE -> "routes/" + encoded;
            case API -> "routes?q=" + encoded + "%2F";
            case UPSTREAM -> "upstreams/" + encoded;
            case CONSUMER ->
                (when.signal() == Signal.SPEND || when.signal() == Signal.TOKENS ? "spending?consumer=" : "consumers/")
                        + encoded;
            case MODEL -> "spending?model=" + encoded;
            case POLICY -> "consumers?view=limits&policy=" + encoded;
            case CERTIFICATE -> "certificates?q=" + encoded;
            case ALL ->
                switch (when.signal()) {
                    case LIMITED -> "consumers?view=limits";
                    case UNHEALTHY -> "upstreams";
                    case EXPIRY -> "certificates";
                    case P50, P90, P95, P99 -> "usage?sort=p99";
                    case SPEND, TOKENS -> "spending";
                    case REQUESTS -> "usage";
                    case STORAGE -> "nodes";
                    case ERRORS, CLIENT_ERRORS, BURN, BUDGET -> "errors";
                };
        };
        return new AlertsReport.Subject(EnumNames.of(when.scope()), name, "#/" + page);
    }
}
