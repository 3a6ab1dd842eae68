package io.weir.node.rewrite;

import io.weir.config.model.AddHeadersPolicy;
import io.weir.config.model.Policy;
import io.weir.config.model.RewritePolicy;
import io.weir.config.parse.HeaderEditsReader;
import io.weir.config.parse.PolicyKind;
import io.weir.config.parse.RewriteReader;
import io.weir.node.state.CoreModule;
import io.weir.policy.api.Stage;
import java.util.List;

/** The policies that edit headers, paths and statuses. */
public final class HeadersModule implements CoreModule {
    @Override
    public List<PolicyKind<?>> kinds() {
        return List.of(HeaderEditsReader.KIND, RewriteReader.ADD_HEADERS, RewriteReader.REWRITE);
    }

    @Override
    public void addCoreFilters(CoreFilters filters, CoreGateway gateway) {
        filters.none(Policy.Headers.class);
        filters.perPolicy(Stage.CORS, AddHeadersPolicy.class, AddHeadersFilter::new);
        filters.perPolicy(Stage.REWRITE, RewritePolicy.class, RewriteFilter::new);
        filters.anyRoute(Stage.REWRITE, RewriteFilter::locations);
    }
}
