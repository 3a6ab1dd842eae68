package io.weir.node.certificates;

import static io.weir.node.support.Waits.await;

import io.weir.config.model.Listener;
import io.weir.config.parse.ValueParsers;
import io.weir.node.admin.AdminException;
import io.weir.node.admin.AdminExtension;
import io.weir.node.admin.AdminRequest;
import io.weir.node.admin.AdminResponses;
import io.weir.node.admin.AdminRole;
import io.weir.node.admin.AdminRoutes;
import io.weir.node.admin.AdminServices;
import io.weir.node.admin.ConfigService;
import io.weir.node.admin.JsonBody;
import io.weir.node.admin.TextBody;
import io.weir.node.certificates.CertificateService.Outcome;
import io.weir.node.certificates.CertificateService.Status;
import io.weir.node.cluster.NodeScope;
import io.weir.node.x509.decide.CertificateHosts;
import io.weir.node.x509.decide.CertificateRules.KeyKind;
import io.weir.node.x509.decide.Deadline;
import io.weir.protocol.admin.CertificatesReport;
import io.weir.protocol.admin.CertificatesReport.Certificate;
import io.weir.protocol.admin.ProblemReport;
import io.weir.protocol.hash.Sha256;
import io.weir.protocol.http.Problem;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.jspecify.annotations.Nullable;

/** {@code /v1/certificates}: lists, uploads, deletes and orders certificates. */
public final class CertificateResource implements AdminExtension {
    private final ActorSystem<?> system;
    private final CertificateService certificateService;
    private final ConfigService config;

    public CertificateResource(ActorSystem<?> system, CertificateService certificateService, ConfigService config) {
        this.system = system;
        this.certificateService = certificateService;
        this.config = config;
    }

    @Override
    public void register(AdminRoutes routes, AdminServices ports, ActorSystem<?> system) {
        routes.add("GET", "/v1/certificates", AdminRole.VIEWER, "lists certificates, without their keys", this::list)
                .add("GET", "/v1/certificates/{name}", AdminRole.VIEWER, "one of them", this::get)
                .addWithBody(
                        "PUT",
                        "/v1/certificates/{name}",
                        AdminRole.ADMIN,
                        "uploads a certificate to all nodes",
                        this::put)
                .add(
                        "DELETE",
                        "/v1/certificates/{name}",
                        AdminRole.ADMIN,
                        "deletes an uploaded certificate",
                        this::delete)
                .add(
                        "POST",
                        "/v1/certificates/{name}/order",
                        AdminRole.ADMIN,
                        "renews a certificate with ACME",
                        this::order);
    }

    HttpResponse list(AdminRequest call) {
        call.allowQuery();
        List<Status> all = await(certificateService.listAll());
        return AdminResponses.ok(
                new CertificatesReport(all.stream().map(this::report).toList()));
    }

    HttpResponse get(AdminRequest call) {
        call.allowQuery();
        String wanted = call.segment("name");
        return AdminResponses.ok(report(certificateService
                .find(wanted)
                .or(() -> await(certificateService.listAll()).stream()
                        .filter(one -> one.name().equals(wanted))
                        .findFirst())
                .orElseThrow(() -> unknown(name(call)))));
    }

    HttpResponse put(AdminRequest call) {
        call.allowQuery();
        String name = name(call);
        CertificateBody body = CertificateBody.read(call, system);
        Outcome outcome = await(certificateService.upload(name, body.chain(), body.key(), body.ocsp()));
        return response(call, name, "uploaded certificate " + name + ": kept", outcome);
    }

    HttpResponse delete(AdminRequest call) {
        call.allowQuery();
        String name = name(call);
        Outcome outcome = await(certificateService.remove(name));
        return response(call, name, "uploaded certificate " + name + ": removed", outcome);
    }

    HttpResponse order(AdminRequest call) {
        call.allowQuery();
        String name = name(call);
        Outcome outcome = await(certificateService.orderAnew(name));
        return response(call, name, "certificate " + name + ": to be ordered anew", outcome);
    }

    private Certificate report(Status status) {
        List<String> listeners = config.live().document().listeners().stream()
                .filter(listener -> listener.tls()
                        .filter(tls -> tls.certificates().contains(status.name()))
                        .isPresent())
                .map(Listener::name)
                .toList();
        return representation(
                status,
                status.live() ? listeners : List.of(),
                NodeScope.clock(system).instant());
    }

    private static HttpResponse response(AdminRequest call, String name, String change, Outcome outcome) {
        return switch (outcome) {
            case Outcome.Done done -> {
                call.attempt().changed(List.of(change));
                yield AdminResponses.json(
                        done.everywhere() ? 200 : 202, new CertificatesReport.Changed(name, done.everywhere()));
            }
            case Outcome.Refused refused ->
                throw AdminException.of(
                        422,
                        "unusable-certificate",
                        "The certificate cannot be used",
                        "Certificate " + name + ": " + refused.reason() + ".");
            case Outcome.InUse used ->
                throw AdminException.of(
                        409, "certificate-in-use", "Conflict with the live configuration", used.reason() + ".");
            case Outcome.NoSecret none ->
                throw AdminException.of(409, "no-cluster-secret", "Secrets cannot be stored", none.what());
            case Outcome.Unavailable unavailable ->
                throw AdminException.of(
                        503, "not-stored", "The cluster did not store the change", unavailable.reason());
            case Outcome.Unknown _ -> throw unknown(name);
        };
    }

