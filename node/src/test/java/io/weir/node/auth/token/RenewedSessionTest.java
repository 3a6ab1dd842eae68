package io.weir.node.auth.token;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.model.Credential;
import io.weir.config.model.Credential.ClaimMapping;
import io.weir.config.model.Credential.TokenKeys;
import io.weir.config.model.Policy;
import io.weir.config.model.Policy.Requirement;
import io.weir.config.model.SecretRef;
import io.weir.node.auth.AuthFakes;
import io.weir.node.auth.AuthenticateFilter;
import io.weir.node.auth.AuthenticationState;
import io.weir.node.auth.ConsumerIndex;
import io.weir.node.auth.Revocations;
import io.weir.node.routing.CompilerPorts;
import io.weir.node.state.EndpointStatus.EndpointStatuses;
import io.weir.node.state.HostResolver;
import io.weir.node.state.HttpCalls;
import io.weir.node.state.Secrets;
import io.weir.node.testkit.FakePorts;
import io.weir.node.testkit.Secret;
import io.weir.node.testkit.TestClock;
import io.weir.node.testkit.TestExchange;
import io.weir.policy.api.Caches;
import io.weir.policy.api.Filter.Outcome;
import io.weir.policy.cache.CacheStores;
import java.io.IOException;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** A session that is in use gets a new cookie now and then. */
final class RenewedSessionTest {
    private static final Credential.Oidc OIDC = new Credential.Oidc(
            "https://id.example",
            new TokenKeys.Discovered(Optional.empty(), Optional.empty(), false),
            "weir",
            new SecretRef(SecretRef.Kind.ENV, "S"),
            List.of("openid"),
            Map.of(),
            "/begin",
            "/in",
            "/out",
            "/back",
            Optional.empty(),
            Credential.Session.DEFAULT,
            List.of(),
            List.of(),
            ClaimMapping.DEFAULT,
            Optional.empty(),
            Optional.empty(),
            Credential.ProviderLogout.ID_TOKEN);
    private static final Secrets SECRETS = _ -> new byte[] {1};
    private static final HttpCalls NOBODY = _ -> CompletableFuture.failedFuture(new IOException("nobody"));

    private final AtomicLong seconds = new AtomicLong(1_000_000);
    private final IdentityProviders providers = new IdentityProviders(
            NOBODY,
            SECRETS,
            Secret.of(1),
            Runnable::run,
            AuthFakes.NO_ENDS,
            new TokenClock() {
                @Override
                public long nanos() {
                    return seconds.get() * 1_000_000_000;
                }

                @Override
                public long seconds() {
                    return seconds.get();
                }
            },
            new TestClock());

    private AuthenticateFilter filter() {
        CompilerPorts plain = FakePorts.compiler(new EndpointStatuses(), FakePorts.NO_LIMITS, HostResolver.NONE);
        CompilerPorts ports = new CompilerPorts(
                plain.statuses(),
                plain.resolver(),
                plain.certificates(),
                plain.backendTls(),
                SECRETS,
                plain.files(),
                plain.workers(),
                plain.services()
                        .with(HttpCalls.class, NOBODY)
                        .with(IdentityProviders.class, providers)
                        .with(Caches.class, new CacheStores()));
        return AuthenticateFilter.of(
                Policy.Authenticate.of("in", Requirement.anyOf(OIDC)),
                new ConsumerIndex(List.of(), Revocations.NONE, InstantSource.system()),
                AuthFakes.ports(ports),
                new AuthenticationState(AuthFakes.ports(ports)));
    }

    @Test
    void noCacheKeepsAResponseThatBringsTheNewCookie() {
        AuthenticateFilter filter = filter();
        String cookie = Objects.requireNonNull(providers
                .logins(OIDC, true)
                .sessions()
                .begin(Map.of("sub", "ann"), SessionToken.Grant.NONE, SessionToken.Login.NONE));
        String head = "GET /a HTTP/1.1\r\nHost: h\r\nCookie: weir-session=" + cookie;
        TestExchange soon = TestExchange.of(head);
        assertThat(filter.onRequest(soon)).isEqualTo(Outcome.CONTINUE);
        assertThat(soon.responseFields).isEmpty();
        seconds.addAndGet(Credential.Session.DEFAULT.idle().toSeconds() / 3);
        TestExchange later = TestExchange.of(head);
        assertThat(filter.onRequest(later)).isEqualTo(Outcome.CONTINUE);
        assertThat(later.responseFields)
                .contains("Cache-Control: no-store")
                .anyMatch(field -> field.startsWith("Set-Cookie: weir-session="));
    }
}
