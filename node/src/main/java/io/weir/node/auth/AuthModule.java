package io.weir.node.auth;

import io.weir.config.model.Policy;
import io.weir.config.parse.AuthenticateReader;
import io.weir.config.parse.AuthorizeReader;
import io.weir.config.parse.PolicyKind;
import io.weir.node.state.CoreModule;
import io.weir.policy.api.Stage;
import java.util.List;

/** The policies {@code authenticate} and {@code authorize}, and what they require of other routes. */
public final class AuthModule implements CoreModule {
    @Override
    public List<PolicyKind<?>> kinds() {
        return List.of(AuthenticateReader.KIND, AuthorizeReader.KIND);
    }

    @Override
    public void addCoreFilters(CoreFilters filters, CoreGateway gateway) {
        AuthFilters auth = gateway.service(AuthFilters.class);
        filters.optional(Stage.SANITIZE, auth::dropIdentity);
        filters.optional(Stage.SANITIZE, auth::withheld);
        filters.optional(Stage.SANITIZE, auth::referer);
        filters.optional(Stage.PROTECT, auth::denyWithoutRule);
        filters.perPolicy(Stage.AUTHENTICATE, Policy.Authenticate.class, auth::authenticator);
        filters.withRoute(Stage.AUTHORIZE, Policy.Authorize.class, auth::authorize);
    }
}
