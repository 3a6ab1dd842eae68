package io.weir.node.compression;

import io.weir.config.model.Route;
import io.weir.config.model.Use;
import io.weir.config.parse.PolicyKind;
import io.weir.config.parse.PolicyKind.Rule;
import io.weir.node.state.CoreModule;
import io.weir.policy.api.Stage;
import java.util.List;
import java.util.Optional;

/** The policies {@code compress} and {@code decompress}. */
public final class CompressionModule implements CoreModule {
    @Override
    public List<PolicyKind<?>> kinds() {
        return List.of(
                PolicyKind.of(
                                "compress",
                                CodingPolicy.Compress.class,
                                "a mapping, {} with the defaults",
                                CodingPolicyReader::compress,
                                Rule.ONCE_PER_ROUTE,
                                Rule.VARIES_RESPONSES)
                        .about("Compresses responses.")
                        .usesNothing(),
                PolicyKind.of(
                                "decompress",
                                CodingPolicy.Decompress.class,
                                "a mapping, {} with the defaults",
                                CodingPolicyReader::decompress,
                                Rule.ONCE_PER_ROUTE)
                        .about("Decodes compressed request bodies.")
                        .uses((_, uses) -> uses.at(Stage.DECOMPRESS).writes(Use.Part.BODY_FORMAT)));
    }

    @Override
    public void addCoreFilters(CoreFilters filters, CoreGateway gateway) {
        filters.perPolicy(Stage.DECOMPRESS, CodingPolicy.Decompress.class, DecompressFilter::new);
        filters.perPolicy(Stage.COMPRESS, CodingPolicy.Compress.class, CompressFilter::new);
        filters.target((route, action) -> action instanceof Route.Action.Respond fixed
                ? gateway.firstPolicy(route.policies(), CodingPolicy.Compress.class)
                        .flatMap(policy -> CompressFilter.FixedResponseFilter.of(policy, fixed))
                : Optional.empty());
    }
}
