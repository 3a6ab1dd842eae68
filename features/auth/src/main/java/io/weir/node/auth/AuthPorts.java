package io.weir.node.auth;

import io.weir.config.model.SecretRef;
import io.weir.node.auth.token.IdentityProviders;
import io.weir.node.consumers.StoredConsumers;
import io.weir.node.state.DataSources;
import io.weir.node.state.Limiter.Limiters;
import io.weir.node.state.NodeServices;
import io.weir.node.state.Secrets;
import io.weir.policy.api.ConfigFiles;
import io.weir.policy.api.StagingException;
import java.io.IOException;
import java.util.concurrent.Executor;

/** The services that authentication uses. */
public record AuthPorts(NodeServices services, Secrets secrets, ConfigFiles files, Executor workers) {
    /** The content of a list of users or keys. Blocks. */
    String text(SecretRef source) {
        try {
            return source.kind() == SecretRef.Kind.FILE
                    ? files.text(source.toString(), Secrets.MAX_BYTES)
                    : secrets.text(source);
        } catch (IOException e) {
            throw new StagingException(String.valueOf(e.getMessage()));
        }
    }

    Limiters limiters() {
        return services.get(Limiters.class);
    }

    Revocations revocations() {
        return services.get(Revocations.class);
    }

    StoredConsumers consumers() {
        return services.get(StoredConsumers.class).forRequests();
    }

    boolean mayCallServers() {
        return !services.get(DataSources.class).isForReplays();
    }

    IdentityProviders providers() {
        return services.get(IdentityProviders.class);
    }

    ReplayDetector replays() {
        return services.get(ReplayDetector.class);
    }
}
