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
        if (!fields.has("body")) {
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
        Optional<Edit> project = fields.value("project", ValueParsers::any, "an expression in JSONata")
                .map(text -> project(fields, text));
        List<Statuses> when = ofResponse
                ? fields.child("when", RewriteReader.WHEN)
                        .map(RewriteReader::when)
                        .orElse(SUCCESS_STATUSES)
                : List.of();
        fields.end();
        if (KINDS.stream().filter(fields::has).count() != 1) {
            fields.mistakes()
                    .add(fields.place(), "a step must have exactly one edit", "one of " + String.join(", ", KINDS));
        }
        return patch.or(() -> merge).or(() -> project).map(edit -> new Step(when, edit));
    }

    private static Optional<Edit> merge(MappingReader fields) {
        SyntaxNode tree = fields.json("merge");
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
        if (tree instanceof SyntaxNode.Mapping mapping) {
            mapping.entries().forEach((name, entry) -> templates(mistakes, entry.value(), path.field(name)));
        } else if (tree instanceof SyntaxNode.Sequence sequence) {
            for (int i = 0; i < sequence.items().size(); i++) {
                templates(mistakes, sequence.items().get(i), path.item(i));
            }
        } else if (tree instanceof SyntaxNode.Scalar scalar && scalar.form() == SyntaxNode.Scalar.Form.TEXT) {
            TemplateReader.read(mistakes, new ConfigLocation(tree.at(), path), scalar.text(), false);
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
                .flatMap(step -> texts(step.edit()))
                .flatMap(json -> JsonValues.texts(json).stream())
                .flatMap(text -> TemplateReader.read(text).stream())
                .flatMap(Template::variables)
                .distinct()
                .toList();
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
        private static final String OPS = "add, remove, replace, move, copy or test";
        private static final Pattern POINTERS = Pattern.compile("(?s)(?!.*~(?![01]))(?:/.*)?");

        private PatchReader() {}

        /** Empty if the step is not a patch. */
        static Optional<Edit> read(MappingReader fields) {
            boolean skipped = fields.value("on-failure", ValueParsers.either("skip", "refuse"), "refuse or skip")
                    .orElse(false);
            if (!fields.has("patch")) {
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
            Op op = fields.required("op", PatchReader::op, OPS, Op.TEST);
            String path = pointer(fields, "path").orElse("");
            if (!fields.has("path")) {
                fields.missing("path", POINTER);
            }
            Optional<String> from = pointer(fields, "from");
            SyntaxNode tree = fields.json("value");
            Optional<String> value = Optional.ofNullable(tree).map(json -> BodyStepsReader.text(fields, "value", json));
            fields.end();
            if (fields.has("op")) {
                check(fields, op, path, from);
            }
            return new Operation(op, path, from, value);
        }

        private static Optional<Op> op(String text) {
            return ValueParsers.oneOf(Op.values(), EnumNames::of, text);
        }

        /** The empty pointer selects the whole body. */
        private static Optional<String> pointer(MappingReader fields, String field) {
            return fields.value(
                    field,
                    text -> Optional.of(text)
                            .filter(one -> POINTERS.matcher(one).matches()),
                    POINTER);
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
