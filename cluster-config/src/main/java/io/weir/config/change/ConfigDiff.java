package io.weir.config.change;

import io.weir.config.model.Alert;
import io.weir.config.model.Api;
import io.weir.config.model.BackupSchedule;
import io.weir.config.model.Certificate;
import io.weir.config.model.Consumer;
import io.weir.config.model.EnumNames;
import io.weir.config.model.GatewayConfig;
import io.weir.config.model.Listener;
import io.weir.config.model.Plan;
import io.weir.config.model.Policy;
import io.weir.config.model.Route;
import io.weir.config.model.Upstream;
import io.weir.config.model.Webhook;
import io.weir.protocol.admin.ConfigReport;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/** Compares two configurations resource by resource, in linear time. */
public final class ConfigDiff {
    private final List<ResourceChange> changes = new ArrayList<>();

    private ConfigDiff() {}

    /** In configuration order, with removals last within each kind. Reordering is not a change. */
    public static List<ResourceChange> between(GatewayConfig before, GatewayConfig after) {
        ConfigDiff diff = new ConfigDiff();
        diff.compare(ResourceChange.Kind.LISTENER, before.listeners(), after.listeners(), Listener::name);
        diff.compare(ResourceChange.Kind.UPSTREAM, before.upstreams(), after.upstreams(), Upstream::name);
        diff.compare(ResourceChange.Kind.POLICY, written(before), written(after), Policy::name);
        diff.compare(ResourceChange.Kind.API, before.apis(), after.apis(), Api::name);
        diff.compare(ResourceChange.Kind.ROUTE, before.routes(), after.routes(), Route::name);
        diff.compareTargets(before, after);
        diff.compare(ResourceChange.Kind.CONSUMER, before.consumers(), after.consumers(), Consumer::name);
        diff.compare(ResourceChange.Kind.CERTIFICATE, before.certificates(), after.certificates(), Certificate::name);
        diff.compare(ResourceChange.Kind.ALERT, before.alerts(), after.alerts(), Alert::name);
        diff.compare(ResourceChange.Kind.PLAN, before.plans(), after.plans(), Plan::name);
        diff.compare(ResourceChange.Kind.WEBHOOK, before.webhooks(), after.webhooks(), Webhook::name);
        diff.compare(ResourceChange.Kind.BACKUP, before.backups(), after.backups(), BackupSchedule::name);
        diff.compareDefaults(before.defaults(), after.defaults());
        return List.copyOf(diff.changes);
    }

    private void compareDefaults(GatewayConfig.Defaults before, GatewayConfig.Defaults after) {
        compareDefault("authorize", before.deniesWithoutRule(), after.deniesWithoutRule());
        compareDefault("paths", before.paths(), after.paths());
        compareDefault("plans", before.importance(), after.importance());
        compareDefault("parts", before.parts(), after.parts());
        compareDefault("currency", before.currency(), after.currency());
        compareDefault("scope", before.scope(), after.scope());
        compareDefault("geo", before.asWritten().geo(), after.asWritten().geo());
    }

    private void compareDefault(String field, Object before, Object after) {
        if (!before.equals(after)) {
            changes.add(new ResourceChange(ResourceChange.Kind.DEFAULTS, field, ResourceChange.ChangeType.CHANGED));
        }
    }

    /** The settings of a route's target are kept among the policies, under a name that ends in the route's. */
    private void compareTargets(GatewayConfig before, GatewayConfig after) {
        for (Policy policy : after.policies()) {
            int slash = policy.name().indexOf('/');
            if (slash > 0 && !before.policies().contains(policy)) {
                String route = policy.name().substring(slash + 1);
                if (changes.stream()
                        .noneMatch(change -> change.kind() == ResourceChange.Kind.ROUTE
                                && change.name().equals(route))) {
                    changes.add(
                            new ResourceChange(ResourceChange.Kind.ROUTE, route, ResourceChange.ChangeType.CHANGED));
                }
            }
        }
    }

    private static List<Policy> written(GatewayConfig config) {
        return config.policies().stream()
                .filter(policy -> !Policy.isImplied(policy.name()))
                .toList();
    }

    /** The API keys that no consumer has any longer. */
    public static List<ConfigReport.RemovedKey> removedKeys(GatewayConfig before, GatewayConfig after) {
        ChangedRange<Consumer> changed = ChangedRange.of(before.consumers(), after.consumers());
        Set<String> kept = new HashSet<>();
        changed.after().forEach(consumer -> consumer.apiKeys().forEach(key -> kept.add(key.sha256())));
        return changed.before().stream()
                .flatMap(consumer -> consumer.apiKeys().stream()
                        .filter(key -> !kept.contains(key.sha256()))
                        .map(key -> new ConfigReport.RemovedKey(consumer.name(), key.label(), key.sha256())))
                .toList();
    }

    private <T> void compare(ResourceChange.Kind kind, List<T> before, List<T> after, Function<T, String> nameOf) {
        Map<String, T> old = new LinkedHashMap<>();
        ChangedRange<T> changed = ChangedRange.of(before, after);
        changed.before().forEach(resource -> old.put(nameOf.apply(resource), resource));
        for (T resource : changed.after()) {
            String name = nameOf.apply(resource);
            T was = old.remove(name);
            if (was == null) {
                changes.add(new ResourceChange(kind, name, ResourceChange.ChangeType.ADDED));
            } else if (!was.equals(resource)) {
                changes.add(new ResourceChange(kind, name, ResourceChange.ChangeType.CHANGED));
            }
        }
        old.keySet().forEach(name -> changes.add(new ResourceChange(kind, name, ResourceChange.ChangeType.REMOVED)));
    }

    /** A change to one named resource. */
    public record ResourceChange(Kind kind, String name, ChangeType what) {
        /** The sections of the configuration, in order. */
        public enum Kind {
            LISTENER,
            UPSTREAM,
            POLICY,
            API,
            ROUTE,
            CONSUMER,
            CERTIFICATE,
            ALERT,
            PLAN,
            WEBHOOK,
            BACKUP,
            /** The name of the change is the changed field. */
            DEFAULTS
        }

        public enum ChangeType {
            ADDED,
            CHANGED,
            REMOVED
        }

        /** As the admin API and the history have it. */
        public ConfigReport.ObjectChange report() {
            String section = switch (kind) {
                case POLICY -> "policies";
                case DEFAULTS -> "defaults";
                default -> EnumNames.of(kind) + "s";
            };
            return new ConfigReport.ObjectChange(section, name, EnumNames.of(what));
        }

        /** {@code "route canary: changed"}. */
        @Override
        public String toString() {
            return EnumNames.of(kind) + " " + name + ": " + EnumNames.of(what);
        }
    }
}
