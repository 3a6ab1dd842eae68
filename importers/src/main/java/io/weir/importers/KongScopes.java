package io.weir.importers;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Finds the plugins that Kong applies to a route and a consumer. Of those with one name, the most specific applies. */
final class KongScopes {
    /** In ascending order of precedence. */
    private static final List<String> KINDS = List.of("service", "route", "consumer_group", "consumer");

    private final Statement root;
    private final List<Attached> all = new ArrayList<>();
    private final Set<Attached> onRoutes = new HashSet<>();
    private final Set<Attached> applied = new HashSet<>();

    /** @param kind of the entity in which the plugin is nested; empty at the top level */
    record Attached(Statement plugin, String kind, Statement parent) {
        String name() {
            return plugin.child("name").value();
        }

        boolean isBoundTo(String wanted) {
            return kind.equals(wanted) || !plugin.all(wanted).isEmpty();
        }

        boolean isPersonal() {
            return isBoundTo("consumer") || isBoundTo("consumer_group");
        }

        private boolean admits(String wanted, Statement entity) {
            return kind.equals(wanted)
                    ? parent.equals(entity)
                    : !isBoundTo(wanted) || KongImport.refers(plugin, wanted, entity);
        }

        /** The name of its consumer group, if it has one. */
        Optional<String> group() {
            return kind.equals("consumer_group")
                    ? Optional.of(parent.child("name").value())
                    : plugin.texts("consumer_group").stream().findFirst();
        }

        /** More bindings win, then the later kind. */
        private int precedence() {
            return KINDS.stream()
                    .filter(this::isBoundTo)
                    .mapToInt(one -> 16 + (1 << KINDS.indexOf(one)))
                    .sum();
        }
    }

    KongScopes(Statement root) {
        this.root = root;
        collect(root, "");
        // Among the groups of one consumer, the first in the alphabet wins.
        all.sort(Comparator.comparingInt(Attached::precedence)
                .thenComparing(one -> one.group().orElse(""), Comparator.reverseOrder()));
        root.items("consumer_groups")
                .forEach(group -> group.all("name", "consumers").forEach(Statement::takenWhole));
        root.child("consumer_group_consumers").takenWhole();
    }

    private void collect(Statement parent, String kind) {
        for (Statement plugin : parent.child("plugins").taken().children) {
            if (plugin.text("enabled", "true").equals("false")) {
                plugin.notNeeded("it is disabled");
            } else {
                all.add(new Attached(plugin, kind, parent));
            }
        }
        KINDS.forEach(inner -> parent.child(inner + "s").children.forEach(entity -> collect(entity, inner)));
    }

    /** Those of the consumer and of its groups, on any route. */
    List<Attached> ofConsumer(Statement consumer) {
        List<Statement> groups = groups(consumer);
        return all.stream()
                .filter(one -> one.isPersonal() && one.admits("consumer", consumer))
                .filter(one -> !one.isBoundTo("consumer_group")
                        || groups.stream().anyMatch(group -> one.admits("consumer_group", group)))
                .toList();
    }

    /** A consumer can name its groups, a group its consumers, and a third list both. */
    private List<Statement> groups(Statement consumer) {
        List<Statement> named = consumer.child("groups").takenWhole().children;
        Stream<Statement> defined = root.child("consumer_groups").children.stream()
                .filter(group -> named.stream().anyMatch(one -> isSame(one, group, "name"))
                        || group.child("consumers").children.stream().anyMatch(one -> isSame(one, consumer, "username"))
                        || root.child("consumer_group_consumers").children.stream()
                                .anyMatch(pair -> KongImport.refers(pair, "consumer", consumer)
                                        && KongImport.refers(pair, "consumer_group", group)));
        return Stream.concat(named.stream(), defined).toList();
    }

    private static boolean isSame(Statement one, Statement other, String name) {
        return one.all(name, "id").stream()
                .anyMatch(field -> field.value().equals(other.child(field.name).value()));
    }

    /** Also those of single consumers, and those that others override; in ascending order of precedence. */
    List<Attached> onRoute(Statement route, Statement service) {
        List<Attached> found = all.stream()
                .filter(one -> one.admits("route", route) && one.admits("service", service))
                .toList();
        onRoutes.addAll(found);
        return found.stream().filter(one -> !isIdleOverride(one, found)).toList();
    }

    /** With {@code enforce_consumer_groups}, the limit of a group only replaces that of a plugin which lists the group. */
    private boolean isIdleOverride(Attached one, List<Attached> onRoute) {
        return one.kind.equals("consumer_group")
                && one.name().equals(KongLimits.ADVANCED)
                && all.stream().anyMatch(KongScopes::enforcesGroups)
                && onRoute.stream()
                        .filter(KongScopes::enforcesGroups)
                        .noneMatch(other -> other.plugin
                                .child("config")
                                .texts("consumer_groups")
                                .contains(one.parent.child("name").value()));
    }

    private static boolean enforcesGroups(Attached one) {
        return one.plugin
                .child("config")
                .child("enforce_consumer_groups")
                .value()
                .equals("true");
    }

    /**
     * The plugins that apply, by name.
     *
     * @param personal those of the caller, as from {@link #ofConsumer}
     */
    Map<String, Attached> select(List<Attached> onRoute, List<Attached> personal) {
        Map<String, Attached> byName = new LinkedHashMap<>();
        onRoute.stream()
                .filter(one -> !one.isPersonal() || personal.contains(one))
                .forEach(one -> byName.put(one.name(), one));
        for (Attached one : byName.values()) {
            applied.add(one);
            one.plugin.taken().text("name", "");
        }
        return byName;
    }

    /** Gives a verdict to the plugins of routes that were never selected. */
    void judgeRest() {
        Set<Attached> owned = new HashSet<>();
        root.child("consumers").children.forEach(consumer -> owned.addAll(ofConsumer(consumer)));
        onRoutes.stream().filter(one -> !applied.contains(one)).forEach(one -> {
            if (one.isBoundTo("consumer") && !owned.contains(one)) {
                one.plugin.takenWhole().impossible("its consumer is not in the file");
            } else {
                one.plugin.notNeeded("it applies to no request");
            }
        });
    }
}
