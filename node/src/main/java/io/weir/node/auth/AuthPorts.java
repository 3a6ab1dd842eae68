package io.weir.node.auth;

import io.weir.node.auth.token.IdentityProviders;
import io.weir.node.consumers.StoredConsumers;
import io.weir.node.state.HttpCalls;
import io.weir.node.state.Limiter.Limiters;
import io.weir.node.state.Secrets;
import io.weir.policy.api.ConfigFiles;
import java.util.concurrent.Executor;

/** The services that authentication uses. */
public interface AuthPorts {
    Limiters limiters();

    Secrets secrets();

    Revocations revocations();

    StoredConsumers consumers();

    HttpCalls calls();

    ConfigFiles files();

    Executor workers();

    IdentityProviders providers();

    ReplayDetector replays();
}
