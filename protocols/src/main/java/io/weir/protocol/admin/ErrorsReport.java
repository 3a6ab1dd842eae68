package io.weir.protocol.admin;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * {@code GET /v1/errors?state=&route=&consumer=&upstream=&status=&from=&to=&limit=}: failures before rejections (4xx), then the
 * latest first. {@code state} and {@code status} ({@code 4xx}, {@code 5xx}, {@code reset}, {@code waf}) take lists with commas. Times are
 * RFC 3339. A text without a value is empty.
 *
 * @param total the matching groups, before {@code limit}
 * @param missing the nodes whose last seconds may be absent
 * @param unknown a sentence for each filter that names nothing
 * @param warnings a sentence for each loss of stored groups
 */
public record ErrorsReport(
        List<Group> groups, int total, List<String> missing, List<String> unknown, List<String> warnings) {
    /**
     * @param type a problem type such as {@code no-route}, {@code upstream-response} or {@code reset}
     * @param status 0 for a reset, and for {@code waf-detected}
     * @param state open, regressed, resolved or muted
     * @param revision of the configuration when the group first appeared or, if it is regressed, returned
     * @param consumers the most affected first
     * @param minutes the counts of the last 60 minutes, the current one last
     * @param hours the counts of the last 48 hours, the current one last
     * @param byClient a rejection (4xx), or a reset that the client caused
     * @param countInPeriod in a list: the errors between {@code from} and {@code to}; null if they cannot be told apart any longer
     * @param matches those of the firewall in its samples
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    @Schema(name = "ErrorGroup")
    public record Group(
            String id,
            String type,
            int status,
            String route,
            String upstream,
            String endpoint,
            String cause,
            String state,
            String first,
            String last,
            long count,
            long revision,
            String regressedAt,
            String mutedUntil,
            List<Affected> consumers,
            List<Long> minutes,
            List<Long> hours,
            boolean byClient,
            @Nullable Long countInPeriod,
            @Nullable Long countOfConsumer,
            @JsonSetter(nulls = Nulls.AS_EMPTY) List<RuleMatch> matches) {
        /** With the part of {@link #count} that one consumer has, who is then listed first. Unchanged for an empty name. */
        public Group of(String consumer) {
            if (consumer.isEmpty()) {
                return this;
            }
            List<Affected> sorted = consumers.stream()
                    .sorted(Comparator.comparing(one -> !one.consumer.equals(consumer)))
                    .toList();
            Long own = sorted.stream()
                    .filter(one -> one.consumer.equals(consumer))
                    .map(Affected::count)
                    .findFirst()
                    .orElse(null);
            return new Group(
                    id,
                    type,
                    status,
                    route,
                    upstream,
                    endpoint,
                    cause,
                    state,
                    first,
                    last,
                    count,
                    revision,
                    regressedAt,
                    mutedUntil,
                    sorted,
                    minutes,
                    hours,
                    byClient,
                    countInPeriod,
                    own,
                    matches);
        }
    }

    /** @param last when its latest error occurred */
    @Schema(name = "AffectedConsumer")
    public record Affected(String consumer, long count, String last) {}

    /**
     * {@code GET /v1/errors/{id}}, and the response to {@code POST /v1/errors/{id}/resolve}, {@code …/reopen}, {@code …/mute}
     * (optionally {@code ?for=2h}) and {@code …/comments} (body {@code {"text": "…"}}).
     *
     * @param samples the latest first
     * @param activity the oldest first
     * @param missing nodes whose last seconds may be absent
     */
    @Schema(name = "ErrorDetail")
    public record Detail(Group group, List<Sample> samples, List<Activity> activity, List<String> missing) {
        /** With the samples of one consumer only. Unchanged for an empty name. */
        public Detail of(String consumer) {
            return new Detail(
                    group.of(consumer),
                    samples.stream()
                            .filter(sample -> consumer.isEmpty() || sample.consumer.equals(consumer))
                            .toList(),
                    activity,
                    missing);
        }
    }

    /**
     * @param path without the query
     * @param beforeUpstreamMs until the last attempt was sent, or -1
     * @param upstreamMs from then until the response head, or -1
     * @param headers of the request; values that are not known to be harmless are {@code (hidden)}
     * @param matches those of the firewall
     */
    @Schema(name = "ErrorSample")
    public record Sample(
            String time,
            String node,
            String requestId,
            String traceId,
            String method,
            String path,
            String protocol,
            String consumer,
            int status,
            int retries,
            double durationMs,
            double beforeUpstreamMs,
            double upstreamMs,
            Map<String, String> headers,
            @JsonSetter(nulls = Nulls.AS_EMPTY) List<RuleMatch> matches) {}

    /** @param field the variable of the rules, such as {@code ARGS:name}; empty if it is not known */
    @Schema(name = "WafMatch")
    public record RuleMatch(int rule, String message, String field) {}

    /** @param action {@code resolve}, {@code mute}, {@code reopen} or {@code comment} */
    @Schema(name = "ErrorActivity")
    public record Activity(String time, String by, String action, String text) {}
}
