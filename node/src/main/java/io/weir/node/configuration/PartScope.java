package io.weir.node.configuration;

import io.weir.config.model.Api;
import io.weir.config.model.Consumer;
import io.weir.config.model.GatewayConfig;
import io.weir.config.model.Policy;
import io.weir.config.model.Route;
import io.weir.config.model.Scope;
import io.weir.config.parse.PartText;
import io.weir.config.parse.Parts;
import io.weir.node.admin.AdminRequest.AdminCaller;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Checks what a token of a part has added or changed against the part's entry in {@code defaults.parts}. */
final class PartScope {
    private final AdminCaller caller;
    private final Scope scope;
    private final PartText before;
    private final PartText after;

    private PartScope(AdminCaller caller, Scope scope, PartText before, PartText after) {
        this.caller = caller;
        this.scope = scope;
        this.before = before;
        this.after = after;
    }

    /** @param document with the change */
    static void check(AdminCaller caller, Parts before, Parts after, PartIndex index, GatewayConfig document) {
        Scope scope = document.defaults().parts().get(caller.part());
        if (scope != null) {
            new PartScope(caller, scope, index.of(before, caller.part()), index.of(after, caller.part()))
                    .check(document);
        }
    }

    private void check(GatewayConfig document) {
        changed("routes", document.routes(), Route::name)
                .forEach(route -> checkPlace(
                        "route " + route.name(),
                        route.match().hosts(),
                        route.match().path()));
        changed("apis", document.apis(), Api::name)
                .forEach(api -> checkPlace("API " + api.name(), api.hosts(), api.path()));
        if (scope.consumerGroups().isEmpty()) {
            return;
        }
        changed("consumers", document.consumers(), Consumer::name)
                .forEach(consumer -> checkGroups("consumer " + consumer.name(), "groups", consumer.groups()));
        changed("policies", document.policies(), Policy::name).forEach(policy -> {
            if (policy instanceof Policy.Authenticate authenticate) {
                checkGroups("policy " + policy.name(), "consumer-groups", authenticate.consumerGroups());
            }
        });
    }

    private <T> Stream<T> changed(String section, List<T> all, Function<T, String> name) {
        Set<PartText.Item> known = new HashSet<>(before.items(section));
        Set<String> names = after.items(section).stream()
                .filter(item -> !known.contains(item))
                .map(PartText.Item::name)
                .collect(Collectors.toSet());
        return all.stream().filter(object -> names.contains(name.apply(object)));
    }

    private void checkPlace(String object, List<String> hosts, String path) {
        for (String host : hosts.isEmpty() ? List.of("") : hosts) {
            if (!scope.hasHost(host)) {
                throw PartAccess.denied(
                        caller,
                        "give the " + object + (host.isEmpty() ? " all hosts" : " the host " + host)
                                + " (expected hosts among " + String.join(", ", scope.hosts()) + ")");
            }
        }
        if (!scope.hasPath(path)) {
            throw PartAccess.denied(
                    caller,
                    "give the " + object + " the path " + path + " (expected one below "
                            + String.join(" or ", scope.paths()) + ")");
        }
    }

    private void checkGroups(String object, String field, List<String> groups) {
        if (groups.isEmpty() || !scope.consumerGroups().containsAll(groups)) {
            throw PartAccess.denied(
                    caller,
                    "have the " + object + (groups.isEmpty() ? " without " + field : " with these " + field)
                            + " (expected " + field + " among " + String.join(", ", scope.consumerGroups()) + ")");
        }
    }
}
