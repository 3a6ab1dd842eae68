package io.weir.node.certificates;

import io.weir.config.model.Certificate;
import io.weir.config.model.CertificateUses;
import io.weir.config.model.GatewayConfig;
import io.weir.node.certificates.ClusterCertificateStore.Origin;
import io.weir.node.certificates.ClusterCertificateStore.StoredCertificate;
import io.weir.node.certificates.decide.CertificateWarnings;
import io.weir.node.certificates.decide.Purposes;
import io.weir.node.cluster.ReplicatedValue.NotReplicatedException;
import io.weir.node.cluster.ReplicatedValue.WriteQuorum;
import io.weir.node.secrets.Sealer;
import io.weir.node.state.Certificates.CertificateMaterial;
import io.weir.node.support.Failures;
import io.weir.node.x509.UsedCertificates;
import io.weir.node.x509.decide.CertificateFault;
import io.weir.node.x509.decide.CertificateHosts;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Implements the admin API's certificate operations. */
public final class CertificateManager implements CertificateService {
    private static final Logger LOG = LoggerFactory.getLogger(CertificateManager.class);

    private final NodeCertificates certificates;
    private final ClusterCertificateStore kept;
    private final CertificateOrders orders;
    private final UsedCertificates used;
    private final Executor blocking;

    /** @param blocking validates certificates, which takes milliseconds */
    public CertificateManager(
            NodeCertificates certificates,
            ClusterCertificateStore kept,
            CertificateOrders orders,
            UsedCertificates used,
            Executor blocking) {
        this.used = used;
        this.certificates = certificates;
        this.orders = orders;
        this.kept = kept;
        this.blocking = blocking;
    }

    @Override
    public List<Status> list() {
        List<Status> all = new ArrayList<>();
        certificates.live().stream()
                .sorted(Comparator.comparing(held -> held.declared().name()))
                .forEach(held -> all.add(status(held)));
        kept.names(Origin.UPLOADED).stream()
                .filter(name -> declared(name).isEmpty())
                .forEach(name -> all.add(unused(name)));
        return all;
    }

    @Override
    public CompletionStage<List<Status>> listAll() {
        return used.read()
                .thenApply(
                        others -> Stream.concat(list().stream(), others.stream().map(Status::of))
                                .toList());
    }

    @Override
    public Optional<Status> find(String name) {
        return list().stream().filter(status -> status.name().equals(name)).findFirst();
    }

    private Status status(LoadedCertificate held) {
        Optional<CertificateMaterial> material = held.material();
        String name = held.declared().name();
        CertificateUses uses = certificates.uses();
        List<X509Certificate> chain = material.map(CertificateMaterial::chain).orElse(List.of());
        return new Status(
                name,
                word(held.declared().source()),
                chain,
                material.map(_ -> held.since()),
                material.filter(found -> found.ocsp().length > 0).isPresent(),
                true,
                certificates.fault(held),
                orders.of(held.declared(), material),
                Stream.of(uses.asServer(), uses.asClient())
                        .flatMap(users -> users.getOrDefault(name, List.of()).stream())
                        .toList());
    }

    private static String word(Certificate.Source source) {
        return source instanceof Certificate.Source.Pem pem
                ? pem.chain().toString()
                : CertificateSources.origin(source).map(Origin::word).orElse("");
    }

    private Status unused(String name) {
        String word = Origin.UPLOADED.word();
        try {
            Optional<StoredCertificate> stored = kept.stored(Origin.UPLOADED, name);
            Optional<CertificateMaterial> material = kept.get(Origin.UPLOADED, name);
            String problem = material.isEmpty() ? "it cannot be decrypted with the cluster secret of this node" : "";
            return new Status(
                    name,
                    word,
                    material.map(CertificateMaterial::chain).orElse(List.of()),
                    stored.map(StoredCertificate::since),
                    false,
                    false,
                    CertificateFault.warning(problem),
                    Optional.empty(),
                    List.of());
        } catch (UnusableCertificateException e) {
            return new Status(
                    name,
                    word,
                    List.of(),
                    Optional.empty(),
                    false,
                    false,
                    CertificateFault.warning(e.reason()),
                    Optional.empty(),
                    List.of());
        }
    }

    private Optional<Certificate> declared(String name) {
        return certificates.live().stream()
                .map(LoadedCertificate::declared)
                .filter(one -> one.name().equals(name))
                .findFirst();
    }