    private static AdminException unknown(String name) {
        return AdminException.notFound(
                "name", "There is no certificate \"" + name + "\".", "one of GET /v1/certificates");
    }

    /** The certificate name in the path. Rejects invalid names. */
    private static String name(AdminRequest call) {
        return ValueParsers.name(call.segment("name"))
                .orElseThrow(() -> AdminException.badRequest("name", "The name is invalid.", ValueParsers.NAME));
    }

    /** The API representation of a certificate. */
    private static Certificate representation(Status status, List<String> listeners, Instant now) {
        X509Certificate leaf = status.chain().isEmpty() ? null : status.chain().getFirst();
        Optional<Deadline> next = Deadline.next(status.deadlines(), now);
        return new Certificate(
                status.name(),
                status.source(),
                status.live(),
                listeners,
                status.usedBy(),
                leaf == null ? "" : String.valueOf(leaf.getSubjectX500Principal()),
                leaf == null ? "" : String.valueOf(leaf.getIssuerX500Principal()),
                leaf == null ? "" : leaf.getSerialNumber().toString(16),
                leaf == null ? List.of() : CertificateHosts.of(leaf).all(),
                leaf == null ? "" : KeyKind.of(leaf.getPublicKey()).toString(),
                status.chain().stream()
                        .map(one -> String.valueOf(one.getSubjectX500Principal()))
                        .toList(),
                leaf == null ? "" : leaf.getNotBefore().toInstant().toString(),
                leaf == null ? "" : leaf.getNotAfter().toInstant().toString(),
                next.map(one -> one.end().toString()).orElse(""),
                next.map(one -> (long) Math.floor(one.daysLeft(now))).orElse(null),
                next.filter(one -> one.isOnSchedule(now)).isPresent() ? true : null,
                fingerprint(leaf),
                status.stapled(),
                status.since().map(Instant::toString).orElse(""),
                CertificateFindings.fault(status, now).text(),
                status.order().map(CertificateResource::orderRepresentation).orElse(null));
    }

    private static CertificatesReport.Order orderRepresentation(CertificateService.Order order) {
        return new CertificatesReport.Order(
                order.phase().word(),
                order.failures(),
                order.last().map(Instant::toString).orElse(""),
                order.next().toString(),
                order.problem());
    }

    private static String fingerprint(@Nullable X509Certificate leaf) {
        try {
            return leaf == null ? "" : Sha256.hex(leaf.getEncoded());
        } catch (CertificateEncodingException e) {
            throw new IllegalStateException("a parsed certificate cannot be encoded", e);
        }
    }

    /**
     * An uploaded certificate: one PEM text with chain and key, or JSON with both and an optional OCSP response.
     *
     * @param ocsp DER; empty if none
     */
    private record CertificateBody(String chain, String key, byte[] ocsp) {
        private static final long MAX_BYTES = 128 * 1024;
        private static final int MAX_CHARACTERS = 64 * 1024;
        private static final String PEM = "application/x-pem-file";
        private static final String TEXT = "PEM as a JSON string";

        /** @throws AdminException if it cannot be read. */
        static CertificateBody read(AdminRequest call, ActorSystem<?> system) {
            String type = call.request().entity().getContentType().mediaType().toString();
            return switch (type) {
                case PEM -> {
                    String text = TextBody.read(call.request(), system, MAX_BYTES);
                    yield new CertificateBody(text, text, new byte[0]);
                }
                case "application/json" -> of(JsonBody.read(call, system, MAX_BYTES, "chain", "key", "ocsp"));
                default ->
                    throw new AdminException(ProblemReport.of(new Problem(
                                    415,
                                    "unsupported-media-type",
                                    "Not a valid certificate",
                                    "The media type \"" + type + "\" is not supported."))
                            .at("Content-Type", PEM + " or application/json"));
            };
        }

        private static CertificateBody of(JsonBody body) {
            Optional<String> ocsp = body.optional("ocsp", MAX_CHARACTERS, "a DER response in base64");
            return new CertificateBody(
                    body.lines("chain", MAX_CHARACTERS, TEXT),
                    body.lines("key", MAX_CHARACTERS, TEXT),
                    ocsp.map(CertificateBody::decode).orElse(new byte[0]));
        }

        private static byte[] decode(String base64) {
            try {
                return Base64.getDecoder().decode(base64);
            } catch (IllegalArgumentException _) {
                throw AdminException.badRequest("ocsp", "The value is not valid base64.", "a DER response in base64");
            }
        }

        @Override
        public String toString() {
            return "a certificate with its key";
        }
    }
}
