package io.weir.config.parse;

import io.weir.config.adapt.RulePlaces;
import io.weir.config.model.AdaptationRule.ValuePlace;
import io.weir.config.model.Api.Adaptation;
import io.weir.config.model.Policy;
import io.weir.config.model.RewritePolicy;
import io.weir.config.model.Template.Variable;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;

/**
 * The request headers and query parameters read by a route's transforming policies. All of them are part of the cache
 * key, because a rule can move a header to where {@code Vary} cannot cover it.
 *
 * @param headers lower-case names
 * @param query parameter names
 * @param groups whether groups of the route's regular expressions are read
 * @param metadata whether the consumer's metadata is read
 * @param country whether the client's country is read
 * @param asn whether the client's ASN is read
 */
public record RequestInputs(
        Set<String> headers, Set<String> query, boolean groups, boolean metadata, boolean country, boolean asn) {

    /**
     * @param policies of the route and of the last version in its adaptation chain
     * @param adaptations from the client's version to the backend's
     */
    public static RequestInputs of(Collection<? extends Policy> policies, List<Adaptation> adaptations) {
        Set<String> headers = new TreeSet<>();
        Set<String> query = new TreeSet<>();
        for (Policy policy : policies) {
            if (policy instanceof RewritePolicy rewrite) {
                rewrite.request().headers().rename().keySet().forEach(name -> headers.add(lower(name)));
                query.addAll(rewrite.request().query().rename().keySet());
            }
            policy.variables().forEach(variable -> {
                if (variable.kind() == Variable.Kind.REQUEST_HEADER) {
                    headers.add(lower(variable.name()));
                } else if (variable.kind() == Variable.Kind.QUERY) {
                    query.add(variable.name());
                }
            });
        }
        adaptations.stream()
                .flatMap(adaptation -> adaptation.request().stream())
                .flatMap(rule -> RulePlaces.of(rule).stream())
                .forEach(place -> {
                    if (place.kind() == ValuePlace.Kind.HEADER) {
                        headers.add(lower(place.name()));
                    } else if (place.kind() == ValuePlace.Kind.QUERY) {
                        query.add(place.name());
                    }
                });
        return new RequestInputs(
                Set.copyOf(headers),
                Set.copyOf(query),
                reads(policies, Variable.Kind.MATCH),
                reads(policies, Variable.Kind.CONSUMER_METADATA),
                reads(policies, Variable.Kind.CLIENT_COUNTRY),
                reads(policies, Variable.Kind.CLIENT_ASN));
    }

    /** These and a further query parameter. */
    public RequestInputs withParameter(String name) {
        Set<String> all = new TreeSet<>(query);
        all.add(name);
        return new RequestInputs(headers, Set.copyOf(all), groups, metadata, country, asn);
    }

    private static boolean reads(Collection<? extends Policy> policies, Variable.Kind kind) {
        return policies.stream()
                .flatMap(policy -> policy.variables().stream())
                .anyMatch(variable -> variable.kind() == kind);
    }

    private static String lower(String name) {
        return name.toLowerCase(Locale.ROOT);
    }
}
