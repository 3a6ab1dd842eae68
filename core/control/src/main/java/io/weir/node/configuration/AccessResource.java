package io.weir.node.configuration;

import static io.weir.node.support.Waits.runOn;

import io.weir.config.access.Access;
import io.weir.config.access.Aliases;
import io.weir.config.access.Caller;
import io.weir.config.access.Grant;
import io.weir.config.change.RestoredAccess;
import io.weir.config.model.Consumer;
import io.weir.config.model.GatewayConfig;
import io.weir.config.model.Plan;
import io.weir.config.model.RouteDescription;
import io.weir.config.parse.Suggestion;
import io.weir.node.admin.AdminException;
import io.weir.node.admin.AdminExtension;
import io.weir.node.admin.AdminRequest;
import io.weir.node.admin.AdminResponses;
import io.weir.node.admin.AdminRole;
import io.weir.node.admin.AdminRoutes;
import io.weir.node.admin.AdminServices;
import io.weir.node.admin.ConfigProblems;
import io.weir.node.admin.ConfigService;
import io.weir.node.consumers.StoredConsumers;
import io.weir.node.feature.ChangeChecks;
import io.weir.protocol.admin.AccessReport;
import io.weir.protocol.http.value.Unicode;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/** {@code /v1/access}: who can reach which route. */
public final class AccessResource implements AdminExtension {
    private static final List<String> CALLERS = List.of("consumer", "group", "plan", "anonymous");
    private static final int MAX_NAMED = 20;

    /** Of the stored consumers, for the names that a route lists. */
    private static final int MAX_CHECKED = 20_000;

    private final ConfigService config;
    private final InstantSource clock;
    private final StoredConsumers stored;
    private final ChangeChecks checks;
    private final Executor blocking;

    public AccessResource(
            ConfigService config, StoredConsumers stored, ChangeChecks checks, Executor blocking, InstantSource clock) {
        this.clock = clock;
        this.config = config;
        this.stored = stored;
        this.checks = checks;
        this.blocking = blocking;
    }

    @Override
    public void register(AdminRoutes routes, AdminServices ports, ActorSystem<?> system) {
        routes.add("GET", "/v1/access", AdminRole.VIEWER, "who can reach which route", this::get);
    }

    private HttpResponse get(AdminRequest call) {
        call.allowQuery("route", "consumer", "group", "plan", "anonymous");
        List<String> given =
                CALLERS.stream().filter(name -> call.query(name).isPresent()).toList();
        if (given.size() > 1) {
            throw AdminException.badRequest(
                    given.get(1), "The question has two callers.", "one of " + String.join(", ", CALLERS));
        }
        ConfigService.Live live = ConfigProblems.requireLive(config);
        return runOn(blocking, () -> AdminResponses.json(200, report(call, live)));
    }

    private AccessReport report(AdminRequest call, ConfigService.Live live) {
        Access access = new Access(live.document(), stored.hasCustomers());
        List<String> unknown = new ArrayList<>();
        Optional<Caller> caller = caller(call, live.document(), unknown);
        List<RouteDescription> routes =
                call.query("route").map(name -> find(access, name)).orElse(access.routes());
        Optional<Candidates> candidates =
                call.query("route").filter(_ -> caller.isEmpty()).map(_ -> candidates(live.document()));
        IdentityHashMap<List<Grant>, List<Grant>> left = new IdentityHashMap<>();
        List<AccessReport.Entry> entries = new ArrayList<>();
        List<String> closed = new ArrayList<>();
        for (RouteDescription route : routes) {
            List<Grant> grants = access.grants(route);
            if (caller.isPresent()) {
                left.computeIfAbsent(grants, caller.get()::left)
                        .forEach(grant -> entries.add(new AccessReport.Entry(
                                route.name(), grant.how(), !grant.isCertain(), grant.rules(), null, null)));
            } else if (grants.isEmpty()) {
                closed.add(route.name());
            } else {
                grants.forEach(
                        grant -> entries.add(entry(route, grant, candidates.filter(_ -> grant.needsCredential()))));
            }
        }
        if (call.query("route").isPresent()) {
            entries.addAll(throughOthers(access, routes, caller));
            closed.removeIf(
                    name -> entries.stream().anyMatch(entry -> entry.route().equals(name)));
        }
        return new AccessReport(live.revision(), entries, closed, unknown);
    }

