package io.weir.node.configuration;

import static io.weir.node.support.Waits.runOn;

import io.weir.config.model.Consumer;
import io.weir.config.model.Credential;
import io.weir.config.model.GatewayConfig;
import io.weir.config.model.Policy;
import io.weir.config.parse.PartText;
import io.weir.config.parse.Parts;
import io.weir.node.admin.AdminException;
import io.weir.node.admin.AdminRequest;
import io.weir.node.admin.AdminResponses;
import io.weir.node.admin.AdminRole;
import io.weir.node.admin.AdminRoutes;
import io.weir.node.admin.ChangeOptions;
import io.weir.node.admin.ConfigProblems;
import io.weir.node.admin.ConfigService;
import io.weir.node.admin.ConfigService.Live;
import io.weir.node.consumers.ConsumerStore;
import io.weir.node.consumers.StoredConsumers;
import io.weir.protocol.admin.ConsumerReports;
import io.weir.protocol.http.value.Unicode;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/**
 * Where the configuration meets the stored consumers. A move stores them first, and then removes them with one revision. In between, the
 * stored one of each name wins, so no request fails.
 */
final class ConsumerMove {
    private static final String SECTION = "consumers";
    private static final int MAX_NAMED = 20;

    private final ConfigService config;
    private final ConfigChanges changes;
    private final ConsumerStore store;
    private final PartIndex index;
    private final Executor blocking;

    ConsumerMove(ConfigService config, ConfigChanges changes, ConsumerStore store, PartIndex index, Executor blocking) {
        this.config = config;
        this.changes = changes;
        this.store = store;
        this.index = index;
        this.blocking = blocking;
    }

    /** A consumer that a change adds or edits would have no effect. */
    static void requireNoConflict(StoredConsumers stored, GatewayConfig before, GatewayConfig after) {
        if (!stored.inUse() || before.consumers().equals(after.consumers())) {
            return;
        }
        Map<String, Consumer> former = new HashMap<>();
        before.consumers().forEach(consumer -> former.put(consumer.name(), consumer));
        for (Consumer consumer : after.consumers()) {
            Optional<String> conflict =
                    consumer.equals(former.get(consumer.name())) ? Optional.empty() : stored.conflict(consumer);
            if (conflict.isPresent()) {
                throw AdminException.of(
                        409,
                        "consumer-conflict",
                        "The consumer conflicts with another",
                        conflict.get() + ". Remove it from the configuration, or delete the stored one.");
            }
        }
    }

    static List<String> warnings(StoredConsumers stored, GatewayConfig document) {
        return !stored.inUse()
                ? List.of()
                : document.consumers().stream()
                        .flatMap(consumer -> stored.conflict(consumer).stream())
                        .limit(MAX_NAMED)
                        .map(conflict -> conflict + ", and the stored one is used")
                        .toList();
    }

    void register(AdminRoutes routes) {
        routes.add(
                "POST",
                "/v1/config/move-consumers",
                AdminRole.ADMIN,
                "turns consumers of the configuration into stored ones",
                this::move);
    }

    private HttpResponse move(AdminRequest call) {
        call.allowQuery("name");
        ChangeOptions options = ChangeOptions.of(call, "moved consumers out of the configuration");
        Live live = ConfigProblems.requireLive(config);
        Parts parts = live.configuration().parts();
        List<Consumer> chosen = chosen(call, live.document());
        Map<String, String> staying = new TreeMap<>();
        for (Policy policy : live.document().policies()) {
            if (policy instanceof Policy.Authenticate authenticate) {
                authenticate.requirement().credentials().stream()
                        .flatMap(one -> one instanceof Credential.Anonymous anonymous
                                ? anonymous.consumer().stream()
                                : Stream.empty())
                        .forEach(name ->
                                staying.put(name, "The policy " + policy.name() + " gives it to anonymous requests."));
            }
        }
        staying.keySet().retainAll(names(chosen));
        List<Consumer> movable = chosen.stream()
                .filter(consumer -> !staying.containsKey(consumer.name()))
                .toList();
        // A text that cannot be edited must fail before anything is stored.
        runOn(blocking, () -> without(call, parts, parts, names(movable)));
        Map<String, String> refused = store.takeOver(movable);
        staying.putAll(refused);
        Set<String> moved = names(movable);
        moved.removeAll(refused.keySet());
        changes.submit(call, new ConfigChange(options, Optional.empty(), now -> without(call, parts, now, moved)));
        return report(moved, staying);
    }

    private static Set<String> names(List<Consumer> consumers) {
        return consumers.stream().map(Consumer::name).collect(Collectors.toCollection(HashSet::new));
    }

    private static List<Consumer> chosen(AdminRequest call, GatewayConfig document) {
        List<String> wanted = call.request().getUri().query().getAll("name").stream()
                .map(Unicode::normalize)
                .toList();
        Set<String> known = names(document.consumers());
        for (String name : wanted) {
            if (!known.contains(name)) {
                throw AdminException.unknown(
                        "name", "consumer", name, known.stream(), "a name of GET /v1/config/consumers");
            }
        }
        return document.consumers().stream()
                .filter(consumer -> wanted.isEmpty() || wanted.contains(consumer.name()))
                .toList();
    }

    /** @param copied the parts from which the consumers were stored */
    private Parts without(AdminRequest call, Parts copied, Parts now, Set<String> names) {
        Parts next = now;
        for (String part : now.texts().keySet()) {
            PartText text = index.of(now, part);
            List<PartText.Item> leaving = leaving(text, names);
            if (leaving.isEmpty()) {
                continue;
            }
            if (!now.text(part).equals(copied.text(part))
                    && !(copied.texts().containsKey(part)
                            && leaving.equals(leaving(PartText.of(copied.text(part)), names)))) {
                throw AdminException.of(
                        409,
                        "concurrent-change",
                        "A consumer has changed meanwhile",
                        "The stored consumers are in use. Repeat the move.");
            }
            ConfigChanges.requireSettled(call, now, part);
            next = next.with(
                    part,
                    text.without(SECTION, names)
                            .orElseThrow(() -> AdminException.badRequest(
                                    "name",
                                    "The consumers cannot be removed from the part " + part
                                            + " without changing other values.",
                                    "consumers without YAML anchors that others use"))
                            .text());
        }
        return next;
    }

    private static List<PartText.Item> leaving(PartText text, Set<String> names) {
        return text.items(SECTION).stream()
                .filter(item -> names.contains(Unicode.normalize(item.name())))
                .toList();
    }

    private HttpResponse report(Set<String> moved, Map<String, String> staying) {
        List<String> warnings = staying.entrySet().stream()
                .limit(MAX_NAMED)
                .map(one -> "\"" + one.getKey() + "\" stays in the configuration. " + one.getValue())
                .toList();
        return AdminResponses.json(
                200, new ConsumerReports.Moved(config.live().revision(), moved.size(), staying.size(), warnings));
    }
}
