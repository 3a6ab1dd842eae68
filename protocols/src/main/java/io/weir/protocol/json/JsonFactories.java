package io.weir.protocol.json;

import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamWriteConstraints;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonFactoryBuilder;
import tools.jackson.core.json.JsonWriteFeature;
import tools.jackson.core.util.JsonRecyclerPools;

/** For code that reads or writes tokens. It loads no mapper, which would take longer than most commands do. */
public final class JsonFactories {
    public static final int MAX_DEPTH = 1_000;
    public static final JsonFactory PLAIN = builder().build();

    private JsonFactories() {}

    public static JsonFactoryBuilder builder() {
        return JsonFactory.builder()
                .disable(JsonWriteFeature.COMBINE_UNICODE_SURROGATES_IN_UTF8)
                .recyclerPool(JsonRecyclerPools.threadLocalPool()) // event loops share nothing
                .streamReadConstraints(StreamReadConstraints.builder()
                        .maxNestingDepth(MAX_DEPTH)
                        .build())
                .streamWriteConstraints(StreamWriteConstraints.builder()
                        .maxNestingDepth(MAX_DEPTH)
                        .build());
    }
}
