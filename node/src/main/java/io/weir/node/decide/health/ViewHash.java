package io.weir.node.decide.health;

import io.weir.protocol.hash.Rendezvous;
import java.util.HexFormat;
import java.util.Map;

/** A short hash of a node's health view, to check that nodes agree. */
public final class ViewHash {
    private ViewHash() {}

    /**
     * 16 hex digits, independent of map order. Excludes reasons, which may name different observers.
     *
     * @param verdicts by {@code upstream/endpoint}
     */
    public static String of(Map<String, Verdict> verdicts) {
        long sum = 0;
        for (Map.Entry<String, Verdict> entry : verdicts.entrySet()) {
            Verdict verdict = entry.getValue();
            int state = (verdict.usable() ? 1 : 0) | (verdict.draining() ? 2 : 0);
            sum += Rendezvous.mix(Rendezvous.hash(entry.getKey()) + state);
        }
        return HexFormat.of().toHexDigits(sum);
    }
}
