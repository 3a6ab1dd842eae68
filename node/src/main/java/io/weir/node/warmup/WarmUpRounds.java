package io.weir.node.warmup;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.weir.config.model.GatewayConfig;
import io.weir.config.parse.ConfigReader;
import io.weir.node.certificates.local.ThrowawayCertificate;
import io.weir.node.dataplane.DataPlane;
import io.weir.node.dataplane.WarmUpClient;
import io.weir.node.dataplane.WarmUpClient.Target;
import io.weir.node.state.Certificates;
import io.weir.node.support.NodeClock;
import io.weir.node.telemetry.Telemetry;
import io.weir.node.warmup.decide.CostTrend.Round;
import io.weir.protocol.hash.Sha256;
import java.io.IOException;
import java.lang.management.CompilationMXBean;
import java.lang.management.ManagementFactory;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The work of the warm-up. The JIT compiler leaves out the branches that it has never seen, and discards a compiled method when one is
 * taken. So each round has what the node will go through: a new gateway with empty tables, new connections, a change under load, and a
 * stop. For one thread; all methods block.
 */
final class WarmUpRounds implements WarmUp.Load {
    private static final int CONNECTIONS = 32;

    /** The first rounds are short, so that all of that has happened before the optimizing compiler begins. */
    private static final int FIRST_REQUESTS_PER_CONNECTION = 16;

    /** The bodies of one connection stay within the first window of HTTP/2. */
    private static final int MAX_REQUESTS_PER_CONNECTION = 256;

    private static final int OVERLOADED_ROUND = 1;

    private final WarmUpPlan plan;
    private final SampleRequests requests;
    private final Certificates certificates;
    private final DataPlane real;
    private final Telemetry telemetry;
    private final NodeClock clock;
    private int rounds;
    private int perConnection = FIRST_REQUESTS_PER_CONNECTION;

    WarmUpRounds(WarmUpPlan plan, DataPlane real, Telemetry telemetry, NodeClock clock)
            throws GeneralSecurityException, IOException {
        this.plan = plan;
        this.real = real;
        this.telemetry = telemetry;
        this.clock = clock;
        requests = new SampleRequests(plan);
        certificates =
                Stream.concat(plan.targets().stream(), plan.backends().stream()).anyMatch(Target::tls)
                        ? new OneCertificate(
                                ThrowawayCertificate.create(WarmUpPlan.CERTIFICATE, WarmUpClient.HOST, clock.instant()))
                        : Certificates.NONE;
    }

    @Override
    public Round round(BooleanSupplier goOn)
            throws GeneralSecurityException, IOException, InterruptedException, ExecutionException {
        long compiled = compileNanos();
        requests.addTokens(clock.instant());
        try (PrivateGateway gateway = startGateway()) {
            GatewayConfig complete = read(plan.complete(
                    backend -> Objects.requireNonNull(gateway.listening().get(backend))
                            .getPort(),
                    Sha256.hex(requests.apiKey)));
            gateway.activate(complete);
            if (rounds++ == OVERLOADED_ROUND) {
                gateway.client.fallBehind();
            }
            List<CompletableFuture<Integer>> connections = new ArrayList<>();
            for (int i = 0; i < CONNECTIONS; i++) {
                Target target = plan.targets().get(i % plan.targets().size());
                AtomicInteger left = new AtomicInteger(perConnection);
                connections.add(gateway.client.send(
                        target,
                        () -> left.getAndDecrement() > 0 && goOn.getAsBoolean() ? requests.next(target) : null));
            }
            connections.getFirst().get();
            gateway.activate(complete);
            long responses = 0;
            for (CompletableFuture<Integer> connection : connections) {
                responses += connection.get();
            }
            perConnection = Math.min(2 * perConnection, MAX_REQUESTS_PER_CONNECTION);
            return new Round(responses, gateway.client.cpuNanos().get(), compileNanos() - compiled);
        }
    }

    /** It has only its backends. */
    PrivateGateway startGateway() {
        PrivateGateway gateway = new PrivateGateway(
                real, telemetry, certificates, _ -> requests.keySet().getBytes(US_ASCII), clock);
        try {
            gateway.activate(read(plan.backendsOnly()));
            return gateway;
        } catch (RuntimeException e) {
            gateway.close();
            throw e;
        }
    }

    private static GatewayConfig read(String text) {
        return ConfigReader.read(text, "warm-up.yaml").orThrow();
    }

    private static long compileNanos() {
        CompilationMXBean compiler = ManagementFactory.getCompilationMXBean();
        return compiler != null && compiler.isCompilationTimeMonitoringSupported()
                ? TimeUnit.MILLISECONDS.toNanos(compiler.getTotalCompilationTime())
                : 0;
    }

    private record OneCertificate(CertificateMaterial material) implements Certificates {
        @Override
        public CertificateMaterial current(String name) {
            return material;
        }

        @Override
        public void onChange(Consumer<String> listener) {}

        @Override
        public @Nullable String httpChallenge(String token) {
            return null;
        }

        @Override
        public @Nullable CertificateMaterial tlsChallenge(String host) {
            return null;
        }
    }
}
