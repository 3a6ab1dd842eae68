package io.weir.node.waf;

import io.weir.config.model.Policy;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The policy {@code waf}.
 *
 * @param rules each is {@link #CORE_RULE_SET}, {@code file:PATH} or SecLang
 * @param blocks false in the mode {@code detect}
 * @param maxBody 0 if bodies are not read
 * @param partial whether the start of a larger body is checked, and the rest passes
 * @param failsOpen whether a request passes if the engine cannot check it
 */
record WafPolicy(
        String name,
        List<String> rules,
        boolean blocks,
        Tuning tuning,
        List<Exclusion> exclusions,
        int maxBody,
        boolean partial,
        boolean responses,
        int maxResponseBody,
        Duration timeout,
        boolean failsOpen,
        Capacity capacity)
        implements Policy {
    static final String CORE_RULE_SET = "core-rule-set";

    /** Variables of the Core Rule Set. What is empty is left to the rules. */
    record Tuning(
            Optional<Integer> paranoia, Optional<Integer> threshold, List<String> methods, List<String> contentTypes) {}

    /** Without targets, the rules are removed. Without rules and tags, the targets are hidden from all rules. */
    record Exclusion(List<IdRange> rules, List<String> tags, List<String> targets) {}

    record IdRange(int first, int last) {
        boolean has(int id) {
            return id >= first && id <= last;
        }
    }

    /** @param workers 0 for a number that suits the node */
    record Capacity(int workers, int queue, long queueBytes) {
        static final Capacity NONE = new Capacity(0, 0, 0);

        Capacity max(Capacity other) {
            return new Capacity(
                    Math.max(workers, other.workers),
                    Math.max(queue, other.queue),
                    Math.max(queueBytes, other.queueBytes));
        }
    }

    WafPolicy withOneWorker() {
        return new WafPolicy(
                name,
                rules,
                blocks,
                tuning,
                exclusions,
                maxBody,
                partial,
                responses,
                maxResponseBody,
                timeout,
                failsOpen,
                new Capacity(1, capacity.queue, capacity.queueBytes));
    }

    boolean deniesOversize() {
        return blocks && !partial && maxBody > 0;
    }

    boolean deniesUnchecked() {
        return blocks && !failsOpen;
    }
}
