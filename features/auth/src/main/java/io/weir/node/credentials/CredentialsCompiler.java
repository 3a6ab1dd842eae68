package io.weir.node.credentials;

import io.weir.config.model.BackendCredentials;
import io.weir.config.model.SecretRef;
import io.weir.config.model.Upstream;
import io.weir.config.parse.ValueParsers;
import io.weir.node.state.CoreModule;
import io.weir.node.state.HttpCalls;
import io.weir.node.state.SecretText;
import io.weir.node.state.Secrets;
import io.weir.node.state.UpstreamCredentials;
import io.weir.policy.api.StagingException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Reads the secrets of an upstream's credentials while a configuration is compiled. It calls no server. Blocks. */
public final class CredentialsCompiler {
    static final int MAX_LENGTH = 16 * 1024;

    private CredentialsCompiler() {}

    /** @throws StagingException if a secret is missing or unusable; it never has the content */
    static UpstreamCredentials compile(Upstream upstream, CoreModule.CoreGateway gateway) {
        Secrets secrets = gateway.secrets();
        BackendCredentials model = upstream.credentials().orElseThrow();
        try {
            return switch (model) {
                case BackendCredentials.Fixed fixed ->
                    new FixedHeader(
                            fixed, fixed.value().prefix() + line(fixed.value().from(), secrets));
                case BackendCredentials.OAuth2 oauth2 -> {
                    TokenClient client = new TokenClient(oauth2, secrets, gateway.service(HttpCalls.class));
                    SharedTokens shared = gateway.service(SharedTokens.class);
                    yield oauth2.isOfCaller()
                            ? new ExchangedTokens(client, shared.workers, shared.clock)
                            : new BearerToken(shared.of(oauth2), client);
                }
                case BackendCredentials.Aws aws ->
                    new AwsSigner(
                            aws,
                            aws.key().isPresent()
                                    ? AwsIdentity.of(aws.key().get(), secrets, gateway.clock())
                                    : gateway.lasting(AwsIdentity.Roles.class, AwsIdentity.Roles::new)
                                            .of(
                                                    aws.role().orElseThrow(),
                                                    gateway.service(SharedTokens.class).workers,
                                                    gateway.clock()));
            };
        } catch (IOException | StagingException e) {
            throw new StagingException("upstream " + upstream.name() + ": credentials: " + e.getMessage());
        }
    }

    static String text(SecretRef ref, Secrets secrets) throws IOException {
        String text = new String(SecretText.decode(ref, secrets.read(ref)), StandardCharsets.UTF_8).strip();
        if (text.isEmpty()) {
            throw new IOException(ref + " is empty");
        }
        return text;
    }

    static String line(SecretRef ref, Secrets secrets) throws IOException {
        String text = text(ref, secrets);
        if (!isLine(text)) {
            throw new IOException(ref + " is not a header value (expected one line of up to " + MAX_LENGTH
                    + " printable ASCII characters)");
        }
        return text;
    }

    static boolean isLine(String text) {
        return text.length() <= MAX_LENGTH
                && ValueParsers.nonEmptyHeaderValue(text).isPresent();
    }

    private static final class FixedHeader implements UpstreamCredentials {
        private final BackendCredentials.Fixed model;
        private final String value;

        FixedHeader(BackendCredentials.Fixed model, String value) {
            this.model = model;
            this.value = value;
        }

        @Override
        public Head apply(Head head, @Nullable ByteBuffer body) {
            return head.with(model.header(), value);
        }

        @Override
        public Head explain(Head head) {
            return head.with(model.header(), model.value().placeholder());
        }
    }

    /** The token outlives revisions. The client has the secrets of this one. */
    private record BearerToken(SharedToken token, TokenClient client) implements UpstreamCredentials {
        @Override
        public @Nullable CompletionStage<?> prepare() {
            return token.prepare(client::fetch);
        }

        @Override
        public boolean isAvailable() {
            return token.value() != null;
        }

        @Override
        public @Nullable Head apply(Head head, @Nullable ByteBuffer body) {
            String value = token.value();
            return value == null ? null : head.with("Authorization", "Bearer " + value);
        }

        @Override
        public Head explain(Head head) {
            return head.with("Authorization", "Bearer <token from " + client.url() + ">");
        }

        @Override
        public void onUnauthorized(long sentNanos) {
            token.onUnauthorized(sentNanos, client::fetch);
        }

        @Override
        public Optional<Failure> failure() {
            return token.failure();
        }
    }
}
