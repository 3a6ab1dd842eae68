package io.weir.protocol.admin;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** {@code GET /v1/certificates}: the queried node's certificates, without keys. */
public record CertificatesReport(List<Certificate> certificates) {
    public CertificatesReport {
        certificates = List.copyOf(certificates);
    }

    /**
     * Times are RFC 3339. Certificate details are omitted if there is no usable certificate.
     *
     * @param name in the configuration; or a node setting, or the reference in a field {@code trust} or {@code crl}
     * @param source {@code file:PATH} or {@code env:NAME} of its chain, {@code uploaded} or {@code acme}
     * @param live whether it is in the live configuration
     * @param listeners the live listeners that serve it
     * @param usedBy what presents or trusts it, such as {@code upstream orders}
     * @param names the DNS names and addresses it covers
     * @param key e.g. {@code EC P-256}
     * @param chain subjects, leaf first
     * @param expires the next expiry in the chain or the file, which may be that of an issuer or a revocation list
     * @param daysLeft until that expiry, rounded down; negative once expired
     * @param shortLived true for a short-lived revocation list, or certificate of a setting or a {@code trust} file, whose replacement is not overdue
     * @param sha256 of the leaf in DER, lower-case hex
     * @param since when it was read, uploaded or issued
     * @param problem an issue that needs attention
     * @param order the ACME status, if applicable
     */
    @JsonInclude(JsonInclude.Include.NON_EMPTY)
    public record Certificate(
            String name,
            String source,
            boolean live,
            List<String> listeners,
            List<String> usedBy,
            String subject,
            String issuer,
            String serial,
            List<String> names,
            String key,
            List<String> chain,
            @Schema(format = "date-time") String notBefore,
            @Schema(format = "date-time") String notAfter,
            @Schema(format = "date-time") String expires,
            @Nullable Long daysLeft,
            @Nullable Boolean shortLived,
            String sha256,
            boolean stapled,
            @Schema(format = "date-time") String since,
            String problem,
            @Nullable Order order) {}

    /**
     * The status of an ACME order. Times are RFC 3339.
     *
     * @param state {@code waiting}, {@code ordering}, {@code held} or {@code failed} (an earlier certificate may
     *     remain)
     * @param failures attempts since the last success
     * @param last the start of the last attempt
     * @param next when the next is due
     * @param problem why the last one failed
     */
    @JsonInclude(JsonInclude.Include.NON_EMPTY)
    @Schema(name = "CertificateOrder")
    public record Order(
            @Schema(values = {"waiting", "ordering", "held", "failed"})
            String state,

            int failures,
            @Schema(format = "date-time") String last,
            @Schema(format = "date-time") String next,
            String problem) {}

    /**
     * The result of an upload or removal.
     *
     * @param everywhere whether every member has it on disk; the others get it once reachable
     */
    @Schema(name = "CertificateChanged")
    public record Changed(String name, boolean everywhere) {}
}
