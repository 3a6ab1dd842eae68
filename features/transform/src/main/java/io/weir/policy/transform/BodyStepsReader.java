package io.weir.policy.transform;

import io.weir.config.model.EnumNames;
import io.weir.config.model.RewritePolicy.Statuses;
import io.weir.config.model.Template;
import io.weir.config.model.Template.Variable;
import io.weir.config.parse.ConfigLocation;
import io.weir.config.parse.ConfigLocation.ConfigPath;
import io.weir.config.parse.JsonValues;
import io.weir.config.parse.MappingReader;
import io.weir.config.parse.Mistakes;
import io.weir.config.parse.RewriteReader;
import io.weir.config.parse.SyntaxNode;
import io.weir.config.parse.TemplateReader;
import io.weir.config.parse.ValueParsers;
import io.weir.config.parse.ValueType;
import io.weir.policy.transform.Transform.BodySteps;
import io.weir.policy.transform.Transform.BodySteps.Edit;
import io.weir.policy.transform.Transform.BodySteps.Op;
import io.weir.policy.transform.Transform.BodySteps.Operation;
import io.weir.policy.transform.Transform.BodySteps.Step;
import io.weir.policy.transform.projection.Projection;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads {@code body} of a transform's request or response. */
final class BodyStepsReader {
    private static final String STEPS = "a list of patch, merge and project";
    private static final String STEP = "a mapping such as { merge: { debug: null } }";
    private static final List<String> KINDS = List.of("patch", "merge", "project");

    /** The default statuses for response steps, since error bodies have a different shape. */
    private static final List<Statuses> SUCCESS_STATUSES = List.of(new Statuses(200, 299));

    private BodyStepsReader() {}

    /** Empty when there are none. */
    static Optional<BodySteps> read(MappingReader fields, boolean ofResponse) {
        if (!fields.about("The [steps](reference/policies/transform.md#editing-bodies)"
                        + " that edit the body, in order.")
                .has("body")) {
            return Optional.empty();
        }
        List<Step> steps = new ArrayList<>();
        fields.items("body", STEPS, (item, at) -> step(fields.item(item, at, STEP), ofResponse))
                .forEach(step -> step.ifPresent(steps::add));
        if (fields.isEmptyList("body")) {
            fields.mistake("body", "is empty", "at least one step");
        }
        return Optional.of(new BodySteps(steps));
    }

    private static Optional<Step> step(MappingReader fields, boolean ofResponse) {
        Optional<Edit> patch = PatchReader.read(fields);
        Optional<Edit> merge = merge(fields);
        Optional<Edit> project = fields.about("An expression of up to 4,000 characters, whose result replaces the"
                        + " body. A step has exactly one of `patch`, `merge` and `project`.")
                .value(
                        "project",
                        ValueType.text("expression in JSONata", ValueParsers::any, "an expression in JSONata"))
                .map(text -> project(fields, text));
        List<Statuses> when = ofResponse
                ? fields.about(
                                "The step applies only to some responses.",
                                "`2xx`, but members are removed at every status")
                        .child("when", RewriteReader.WHEN)
                        .map(RewriteReader::when)
                        .orElse(SUCCESS_STATUSES)
                : List.of();
        fields.end();
        if (KINDS.stream().filter(fields::has).count() != 1) {
            fields.mistakes()
                    .add(fields.place(), "a step must have exactly one edit", "one of " + String.join(", ", KINDS));
        }
        boolean alwaysRemoves = ofResponse && !fields.has("when");
        return patch.or(() -> merge).or(() -> project).map(edit -> new Step(when, alwaysRemoves, edit));
    }

    private static Optional<Edit> merge(MappingReader fields) {
        SyntaxNode tree = fields.about("A JSON Merge Patch (RFC 7396).").json("merge");
        if (tree == null) {
            return Optional.empty();
        }
        if (!(tree instanceof SyntaxNode.Mapping)) {
            fields.mistake("merge", "is " + tree.kind(), "a mapping such as { debug: null }");
        }
        return Optional.of(new BodySteps.Merge(text(fields, "merge", tree)));
    }

    /** Returns single-line JSON and reports invalid templates in it. */
    static String text(MappingReader fields, String field, SyntaxNode tree) {
        Mistakes mistakes = fields.mistakes();
        ConfigPath path = fields.place(field).path();
        templates(mistakes, tree, path);
        return JsonValues.text(tree, path, mistakes);
    }

    private static void templates(Mistakes mistakes, SyntaxNode tree, ConfigPath path) {
        switch (tree) {
            case SyntaxNode.Mapping mapping ->
                mapping.entries().forEach((name, entry) -> templates(mistakes, entry.value(), path.field(name)));
            case SyntaxNode.Sequence sequence -> {
                for (int i = 0; i < sequence.items().size(); i++) {
                    templates(mistakes, sequence.items().get(i), path.item(i));
                }
            }
            case SyntaxNode.Scalar scalar
            when scalar.form() == SyntaxNode.Scalar.Form.TEXT ->
                TemplateReader.read(mistakes, new ConfigLocation(tree.at(), path), scalar.text(), false);
            case SyntaxNode.Scalar _ -> {}
        }
    }

