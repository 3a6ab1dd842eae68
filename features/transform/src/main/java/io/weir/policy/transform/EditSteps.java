package io.weir.policy.transform;

import io.weir.config.json.JsonPointer;
import io.weir.config.model.RewritePolicy.Statuses;
import io.weir.policy.api.FilterContext;
import io.weir.policy.transform.BodyEdits.BodyEdit;
import io.weir.policy.transform.Transform.BodySteps;
import io.weir.policy.transform.Transform.BodySteps.Step;
import io.weir.policy.transform.format.BodyFault;
import io.weir.policy.transform.projection.Projection;
import io.weir.policy.transform.projection.Projection.ProjectionException;
import io.weir.protocol.http.Problem;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** The compiled steps for requests or responses. Immutable, thread-safe. */
final class EditSteps {
    /** Characters of a merge patch times the array elements that it applies to. Bounds the memory of one step. */
    private static final long MAX_MERGED = 8L << 20;

    /** A step not yet bound to an exchange's values. */
    private interface UnboundStep {
        /** Null if a missing value leaves nothing to do. */
        @Nullable
        TreeEdit bind(FilterContext exchange);
    }

    private record Compiled(Step step, RemovedMembers removed, UnboundStep edit) {}

    /** A step bound to one exchange's values. */
    private record Bound(Step step, RemovedMembers removed, TreeEdit edit) {
        boolean removes(int status) {
            return !removed.isEmpty() && (step.alwaysRemoves() || holds(status));
        }

        /** A step for 200 also applies to 206, because the client chooses between them by its {@code Range}. */
        boolean holds(int status) {
            for (Statuses statuses : step.when()) {
                if (status >= statuses.from() && status <= statuses.to() || status == 206 && statuses.from() == 200) {
                    return true;
                }
            }
            return step.when().isEmpty();
        }
    }

    private final List<Compiled> steps = new ArrayList<>();
    private final long max;
    private final int maxDepth;

    /**
     * @param max the approximate maximum result size in characters
     * @param deepest the maximum nesting depth
     */
    EditSteps(BodySteps steps, long max, int deepest) {
        this.max = max;
        this.maxDepth = deepest;
        for (Step step : steps.steps()) {
            this.steps.add(new Compiled(step, RemovedMembers.of(step.edit()), compile(step.edit())));
        }
    }

    private UnboundStep compile(BodySteps.Edit edit) {
        return switch (edit) {
            case BodySteps.Patch patch -> patch(patch);
            case BodySteps.Merge merge -> {
                JsonTemplate template = JsonTemplate.of(merge.json());
                yield exchange -> {
                    JsonNode filled = template.fill(exchange);
                    return filled == null ? null : new MergePatch(filled);
                };
            }
            case BodySteps.Project project -> {
                Projection projection = Projection.of(project.expression());
                TreeEdit projected = new ProjectionEdit(projection, max, maxDepth);
                yield _ -> projected;
            }
        };
    }

    private record Draft(
            BodySteps.Operation operation,
            JsonPointer path,
            @Nullable JsonPointer from,
            @Nullable JsonTemplate value) {}

    private UnboundStep patch(BodySteps.Patch patch) {
        List<Draft> drafts = new ArrayList<>();
        for (BodySteps.Operation operation : patch.operations()) {
            drafts.add(new Draft(
                    operation,
                    JsonPointer.of(operation.path()),
                    operation.from().map(JsonPointer::of).orElse(null),
                    operation.value().map(JsonTemplate::of).orElse(null)));
        }
        return exchange -> {
            List<JsonPatch.Operation> operations = new ArrayList<>(drafts.size());
            for (Draft draft : drafts) {
                JsonNode value = draft.value == null ? null : draft.value.fill(exchange);
                boolean missing = draft.value != null && value == null && draft.operation.op() != BodySteps.Op.TEST;
                if (!missing) {
                    operations.add(new JsonPatch.Operation(draft.operation.op(), draft.path, draft.from, value));
                }
            }
            return new JsonPatch(operations, patch.skipped(), max, maxDepth);
        };
    }

