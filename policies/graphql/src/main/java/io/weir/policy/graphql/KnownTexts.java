package io.weir.policy.graphql;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.weir.policy.api.FilterContext;
import io.weir.protocol.http.Method;
import io.weir.protocol.http.value.PercentEncoding;
import io.weir.protocol.http.value.QueryParameter;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Replaces persisted query references with their text, so that the backend needs no query store. */
final class KnownTexts {
    private static final JsonMapper JSON = new JsonMapper();

    private KnownTexts() {}

    /** @param texts null for requests that have their own text */
    static void put(FilterContext exchange, List<@Nullable String> texts) {
        byte[] body = exchange.body().bytes();
        String first = texts.get(0);
        if (exchange.head().method() == Method.GET && first != null) {
            exchange.request()
                    .setTarget(
                            "GET",
                            exchange.request().path(),
                            query(exchange.request().query(), first));
        } else if (body != null) {
            exchange.body().replace(body(body, texts));
        }
    }

    /** The body has already passed strict parsing. */
    private static byte[] body(byte[] body, List<@Nullable String> texts) {
        try {
            JsonNode root = JSON.readTree(body);
            for (int i = 0; i < texts.size(); i++) {
                String text = texts.get(i);
                if (text != null) {
                    put((ObjectNode) (root.isArray() ? root.get(i) : root), text);
                }
            }
            return JSON.writeValueAsBytes(root);
        } catch (IOException e) {
            throw new IllegalStateException("validated JSON cannot be parsed", e);
        }
    }

    private static void put(ObjectNode request, String text) {
        request.put("query", text);
        request.remove("documentId");
        JsonNode extensions = request.get("extensions");
        if (extensions instanceof ObjectNode object) {
            object.remove("persistedQuery");
            if (object.isEmpty()) {
                request.remove("extensions");
            }
        }
    }

    /** @param raw the current upstream query string */
    private static String query(String raw, String text) {
        List<String> pairs = new ArrayList<>();
        for (QueryParameter pair : QueryParameter.in(raw)) {
            String kept = kept(pair);
            if (!kept.isEmpty()) {
                pairs.add(kept);
            }
        }
        pairs.add("query=" + encoded(text));
        return String.join("&", pairs);
    }

    /** Empty if the parameter is dropped. */
    private static String kept(QueryParameter pair) {
        String name = PercentEncoding.decode(pair.name(), true);
        if ("documentId".equals(name) || "query".equals(name)) {
            return "";
        }
        String value = "extensions".equals(name) ? PercentEncoding.decode(pair.value(), true) : null;
        return value == null || value.isEmpty() ? pair.raw() : extensions(value);
    }

    private static String extensions(String value) {
        try {
            ObjectNode extensions = (ObjectNode) JSON.readTree(value);
            extensions.remove("persistedQuery");
            return extensions.isEmpty() ? "" : "extensions=" + encoded(JSON.writeValueAsString(extensions));
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("validated JSON cannot be parsed", e);
        }
    }

    /** Encodes as in RFC 3986, because a plus may be read literally. */
    private static String encoded(String text) {
        return PercentEncoding.encode(text, PercentEncoding.FORM);
    }
}
