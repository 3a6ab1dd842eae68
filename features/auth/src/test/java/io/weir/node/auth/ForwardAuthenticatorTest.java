package io.weir.node.auth;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.model.Credential;
import io.weir.config.model.SecretRef;
import io.weir.node.auth.Authenticator.AuthenticatorContext;
import io.weir.node.auth.Authenticator.CredentialStripper;
import io.weir.node.auth.Authenticator.Result;
import io.weir.node.routing.CompilerPorts;
import io.weir.node.state.EndpointStatus.EndpointStatuses;
import io.weir.node.state.HostResolver;
import io.weir.node.state.HttpCalls;
import io.weir.node.testkit.FakePorts;
import io.weir.node.testkit.TestCa;
import io.weir.node.testkit.TestExchange;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

final class ForwardAuthenticatorTest {
    private final AtomicBoolean full = new AtomicBoolean();
    private final List<Result> results = new ArrayList<>();

    private ForwardAuthenticator authenticator() {
        byte[] trust = TestCa.root("decider").pem().getBytes(StandardCharsets.US_ASCII);
        Executor workers = task -> {
            if (full.get()) {
                throw new RejectedExecutionException("full");
            }
            task.run();
        };
        CompilerPorts ports = AuthFakes.asking(
                        _ -> CompletableFuture.completedFuture(new HttpCalls.Reply(204, Map.of(), new byte[0])),
                        _ -> trust,
                        Revocations.NONE,
                        workers)
                .apply(FakePorts.compiler(new EndpointStatuses(), FakePorts.NO_LIMITS, HostResolver.NONE));
        Credential.ForwardAuth policy = new Credential.ForwardAuth(
                URI.create("https://decider.example/"),
                List.of("Cookie"),
                List.of(),
                Optional.empty(),
                Duration.ofSeconds(1),
                false,
                Optional.of(new SecretRef(SecretRef.Kind.FILE, "trust.pem")),
                Optional.empty(),
                false,
                List.of(),
                true);
        AuthenticatorContext parts = new AuthenticatorContext(
                new ConsumerIndex(List.of(), Revocations.NONE, InstantSource.system()),
                AuthFakes.ports(ports),
                new AuthenticationState(AuthFakes.ports(ports)),
                new CredentialStripper(false),
                FailedLoginLimiter.NOT_COUNTED);
        return new ForwardAuthenticator(policy, parts);
    }

    @Test
    void theDeciderIsAskedAgainOnceWorkersHaveTimeHoweverManyHadToDoWithoutIt() {
        ForwardAuthenticator authenticator = authenticator();
        full.set(true);
        for (int i = 0; i < 6_000; i++) {
            authenticator.authenticate(TestExchange.of("GET /a HTTP/1.1"), results::add);
        }
        assertThat(results).hasSize(6_000).containsOnly(Result.UNAVAILABLE);
        full.set(false);
        results.clear();
        authenticator.authenticate(TestExchange.of("GET /a HTTP/1.1"), results::add);
        assertThat(results).containsExactly(Result.NOBODY);
    }
}
