package io.weir.protocol.admin;

import java.util.List;

/**
 * {@code POST /v1/what-if}.
 *
 * @param uncertain requests whose replay against the live configuration does not give what was recorded
 * @param changes the most frequent first
 */
public record WhatIfReport(
        long revision,
        int requests,
        int changed,
        int uncertain,
        List<Change> changes,
        List<String> warnings,
        List<String> missing) {
    /** Requests that would change in the same way. */
    @Schema(name = "WhatIfChange")
    public record Change(
            int requests, String route, List<Difference> differences, List<String> consumers, List<String> examples) {}

    /** @param what {@code route}, {@code upstream}, {@code backend-path}, {@code policy}, {@code limit} or {@code status} */
    @Schema(name = "WhatIfDifference")
    public record Difference(String what, String before, String after) {}
}
