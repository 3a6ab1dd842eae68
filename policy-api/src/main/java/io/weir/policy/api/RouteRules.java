package io.weir.policy.api;

import io.weir.config.model.Api;
import io.weir.config.model.Api.Adaptation;
import io.weir.config.model.FieldEdits;
import io.weir.config.model.Policy;
import io.weir.config.model.Route;
import io.weir.config.model.RouteDescription;
import io.weir.config.parse.PolicyKind;
import io.weir.config.parse.RequestInputs;
import io.weir.protocol.hash.Sha256;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Optional;

/**
 * All that a route says of how requests are changed on their way to the backend, and responses on their way back. Caches, the gateway's
 * own and those of clients, go by it: a response is only good for who asks under the same rules.
 *
 * @param name of the route, or {@code api/version}
 * @param route empty for a version of an API
 * @param api empty for a route
 * @param text of the rules, the same on all nodes
 * @param policies its own, and those of the version that the backend has
 * @param adaptations from the client's version to the backend's
 */
public record RouteRules(
        String name,
        Optional<Route> route,
        Optional<Api> api,
        String text,
        List<Policy> policies,
        List<Adaptation> adaptations) {
    private static final int DIGEST_BYTES = 6;

    public static RouteRules of(RouteDescription route) {
        return route.version()
                .map(version -> of(version.api(), version.own(), route.allPolicies()))
                .orElseGet(() -> of(route.route().orElseThrow(), route.policies()));
    }

    public static RouteRules of(Route route, List<Policy> policies) {
        String text = text(route.rewrite(), route.request());
        return new RouteRules(
                route.name(),
                Optional.of(route),
                Optional.empty(),
                text(text, policies, List.of()),
                policies,
                List.of());
    }

    /**
     * @param version one of the API's
     * @param policies its own and those of the backend's version
     */
    public static RouteRules of(Api api, Api.Version version, List<Policy> policies) {
        List<Api.Version> chain = api.chain(version);
        Api.Version end = chain.getLast();
        List<Adaptation> adaptations =
                chain.stream().flatMap(one -> one.adapt().stream()).toList();
        String text = text(end.rewrite(), version.request());
        String own = chain.size() == 1 ? text : text + end.name() + text(Optional.empty(), end.request());
        return new RouteRules(
                api.name() + "/" + version.name(),
                Optional.empty(),
                Optional.of(api),
                text(own, policies, adaptations),
                policies,
                adaptations);
    }

    private static String text(Optional<?> rewrite, FieldEdits edits) {
        return rewrite.map(Object::toString).orElse("") + (edits.isEmpty() ? "" : edits);
    }

    private static String text(String own, List<Policy> policies, List<Adaptation> adaptations) {
        StringBuilder text = new StringBuilder(own);

        for (Policy policy : policies) {
            boolean edits = policy instanceof Policy.Headers headers
                    && !headers.request().isEmpty();
            if (edits || changesBodies(policy) || PolicyKind.of(policy).has(PolicyKind.Rule.VARIES_RESPONSES)) {

                text.append(policy);
            }
        }
        for (Adaptation one : adaptations) {
            text.append(one.request()).append(one.response()).append(one.errors());
        }
        return text.toString();
    }

    private static boolean changesBodies(Policy policy) {
        return PolicyKind.of(policy).has(PolicyKind.Rule.CHANGES_BODIES);
    }

    /** Whether responses are transformed. */
    public boolean changeResponses() {
        if (text.isEmpty()) {
            return false;
        }
        return adaptations.stream()
                        .anyMatch(one ->
                                !one.response().isEmpty() || !one.errors().isEmpty())
                || policies.stream().anyMatch(policy -> changesBodies(policy) && !policy.changesOnlyRequests());
    }

    public RequestInputs inputs() {
        RequestInputs read = RequestInputs.of(policies, adaptations);
        return api.map(Api::versioning)
                .filter(versioning -> versioning.by() == Api.By.QUERY)
                .map(versioning -> read.withParameter(versioning.name()))
                .orElse(read);
    }

    /** Empty where there are no rules. */
    public String digest() {
        return text.isEmpty() ? "" : digestOf(text);
    }

    /** A digest of any text, in the form of {@link #digest}. */
    public static String digestOf(String text) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(Arrays.copyOf(Sha256.of(text), DIGEST_BYTES));
    }
}
