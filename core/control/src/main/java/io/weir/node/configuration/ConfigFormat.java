package io.weir.node.configuration;

import io.weir.config.parse.ConfigText;
import io.weir.node.admin.AdminException;
import io.weir.protocol.http.value.AcceptHeader;
import io.weir.protocol.http.value.WeightedList;
import java.util.Locale;
import java.util.Set;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpRequest;

/** The text format of a gateway configuration. */
enum ConfigFormat {
    YAML(Set.of("application/yaml", "application/x-yaml", "text/yaml", "text/x-yaml", "text/plain")),
    JSON(Set.of("application/json"));

    private static final String EXPECTED = "application/yaml or application/json";

    @SuppressWarnings("ImmutableEnumChecker") // Set.of is immutable
    private final Set<String> mediaTypes;

    ConfigFormat(Set<String> mediaTypes) {
        this.mediaTypes = mediaTypes;
    }

    /** The format of the request body. */
    static ConfigFormat ofRequest(HttpRequest request) {
        String type = request.entity().getContentType().mediaType().toString().toLowerCase(Locale.ROOT);
        if (request.method().value().equals("PATCH") && type.split(";", 2)[0].equals("application/merge-patch+json")) {
            return JSON;
        }
        for (ConfigFormat form : values()) {
            if (form.mediaTypes.contains(type)) {
                return form;
            }
        }
        throw refused(415, "unsupported-media-type", "Unsupported media type", "Content-Type", type);
    }

    static ConfigFormat of(String text) {
        return ConfigText.isJson(text) ? JSON : YAML;
    }

    /** Converts the text to this format, dropping comments. */
    String copy(String text, ConfigText.Secrets secrets) {
        return this == JSON ? ConfigText.json(text, secrets) : ConfigText.yaml(text, secrets);
    }

    /** The client's preferred format. Defaults to the text's own, or to YAML for single-line JSON, which is hard to read. */
    static ConfigFormat negotiate(HttpRequest request, String text) {
        return negotiate(request, text.indexOf('\n') < 0 ? YAML : of(text));
    }

    static ConfigFormat negotiate(HttpRequest request, ConfigFormat usual) {
        String accept = request.getHeader("Accept").map(HttpHeader::value).orElse("");
        if (accept.isEmpty()) {
            return usual;
        }
        int yaml = YAML.rank(accept);
        int json = JSON.rank(accept);
        if (yaml == 0 && json == 0) {
            throw refused(406, "not-acceptable", "No acceptable media type", "Accept", accept);
        }
        return json == yaml ? usual : json > yaml ? JSON : YAML;
    }

    /** The best rank of the types that the client names for this format, or else that of its usual type. */
    private int rank(String accept) {
        return WeightedList.parse(accept).stream()
                .map(WeightedList.Member::value)
                .filter(mediaTypes::contains)
                .mapToInt(type -> AcceptHeader.rank(accept, type))
                .max()
                .orElseGet(() -> AcceptHeader.rank(accept, this == JSON ? "application/json" : "application/yaml"));
    }

    private static AdminException refused(int status, String type, String title, String field, String said) {
        return new AdminException(
                AdminException.of(status, type, title, "The media type \"" + said + "\" is not supported.")
                        .report()
                        .at(field, EXPECTED));
    }
}
