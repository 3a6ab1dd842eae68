package io.weir.node.support;

import io.weir.protocol.json.DataFormat;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.util.JsonRecyclerPools;
import tools.jackson.dataformat.cbor.CBORFactory;
import tools.jackson.dataformat.cbor.CBORMapper;
import tools.jackson.dataformat.cbor.CBORReadFeature;
import tools.jackson.dataformat.cbor.CBORWriteFeature;

/** The CBOR of Weir's files, and of the messages between nodes. */
public final class CborFormat {
    /** Large negative numbers are off by one from RFC 8949, which is part of the stored format. */
    private static final CBORFactory FACTORY = CBORFactory.builder()
            .disable(CBORWriteFeature.ENCODE_USING_STANDARD_NEGATIVE_BIGINT_ENCODING)
            .disable(CBORReadFeature.DECODE_USING_STANDARD_NEGATIVE_BIGINT_ENCODING)
            .recyclerPool(JsonRecyclerPools.threadLocalPool())
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxStringLength(Integer.MAX_VALUE)
                    .build())
            .build();

    public static final DataFormat CBOR = new DataFormat(builder());

    private CborFormat() {}

    public static CBORMapper.Builder builder() {
        return DataFormat.builder(CBORMapper.builder(FACTORY));
    }
}
