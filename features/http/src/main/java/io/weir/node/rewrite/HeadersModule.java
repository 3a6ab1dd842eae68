package io.weir.node.rewrite;

import io.weir.config.model.AddHeadersPolicy;
import io.weir.config.model.FieldEdits;
import io.weir.config.model.Policy;
import io.weir.config.model.RewritePolicy;
import io.weir.config.model.Step;
import io.weir.config.model.Template;
import io.weir.config.model.Template.Variable;
import io.weir.config.model.Use;
import io.weir.config.model.Uses;
import io.weir.config.parse.HeaderEditsReader;
import io.weir.config.parse.PolicyKind;
import io.weir.config.parse.RewriteReader;
import io.weir.node.state.CoreModule;
import io.weir.policy.api.Stage;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** The policies that edit headers, paths and statuses. */
public final class HeadersModule implements CoreModule {
    private static final Set<Variable.Kind> OF_CLIENT = Set.of(
            Variable.Kind.REQUEST_HEADER,
            Variable.Kind.QUERY,
            Variable.Kind.PATH,
            Variable.Kind.PATH_REST,
            Variable.Kind.MATCH);

    @Override
    public List<PolicyKind<?>> kinds() {
        return List.of(
                HeaderEditsReader.KIND.uses(
                        (policy, uses) -> uses.at(Step.Fixed.FORWARD).writes(policy.request())),
                RewriteReader.ADD_HEADERS.usesNothing(),
                RewriteReader.REWRITE.uses(HeadersModule::declare));
    }

    private static void declare(RewritePolicy policy, Uses uses) {
        RewritePolicy.RequestEdits request = policy.request();
        uses.at(Step.Fixed.FORWARD).writes(request.secrets());
        Uses own = uses.at(Stage.REWRITE);
        own.writes(Use.Part.QUERY, written(request.query(), Variable.Kind.QUERY));
        own.writes(Use.Part.HEADER_ORIGIN, request.headers().rename().values());
        for (String name : written(request.headers(), Variable.Kind.REQUEST_HEADER)) {
            if (Stream.of(request.headers().set(), request.headers().add())
                    .flatMap(edits -> Stream.ofNullable(edits.get(name)))
                    .flatMap(Template::variables)
                    .anyMatch(variable -> OF_CLIENT.contains(variable.kind()))) {
                own.writes(Use.Part.HEADER_ORIGIN, List.of(name));
            }
            Template value = request.headers().set().get(name);
            if (value != null && value.variables().findAny().isEmpty()) {
                own.writes(new FieldEdits(Map.of(name, ""), Map.of(), List.of()));
            } else {
                own.writes(Use.Part.HEADER, List.of(name));
            }
        }
    }

    /** Without those that it only derives from the client's value of the same name. */
    private static List<String> written(RewritePolicy.TemplateEdits edits, Variable.Kind same) {
        Stream<String> filled = Stream.concat(edits.set().entrySet().stream(), edits.add().entrySet().stream())
                .filter(edit -> edit.getValue()
                        .variables()
                        .noneMatch(variable ->
                                variable.kind() == same && variable.name().equalsIgnoreCase(edit.getKey())))
                .map(Map.Entry::getKey);
        return Stream.concat(edits.rename().values().stream(), filled).toList();
    }

    @Override
    public void addCoreFilters(CoreFilters filters, CoreGateway gateway) {
        filters.serves(Policy.Headers.class);
        filters.perPolicy(Stage.CORS, AddHeadersPolicy.class, AddHeadersFilter::new);
        filters.perPolicy(Stage.REWRITE, RewritePolicy.class, RewriteFilter::new);
        filters.optional(
                Stage.REWRITE,
                route -> route.allPolicies().stream().anyMatch(RewritePolicy.class::isInstance)
                        ? RewriteFilter.locations(route.rules())
                        : Optional.empty());
    }
}
