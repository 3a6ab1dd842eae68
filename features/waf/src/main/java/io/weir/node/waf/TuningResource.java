package io.weir.node.waf;

import static io.weir.node.support.Waits.await;
import static io.weir.node.support.Waits.runOn;

import io.weir.node.admin.AdminExtension;
import io.weir.node.admin.AdminResponses;
import io.weir.node.admin.AdminRole;
import io.weir.node.admin.AdminRoutes;
import io.weir.node.admin.AdminServices;
import io.weir.node.admin.ConfigService;
import io.weir.node.state.NodeCalls;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.apache.pekko.actor.typed.ActorSystem;

/** {@code /v1/waf/tuning}. */
record TuningResource(ConfigService config, NodeCalls calls, Executor blocking) implements AdminExtension {
    private static final NodeCalls.Topic<Boolean, FalseAlarms.Clients> TOPIC =
            new NodeCalls.Topic<>("waf-false-alarms", Boolean.class, FalseAlarms.Clients.class);

    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    static void serve(NodeCalls calls, FalseAlarms own, Executor blocking) {
        calls.serve(TOPIC, _ -> CompletableFuture.supplyAsync(own::clients, blocking));
    }

    @Override
    public void register(AdminRoutes routes, AdminServices ports, ActorSystem<?> system) {
        routes.add("GET", "/v1/waf/tuning", AdminRole.VIEWER, "exclusions for the false alarms of all nodes", call -> {
            call.allowQuery();
            NodeCalls.Replies<FalseAlarms.Clients> replies = await(calls.survey(TOPIC, true, TIMEOUT));
            return runOn(
                    blocking,
                    () -> AdminResponses.json(
                            200,
                            Tuning.of(
                                    WafModule.policies(config.live().document()),
                                    replies.byNode().values(),
                                    replies.missing())));
        });
    }
}
