package io.weir.node.auth;

import io.weir.node.auth.token.IdentityProviders;
import io.weir.node.consumers.StoredConsumers;
import io.weir.node.state.HttpCalls;
import io.weir.node.state.Limiter.Limiters;
import io.weir.node.state.NodeServices;
import io.weir.node.state.Secrets;
import io.weir.policy.api.ConfigFiles;
import java.util.concurrent.Executor;

/** The services that authentication uses. */
public interface AuthPorts {
    NodeServices services();

    default Limiters limiters() {
        return services().get(Limiters.class);
    }

    Secrets secrets();

    default Revocations revocations() {
        return services().get(Revocations.class);
    }

    default StoredConsumers consumers() {
        return services().get(StoredConsumers.class);
    }

    default HttpCalls calls() {
        return services().get(HttpCalls.class);
    }

    ConfigFiles files();

    Executor workers();

    default IdentityProviders providers() {
        return services().get(IdentityProviders.class);
    }

    default ReplayDetector replays() {
        return services().get(ReplayDetector.class);
    }
}
