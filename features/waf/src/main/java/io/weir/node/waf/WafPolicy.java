package io.weir.node.waf;

import io.weir.config.model.Policy;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The policy {@code waf}.
 *
 * @param rules each is {@link #CORE_RULE_SET}, {@code file:PATH} or SecLang
 * @param ruleSetFolder {@code file:PATH} of a release of the Core Rule Set
 * @param blocks false in the mode {@code detect}
 * @param maxBody 0 if bodies are not read
 * @param partial whether the start of a larger body is checked, and the rest passes
 * @param failsOpen whether a request passes if the engine cannot check it
 */
record WafPolicy(
        String name,
        List<String> rules,
        Optional<String> ruleSetFolder,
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
    static final String ALL_PATHS = "/**";

    /** Variables of the Core Rule Set. What is empty is left to the rules. */
    record Tuning(
            Optional<Integer> paranoia, Optional<Integer> threshold, List<String> methods, List<String> contentTypes) {}

    /**
     * Without targets, the rules are removed. Without rules and tags, the targets are hidden from all rules.
     *
     * @param routes empty for all
     * @param path one path, or one that ends with {@code /**}
     */
    record Exclusion(List<IdRange> rules, List<String> tags, List<String> targets, List<String> routes, String path) {
        boolean selects(int rule, List<String> ofRule) {
            return rules.isEmpty() && tags.isEmpty()
                    || rules.stream().anyMatch(ids -> ids.has(rule))
                    || tags.stream().anyMatch(ofRule::contains);
        }

        /** @param other a path, or a pattern such as {@link #path} */
        boolean appliesTo(String route, String other) {
            return (routes.isEmpty() || routes.contains(route)) && covers(path, other);
        }
    }

    /** The requests of a route with paths that match a pattern. The route is empty for all that no exclusion names. */
    record Place(String route, String path) {}

    static boolean covers(String pattern, String path) {
        int length = pattern.length() - ALL_PATHS.length();
        return pattern.endsWith(ALL_PATHS)
                ? path.regionMatches(0, pattern, 0, length) && (path.length() == length || path.charAt(length) == '/')
                : pattern.equals(path);
    }

    /** The places with different exclusions. The first one that fits a request is its own, and the last one fits all. */
    List<Place> places() {
        List<String> routes = Stream.concat(
                        exclusions.stream()
                                .flatMap(one -> one.routes().stream())
                                .distinct(),
                        Stream.of(""))
                .toList();
        return routes.stream()
                .flatMap(route -> Stream.concat(
                                exclusions.stream()
                                        .filter(one -> one.appliesTo(route, one.path()))
                                        .map(Exclusion::path),
                                Stream.of(ALL_PATHS))
                        .distinct()
                        .sorted(Comparator.comparing((String path) -> path.endsWith(ALL_PATHS))
                                .thenComparingInt(path -> -path.length()))
                        .map(path -> new Place(route, path)))
                .toList();
    }

    /** With the exclusions of one place. An engine has a set of rules for each. */
    WafPolicy at(Place place) {
        return with(
                exclusions.stream()
                        .filter(one -> one.appliesTo(place.route(), place.path()))
                        .toList(),
                capacity);
    }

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
        return with(exclusions, new Capacity(1, capacity.queue, capacity.queueBytes));
    }

    private WafPolicy with(List<Exclusion> otherExclusions, Capacity otherCapacity) {
        return new WafPolicy(
                name,
                rules,
                ruleSetFolder,
                blocks,
                tuning,
                otherExclusions,
                maxBody,
                partial,
                responses,
                maxResponseBody,
                timeout,
                failsOpen,
                otherCapacity);
    }

    /**
     * Changes with the settings after which an earlier match says nothing any more. They include the exclusions that may cover it: a match
     * has no path, and that of a whole collection has no name. It is the same on all nodes.
     */
    int basis(int rule, String variable, boolean ofField) {
        String sources = rules + " " + ruleSetFolder.orElse("")
                + exclusions.stream()
                        .filter(one -> namesRuleForAPath(one, rule) || !ofField && namesFieldOf(one, rule, variable))
                        .map(one -> one.path() + one.routes() + one.targets())
                        .toList();
        return (ofField ? sources : sources + tuning.methods + tuning.contentTypes + maxBody + partial).hashCode();
    }

    private static boolean namesRuleForAPath(Exclusion exclusion, int rule) {
        return !exclusion.path().equals(ALL_PATHS) && exclusion.rules().stream().anyMatch(ids -> ids.has(rule));
    }

    private static boolean namesFieldOf(Exclusion exclusion, int rule, String collection) {
        return exclusion.selects(rule, List.of())
                && exclusion.targets().stream().anyMatch(target -> target.startsWith(collection + ":"));
    }

    boolean deniesOversize() {
        return blocks && !partial && maxBody > 0;
    }

    boolean deniesUnchecked() {
        return blocks && !failsOpen;
    }
}
