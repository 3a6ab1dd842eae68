package io.weir.node.routing;

import io.weir.config.model.Api;
import io.weir.protocol.http.value.HttpDate;
import java.nio.charset.StandardCharsets;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;

/**
 * The lifecycle headers of an API version: {@code Deprecation} (RFC 9745), {@code Sunset} (RFC 8594) and a {@code Link}
 * to the successor (RFC 5829). Dates mean midnight UTC.
 */
final class DeprecationHeaders {
    private DeprecationHeaders() {}

    /** Encoded header lines; empty if the version has neither deprecation nor sunset. */
    static byte[] lines(Api api, Api.Version version) {
        StringBuilder lines = new StringBuilder();
        version.deprecated()
                .ifPresent(date -> lines.append("Deprecation: @")
                        .append(date.atStartOfDay(ZoneOffset.UTC).toEpochSecond())
                        .append("\r\n"));
        version.sunset()
                .ifPresent(
                        date -> lines.append("Sunset: ").append(httpDate(date)).append("\r\n"));
        if (!lines.isEmpty()) {
            successor(api, version)
                    .ifPresent(next -> lines.append("Link: <")
                            .append(versionUrl(api, next))
                            .append(">; rel=\"successor-version\"\r\n"));
        }
        return lines.toString().getBytes(StandardCharsets.US_ASCII);
    }

    /** The request header that selects the version, on which all responses therefore vary. */
    static Optional<String> varies(Api api) {
        return switch (api.versioning().by()) {
            case HEADER -> Optional.of(api.versioning().name());
            case MEDIA_TYPE -> Optional.of("Accept");
            case PATH, QUERY -> Optional.empty();
        };
    }

    private static String httpDate(LocalDate date) {
        return HttpDate.format(date.atStartOfDay(ZoneOffset.UTC).toEpochSecond());
    }

    /** The default version, else the next one that is not deprecated. */
    static Optional<Api.Version> successor(Api api, Api.Version version) {
        List<Api.Version> versions = api.versions();
        List<Api.Version> later = versions.subList(versions.indexOf(version) + 1, versions.size());
        return versions.stream()
                .filter(Api.Version::isDefault)
                .findFirst()
                .filter(other -> !other.equals(version))
                .or(() -> later.stream()
                        .filter(other -> other.deprecated().isEmpty())
                        .findFirst());
    }

    /** The successor's URL. Versions selected by header or media type have no URL of their own. */
    private static String versionUrl(Api api, Api.Version version) {
        String path = api.path();
        return switch (api.versioning().by()) {
            case PATH -> api.pathOf(version);
            case QUERY -> path + "?" + api.versioning().name() + "=" + version.name();
            case HEADER, MEDIA_TYPE -> path;
        };
    }
}
