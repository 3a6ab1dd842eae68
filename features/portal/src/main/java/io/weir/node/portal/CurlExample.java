package io.weir.node.portal;

import io.weir.config.model.Credential;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import tools.jackson.databind.JsonNode;

/** Writes a command for a POSIX shell with the required parameters of an operation. The key is the variable {@code API_KEY}. */
record CurlExample(Schemas schemas) {
    /** For routes without API keys. */
    static final Credential.ApiKey BEARER =
            new Credential.ApiKey(Credential.Place.HEADER, "Authorization", Optional.of("Bearer"));

    /** @param body its media type, and what has its schema */
    String of(
            String method,
            String origin,
            String template,
            List<JsonNode> parameters,
            Optional<Map.Entry<String, JsonNode>> body,
            Optional<Credential.ApiKey> key) {
        String path = template;
        List<String> query = new ArrayList<>();
        List<String> words = new ArrayList<>(List.of("curl"));
        if (!method.equals("get")) {
            words.add(method.equals("head") ? "-I" : "-X " + method.toUpperCase(Locale.ROOT));
        }
        Credential.ApiKey sent = key.orElse(BEARER);
        String variable = key.isPresent() ? "$API_KEY" : "$TOKEN";
        if (sent.place() == Credential.Place.HEADER) {
            words.add("-H "
                    + followedBy(
                            sent.name() + ": "
                                    + sent.scheme().map(word -> word + " ").orElse(""),
                            variable));
        } else if (sent.place() == Credential.Place.COOKIE) {
            words.add("-b " + followedBy(sent.name() + "=", variable));
        }
        for (JsonNode parameter : parameters) {
            String name = parameter.path("name").asString("");
            String in = parameter.path("in").asString("");
            if (parameter.path("required").asBoolean(false) || in.equals("path")) {
                String value = text(schemas.example(parameter));
                switch (in) {
                    case "path" -> path = path.replace("{" + name + "}", encode(value));
                    case "query" -> query.add(encode(name) + "=" + encode(value));
                    case "header" -> words.add("-H " + quote(name + ": " + value));
                    case "cookie" -> words.add("-b " + quote(name + "=" + value));
                    case "formData" -> words.add("-d " + quote(encode(name) + "=" + encode(value)));
                    default -> {}
                }
            }
        }
        body.ifPresent(content -> words.addAll(body(content.getKey(), schemas.example(content.getValue()))));
        if (sent.place() == Credential.Place.QUERY) {
            query.add(encode(sent.name()) + "=");
        }
        String url = origin + path + (query.isEmpty() ? "" : "?" + String.join("&", query));
        words.add(sent.place() == Credential.Place.QUERY ? followedBy(url, variable) : quote(url));
        return String.join(" ", words);
    }

    private static List<String> body(String type, JsonNode example) {
        if (type.startsWith("multipart/") || type.endsWith("form-urlencoded")) {
            return example.properties().stream()
                    .map(field -> type.startsWith("multipart/")
                            ? "--form-string " + quote(field.getKey() + "=" + text(field.getValue()))
                            : "-d " + quote(encode(field.getKey()) + "=" + encode(text(field.getValue()))))
                    .toList();
        }
        return List.of(
                "-H " + quote("Content-Type: " + type),
                type.contains("json") ? "--data-raw " + quote(example.toString()) : "--data-binary @FILE");
    }

    private static String text(JsonNode value) {
        JsonNode one = value.isArray() ? value.path(0) : value;
        return one.isObject() ? one.toString() : one.asString("");
    }

    private static String encode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }

    private static String quote(String text) {
        return "'" + text.replace("'", "'\\''") + "'";
    }

    private static String followedBy(String text, String variable) {
        return text.matches("[^\"$`\\\\!]*") ? '"' + text + variable + '"' : quote(text) + '"' + variable + '"';
    }
}
