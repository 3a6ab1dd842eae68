package io.weir.node.rollouts;

import static io.weir.node.support.Waits.await;

import io.weir.config.model.GatewayConfig;
import io.weir.config.model.Route;
import io.weir.config.model.RouteDescription;
import io.weir.config.parse.Parts;
import io.weir.config.parse.Rollout;
import io.weir.config.parse.Units;
import io.weir.node.admin.AdminException;
import io.weir.node.admin.AdminExtension;
import io.weir.node.admin.AdminRequest;
import io.weir.node.admin.AdminResponses;
import io.weir.node.admin.AdminRole;
import io.weir.node.admin.AdminRoutes;
import io.weir.node.admin.AdminServices;
import io.weir.node.admin.ChangeOptions;
import io.weir.node.admin.ConfigProblems;
import io.weir.node.admin.ConfigService;
import io.weir.node.admin.JsonBody;
import io.weir.node.configuration.ConfigResource;
import io.weir.node.configuration.Rollbacks;
import io.weir.protocol.admin.RolloutsReport;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/** {@code /v1/rollouts}. Starting and aborting are changes of the configuration. */
public final class RolloutResource implements AdminExtension {
    private static final String PATH = "/v1/rollouts/{route}";
    private static final int MAX_RUNNING = 100;
    private static final int MAX_STEPS = 20;
    private static final int MAX_TEXT = 200;
    private static final String STEPS = "up to " + MAX_STEPS + " growing shares from 0.01% to 99%, such as 1%,10%,50%";

    private final ClusterRollouts rollouts;
    private final ConfigService config;
    private final ConfigResource changes;

    public RolloutResource(ClusterRollouts rollouts, ConfigService config, ConfigResource changes) {
        this.rollouts = rollouts;
        this.config = config;
        this.changes = changes;
    }

    @Override
    public void register(AdminRoutes routes, AdminServices ports, ActorSystem<?> system) {
        routes.add("GET", "/v1/rollouts", AdminRole.VIEWER, "the running and the last rollouts", this::list)
                .addWithBody("POST", PATH, AdminRole.ADMIN, "starts a rollout", call -> start(call, system))
                .alsoForParts()
                .add("DELETE", PATH, AdminRole.OPERATOR, "aborts a rollout", this::abort)
                .alsoForParts();
    }

    private HttpResponse list(AdminRequest call) {
        call.allowQuery();
        ConfigProblems.requireLive(config);
        RolloutsReport report = await(rollouts.report());
        return AdminResponses.json(200, report);
    }

    private HttpResponse start(AdminRequest call, ActorSystem<?> system) {
        call.allowQuery("dry-run");
        ConfigProblems.requireLive(config);
        JsonBody body = JsonBody.read(call, system, "to", "steps", "each", "errorMargin", "latencyMargin");
        String route = call.segment("route");
        String to = body.text("to", MAX_TEXT, "an upstream of GET /v1/upstreams");
        ConfigProblems.requireUpstream(config, to);
        Rollout.Plan plan = plan(body);
        String message = "rollout of " + route + " to " + to + " started at "
                + Rollout.percent(plan.steps().getFirst());
        return changes.submit(call, ChangeOptions.of(call, message).ofRevision(), parts -> {
            requireRoom(parts, route);
            Rollout rollout = new Rollout(
                    route,
                    from(parts, route, to),
                    to,
                    plan,
                    call.caller().name(),
                    Rollout.State.RUNNING,
                    0,
                    rollouts.nowMillis(),
                    rollouts.nowMillis(),
                    "");
            return rollouts.edits.apply(parts, rollout);
        });
    }

    private void requireRoom(Parts parts, String route) {
        parts.pending().ifPresent(pending -> {
            throw ConfigProblems.pending(pending, "its rollback could undo the rollout");
        });
        if (running(parts, route).isPresent()) {
            throw cannotStart("A rollout of " + route + " is running. To end it: weir rollout abort " + route + ".");
        }
        if (parts.rollouts().stream().filter(Rollout::runs).count() >= MAX_RUNNING) {
            throw cannotStart(MAX_RUNNING + " rollouts are running.");
        }
    }

    private GatewayConfig model(Parts parts) {
        return config.read(parts.stored(), Parts.MAIN).orThrow();
    }

