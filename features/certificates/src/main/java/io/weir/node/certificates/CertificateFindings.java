package io.weir.node.certificates;

import io.weir.node.certificates.decide.ValidityPeriod;
import io.weir.node.support.Wording;
import io.weir.node.x509.decide.ExpiryLevel;
import io.weir.protocol.admin.StatusReport.Finding;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Decides which certificates need attention. Pure. */
final class CertificateFindings {
    private static final int EXPIRY_WARNING_DAYS = 14;

    private CertificateFindings() {}

    static Optional<Finding> ofCertificate(CertificateService.Status certificate, Instant now) {
        if (!certificate.live()) {
            return Optional.empty();
        }
        String reason = certificate
                .order()
                .map(CertificateService.Order::problem)
                .filter(problem -> !problem.isEmpty())
                .orElse(certificate.problem());
        if (certificate.chain().isEmpty()) {
            return certificate(Finding.CRITICAL, certificate, "not available", reason, "");
        }
        Instant end = ExpiryLevel.end(certificate.chain());
        if (end.isBefore(now)) {
            return certificate(Finding.CRITICAL, certificate, "expired", reason, end.toString());
        }
        long days = Duration.between(now, end).toDays();
        // ACME certificates may be short-lived by design.
        boolean renews =
                certificate.order().filter(order -> order.failures() == 0).isPresent() || isRotated(certificate, now);
        if (days < EXPIRY_WARNING_DAYS && !renews) {
            return days == 0
                    ? certificate(Finding.CRITICAL, certificate, "expires within a day", reason, "")
                    : certificate(Finding.WARNING, certificate, "expires in " + Wording.count(days, "day"), reason, "");
        }
        return reason.isEmpty()
                ? Optional.empty()
                : certificate(Finding.WARNING, certificate, "needs attention", reason, "");
    }

    /** Whether it is a short-lived certificate outside of the configuration that another program still replaces in time. */
    static boolean isRotated(CertificateService.Status certificate, Instant now) {
        return !certificate.declared()
                && !certificate.chain().isEmpty()
                && ValidityPeriod.of(certificate.chain())
                        .isShortAndOnSchedule(Duration.ofDays(EXPIRY_WARNING_DAYS), now);
    }

    /** Reports the same finding once, and names its nodes unless all have it. */
    static List<Finding> ofCluster(Map<String, List<Finding>> byNode) {
        Map<Finding, List<String>> nodes = new LinkedHashMap<>();
        byNode.forEach((node, findings) -> findings.forEach(finding ->
                nodes.computeIfAbsent(finding, first -> new ArrayList<>()).add(node)));
        List<Finding> all = new ArrayList<>();
        nodes.forEach((one, where) -> all.add(
                where.size() == byNode.size()
                        ? one
                        : new Finding(
                                one.severity(),
                                one.kind(),
                                one.name(),
                                one.text() + " (on " + String.join(", ", where) + ")",
                                one.since(),
                                one.id())));
        return all;
    }

    private static Optional<Finding> certificate(
            String severity, CertificateService.Status certificate, String state, String reason, String since) {
        return Optional.of(new Finding(
                severity,
                "certificate",
                certificate.name(),
                reason.isEmpty() ? state : state + ": " + reason,
                since,
                ""));
    }
}
