package io.weir.policy.transform;

import io.weir.config.model.Use;
import io.weir.config.model.Uses;
import io.weir.config.parse.PolicyKind;
import io.weir.config.parse.PolicyKind.Rule;
import io.weir.policy.api.BoundedWork;
import io.weir.policy.api.Filter;
import io.weir.policy.api.PolicyModule;
import io.weir.policy.api.Stage;
import java.util.List;
import java.util.function.Function;

/** Registers the policy {@code transform}. */
public final class TransformModule implements PolicyModule {
    @Override
    public List<PolicyKind<?>> kinds() {
        return List.of(PolicyKind.of(
                        "transform",
                        Transform.class,
                        "a mapping such as { request: { accept: [application/xml], to: application/json } }",
                        TransformReader::read,
                        Rule.ONCE_PER_ROUTE,
                        Rule.NEEDS_UPSTREAM,
                        Rule.NOT_WITH_GRPC,
                        Rule.CHANGES_BODIES)
                .about("Converts bodies between formats, and edits them.")
                .uses(TransformModule::declare));
    }

    private static void declare(Transform policy, Uses uses) {
        // The backend's format is always accepted too, so the client has a choice.
        boolean decodes = policy.request()
                .filter(request -> request.accept().stream().anyMatch(type -> !type.equals(request.to())))
                .isPresent();
        for (Stage stage : List.of(Stage.TRANSFORM, Stage.BACKEND_TRANSFORM)) {
            if (decodes) {
                uses.at(stage).writes(Use.Part.BODY_FORMAT);
            } else if (policy.soap().isPresent()
                    || policy.request().flatMap(Transform.Request::body).isPresent()) {
                uses.at(stage).writes(Use.Part.BODY);
            }
        }
    }

    private record Edits(List<BodyEdits> all) {
        Filter filter(Transform policy, BoundedWork workers) {
            return TransformFilter.of(policy, all, workers);
        }
    }

    @Override
    public void addFilters(Filters filters, Gateway gateway) {
        // Every projection needs a worker, however small its body.
        BoundedWork workers = gateway.bodyWorkers();
        Function<Transform, Filter> factory = policy -> gateway.compiled(
                        "policy \"" + policy.name() + "\"",
                        Edits.class,
                        List.of(policy),
                        () -> new Edits(BodyEdits.of(policy).stream().toList()))
                .filter(policy, workers);
        filters.perPolicy(Stage.TRANSFORM, Transform.class, factory);
        filters.perPolicy(Stage.BACKEND_TRANSFORM, Transform.class, factory);
    }
}
