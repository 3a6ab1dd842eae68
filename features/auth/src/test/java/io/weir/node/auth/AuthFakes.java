package io.weir.node.auth;

import io.weir.node.admin.FakeNode;
import io.weir.node.auth.Revocations.SessionRevoker;
import io.weir.node.auth.revocation.FakeRevocations;
import io.weir.node.auth.revocation.RevocationService;
import io.weir.node.auth.signature.VerificationKey;
import io.weir.node.auth.token.IdentityProviders;
import io.weir.node.auth.token.LoginResource;
import io.weir.node.consumers.ConsumerStore;
import io.weir.node.consumers.StoredConsumers;
import io.weir.node.routing.CompilerPorts;
import io.weir.node.secrets.Sealer;
import io.weir.node.state.HttpCalls;
import io.weir.node.state.NodeServices;
import io.weir.node.state.Secrets;
import io.weir.node.testkit.FakePorts;
import io.weir.node.testkit.FakeServices;
import io.weir.node.testkit.LocalReplays;
import io.weir.node.testkit.Secret;
import io.weir.node.testkit.TestClock;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.UnaryOperator;

/** Nothing is revoked, no consumer is stored, and no identity provider replies. */
public final class AuthFakes implements FakeServices, FakeNode.Feature {
    /** Ends no session. */
    public static final SessionRevoker NO_ENDS = (_, _, _) -> CompletableFuture.completedFuture(false);

    @Override
    public NodeServices addTo(NodeServices services) {
        return services.with(Revocations.class, Revocations.NONE)
                .with(
                        IdentityProviders.class,
                        new IdentityProviders(
                                FakePorts::nobodyThere,
                                FakePorts.NO_SECRETS,
                                Sealer.UNAVAILABLE,
                                Runnable::run,
                                NO_ENDS,
                                new TestClock()))
                .with(ReplayDetector.class, new LocalReplays())
                .with(FailedLoginLimiter.Memory.class, new FailedLoginLimiter.Memory())
                .with(StoredConsumers.class, StoredConsumers.NONE);
    }

    @Override
    public void addTo(FakeNode node) {
        FakeRevocations revocations = node.provide(FakeRevocations.class, new FakeRevocations());
        node.provide(RevocationService.class, revocations);
        node.provide(ConsumerStore.KeyCheck.class, VerificationKey::problem);
        node.provide(LoginResource.class, new LoginResource(Optional.empty()));
        node.freshness = revocations.freshness();
        node.readyWhen(revocations::caughtUp);
    }

    /** Others can be asked, secrets are there, and work is done by {@code workers}; what else there is stays. */
    public static UnaryOperator<CompilerPorts> asking(
            HttpCalls calls, Secrets secrets, Revocations revocations, Executor workers) {
        return asking(calls, secrets, Secret.of(1), revocations, workers);
    }

    public static UnaryOperator<CompilerPorts> asking(
            HttpCalls calls, Secrets secrets, Sealer sealing, Revocations revocations, Executor workers) {
        return ports -> FakePorts.with(ports, secrets, workers)
                .with(Revocations.class, revocations)
                .with(HttpCalls.class, calls)
                .with(
                        IdentityProviders.class,
                        new IdentityProviders(
                                calls,
                                secrets,
                                sealing,
                                workers,
                                revocations instanceof SessionRevoker ends ? ends : NO_ENDS,
                                new TestClock()));
    }

    public static AuthPorts ports(CompilerPorts ports) {
        return new AuthPorts(ports.services(), ports.secrets(), ports.files(), ports.workers());
    }

    /** The same ports, but for whose word counts about what came before. */
    public static CompilerPorts remembering(CompilerPorts ports, ReplayDetector replays) {
        return ports.with(ReplayDetector.class, replays);
    }
}