    /** Null if no step is left. */
    @Nullable
    BodyEdit bind(FilterContext exchange) {
        List<Bound> bound = new ArrayList<>(steps.size());
        for (Compiled step : steps) {
            TreeEdit edit = step.edit.bind(exchange);
            if (edit != null) {
                bound.add(new Bound(step.step, step.removed, edit));
            }
        }
        return bound.isEmpty() ? null : new BoundSteps(bound, max, maxDepth, false, false);
    }

    /** @param foreign see {@link BodyEdit#inForeignFormat} */
    private record BoundSteps(List<Bound> steps, long max, int deepest, boolean foreign, boolean hasRoot)
            implements BodyEdit {
        @Override
        public BodyEdit inForeignFormat(boolean withRoot) {
            return new BoundSteps(steps, max, deepest, true, withRoot);
        }

        @Override
        public boolean hides(int status) {
            for (Bound step : steps) {
                if (step.removes(status) || step.edit instanceof ProjectionEdit && step.holds(status)) {
                    return true;
                }
            }
            return false;
        }

        @Override
        public boolean projects() {
            for (Bound step : steps) {
                if (step.edit instanceof ProjectionEdit) {
                    return true;
                }
            }
            return false;
        }

        @Override
        public @Nullable JsonNode edit(JsonNode tree, int status, boolean onLoop) throws BodyFault {
            return editFrom(0, tree, status, onLoop);
        }

        @Override
        public boolean appliesTo(int status) {
            for (Bound step : steps) {
                if (step.holds(status)) {
                    return true;
                }
            }
            return false;
        }

        @Override
        public Projection.@Nullable Result editText(byte[] json, int status, boolean onLoop) throws BodyFault {
            int first = 0;
            while (first < steps.size()
                    && !steps.get(first).holds(status)
                    && !steps.get(first).removes(status)) {
                first++;
            }
            Projection.Result projected = first < steps.size() && steps.get(first).edit instanceof ProjectionEdit edit
                    ? edit.editText(json, onLoop)
                    : null;
            if (projected == null) {
                return null;
            }
            TreeSize.check(projected.tree(), max, deepest);
            JsonNode edited = editFrom(first + 1, projected.tree(), status, onLoop);
            return edited == null ? projected : new Projection.Result(edited, true);
        }

        private @Nullable JsonNode editFrom(int first, JsonNode tree, int status, boolean onLoop) throws BodyFault {
            JsonNode edited = null;
            for (Bound step : steps.subList(first, steps.size())) {
                JsonNode after = edit(step, edited == null ? tree : edited, status, onLoop);
                if (after != null) {
                    TreeSize.check(after, max, deepest);
                    edited = after;
                }
            }
            return edited;
        }

        private @Nullable JsonNode edit(Bound step, JsonNode tree, int status, boolean onLoop) throws BodyFault {
            if (!step.holds(status)) {
                return removeOnly(step, tree, status) ? tree : null;
            }
            // A merge may set a member of the same name, and a patch fails if its member is gone.
            boolean isMerge = step.edit instanceof MergePatch;
            boolean removed = foreign && isMerge && removeOnly(step, tree, status);
            String root = hasRoot ? root(tree) : null;
            TreeEdit edit = root == null ? step.edit : step.edit.inRoot(root);
            JsonNode after = onLoop ? edit.editOnLoop(tree) : edit.edit(tree);
            // A patch that is skipped because one member is missing must not leave the others.
            if (!isMerge && (after == null ? step.step.alwaysRemoves() || foreign : foreign && !adds(step))) {
                removed = removeOnly(step, after == null ? tree : after, status);
            }
            return after == null && removed ? tree : after;
        }

        private static boolean adds(Bound step) {
            return step.step.edit() instanceof BodySteps.Patch patch
                    && patch.operations().stream().anyMatch(one -> one.op() != BodySteps.Op.REMOVE);
        }

        private boolean removeOnly(Bound step, JsonNode tree, int status) {
            if (!step.removes(status)) {
                return false;
            }
            return foreign ? step.removed.removeEverywhere(tree) : step.removed.removeFrom(tree);
        }

        /** Null unless the tree is one element that has members or is empty. */
        private static @Nullable String root(JsonNode tree) {
            String name = tree.isObject() && tree.size() == 1
                    ? tree.propertyNames().iterator().next()
                    : null;
            return name != null
                            && (tree.get(name).isObject()
                                    || "".equals(tree.get(name).stringValue(null)))
                    ? name
                    : null;
        }

        @Override
        public boolean needsWorker() {
            for (Bound step : steps) {
                if (step.edit instanceof ProjectionEdit edit && !edit.projection.isSimple()) {
                    return true;
                }
            }
            return false;
        }
    }

