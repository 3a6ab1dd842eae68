package io.weir.protocol.admin;

import com.fasterxml.jackson.annotation.JsonRawValue;
import java.util.List;

/** {@code GET /v1/config/{section}}, in the order of the configuration. */
@Schema(name = "ConfigObjects")
public record ObjectsReport(long revision, String section, List<Item> objects) {
    /**
     * @param etag for {@code If-Match}, with its quotes
     * @param value the object as it is written, in JSON
     */
    @Schema(name = "ConfigObject")
    public record Item(
            String name,
            String part,
            String etag,
            @JsonRawValue String value) {}
}
