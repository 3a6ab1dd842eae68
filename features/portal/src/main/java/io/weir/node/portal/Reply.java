package io.weir.node.portal;

import io.weir.config.adapt.JsonBody;
import io.weir.config.model.ContentCoding;
import io.weir.node.compression.AcceptEncoding;
import io.weir.policy.api.ClientResponse;
import io.weir.policy.api.Filter;
import io.weir.policy.api.FilterContext;
import io.weir.protocol.hash.Sha256;
import io.weir.protocol.http.HeaderName;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HexFormat;
import java.util.List;
import java.util.zip.GZIPOutputStream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * A response of the portal.
 *
 * @param policy the content security policy
 * @param gzipped the same body compressed; empty if there is none
 * @param entityTag empty if browsers must not store it
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record Reply(int status, String type, String policy, byte[] body, byte[] gzipped, String entityTag) {
    /** A logo in SVG can have scripts, and be opened as a page. */
    static final String DATA_POLICY = "default-src 'none'; frame-ancestors 'none'; sandbox";

    private static final HeaderName ACCEPT_ENCODING = HeaderName.of("accept-encoding");
    private static final HeaderName IF_NONE_MATCH = HeaderName.of("if-none-match");
    private static final byte[] EMPTY = {};

    static Reply of(int status, String type, String policy, byte[] body) {
        return new Reply(status, type, policy, body, EMPTY, "");
    }

    static Reply json(int status, JsonNode json) {
        return of(status, "application/json", DATA_POLICY, JsonBody.bytes(json));
    }

    static ObjectNode object() {
        return JsonNodeFactory.instance.objectNode();
    }

    /** Slow. Only for bodies without secrets, which their compressed length could reveal. */
    Reply compressed() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (GZIPOutputStream gzip = new GZIPOutputStream(bytes)) {
            gzip.write(body);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return new Reply(status, type, policy, body, bytes.toByteArray(), entityTag);
    }

    Reply cacheable() {
        return new Reply(
                status, type, policy, body, gzipped, '"' + HexFormat.of().formatHex(Sha256.of(body), 0, 12) + '"');
    }

    Filter.Outcome send(FilterContext exchange) {
        ClientResponse response = exchange.response();
        response.addHeader("Content-Security-Policy", policy);
        response.addHeader("Cache-Control", entityTag.isEmpty() ? "no-store" : "private, no-cache");
        if (gzipped.length > 0) {
            response.addHeader("Vary", "Accept-Encoding");
        }
        if (!entityTag.isEmpty()) {
            response.addHeader("ETag", "W/" + entityTag);
        }
        String known = exchange.head().header(IF_NONE_MATCH);
        String accepted = exchange.head().header(ACCEPT_ENCODING);
        if (!entityTag.isEmpty() && known != null && known.contains(entityTag)) {
            response.send(304, "", EMPTY);
        } else if (gzipped.length > 0
                && accepted != null
                && AcceptEncoding.choose(accepted, List.of(ContentCoding.GZIP)).isPresent()) {
            response.addHeader("Content-Encoding", "gzip");
            response.send(status, type, gzipped);
        } else {
            response.send(status, type, body);
        }
        return Filter.Outcome.RESPONDED;
    }
}
