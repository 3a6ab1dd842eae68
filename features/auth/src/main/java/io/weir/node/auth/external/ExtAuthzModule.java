package io.weir.node.auth.external;

import io.weir.config.model.Upstream.UpstreamProtocol;
import io.weir.config.model.Use;
import io.weir.config.parse.PolicyKind;
import io.weir.config.parse.PolicyKind.Rule;
import io.weir.policy.api.PolicyModule;
import io.weir.policy.api.Stage;
import java.util.List;

/** The policy {@code ext-authz}. */
public final class ExtAuthzModule implements PolicyModule {
    @Override
    public List<PolicyKind<?>> kinds() {
        return List.of(PolicyKind.of(
                        "ext-authz",
                        ExtAuthzPolicy.class,
                        "a mapping such as { upstream: opa }",
                        ExtAuthzReader::read,
                        Rule.GUARDS)
                .about("Lets a gRPC server decide about each request.")
                .checkRoutes(ExtAuthzModule::check)
                .uses((policy, uses) -> {
                    uses.at(Stage.AUTHORIZE).vouchesForUnknownHeaders();
                    if (policy.maxBodyBytes() > 0) {
                        uses.at(Stage.AUTHORIZE)
                                .judges(Use.Part.BODY_FORMAT)
                                .add(Use.Role.CHOOSES_BY, Use.Part.BODY, "");
                    }
                }));
    }

    @Override
    public void addFilters(Filters filters, Gateway gateway) {
        filters.perPolicy(Stage.AUTHORIZE, ExtAuthzPolicy.class, ExtAuthzFilter::new);
    }

    private static void check(ExtAuthzPolicy policy, PolicyKind.RouteCheck route) {
        if (route.upstream(policy.upstream())
                .filter(server -> server.protocol() == UpstreamProtocol.HTTP_1_1)
                .isPresent()) {
            route.mistake(
                    "\"" + policy.name() + "\" calls the upstream \"" + policy.upstream()
                            + "\" with gRPC, which needs HTTP/2",
                    "protocol: h2 on that upstream");
        }
    }
}
