package io.weir.node.pages;

import io.weir.config.model.GatewayConfig;
import io.weir.config.model.Policy;
import io.weir.config.parse.ConfigChecker;
import io.weir.config.parse.ErrorPolicyReader;
import io.weir.config.parse.PolicyKind;
import io.weir.config.parse.ValueParsers;
import io.weir.node.state.CoreModule;
import io.weir.policy.api.ConfigFiles;
import io.weir.policy.api.Stage;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The policy {@code errors}. Those of listeners apply to every route, because a route can serve any listener. */
public final class ErrorPagesModule implements CoreModule {
    @Override
    public List<PolicyKind<?>> kinds() {
        return List.of(ErrorPolicyReader.ERRORS.usesNothing());
    }

    @Override
    public ConfigChecker.Findings checkFiles(GatewayConfig configuration, ConfigFiles files) {
        return files.checkText(
                configuration.policies().stream()
                        .flatMap(policy ->
                                policy instanceof Policy.Errors errors ? errors.pages().stream() : Stream.empty())
                        .filter(ErrorPagesFilter::isFile)
                        .flatMap(page -> ValueParsers.publicRef(page.body()).stream()),
                Policy.Errors.Page.MAX_BYTES);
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
