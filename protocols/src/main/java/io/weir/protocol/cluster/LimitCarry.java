package io.weir.protocol.cluster;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * State that a gracefully stopping owner hands to its successor through distributed data. Uses durations, because
 * clocks differ.
 *
 * @param incarnation of the stopped owner
 * @param slowSilences those that apply to slow buckets; null from owners that use {@code silences} for all
 * @param debtors the number of members whose credit counts as spent; 0 is left out, so that replicas on release 0.7.0 have the same digest
 */
public record LimitCarry(
        int partition,
        long incarnation,
        List<Silence> silences,
        @Nullable List<Silence> slowSilences,
        List<LimitTerms> terms,
        List<Bucket> buckets,
        @JsonInclude(JsonInclude.Include.NON_DEFAULT) int debtors)
        implements ClusterMessage {
    /** Members that have been unresponsive for {@code ageNanos}. */
    public record Silence(long ageNanos, List<Member> members) {}

    /**
     * @param told the member list that it had
     * @param gainsNanos how long its share may have been refilling; 0 from owners that do not report it
     */
    public record Member(String name, List<String> told, long gainsNanos) {}

    public record Bucket(int terms, byte[] key, double tokens, List<Lease> leases) {}

    public record Lease(long id, String node, long tokens, long endsInNanos) {}
}