    /** The ways into the other routes through which the backends of these get the same requests. */
    private static List<AccessReport.Entry> throughOthers(
            Access access, List<RouteDescription> routes, Optional<Caller> caller) {
        Aliases aliases = new Aliases(access);
        List<AccessReport.Entry> entries = new ArrayList<>();
        for (RouteDescription route : routes) {
            for (RouteDescription other : aliases.leadingTo(route)) {
                if (routes.contains(other)) {
                    continue;
                }
                List<Grant> grants = access.grants(other);
                for (Grant grant : caller.map(one -> one.left(grants)).orElse(grants)) {
                    entries.add(new AccessReport.Entry(
                            route.name(),
                            (caller.isPresent() ? grant.how() : grant.who()) + ", through the route " + other.name(),
                            caller.isPresent() ? !grant.isCertain() : grant.isConditional(),
                            grant.rules(),
                            null,
                            null));
                }
            }
        }
        return entries;
    }

    /** The name of an API stands for its versions. */
    private static List<RouteDescription> find(Access access, String name) {
        List<RouteDescription> found = access.routes().stream()
                .filter(route -> route.name().equals(name) || route.name().startsWith(name + "/"))
                .toList();
        if (found.isEmpty()) {
            throw AdminException.of(
                    404,
                    "not-found",
                    "There is no such route",
                    "There is no route \"" + name + "\""
                            + Suggestion.didYouMean(
                                    name,
                                    access.routes().stream()
                                            .map(RouteDescription::name)
                                            .toList()));
        }
        return found;
    }

    private record Candidates(List<Map.Entry<String, Caller>> callers, boolean complete) {}

    private Candidates candidates(GatewayConfig document) {
        List<Consumer> some = stored.inUse() ? stored.search("", "", MAX_CHECKED, "", _ -> true) : List.of();
        return new Candidates(
                Stream.concat(document.consumers().stream().filter(one -> !stored.has(one.name())), some.stream())
                        .map(consumer -> Map.entry(consumer.name(), callerOf(consumer)))
                        .toList(),
                some.size() < MAX_CHECKED);
    }

    private static AccessReport.Entry entry(RouteDescription route, Grant grant, Optional<Candidates> candidates) {
        if (candidates.isEmpty()) {
            return new AccessReport.Entry(route.name(), grant.who(), grant.isConditional(), grant.rules(), null, null);
        }
        List<String> names = candidates.get().callers.stream()
                .filter(one -> one.getValue().holdsCredentialFor(grant))
                .map(Map.Entry::getKey)
                .limit(MAX_NAMED + 1)
                .toList();
        return new AccessReport.Entry(
                route.name(),
                grant.who(),
                grant.isConditional(),
                grant.rules(),
                names.subList(0, Math.min(MAX_NAMED, names.size())),
                names.size() > MAX_NAMED || !candidates.get().complete);
    }

    private Optional<Caller> caller(AdminRequest call, GatewayConfig document, List<String> unknown) {
        Optional<String> name = call.query("consumer").map(Unicode::normalize);
        if (name.isPresent()) {
            Optional<Consumer> consumer = stored.find(name.get())
                    .or(() -> document.consumers().stream()
                            .filter(one -> one.name().equals(name.get()))
                            .findFirst());
            if (consumer.isEmpty()) {
                unknown.add("There is no consumer \"" + name.get() + "\""
                        + Suggestion.didYouMean(
                                name.get(),
                                document.consumers().stream()
                                        .map(Consumer::name)
                                        .toList()));
            }
            return consumer.map(this::callerOf).or(() -> name.map(Caller::undeclared));
        }
        call.query("plan")
                .filter(plan ->
                        !document.plans().isEmpty() && document.plan(plan).isEmpty())
                .ifPresent(plan -> unknown.add("There is no plan \"" + plan + "\""
                        + Suggestion.didYouMean(
                                plan, document.plans().stream().map(Plan::name).toList())));
        return call.query("group")
                .map(Caller::group)
                .or(() -> call.query("plan").map(Caller::plan))
                .or(() -> Optional.of(Caller.ANONYMOUS).filter(_ -> call.flag("anonymous")));
    }

    private Caller callerOf(Consumer consumer) {
        RestoredAccess.Revoked revoked = checks.revoked();
        return revoked.consumer().test(consumer.name())
                ? Caller.ANONYMOUS
                : Caller.of(consumer, clock.instant(), revoked.apiKey(), revoked.signatureKey());
    }
}
