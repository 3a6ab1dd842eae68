package io.weir.policy.transform;

import io.weir.config.adapt.JsonBody;
import io.weir.config.json.JsonPointer;
import io.weir.policy.transform.Transform.BodySteps;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The members that one step removes, for bodies that the step was not written for. An error may lack them. XML and CSV spell the same
 * data differently: with attributes, prefixes, elements around lists, other capitals, and columns such as {@code customer.id}. Immutable.
 */
final class RemovedMembers {
    private final List<List<String>> paths;
    /** The paths without indexes, and with the names of {@link #plain}. */
    private final List<List<String>> plainPaths;

    private RemovedMembers(List<List<String>> paths) {
        this.paths = paths;
        plainPaths = paths.stream()
                .filter(path -> !isIndex(path.getLast()))
                .map(path -> path.stream()
                        .filter(name -> !isIndex(name))
                        .map(RemovedMembers::plain)
                        .toList())
                .toList();
    }

    static RemovedMembers of(BodySteps.Edit edit) {
        List<List<String>> paths = new ArrayList<>();
        switch (edit) {
            case BodySteps.Merge merge -> addNulls(JsonBody.constant(merge.json()), List.of(), paths);
            case BodySteps.Patch patch -> {
                for (BodySteps.Operation operation : patch.operations()) {
                    if (operation.op() == BodySteps.Op.TEST && patch.skipped()) {
                        return new RemovedMembers(List.of()); // it has a condition
                    } else if (operation.op() == BodySteps.Op.REMOVE) {
                        paths.add(List.of(JsonPointer.tokens(operation.path())));
                    }
                }
            }
            case BodySteps.Project _ -> {}
        }
        return new RemovedMembers(paths);
    }

    private static void addNulls(JsonNode changes, List<String> path, List<List<String>> paths) {
        for (Map.Entry<String, JsonNode> change : changes.properties()) {
            List<String> inner =
                    Stream.concat(path.stream(), Stream.of(change.getKey())).toList();
            if (change.getValue().isNull()) {
                paths.add(inner);
            } else {
                addNulls(change.getValue(), inner, paths);
            }
        }
    }

    private static boolean isIndex(String name) {
        return JsonPointer.index(name, Integer.MAX_VALUE) >= 0;
    }

    boolean isEmpty() {
        return paths.isEmpty();
    }

    /** Removes those that are there, from each element of an array on the way. Returns whether the tree has changed. */
    boolean removeFrom(JsonNode tree) {
        boolean changed = false;
        for (List<String> path : paths) {
            changed |= remove(tree, path, 0);
        }
        return changed;
    }

    private static boolean remove(JsonNode node, List<String> path, int at) {
        boolean isLast = at == path.size() - 1;
        if (node instanceof ObjectNode object) {
            return isLast ? object.remove(path.get(at)) != null : remove(object.path(path.get(at)), path, at + 1);
        }
        boolean indexed = isIndex(path.get(at));
        boolean changed = false;
        for (int i = 0; i < node.size() && !(indexed && isLast); i++) {
            changed |= remove(node.get(i), path, indexed ? at + 1 : at);
        }
        return changed;
    }

    /** Removes them in every spelling, and whatever other members lie between their names. Returns whether the tree has changed. */
    boolean removeEverywhere(JsonNode tree) {
        boolean changed = false;
        for (List<String> path : plainPaths) {
            changed |= removeEverywhere(tree, path, String.join("", path), 0);
        }
        return changed;
    }

    /** @param column the whole path as one name */
    private static boolean removeEverywhere(JsonNode node, List<String> path, String column, int at) {
        boolean changed = false;
        for (int i = 0; node.isArray() && i < node.size(); i++) {
            changed |= removeEverywhere(node.get(i), path, column, at);
        }
        for (Iterator<Map.Entry<String, JsonNode>> all = node.properties().iterator(); all.hasNext(); ) {
            Map.Entry<String, JsonNode> member = all.next();
            String name = plain(member.getKey());
            boolean matches = name.equals(path.get(at));
            if (member.getKey().startsWith("@xmlns")) {
                continue;
            }
            if (matches && at == path.size() - 1 || name.equals(column)) {
                all.remove();
                changed = true;
            } else {
                changed |= removeEverywhere(member.getValue(), path, column, matches ? at + 1 : at);
            }
        }
        return changed;
    }

    /** Without a prefix, capitals and punctuation. */
    private static String plain(String name) {
        StringBuilder plain = new StringBuilder(name.length());
        for (int i = name.indexOf(':') + 1; i < name.length(); i++) {
            if ("@-_./ ".indexOf(name.charAt(i)) < 0) {
                plain.append(name.charAt(i));
            }
        }
        return plain.toString().toLowerCase(Locale.ROOT);
    }
}
