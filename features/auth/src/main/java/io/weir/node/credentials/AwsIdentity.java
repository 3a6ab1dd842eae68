package io.weir.node.credentials;

import io.weir.config.model.BackendCredentials;
import io.weir.config.model.EnumNames;
import io.weir.node.state.Secrets;
import io.weir.node.state.UpstreamCredentials.Failure;
import io.weir.node.support.NodeClock;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.ContainerCredentialsProvider;
import software.amazon.awssdk.auth.credentials.InstanceProfileCredentialsProvider;
import software.amazon.awssdk.auth.credentials.WebIdentityTokenFileCredentialsProvider;
import software.amazon.awssdk.core.SdkSystemSetting;
import software.amazon.awssdk.identity.spi.AwsCredentialsIdentity;
import software.amazon.awssdk.identity.spi.AwsSessionCredentialsIdentity;

/** The key that requests to AWS are signed with. The SDK's providers block, so workers call them. Only requests start a renewal. Thread-safe. */
final class AwsIdentity {
    private static final Logger LOG = LoggerFactory.getLogger(AwsIdentity.class);

    /** The provider has its own copy, and renews it in time if it is asked this often. */
    private static final Duration ASK_EVERY = Duration.ofSeconds(30);

    private static final Duration RETRY_AFTER = Duration.ofSeconds(2);
    private static final Duration MARGIN = Duration.ofSeconds(10);
    private static final long MAX_WAIT_SECONDS = 10;

    private final String source;
    private final Supplier<Supplier<AwsCredentialsIdentity>> providers;
    private final Executor workers;
    private final NodeClock clock;
    private final AtomicReference<@Nullable CompletableFuture<?>> renewal = new AtomicReference<>();
    private volatile Supplier<AwsCredentialsIdentity> provider;
    private volatile State state;

    private record State(@Nullable AwsCredentialsIdentity key, Instant due, Optional<Failure> failure) {}

    /** Those of the roles outlive revisions. */
    static final class Roles {
        private final Map<BackendCredentials.AwsRole, AwsIdentity> byRole = new ConcurrentHashMap<>();

        /** Calls no server. */
        AwsIdentity of(BackendCredentials.AwsRole role, Executor workers, NodeClock clock) {
            return byRole.computeIfAbsent(
                    role,
                    _ -> new AwsIdentity(
                            "the role of the " + EnumNames.of(role),
                            () -> provider(role)::resolveCredentials,
                            workers,
                            clock));
        }

        private static AwsCredentialsProvider provider(BackendCredentials.AwsRole role) {
            if (role == BackendCredentials.AwsRole.MACHINE) {
                return InstanceProfileCredentialsProvider.builder().build();
            }
            return SdkSystemSetting.AWS_WEB_IDENTITY_TOKEN_FILE.getStringValue().isPresent()
                    ? WebIdentityTokenFileCredentialsProvider.builder().build()
                    : ContainerCredentialsProvider.builder().build();
        }
    }

    /**
     * @param source for messages
     * @param providers each call makes one that has no key yet
     */
    AwsIdentity(
            String source, Supplier<Supplier<AwsCredentialsIdentity>> providers, Executor workers, NodeClock clock) {
        this.source = source;
        this.providers = providers;
        provider = providers.get();
        this.workers = workers;
        this.clock = clock;
        state = new State(null, Instant.MIN, Optional.empty());
    }

    /** Blocks. */
    static AwsIdentity of(BackendCredentials.AwsKey key, Secrets secrets, NodeClock clock) throws IOException {
        String id = CredentialsCompiler.line(key.id(), secrets);
        String secret = CredentialsCompiler.line(key.secret(), secrets);
        AwsCredentialsIdentity fixed = key.sessionToken().isEmpty()
                ? AwsCredentialsIdentity.create(id, secret)
                : AwsSessionCredentialsIdentity.create(
                        id, secret, CredentialsCompiler.line(key.sessionToken().get(), secrets));
        AwsIdentity identity = new AwsIdentity(key.id().toString(), () -> () -> fixed, Runnable::run, clock);
        identity.state = new State(fixed, Instant.MAX, Optional.empty());
        return identity;
    }

    String source() {
        return source;
    }

    /** Null if there is no key that is still valid. */
    @Nullable
    AwsCredentialsIdentity key() {
        AwsCredentialsIdentity key = state.key;
        return key != null && isValid(key) ? key : null;
    }

    private boolean isValid(AwsCredentialsIdentity key) {
        return clock.instant().plus(MARGIN).isBefore(key.expirationTime().orElse(Instant.MAX));
    }

    /** Starts a renewal if one is due, and returns what a request without a key should wait for. */
    @Nullable
    CompletionStage<?> prepare() {
        if (!isDue(state.due, clock.instant())) {
            return null;
        }
        CompletableFuture<Boolean> begun = new CompletableFuture<>();
        CompletableFuture<?> running = renewal.compareAndExchange(null, begun);
        if (running == null) {
            clock.completeOnTimeout(begun, false, Duration.ofSeconds(MAX_WAIT_SECONDS));
            workers.execute(() -> {
                try {
                    renew();
                } finally {
                    renewal.set(null);
                    begun.complete(true);
                }
            });
        }
        return key() != null ? null : Objects.requireNonNullElse(running, begun);
    }

    /** A time that is further ahead than any pause shows that the clock was set back. A fixed key is never due. */
    private static boolean isDue(Instant due, Instant now) {
        return !now.isBefore(due)
                || !due.equals(Instant.MAX) && due.getEpochSecond() - now.getEpochSecond() > ASK_EVERY.toSeconds();
    }

    private void renew() {
        try {
            AwsCredentialsIdentity key = provider.get();
            if (!isValid(key)) {
                // After a failed renewal, the SDK returns the old key and does not ask again for a minute or more.
                provider = providers.get();
                key = provider.get();
            }
            if (!isValid(key)) {
                throw new IllegalStateException("the key has expired, and the provider has no new one");
            }
            state = new State(key, clock.instant().plus(ASK_EVERY), Optional.empty());
        } catch (RuntimeException e) {
            String cause = String.valueOf(e.getMessage()).replaceAll("\\s+", " ");
            String text = "no AWS credentials for " + source + ": " + cause.substring(0, Math.min(300, cause.length()));
            if (state.failure.isEmpty()) {
                LOG.warn(text);
            }
            Instant since = state.failure.map(Failure::since).orElse(clock.instant());
            state = new State(
                    state.key, clock.instant().plus(RETRY_AFTER), Optional.of(new Failure(key() == null, text, since)));
        }
    }

    Optional<Failure> failure() {
        return state.failure;
    }
}
