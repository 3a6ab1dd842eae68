package io.weir.node.pages;

import io.weir.config.model.Policy;
import io.weir.config.parse.ErrorPolicyReader;
import io.weir.config.parse.PolicyKind;
import io.weir.node.state.CoreModule;
import io.weir.policy.api.Stage;
import java.util.List;
import java.util.Optional;

/** The policy {@code errors}. Those of listeners apply to every route, because a route can serve any listener. */
public final class ErrorPagesModule implements CoreModule {
    @Override
    public List<PolicyKind<?>> kinds() {
        return List.of(ErrorPolicyReader.ERRORS.usesNothing());
    }

    @Override
    public void addCoreFilters(CoreFilters filters, CoreGateway gateway) {
        ErrorPages pages = new ErrorPages(gateway);
        filters.perPolicy(Stage.ERROR_PAGES, Policy.Errors.class, pages::of);
        filters.beforeRejections(Policy.Errors.class, pages::of);
        ErrorPagesFilter ofListeners = pages.ofListeners();
        if (ofListeners != null) {
            filters.listenerPages(ofListeners);
            filters.optional(
                    Stage.ERROR_PAGES,
                    route -> gateway.policies(route.policies(), Policy.Errors.class)
                                    .isEmpty()
                            ? Optional.of(ofListeners)
                            : Optional.empty());
        }
    }
}
