package io.weir.node.compression;

import io.weir.config.model.ContentCoding;
import io.weir.protocol.http.value.WeightedList;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A parsed {@code Accept-Encoding} (RFC 9110 §12.5.3), with weights in thousandths. Unlisted codings get the weight of
 * {@code *}. Without it, {@code identity} is acceptable but ranks below any listed coding.
 */
public final class AcceptEncoding {
    private static final int UNSPECIFIED = -1;

    private final Map<ContentCoding, Integer> weights = new EnumMap<>(ContentCoding.class);
    private int identity = UNSPECIFIED;
    private int others = UNSPECIFIED;

    private AcceptEncoding() {}

    /**
     * Selects a coding. Empty means identity, even if the client excluded it, since an unlisted coding could be worse.
     *
     * @param field all header values, joined by commas
     * @param offered in order of preference, which breaks ties
     */
    public static Optional<ContentCoding> choose(String field, List<ContentCoding> offered) {
        return parse(field).best(offered);
    }

    /** As {@link #choose}, with all acceptable codings, the best one first. */
    public static List<ContentCoding> rank(String field, List<ContentCoding> offered) {
        AcceptEncoding said = parse(field);
        List<ContentCoding> left = new ArrayList<>(offered);
        List<ContentCoding> ranked = new ArrayList<>(offered.size());
        for (Optional<ContentCoding> best = said.best(left); best.isPresent(); best = said.best(left)) {
            ranked.add(best.get());
            left.remove(best.get());
        }
        return ranked;
    }

    private static AcceptEncoding parse(String field) {
        AcceptEncoding said = new AcceptEncoding();
        for (WeightedList.Member member : WeightedList.parse(field)) {
            said.take(member.value(), member.weight());
        }
        return said;
    }

    private void take(String token, int weight) {
        if (token.equals("*")) {
            others = weight;
        } else if (token.equals("identity")) {
            identity = weight;
        } else {
            ContentCoding.of(token).ifPresent(coding -> weights.put(coding, weight));
        }
    }

    private Optional<ContentCoding> best(List<ContentCoding> offered) {
        ContentCoding best = null;
        int max = identity == UNSPECIFIED ? 0 : identity;
        for (ContentCoding coding : offered) {
            int weight = weights.getOrDefault(coding, others);
            boolean better = best == null ? weight >= max && weight > 0 : weight > max;
            if (better) {
                best = coding;
                max = weight;
            }
        }
        return Optional.ofNullable(best);
    }
}
