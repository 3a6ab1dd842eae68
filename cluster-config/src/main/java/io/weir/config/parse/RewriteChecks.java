package io.weir.config.parse;

import io.weir.config.model.AddHeadersPolicy;
import io.weir.config.model.Credential;
import io.weir.config.model.Policy;
import io.weir.config.model.RewritePolicy;
import io.weir.config.model.Template;
import io.weir.config.model.Template.Variable;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Checks that the variables of a rewrite are available on its route or API version. */
final class RewriteChecks {
    private final Mistakes mistakes;
    private final List<? extends Policy> policies;
    private final Set<String> parameters;
    private final List<String> groups;
    private final boolean openPath;
    private final boolean ofApi;
    private final ConfigLocation place;

    /**
     * @param policies of the route
     * @param parameters of its path
     * @param openPath whether that ends with {@code /**}
     */
    RewriteChecks(
            Mistakes mistakes,
            List<? extends Policy> policies,
            Set<String> parameters,
            List<String> groups,
            boolean openPath,
            boolean ofApi,
            ConfigLocation place) {
        this.mistakes = mistakes;
        this.policies = policies;
        this.parameters = parameters;
        this.groups = groups;
        this.openPath = openPath;
        this.ofApi = ofApi;
        this.place = place;
    }

    void check(RewritePolicy rewrite) {
        String owner = "\"" + rewrite.name() + "\"";
        boolean target = rewrite.request().method().isPresent()
                || rewrite.request().path().isPresent()
                || !rewrite.request().query().isEmpty();
        if (target && policies.stream().anyMatch(PolicyKind::callsGrpc)) {
            mistakes.add(
                    place,
                    owner + " changes which gRPC method is called",
                    "a route without grpc-web and transcode, or only headers");
        }
        variables(rewrite);
    }

    void check(AddHeadersPolicy headers) {
        headers.response().values().stream()
                .flatMap(Template::variables)
                .distinct()
                .forEach(variable -> checkAvailable("\"" + headers.name() + "\"", variable));
    }

    /** Checks that the policy's template variables are available. */
    void variables(Policy policy) {
        String owner = "\"" + policy.name() + "\"";
        policy.variables().forEach(variable -> checkAvailable(owner, variable));
    }

    private void checkAvailable(String owner, Variable variable) {
        String asks = owner + " uses {" + variable + "}, but ";
        Variable.Kind kind = variable.kind();
        if (kind == Variable.Kind.PATH && !parameters.contains(variable.name())) {
            String message = asks + "the path has no {" + variable.name() + "}"
                    + Suggestion.didYouMean(variable.name(), parameters);
            mistakes.add(place, message, "a route whose path has that parameter");
        } else if (kind == Variable.Kind.MATCH && !groups.contains(variable.name())) {
            mistakes.add(
                    place, asks + "the route has no such group", "a route that matches by a regex with that group");
        } else if (kind == Variable.Kind.PATH_REST && !openPath) {
            String expected = ofApi ? "the rewrite of the version itself" : "a route whose path ends with /**";
            mistakes.add(place, asks + "its path has no remainder", expected);
        } else if (kind == Variable.Kind.JWT && !hasClaims()) {
            mistakes.add(
                    place, asks + "no policy here requires a token", "an authenticate policy with a jwt credential");
        } else if (kind.requiresConsumer() && find(Policy.Authenticate.class).isEmpty()) {
            mistakes.add(place, asks + "no policy here identifies a consumer", "an authenticate policy as well");
        } else if ((kind == Variable.Kind.API_NAME || kind == Variable.Kind.API_VERSION) && !ofApi) {
            mistakes.add(place, asks + "a route is not an API version", "a version of an api that has the policy");
        }
    }

    private boolean hasClaims() {
        return find(Policy.Authenticate.class)
                .filter(policy -> policy.requirement().credentials().stream()
                        .anyMatch(credential -> credential instanceof Credential.Jwt
                                || credential instanceof Credential.Introspection
                                || credential instanceof Credential.Oidc))
                .isPresent();
    }

    private <T> Optional<T> find(Class<T> kind) {
        return policies.stream().filter(kind::isInstance).map(kind::cast).findFirst();
    }
}
