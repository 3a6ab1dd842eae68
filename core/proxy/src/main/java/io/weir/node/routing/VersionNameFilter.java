package io.weir.node.routing;

import io.weir.config.model.Api;
import io.weir.node.state.decide.MediaVersions;
import io.weir.policy.api.Filter;
import io.weir.policy.api.FilterContext;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.Problem;
import io.weir.protocol.http.RequestHead;
import io.weir.protocol.http.value.QueryBytes;
import io.weir.protocol.http.value.WeightedList;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/**
 * Ensures that the backend sees only the version that the gateway chose. A request that names two could otherwise pass
 * the policies of one and get the response of the other.
 */
final class VersionNameFilter implements Filter {
    private static final Problem TWICE = Problem.of(400, "unknown-version", "The version is specified more than once");
    private static final HeaderName CONTENT_TYPE = HeaderName.of("content-type");
    private static final HeaderName ACCEPT = HeaderName.of("accept");

    private final Api.By by;
    private final HeaderName field;
    private final HeaderName alike;
    private final byte[] parameter;
    private final String chosen;
    private final List<String> others;
    private final MediaVersions media;
    private final MediaVersions inLowerCase;

    /** @param chosen a version of an API that is versioned by header, query or media type */
    VersionNameFilter(Api api, Api.Version chosen) {
        this.by = api.versioning().by();
        String name = by == Api.By.MEDIA_TYPE ? "accept" : api.versioning().name();
        this.field = by == Api.By.HEADER ? HeaderName.of(name) : ACCEPT;
        this.alike = by == Api.By.HEADER ? HeaderName.loose(name) : ACCEPT;
        this.parameter = name.getBytes(StandardCharsets.UTF_8);
        this.chosen = chosen.name();
        List<String> names = api.versions().stream().map(Api.Version::name).toList();
        this.others =
                names.stream().filter(other -> !other.equals(chosen.name())).toList();
        this.media = new MediaVersions(names);
        this.inLowerCase = new MediaVersions(
                names.stream().map(one -> one.toLowerCase(Locale.ROOT)).toList());
    }

    @Override
    public Outcome onRequest(FilterContext exchange) {
        RequestHead head = exchange.head();
        boolean twice = switch (by) {
            case HEADER -> {
                int first = head.indexOf(alike, 0);
                // Backends may read X_Version as X-Version.
                yield first >= 0 && (head.indexOf(field, 0) != first || head.indexOf(alike, first + 1) >= 0);
            }
            case QUERY -> QueryBytes.isRepeated(head.buffer(), head.queryStart(), head.queryEnd(), parameter);
            case MEDIA_TYPE -> namesAnother(onlyChosen(exchange)) || namesAnother(head.joined(CONTENT_TYPE, ","));
            case PATH -> false;
        };
        if (twice) {
            return exchange.deny(TWICE);
        }
        return Outcome.CONTINUE;
    }

    /** Backends compare media types without regard to case. */
    private boolean namesAnother(@Nullable String types) {
        if (types == null) {
            return false;
        }
        String lower = types.toLowerCase(Locale.ROOT);
        for (int i = 0; i < others.size(); i++) {
            String other = others.get(i).toLowerCase(Locale.ROOT);
            if (lower.contains(other)
                    && !other.equalsIgnoreCase(chosen)
                    && !inLowerCase.renamed(lower, other, "").equals(lower)) {
                return true;
            }
        }
        return false;
    }

    /** Replaces the alternatives in {@code Accept} by the chosen version, and returns what the backend gets. */
    private @Nullable String onlyChosen(FilterContext exchange) {
        String accepted = exchange.head().joined(ACCEPT, ",");
        if (accepted == null || accepted.indexOf(',') < 0) {
            return accepted;
        }
        String translated = withoutRefusedVersions(accepted);
        for (String other : others) {
            translated = media.renamed(translated, other, chosen);
        }
        if (!translated.equals(accepted)) {
            exchange.request().setHeader(ACCEPT, translated);
        }
        return translated;
    }

    /** With the name of the chosen version, such a range would refuse that one. */
    private String withoutRefusedVersions(String accepted) {
        byte[] bytes = accepted.getBytes(StandardCharsets.ISO_8859_1);
        StringJoiner kept = new StringJoiner(",");
        for (int start = 0, end; start <= bytes.length; start = end + 1) {
            end = WeightedList.memberEnd(bytes, start, bytes.length);
            String range = accepted.substring(start, end);
            if (WeightedList.weight(bytes, start, end) > 0 || !namesAnother(range)) {
                kept.add(range);
            }
        }
        return kept.toString().strip();
    }
}
