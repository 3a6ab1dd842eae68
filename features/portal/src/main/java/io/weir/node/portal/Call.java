package io.weir.node.portal;

import io.weir.node.state.PublicAddress;
import io.weir.protocol.json.DataFormat;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

/**
 * A request to the JSON API.
 *
 * @param caller empty for a visitor of a public portal
 * @param address of the client
 * @param changes collects the lines for the audit log
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record Call(Optional<Login> caller, String address, byte[] body, PublicAddress site, List<String> changes) {

    Login login() {
        return caller.orElseThrow();
    }

    /** The only field that the body may have. */
    JsonNode field(String name) {
        return fields(name).path(name);
    }

    /** The body, which is an object with at most these fields. */
    JsonNode fields(String... names) {
        try {
            JsonNode json =
                    body.length == 0 ? JsonNodeFactory.instance.objectNode() : DataFormat.STRICT_JSON.readTree(body);
            if (json.isObject()
                    && json.size() == Stream.of(names).filter(json::has).count()) {
                return json;
            }
        } catch (IOException _) {
            // Reported below.
        }
        throw Refusal.invalid(
                "The body must be a JSON object with no other field than \"" + String.join("\" and \"", names) + "\".");
    }
}