    private static Edit project(MappingReader fields, String text) {
        Projection.mistake(text).ifPresent(mistake -> fields.mistake("project", mistake, "an expression in JSONata"));
        return new BodySteps.Project(text);
    }

    /** All variables used by the templates in a policy's steps. */
    static List<Variable> variables(Transform transform) {
        return Stream.concat(
                        transform.request().flatMap(Transform.Request::body).stream(),
                        transform.response().flatMap(Transform.Response::body).stream())
                .flatMap(body -> body.steps().stream())
                .flatMap(BodyStepsReader::templates)
                .flatMap(Template::variables)
                .distinct()
                .toList();
    }

    /** Those with variables, in the steps for successful responses. */
    static List<Template> responseTemplates(Transform transform) {
        return transform.response().flatMap(Transform.Response::body).stream()
                .flatMap(body -> body.steps().stream())
                .filter(step -> step.when().stream().anyMatch(statuses -> statuses.from() < 300))
                .flatMap(BodyStepsReader::templates)
                .filter(template -> template.variables().findAny().isPresent())
                .toList();
    }

    private static Stream<Template> templates(BodySteps.Step step) {
        return texts(step.edit())
                .flatMap(json -> JsonValues.texts(json).stream())
                .flatMap(text -> TemplateReader.read(text).stream());
    }

    private static Stream<String> texts(Edit edit) {
        if (edit instanceof BodySteps.Merge merge) {
            return Stream.of(merge.json());
        }
        return edit instanceof BodySteps.Patch patch
                ? patch.operations().stream().flatMap(operation -> operation.value().stream())
                : Stream.of();
    }

    /** Reads a JSON Patch (RFC 6902). */
    private static final class PatchReader {
        private static final String OPERATIONS = "a list of operations such as { op: remove, path: /debug }";
        private static final String OPERATION = "an operation such as { op: remove, path: /debug }";
        private static final String POINTER = "a JSON Pointer such as /a/0, with ~1 for a slash and ~0 for a tilde";

        private static final Pattern POINTERS = Pattern.compile("(?s)(?!.*~(?![01]))(?:/.*)?");

        private PatchReader() {}

        /** Empty if the step is not a patch. */
        static Optional<Edit> read(MappingReader fields) {
            boolean skipped = fields.about("What happens when the patch fails: the client gets"
                            + " an error, or the body stays unchanged.")
                    .valueOr("on-failure", ValueType.either("skip", "refuse"), false);
            if (!fields.about("A JSON Patch (RFC 6902).").has("patch")) {
                if (fields.has("on-failure")) {
                    fields.mistake("on-failure", "has no effect here", "on-failure only with patch");
                }
                fields.json("patch");
                return Optional.empty();
            }
            List<Operation> operations = fields.items("patch", OPERATIONS, (item, at) -> {
                return operation(fields.item(item, at, OPERATION));
            });
            if (fields.isEmptyList("patch")) {
                fields.mistake("patch", "is empty", "at least one operation");
            }
            return Optional.of(new BodySteps.Patch(operations, skipped));
        }

        private static Operation operation(MappingReader fields) {
            Op op = fields.about("The operation.").required("op", ValueType.oneOf(Op.values()), Op.TEST);
            String path = pointer(fields.about("Where the operation applies."), "path")
                    .orElse("");
            if (!fields.has("path")) {
                fields.missing("path", POINTER);
            }
            Optional<String> from = pointer(fields.about("Where `move` and `copy` take the value from."), "from");
            SyntaxNode tree =
                    fields.about("The value for `add`, `replace` and `test`.").json("value");
            Optional<String> value = Optional.ofNullable(tree).map(json -> BodyStepsReader.text(fields, "value", json));
            fields.end();
            if (fields.has("op")) {
                check(fields, op, path, from);
            }
            return new Operation(op, path, from, value);
        }

        /** The empty pointer selects the whole body. */
        private static Optional<String> pointer(MappingReader fields, String field) {
            return fields.value(field, ValueType.matching("JSON Pointer", POINTERS, POINTER));
        }

        private static void check(MappingReader fields, Op op, String path, Optional<String> from) {
            boolean moves = op == Op.MOVE || op == Op.COPY;
            boolean valued = op == Op.ADD || op == Op.REPLACE || op == Op.TEST;
            if (moves != fields.has("from")) {
                fields.mistake(
                        "from",
                        moves ? "is missing" : "has no effect for " + EnumNames.of(op),
                        "from with move and copy");
            }
            if (valued != fields.has("value")) {
                fields.mistake(
                        "value",
                        valued ? "is missing" : "has no effect for " + EnumNames.of(op),
                        "value with add, replace, test");
            }
            if (op == Op.MOVE && from.isPresent() && path.startsWith(from.get() + "/")) {
                fields.mistake("path", "is within from", "another place (RFC 6902 section 4.4)");
            }
            if (op == Op.REMOVE && path.isEmpty()) {
                fields.mistake("path", "is the whole body, which cannot be removed", POINTER);
            }
        }
    }
}
