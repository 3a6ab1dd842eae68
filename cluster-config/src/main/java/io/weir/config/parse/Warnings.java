package io.weir.config.parse;

import io.weir.config.model.Api;
import io.weir.config.model.GatewayDocument;
import io.weir.config.model.Policy;
import io.weir.config.model.Route;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Finds valid settings that are probably unintended. */
public final class Warnings {
    private static final int MAX = 20;
    private static final String DENIED =
            " has no authorize policy; with `defaults: { authorize: deny }` it returns 403 for every request";

    private Warnings() {}

    /** @param policy the affected policy; empty if none */
    record Warning(String policy, String text) {}

    /** One line per warning, in configuration order. The last of each kind counts those omitted. */
    public static List<String> of(GatewayDocument document) {
        return all(document).stream().map(Warning::text).toList();
    }

    static List<Warning> all(GatewayDocument document) {
        List<String> denied = new ArrayList<>();
        if (document.defaults().deniesWithoutRule()) {
            addDenied(document, denied);
        }
        List<Warning> all = new ArrayList<>(
                bounded(denied.stream().map(line -> new Warning("", line)).toList()));
        all.addAll(bounded(LoginWarnings.of(document)));
        all.addAll(bounded(AmbiguityWarnings.of(document)));
        return all;
    }

    private static List<Warning> bounded(List<Warning> warnings) {
        if (warnings.size() <= MAX) {
            return warnings;
        }
        List<Warning> first = new ArrayList<>(warnings.subList(0, MAX));
        first.add(new Warning("", "and " + (warnings.size() - MAX) + " more of the kind"));
        return first;
    }

    private static void addDenied(GatewayDocument document, List<String> lines) {
        Set<String> rules = new HashSet<>();
        for (Policy policy : document.policies()) {
            if (policy instanceof Policy.Authorize) {
                rules.add(policy.name());
            }
        }
        for (Api api : document.apis()) {
            for (Api.Version version : api.versions()) {
                if (lacks(rules, api.policies()) && lacks(rules, version.policies())) {
                    lines.add("api " + api.name() + ", version " + version.name() + DENIED);
                }
            }
        }
        for (Route route : document.routes()) {
            if (lacks(rules, route.policies())) {
                lines.add("route " + route.name() + DENIED);
            }
        }
    }

    private static boolean lacks(Set<String> rules, List<String> policies) {
        return policies.stream().noneMatch(rules::contains);
    }
}