    /** The upstream that the route has now. */
    private String from(Parts parts, String name, String to) {
        GatewayConfig document = model(parts);
        List<Route> routes = document.routes();
        Route route = routes.stream()
                .filter(one -> one.name().equals(name))
                .findFirst()
                .orElseThrow(() -> AdminException.unknown(
                        "route", "route", name, routes.stream().map(Route::name), "a name of GET /v1/config/routes"));
        if (!(route.action() instanceof Route.Action.Forward forward)
                || route.files().isPresent()
                || forward.targets().size() != 1) {
            throw cannotStart("The route " + name + " must forward to exactly one upstream.");
        }
        if (!new RouteDescription.Describer(document.policies())
                .of(route)
                .chosenUpstreams()
                .isEmpty()) {
            throw cannotStart("A policy of the route " + name
                    + " chooses the upstream, so a change of `to` would move no request.");
        }
        String from = forward.targets().getFirst().upstream();
        if (from.equals(to)) {
            throw cannotStart("The route " + name + " forwards to " + to + " already.");
        }
        return from;
    }

    private static AdminException cannotStart(String reason) {
        return AdminException.of(409, "cannot-roll-out", "The rollout cannot start", reason + " Nothing was changed.");
    }

    private static Rollout.Plan plan(JsonBody body) {
        String expected = "a duration from 1s to 7d, such as 10m";
        String each = body.optional("each", MAX_TEXT, expected).orElse("10m");
        return new Rollout.Plan(
                steps(body.optional("steps", MAX_TEXT, STEPS).orElse("1%,10%,50%")),
                Units.duration(each)
                        .filter(time -> time.toSeconds() >= 1 && time.compareTo(Duration.ofDays(7)) <= 0)
                        .orElseThrow(() -> AdminException.invalidValue("each", each, expected))
                        .toMillis(),
                margin(body, "errorMargin", "0.5%", 50),
                margin(body, "latencyMargin", "50%", 10_000));
    }

    /** A last step of 100% is implied. */
    private static List<Integer> steps(String text) {
        List<Integer> steps = new ArrayList<>();
        for (String word : text.replaceFirst(",\\s*100%$", "").split(",", -1)) {
            int previous = steps.isEmpty() ? 0 : steps.getLast();
            steps.add(share(word.strip())
                    .filter(share -> share > previous && share <= Rollout.WHOLE * 99 / 100 && steps.size() < MAX_STEPS)
                    .orElseThrow(() -> AdminException.invalidValue("steps", text, STEPS)));
        }
        return List.copyOf(steps);
    }

    private static int margin(JsonBody body, String field, String standard, int maxPercent) {
        String expected = "a share from 0% to " + maxPercent + "%, such as " + standard;
        String text = body.optional(field, MAX_TEXT, expected).orElse(standard);
        return share(text)
                .filter(share -> share <= maxPercent * 100)
                .orElseThrow(() -> AdminException.invalidValue(field, text, expected));
    }

    private static Optional<Integer> share(String text) {
        return Optional.of(text)
                .filter(word -> word.matches("\\d{1,5}(\\.\\d{1,2})?%"))
                .map(word ->
                        new BigDecimal(word.replace("%", "")).movePointRight(2).intValue());
    }

    private static Optional<Rollout> running(Parts parts, String route) {
        return parts.rollouts().stream()
                .filter(rollout -> rollout.runs() && rollout.route().equals(route))
                .findFirst();
    }

    private HttpResponse abort(AdminRequest call) {
        call.allowQuery("dry-run");
        ConfigProblems.requireLive(config);
        String route = call.segment("route");
        ChangeOptions options =
                ChangeOptions.of(call, "rollout of " + route + " aborted").ofRevision();
        AtomicReference<Rollbacks.Rollback> undone = new AtomicReference<>();
        HttpResponse response = changes.submit(call, options, parts -> {
            Rollout rollout = running(parts, route)
                    .filter(one -> one.controls(model(parts)))
                    .orElseThrow(() -> AdminException.notFound(
                            "route", "No rollout of this route is running.", "a route of GET /v1/rollouts"));
            undone.set(rollouts.edits.undoing(parts, rollout));
            return rollouts.edits.apply(
                    parts,
                    rollout.ended(
                            Rollout.State.ABORTED,
                            rollouts.nowMillis(),
                            "by " + call.caller().name()));
        });
        if (options.dryRun() || undone.get() == null) {
            return response;
        }
        await(rollouts.undo(undone.get()));
        return response;
    }
}