    /** Replaces the body with an expression's result. */
    private record ProjectionEdit(Projection projection, long max, int deepest) implements TreeEdit {
        @Override
        public @Nullable JsonNode edit(JsonNode tree) throws BodyFault {
            return project(tree, Projection.Budget.WORKER);
        }

        @Override
        public @Nullable JsonNode editOnLoop(JsonNode tree) throws BodyFault {
            return project(tree, Projection.Budget.LOOP);
        }

        @SuppressWarnings("ReferenceEquality") // equal trees may differ in the order of members
        private @Nullable JsonNode project(JsonNode tree, Projection.Budget budget) throws BodyFault {
            try {
                JsonNode result = projection.project(tree, max, deepest, budget);
                return result == tree ? null : result;
            } catch (ProjectionException e) {
                throw fault(e);
            }
        }

        Projection.@Nullable Result editText(byte[] json, boolean onLoop) throws BodyFault {
            try {
                return projection.projectText(
                        json, max, deepest, onLoop ? Projection.Budget.LOOP : Projection.Budget.WORKER);
            } catch (ProjectionException e) {
                throw fault(e);
            }
        }

        private static BodyFault fault(ProjectionException e) {
            return switch (e.kind()) {
                case UNFIT -> EditFaults.of("The projection has no result for this body");
                case TOO_COSTLY -> new BodyFault(EditFaults.TOO_COSTLY);
                case TOO_LARGE -> EditFaults.tooLarge();
            };
        }
    }

    /**
     * JSON Merge Patch (RFC 7396): null removes, objects are merged, all else replaces. Where the RFC would discard an
     * array to merge an object, the object is merged into each element. An object that only removes members creates nothing.
     */
    record MergePatch(JsonNode patch) implements TreeEdit {
        @Override
        public @Nullable JsonNode edit(JsonNode tree) throws BodyFault {
            if (!(patch instanceof ObjectNode changes)) {
                return patch.deepCopy();
            }
            JsonNode target = tree.isNull() ? JsonNodeFactory.instance.objectNode() : tree;
            return merge(target, changes, new TreeSize(MAX_MERGED, Integer.MAX_VALUE)) ? target : null;
        }

        @Override
        public TreeEdit inRoot(String root) {
            JsonNode own = patch.path(root);
            if (!(patch instanceof ObjectNode changes)
                    || changes.isEmpty()
                    || !own.isMissingNode() && !own.isObject()) {
                return this;
            }
            ObjectNode content = changes.objectNode().setAll(changes);
            content.remove(root);
            if (own instanceof ObjectNode named) {
                content.setAll(named);
            }
            return new MergePatch(changes.objectNode().set(root, content));
        }

        /** An empty object within the changes is a value to add. */
        private static boolean onlyRemoves(JsonNode changes) {
            for (JsonNode change : changes) {
                if (!change.isNull() && !(change.isObject() && !change.isEmpty() && onlyRemoves(change))) {
                    return false;
                }
            }
            return true;
        }

