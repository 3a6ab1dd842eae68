package io.weir.node.configuration;

import io.weir.config.parse.ConfigText;
import io.weir.node.admin.AdminException;
import java.util.Locale;
import java.util.Set;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.MediaRange;
import org.apache.pekko.http.javadsl.model.headers.Accept;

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
        if (request.getHeader(Accept.class).isEmpty()) {
            return usual;
        }
        Accept accept = request.getHeader(Accept.class).get();
        double yaml = YAML.quality(accept);
        double json = JSON.quality(accept);
        if (yaml == 0 && json == 0) {
            throw refused(406, "not-acceptable", "No acceptable media type", "Accept", accept.value());
        }
        return json == yaml ? usual : json > yaml ? JSON : YAML;
    }

    /** The weight of the most specific range that names this form (RFC 9110 §12.5.1); an exact name breaks a tie. */
    private double quality(Accept accept) {
        double best = 0;
        int bestRank = -1;
        for (MediaRange range : accept.getMediaRanges()) {
            int rank = rank(range);
            if (rank > bestRank) {
                bestRank = rank;
                best = range.qValue() == 0 ? 0 : range.qValue() + rank / 10_000.0;
            }
        }
        return best;
    }

    /** 2 for an exact name, 1 for {@code application/*}, 0 for anything, -1 when the range is of something else. */
    private int rank(MediaRange range) {
        String text = range.toString().toLowerCase(Locale.ROOT).split(";")[0].strip();
        if (mediaTypes.contains(text)) {
            return 2;
        }
        return switch (text) {
            case "application/*" -> 1;
            case "*/*" -> 0;
            default -> -1;
        };
    }

    private static AdminException refused(int status, String type, String title, String field, String said) {
        return new AdminException(
                AdminException.of(status, type, title, "The media type \"" + said + "\" is not supported.")
                        .report()
                        .at(field, EXPECTED));
    }
}
