package io.weir.node.kubernetes;

import io.weir.config.controller.Controller;
import io.weir.config.controller.ControllerHost;
import io.weir.config.controller.ControllerProblem;
import io.weir.config.model.Endpoint;
import io.weir.config.parse.Configuration;
import io.weir.config.parse.ParseResult;
import io.weir.config.parse.Parts;
import io.weir.config.size.HeapGuard;
import io.weir.config.size.MemoryEstimate;
import io.weir.node.admin.ConfigService;
import io.weir.node.admin.ConfigService.Outcome;
import io.weir.node.certificates.PemText;
import io.weir.node.x509.UsedCertificate;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;

/** The host of the controller while this node runs it. It changes nothing after {@link #end}. */
final class ControllerRun implements ControllerHost {
    private final ConfigService config;
    private final InstantSource clock;
    private final ChunkedEntries pods;
    private final ClusterSecrets secrets;
    private final boolean awaitsDocument;
    private volatile Runnable onRevision = () -> {};
    private volatile Optional<ControllerProblem> problem = Optional.empty();
    private volatile List<X509Certificate> authorities = List.of();
    private volatile List<X509Certificate> clientChain = List.of();
    private volatile KnownParts known = new KnownParts("", Configuration.EMPTY.parts());
    private boolean ended;

    /** Used only by the thread that calls {@link #apply}. */
    private Set<String> storedSecrets = Set.of();

    /** @param hash of the revision that has the text */
    private record KnownParts(String hash, Parts parts) {}

    /** @param awaitsDocument the first revision is {@code weir.node.document}, which a cluster with a revision would ignore */
    ControllerRun(
            ConfigService config,
            ChunkedEntries pods,
            ClusterSecrets secrets,
            boolean awaitsDocument,
            InstantSource clock) {
        this.clock = clock;
        this.config = config;
        this.pods = pods;
        this.secrets = secrets;
        this.awaitsDocument = awaitsDocument;
    }

    @Override
    public InstantSource clock() {
        return clock;
    }

    @Override
    public void setCertificates(byte[] trusted, byte[] client) {
        authorities = PemText.certificatesIn(trusted);
        clientChain = PemText.certificatesIn(client);
    }

    List<UsedCertificate> certificates(String source, Instant now) {
        String user = "Kubernetes controller";
        List<UsedCertificate> all = new ArrayList<>();
        if (!authorities.isEmpty()) {
            all.add(UsedCertificate.ofTrust("weir.kubernetes.trust", source, List.of(user), authorities, now));
        }
        if (!clientChain.isEmpty()) {
            all.add(UsedCertificate.ofClient("weir.kubernetes.certificate", source, user, clientChain));
        }
        return all;
    }

    void activated() {
        onRevision.run();
    }

    Optional<ControllerProblem> problem() {
        return problem;
    }

    @Override
    public void setProblem(Optional<ControllerProblem> problem) {
        this.problem = problem;
    }

    synchronized void end() {
        ended = true;
        pods.resign();
        secrets.chunks().resign();
    }

    @Override
    public String part() {
        return partsOf(config.newest()).text(Controller.PART);
    }

    /** To take them out of a revision would copy megabytes. */
    private Parts partsOf(ConfigService.Live revision) {
        KnownParts last = known;
        if (!last.hash.equals(revision.hash())) {
            last = new KnownParts(revision.hash(), revision.configuration().parts());
            known = last;
        }
        return last.parts;
    }

    @Override
    public void onRevision(Runnable listener) {
        onRevision = listener;
    }

    @Override
    public Result apply(String part, Map<String, byte[]> contents, String message) throws InterruptedException {
        try {
            Map<String, byte[]> added = new HashMap<>(contents);
            added.keySet().removeAll(storedSecrets);
            CompletionStage<Void> stored;
            synchronized (this) {
                if (ended) {
                    return new Result.Failed("another node runs the controller");
                }
                stored = secrets.store(added);
            }
            stored.toCompletableFuture().get();
            Result result = propose(part, message);
            synchronized (this) {
                if (result instanceof Result.Applied && !ended) {
                    storedSecrets = Set.copyOf(contents.keySet());
                    secrets.chunks().retain(storedSecrets);
                }
            }
            return result;
        } catch (ExecutionException e) {
            return new Result.Failed(String.valueOf(e.getCause()));
        } catch (HeapGuard.HeapFullException e) {
            return new Result.TooLarge(e.reason());
        }
    }

    private Result propose(String part, String message) throws InterruptedException, ExecutionException {
        ConfigService.Live base = config.newest();
        if (base.revision() == 0 && awaitsDocument) {
            return new Result.Failed("weir.node.document is not live yet");
        }
        if (partsOf(base).text(Controller.PART).equals(part)) {
            return new Result.Applied();
        }
        Parts next = partsOf(base).with(Controller.PART, part);
        String text = next.stored();
        ParseResult read = config.read(text, Parts.MAIN);
        if (read.document().isEmpty()) {
            return new Result.Invalid(read.mistakes());
        }
        Outcome outcome = config.put(
                        new Configuration(text, read.orThrow()),
                        OptionalLong.of(base.revision()),
                        false,
                        ConfigService.Origin.ofController(message))
                .toCompletableFuture()
                .get();

        return switch (outcome) {
            case Outcome.Refused refused
            when refused.reason().contains(MemoryEstimate.REMEDY) ->
                new Result.TooLarge(refused.node() + ": " + refused.reason());
            case Outcome.Refused refused ->
                refused.reason().contains(ClusterSecrets.NOT_HERE)
                        ? new Result.Failed(refused.node() + ": " + refused.reason())
                        : new Result.Rejected(refused.node(), refused.reason());
            case Outcome.Unavailable unavailable -> new Result.Failed(unavailable.reason());
            case Outcome.Cancelled _ -> new Result.Failed(Outcome.Cancelled.REASON);
            case Outcome.Unknown unknown -> new Result.Failed(unknown.reason());
            case Outcome.Accepted accepted -> {
                known = new KnownParts(accepted.hash(), next);
                yield new Result.Applied();
            }
            case Outcome.Stale _ -> new Result.Failed("another change was first");
        };
    }

    @Override
    public synchronized void setEndpoints(Map<String, List<Endpoint>> byName) {
        if (!ended) {
            Map<String, Map<Integer, String>> values = new HashMap<>();
            byName.forEach((name, endpoints) -> values.put(name, PodLists.encode(endpoints, pods.latest(name))));
            pods.set(values);
        }
    }

    @Override
    public synchronized void retainEndpoints(Set<String> names) {
        if (!ended) {
            pods.retain(names);
        }
    }
}
