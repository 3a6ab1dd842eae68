package io.weir.policy.grpc;

import io.weir.config.model.Use;
import io.weir.config.parse.PolicyKind;
import io.weir.config.parse.PolicyKind.Rule;
import io.weir.policy.api.BoundedWork;
import io.weir.policy.api.PolicyModule;
import io.weir.policy.api.Stage;
import java.util.List;

/** Registers the policies {@code transcode} and {@code grpc-web}. */
public final class GrpcModule implements PolicyModule {
    @Override
    public List<PolicyKind<?>> kinds() {
        return List.of(
                PolicyKind.of(
                                "transcode",
                                GrpcPolicy.Transcode.class,
                                "a mapping such as { descriptors: \"file:greeter.pb\", services: [demo.Greeter] }",
                                GrpcPolicyReader::transcode,
                                Rule.ONCE_PER_ROUTE,
                                Rule.CALLS_GRPC)
                        .about("Lets clients call gRPC backends with JSON.")
                        .uses((_, uses) -> uses.at(Stage.TRANSCODE).writes(Use.Part.BODY_FORMAT)),
                PolicyKind.of(
                                "grpc-web",
                                GrpcPolicy.Web.class,
                                "a mapping, {} with the defaults",
                                GrpcPolicyReader::web,
                                Rule.ONCE_PER_ROUTE,
                                Rule.CALLS_GRPC)
                        .about("Accepts gRPC-Web for gRPC backends.")
                        .uses((_, uses) -> uses.at(Stage.GRPC_WEB_BODY).writes(Use.Part.BODY_FORMAT)));
    }

    @Override
    public void addFilters(Filters filters, Gateway gateway) {
        BoundedWork workers = gateway.bodyWorkers();
        filters.perPolicy(Stage.GRPC_WEB_CALL, GrpcPolicy.Web.class, _ -> new WebCallFilter());
        filters.perPolicy(
                Stage.GRPC_WEB_BODY, GrpcPolicy.Web.class, policy -> new WebBodyFilter(policy.messageBytes()));
        filters.perPolicy(
                Stage.TRANSCODE, GrpcPolicy.Transcode.class, policy -> TranscodeFilter.of(policy, gateway, workers));
    }
}
