package io.weir.node.usage;

import io.weir.config.model.Api;
import io.weir.config.model.Consumer;
import io.weir.config.model.EnumNames;
import io.weir.config.model.GatewayConfig;
import io.weir.config.model.Upstream;
import io.weir.config.parse.Suggestion;
import io.weir.node.admin.AdminRequest;
import io.weir.node.admin.AdminResponses;
import io.weir.node.admin.ConfigService;
import io.weir.node.consumers.StoredConsumers;
import io.weir.node.usage.ClusterUsage.Dimension;
import io.weir.protocol.http.value.Unicode;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/**
 * Tells a misspelled name from one without traffic. A name is known if it is configured or has had requests: deleted objects stay
 * in reports, and consumers from tokens are not configured.
 */
public final class NameCheck {
    private static final Duration RECENT = Duration.ofDays(31);
    private static final List<Dimension> NAMED = List.of(
            Dimension.API, Dimension.VERSION, Dimension.ROUTE, Dimension.UPSTREAM, Dimension.CONSUMER, Dimension.KEY);

    private final ConfigService config;
    private final InstantSource clock;
    private final ClusterUsage usage;
    private final StoredConsumers stored;

    public NameCheck(ConfigService config, ClusterUsage usage, StoredConsumers stored, InstantSource clock) {
        this.clock = clock;
        this.stored = stored;
        this.config = config;
        this.usage = usage;
    }

    /**
     * A sentence for each filter of the request that names nothing.
     *
     * @param found whether the filters have selected something, which proves their names
     * @param from the start of the report
     */
    public CompletionStage<List<String>> ofFilters(AdminRequest call, boolean found, Instant from) {
        CompletionStage<List<String>> all = CompletableFuture.completedFuture(List.of());
        for (Dimension dimension : NAMED) {
            String name = Unicode.normalize(call.query(EnumNames.of(dimension)).orElse(""));
            if (!found && !name.isEmpty() && !name.equals(ClusterUsage.OTHER)) {
                all = all.thenCombine(of(dimension, name, from), (some, more) -> {
                    List<String> both = new ArrayList<>(some);
                    more.ifPresent(both::add);
                    return both;
                });
            }
        }
        return all;
    }

    /** A sentence if the name is unknown. */
    public CompletionStage<Optional<String>> of(Dimension dimension, String name, Instant from) {
        List<String> configured =
                configured(config.live().document(), dimension).toList();
        if (configured.contains(name) || dimension == Dimension.CONSUMER && stored.has(name)) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        List<String> versions = configured.stream()
                .filter(route -> route.startsWith(name + "/"))
                .sorted()
                .toList();
        String sentence = "There is no " + EnumNames.of(dimension) + " \"" + name + "\""
                + (dimension == Dimension.ROUTE && !versions.isEmpty()
                        ? "; this API has the routes " + String.join(", ", versions)
                        : Suggestion.didYouMean(name, configured));
        Instant now = clock.instant();
        Instant recent = now.minus(RECENT);
        return usage.report(new ClusterUsage.Query(
                        from.isBefore(recent) ? from : recent,
                        now,
                        ClusterUsage.Selection.of(Map.of(dimension, name)),
                        Optional.empty(),
                        false))
                .thenApply(report ->
                        Optional.of(sentence).filter(_ -> report.total().requests() == 0));
    }

    private static Stream<String> configured(GatewayConfig config, Dimension dimension) {
        return switch (dimension) {
            case API -> config.apis().stream().map(Api::name);
            case VERSION ->
                config.apis().stream().flatMap(api -> api.versions().stream()).map(version -> version.name());
            case ROUTE -> config.policiesByRoute().keySet().stream();
            case UPSTREAM -> config.upstreams().stream().map(Upstream::name);
            case CONSUMER -> config.consumers().stream().map(Consumer::name);
            case KEY ->
                config.consumers().stream()
                        .flatMap(consumer -> consumer.apiKeys().stream())
                        .map(Consumer.ApiKey::id);
            case ENDPOINT, METHOD, STATUS, OUTCOME, REGION, COUNTRY, ASN -> Stream.empty();
        };
    }

    /** For responses that are not one JSON object. */
    public static HttpResponse withHeader(HttpResponse response, List<String> unknown) {
        return unknown.isEmpty()
                ? response
                : response.addHeader(AdminResponses.header(
                        "Weir-Unknown",
                        URLEncoder.encode(String.join("\n", unknown), StandardCharsets.UTF_8)
                                .replace("+", "%20")));
    }
}
