package io.weir.node.certificates;

import com.google.rpc.Status;
import io.weir.config.model.GatewayConfig;
import io.weir.node.certificates.decide.OrderState.OrderPhase;
import io.weir.node.testkit.TestCa;
import io.weir.node.testkit.TestCertificate;
import io.weir.node.x509.decide.CertificateFault;
import io.weir.protocol.admin.StatusReport.Finding;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Order;

/** Certificates, played by values. */
public final class FakeCertificates implements CertificateService, CertificateReports {
    public static final TestCertificate SHOP =
            TestCa.root("Test Root").leaf("shop.test").hosts("*.shop.test").issue();

    public volatile Outcome outcome = new Outcome.Done(true);
    public volatile List<String> warnings = List.of();
    public volatile String uploaded = "";

    @Override
    public List<Status> list() {
        return List.of(
                new Status(
                        "shop",
                        "file:shop.pem",
                        SHOP.chain(),
                        Optional.of(Instant.EPOCH),
                        true,
                        true,
                        CertificateFault.warning("look at it"),
                        Optional.empty(),
                        List.of()),
                new Status(
                        "pay",
                        "acme",
                        List.of(),
                        Optional.empty(),
                        false,
                        true,
                        CertificateFault.NONE,
                        Optional.of(new Order(
                                OrderPhase.FAILED,
                                2,
                                Optional.of(Instant.EPOCH),
                                Instant.EPOCH.plusSeconds(60),
                                "the server cannot be asked")),
                        List.of()),
                new Status(
                        "odd",
                        "uploaded",
                        List.of(),
                        Optional.empty(),
                        false,
                        false,
                        CertificateFault.warning("cannot be opened"),
                        Optional.empty(),
                        List.of()));
    }

    @Override
    public CompletionStage<List<Status>> listAll() {
        return CompletableFuture.completedFuture(list());
    }

    @Override
    public CompletionStage<List<Finding>> findings() {
        return CompletableFuture.completedFuture(list().stream()
                .flatMap(one -> CertificateFindings.ofCertificate(one, Instant.now()).stream())
                .toList());
    }

    @Override
    public CompletionStage<Map<String, Double>> daysLeft() {
        return CompletableFuture.completedFuture(Map.of());
    }

    @Override
    public Optional<Status> find(String name) {
        return list().stream().filter(one -> one.name().equals(name)).findFirst();
    }

    @Override
    public CompletionStage<Outcome> upload(String name, String chain, String key, byte[] ocsp) {
        uploaded = name + "|" + chain + "|" + key + "|" + ocsp.length;
        return CompletableFuture.completedFuture(outcome);
    }

    @Override
    public CompletionStage<Outcome> remove(String name) {
        uploaded = name + " removed";
        return CompletableFuture.completedFuture(outcome);
    }

    @Override
    public CompletionStage<Outcome> orderAnew(String name) {
        uploaded = name + " wanted anew";
        return CompletableFuture.completedFuture(outcome);
    }

    @Override
    public List<String> warnings(GatewayConfig document) {
        return warnings;
    }
}