    @Override
    public CompletionStage<Outcome> upload(String name, String chain, String key, byte[] ocsp) {
        if (!kept.isAvailable()) {
            return done(new Outcome.NoSecret(Sealer.NO_SECRET_MESSAGE));
        }
        Optional<Certificate> other =
                declared(name).filter(one -> !(one.source() instanceof Certificate.Source.Uploaded));
        if (other.isPresent()) {
            return done(new Outcome.InUse("certificate " + name + " of the live configuration is from "
                    + word(other.get().source()) + ", not uploaded"));
        }
        return CompletableFuture.supplyAsync(() -> keep(name, chain, key, ocsp), blocking)
                .thenCompose(keeping -> keeping);
    }

    private CompletionStage<Outcome> keep(String name, String chain, String key, byte[] ocsp) {
        try {
            certificates.requireFit(
                    name,
                    new StoredCertificate(
                                    chain.getBytes(StandardCharsets.UTF_8),
                                    key.getBytes(StandardCharsets.UTF_8),
                                    ocsp,
                                    Instant.EPOCH)
                            .texts());
            return kept.store(Origin.UPLOADED, name, chain, key, ocsp).handle((reach, failure) -> {
                if (reach != null) {
                    LOG.info("certificate {}: uploaded", name);
                }
                return outcome(reach, failure);
            });
        } catch (UnusableCertificateException e) {
            return done(new Outcome.Refused(e.reason()));
        } catch (IllegalArgumentException e) {
            return done(new Outcome.Refused(String.valueOf(e.getMessage())));
        }
    }

    @Override
    public CompletionStage<Outcome> remove(String name) {
        if (declared(name)
                .filter(one -> one.source() instanceof Certificate.Source.Uploaded)
                .isPresent()) {
            return done(new Outcome.InUse("certificate " + name + " is used by the live configuration"));
        }
        if (!kept.names(Origin.UPLOADED).contains(name)) {
            return done(new Outcome.Unknown());
        }
        LOG.info("certificate {}: removed", name);
        return kept.remove(Origin.UPLOADED, name).handle(CertificateManager::outcome);
    }

    @Override
    public CompletionStage<Outcome> orderAnew(String name) {
        Optional<Certificate> declared = declared(name);
        if (declared.isEmpty()) {
            return done(new Outcome.Unknown());
        }
        if (!(declared.get().source() instanceof Certificate.Source.Acme)) {
            return done(new Outcome.InUse("certificate " + name + " of the live configuration is from "
                    + word(declared.get().source()) + ", not ordered"));
        }
        LOG.info("certificate {}: requested again", name);
        return orders.renew(name).handle(CertificateManager::outcome);
    }

    private static CompletionStage<Outcome> done(Outcome outcome) {
        return CompletableFuture.completedFuture(outcome);
    }

    private static Outcome outcome(@Nullable WriteQuorum reach, @Nullable Throwable failure) {
        if (reach != null) {
            return new Outcome.Done(reach == WriteQuorum.EVERY_NODE);
        }
        Throwable cause = Failures.unwrap(Objects.requireNonNull(failure));
        if (cause instanceof NotReplicatedException) {
            return new Outcome.Unavailable(
                    "No majority of the members confirmed it in time; those that got it may have it in use."
                            + " A member with a full disk does not confirm, and loses the change if it restarts before the disk has room.");
        }
        throw new CompletionException(cause);
    }

    @Override
    public List<String> warnings(GatewayConfig document) {
        Map<String, CertificateHosts> names = new HashMap<>();
        CertificateUses uses = CertificateUses.of(document);
        List<String> lines = new ArrayList<>();
        for (Certificate one : document.certificates()) {
            CertificateMaterial material = certificates.current(one.name());
            if (material != null) {
                Purposes.of(uses, one.name())
                        .problem(material.chain())
                        .ifPresent(problem -> lines.add("certificate " + one.name() + ": " + problem));
            }
            if (one.source() instanceof Certificate.Source.Acme acme) {
                names.put(one.name(), new CertificateHosts(Set.copyOf(acme.hosts()), Set.of()));
            } else if (material != null) {
                names.put(one.name(), CertificateHosts.of(material.leaf()));
            }
        }
        lines.addAll(CertificateWarnings.uncovered(document, names));
        lines.addAll(certificates.outOfDate(document));
        lines.addAll(CertificateWarnings.ofChallengeListeners(document));
        return lines;
    }

    /** Reports and triggers ACME orders. Thread-safe, never blocks. */
    public interface CertificateOrders {
        /** Empty for a certificate that does not use ACME. */
        Optional<CertificateService.Order> of(Certificate declared, Optional<CertificateMaterial> held);

        /** Requests a new order. Completes when the request is replicated. */
        CompletionStage<WriteQuorum> renew(String certificate);
    }
}
