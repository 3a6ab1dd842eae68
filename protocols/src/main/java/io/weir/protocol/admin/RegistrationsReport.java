package io.weir.protocol.admin;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;

/** {@code GET /v1/registrations}. */
public record RegistrationsReport(List<Registration> registrations) {
    public record Registration(
            String upstream,
            String address,
            int weight,
            String zone,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) String region,
            String expires) {}

    /** @param expires empty after a removal */
    @Schema(name = "RegistrationChanged")
    public record Changed(
            String upstream, String address, String expires, List<String> applied, List<String> missing) {}
}
