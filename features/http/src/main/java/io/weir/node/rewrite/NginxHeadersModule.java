package io.weir.node.rewrite;

import io.weir.config.model.Use;
import io.weir.config.parse.PolicyKind;
import io.weir.config.parse.PolicyKind.Rule;
import io.weir.policy.api.PolicyModule;
import io.weir.policy.api.Stage;
import java.util.List;
import java.util.stream.Stream;

/** The policy {@code nginx-headers}. */
public final class NginxHeadersModule implements PolicyModule {
    @Override
    public List<PolicyKind<?>> kinds() {
        return List.of(PolicyKind.of(
                        "nginx-headers",
                        NginxHeadersPolicy.class,
                        "a mapping such as { client-certificate: names }, or {}",
                        NginxHeadersReader::read,
                        Rule.ONCE_PER_ROUTE)
                .about("Sets `X-Real-IP` and the other headers that ingress-nginx sends.")
                .uses((_, uses) -> uses.at(Stage.SANITIZE)
                        .writes(
                                Use.Part.HEADER,
                                Stream.of(NginxHeadersFilter.REMOVED)
                                        .map(Object::toString)
                                        .toList())));
    }

    @Override
    public void addFilters(Filters filters, Gateway gateway) {
        filters.perPolicy(Stage.SANITIZE, NginxHeadersPolicy.class, NginxHeadersFilter::new);
    }
}