        /** Returns whether the target has changed. */
        private static boolean merge(JsonNode target, ObjectNode changes, TreeSize added) throws BodyFault {
            boolean changed = false;
            if (target instanceof ObjectNode object) {
                for (Map.Entry<String, JsonNode> change : changes.properties()) {
                    changed |= mergeMember(object, change.getKey(), change.getValue(), added);
                }
            } else if (target.isArray()) {
                for (JsonNode element : target) {
                    added.take(changes, 0);
                    changed |= merge(element, changes, added);
                }
            } else if (!target.isNull() && !onlyRemoves(changes)) {
                throw EditFaults.of("merge requires an object or an array of objects, but found a "
                        + target.getNodeType().name().toLowerCase(Locale.ROOT));
            }
            return changed;
        }

        private static boolean mergeMember(ObjectNode object, String name, JsonNode change, TreeSize added)
                throws BodyFault {
            if (change.isNull()) {
                return object.remove(name) != null;
            } else if (change instanceof ObjectNode changes) {
                JsonNode before = object.path(name);
                boolean isNew = !before.isContainer();
                if (isNew && !changes.isEmpty() && onlyRemoves(changes)) {
                    return false;
                }
                return merge(isNew ? object.putObject(name) : before, changes, added) || isNew;
            }
            return !change.equals(object.replace(name, change.deepCopy()));
        }
    }

    /** Body edit errors, each listed in {@code docs/reference/errors.md}. */
    static final class EditFaults {
        private static final Problem UNEDITABLE = Problem.of(422, "uneditable-body", "The body cannot be transformed");
        private static final Problem TOO_LARGE = Problem.of(413, "body-too-large", "The request body is too large");
        private static final Problem TOO_COSTLY = UNEDITABLE.withDetail("The projection exceeded its cost limit");

        private EditFaults() {}

        static boolean isTooCostly(BodyFault fault) {
            return TOO_COSTLY.equals(fault.problem());
        }

        /** @param operation the 0-based index in the patch */
        static BodyFault ofPatch(int operation, String why) {
            return new BodyFault(UNEDITABLE.withDetail("Operation " + operation + " of the patch: " + why));
        }

        static BodyFault of(String detail) {
            return new BodyFault(UNEDITABLE.withDetail(detail));
        }

        static BodyFault tooLarge() {
            return new BodyFault(TOO_LARGE.withDetail("The transformed body would exceed the route's limit"));
        }
    }

    /** One step, bound to its exchange's values. Runs on a loop or a worker and may be reused for retries. */
    interface TreeEdit {
        /**
         * @param tree may be modified
         * @return null if the step leaves the tree as it is
         * @throws BodyFault if the edit fails
         */
        @Nullable
        JsonNode edit(JsonNode tree) throws BodyFault;

        /**
         * The step for an XML document with this root element. What does not name the root is meant for its content, which is the same
         * data as the whole body in JSON.
         */
        default TreeEdit inRoot(String root) {
            return this;
        }

        /** The same within a budget that suits a loop. */
        default @Nullable JsonNode editOnLoop(JsonNode tree) throws BodyFault {
            return edit(tree);
        }
    }

    /** Limits the approximate JSON size and the depth of a tree. */
    static final class TreeSize {
        private final int deepest;
        private long left;

        private TreeSize(long max, int deepest) {
            this.left = max;
            this.deepest = deepest;
        }

        /**
         * @return the remainder of {@code max}
         * @throws BodyFault if a limit is exceeded
         */
        static long check(JsonNode tree, long max, int deepest) throws BodyFault {
            TreeSize size = new TreeSize(max, deepest);
            size.take(tree, 0);
            return size.left;
        }

        private void take(JsonNode node, int depth) throws BodyFault {
            left -= node.isString() ? node.stringValue().length() + 2L : 2;
            if (left < 0 || depth > deepest) {
                throw EditFaults.tooLarge();
            }
            if (node instanceof ObjectNode object) {
                for (Map.Entry<String, JsonNode> entry : object.properties()) {
                    left -= entry.getKey().length() + 3L;
                    take(entry.getValue(), depth + 1);
                }
            } else if (node instanceof ArrayNode array) {
                for (JsonNode item : array) {
                    take(item, depth + 1);
                }
            }
        }
    }
}
