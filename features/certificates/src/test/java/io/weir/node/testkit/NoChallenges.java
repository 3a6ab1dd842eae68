package io.weir.node.testkit;

import io.weir.node.certificates.AcmeChallenges;
import io.weir.node.cluster.ReplicatedValue.WriteQuorum;
import io.weir.node.state.Certificates.CertificateMaterial;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** No challenge is ever open. */
public final class NoChallenges implements AcmeChallenges {
    private static CompletionStage<WriteQuorum> done() {
        return CompletableFuture.completedFuture(WriteQuorum.EVERY_NODE);
    }

    @Override
    public CompletionStage<WriteQuorum> openHttp(String token, String keyAuthorization) {
        return done();
    }

    @Override
    public CompletionStage<WriteQuorum> openTls(String host, String certificatePem, String keyPem) {
        return done();
    }

    @Override
    public CompletionStage<WriteQuorum> closeHttp(String token) {
        return done();
    }

    @Override
    public CompletionStage<WriteQuorum> closeTls(String host) {
        return done();
    }

    @Override
    public @Nullable String http(String token) {
        return null;
    }

    @Override
    public @Nullable CertificateMaterial tls(String host) {
        return null;
    }
}
