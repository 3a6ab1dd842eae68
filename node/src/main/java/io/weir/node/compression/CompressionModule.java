package io.weir.node.compression;

import io.weir.config.model.Use;
import io.weir.config.parse.PolicyKind;
import io.weir.config.parse.PolicyKind.Rule;
import io.weir.policy.api.PolicyModule;
import io.weir.policy.api.Stage;
import java.util.List;

/** The policies {@code compress} and {@code decompress}. */
public final class CompressionModule implements PolicyModule {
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
                        .usesNothing(),
                PolicyKind.of(
                                "decompress",
                                CodingPolicy.Decompress.class,
                                "a mapping, {} with the defaults",
                                CodingPolicyReader::decompress,
                                Rule.ONCE_PER_ROUTE)
                        .uses((policy, uses) -> uses.at(Stage.DECOMPRESS).writes(Use.Part.BODY_FORMAT)));
    }

    @Override
    public void addFilters(Filters filters, Gateway gateway) {
        filters.perPolicy(Stage.DECOMPRESS, CodingPolicy.Decompress.class, DecompressFilter::new);
        filters.perPolicy(Stage.COMPRESS, CodingPolicy.Compress.class, CompressFilter::new);
    }
}
