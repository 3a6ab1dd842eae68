package io.weir.node.certificates;

import io.weir.node.support.Wording;
import io.weir.node.x509.decide.CertificateFault;
import io.weir.node.x509.decide.Deadline;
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
    private CertificateFindings() {}

    static Optional<Finding> ofCertificate(CertificateService.Status certificate, Instant now) {
        if (!certificate.live()) {
            return Optional.empty();
        }
        String orderProblem =
                certificate.order().map(CertificateService.Order::problem).orElse("");
        CertificateFault fault = CertificateFault.warning(orderProblem).and(fault(certificate, now));
        String reason = fault.text();
        Optional<Deadline> next = Deadline.next(certificate.deadlines(), now);
        if (next.isEmpty()) {
            return certificate(Finding.CRITICAL, certificate, "not available", reason, "");
        }
        Instant end = next.get().end();
        if (end.isBefore(now)) {
            return certificate(Finding.CRITICAL, certificate, "expired", reason, end.toString());
        }
        String severity = fault.critical() ? Finding.CRITICAL : Finding.WARNING;
        if (needsRenewal(certificate, next.get(), now)) {
            long days = Duration.between(now, end).toDays();
            return days == 0
                    ? certificate(Finding.CRITICAL, certificate, "expires within a day", reason, "")
                    : certificate(severity, certificate, "expires in " + Wording.count(days, "day"), reason, "");
        }
        return reason.isEmpty() ? Optional.empty() : certificate(severity, certificate, "needs attention", reason, "");
    }

    /** Also names the issuer, the authority or the list that is about to expire. */
    static CertificateFault fault(CertificateService.Status certificate, Instant now) {
        return Deadline.next(certificate.deadlines(), now)
                .filter(next -> !next.part().isEmpty() && needsRenewal(certificate, next, now))
                .map(next -> CertificateFault.warning("the expiry is that of " + next.part()))
                .orElse(CertificateFault.NONE)
                .and(certificate.fault());
    }

    /** ACME certificates may be short-lived by design. */
    private static boolean needsRenewal(CertificateService.Status certificate, Deadline next, Instant now) {
        return next.isDue(now)
                && certificate.order().filter(order -> order.failures() == 0).isEmpty();
    }

    /** Reports the same finding once, and names its nodes unless all have it. */
    static List<Finding> ofCluster(Map<String, List<Finding>> byNode) {
        Map<Finding, List<String>> nodes = new LinkedHashMap<>();
        byNode.forEach((node, findings) -> findings.forEach(finding ->
                nodes.computeIfAbsent(finding, _ -> new ArrayList<>()).add(node)));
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
