package io.weir.node.routing;

import io.weir.config.model.Api;
import io.weir.config.model.Policy;
import io.weir.config.model.Template;
import io.weir.policy.api.FilterContext;
import io.weir.policy.api.RouteRules;
import io.weir.policy.api.support.CompiledTemplate;
import io.weir.policy.api.support.CompiledTemplate.EncodingContext;
import io.weir.policy.api.support.CompiledTemplate.TemplateValueException;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.value.AcceptHeader;
import java.util.List;
import java.util.Objects;

/**
 * Identifies what a route makes of a backend's response for one request: by the route's rules, the format that the request chooses, and
 * the values that steps put into the body. If nothing depends on the request, this is the digest of the rules. Thread-safe.
 */
final class RepresentationDigests {
    private static final HeaderName ACCEPT = HeaderName.of("accept");

    private final String ofRules;
    private final List<String> types;
    private final List<String> ofTypes;
    private final CompiledTemplate[] templates;
    private final List<String> headers;

    /** An adaptation renames the types in {@code Accept} before a format is chosen, so the whole header stands for the choice. */
    private final boolean renamesTypes;

    RepresentationDigests(RouteRules rules) {
        ofRules = rules.digest();
        types = rules.policies().stream() // the first policy with formats replaces Accept for the others
                .map(Policy::responseTypes)
                .filter(offered -> !offered.isEmpty())
                .findFirst()
                .orElse(List.of());
        ofTypes =
                types.stream().map(type -> RouteRules.digestOf(ofRules + type)).toList();
        templates = rules.policies().stream()
                .flatMap(policy -> policy.responseTemplates().stream())
                .map(template -> CompiledTemplate.of(template, EncodingContext.TEXT))
                .toArray(CompiledTemplate[]::new);
        headers = rules.policies().stream()
                .flatMap(policy -> policy.responseTemplates().stream())
                .flatMap(Template::variables)
                .filter(variable -> variable.kind() == Template.Variable.Kind.REQUEST_HEADER)
                .map(Template.Variable::name)
                .toList();
        renamesTypes = !rules.adaptations().isEmpty()
                && rules.api()
                        .filter(api -> api.versioning().by() == Api.By.MEDIA_TYPE)
                        .isPresent();
    }

    /** Whether the backend gets the route's {@code Accept} in place of the client's. */
    boolean choosesFormat() {
        return !types.isEmpty();
    }

    /** The request headers whose values steps put into the body. */
    List<String> headers() {
        return headers;
    }

    String of(FilterContext exchange) {
        String digest = types.size() > 1 ? ofFormat(exchange) : ofRules;
        if (templates.length == 0) {
            return digest;
        }
        StringBuilder values = new StringBuilder(digest);
        for (CompiledTemplate template : templates) {
            try {
                String value = template.fill(exchange);
                values.append(value == null ? -1 : value.length()).append(':').append(value);
            } catch (TemplateValueException e) {
                throw new IllegalStateException("plain text needs no encoding", e);
            }
        }
        return RouteRules.digestOf(values.toString());
    }

    private String ofFormat(FilterContext exchange) {
        String accept = Objects.requireNonNullElse(exchange.request().header(ACCEPT), "");
        int chosen = renamesTypes ? -1 : AcceptHeader.choose(accept, types);
        return chosen < 0 ? RouteRules.digestOf(ofRules + ACCEPT + accept) : ofTypes.get(chosen);
    }
}
