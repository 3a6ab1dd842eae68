package io.weir.node.faults;

import static io.weir.node.faults.Host.C1;
import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.faults.Event.Operation;
import io.weir.node.faults.Event.Route;
import io.weir.node.testkit.Answer;
import io.weir.policy.api.testkit.Await;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** Shows that the tools work: a real cluster is made to break promises, by changes that the history does not have. */
final class Sabotage {
    /** {@code CheckerTest} has mistakes for the other promises. */
    static final KnownFailures EXPECTED = new KnownFailures(
            EnumSet.of(
                    Promise.CHANGES,
                    Promise.RATES,
                    Promise.QUOTAS,
                    Promise.SLOTS,
                    Promise.ONCE,
                    Promise.BUDGETS,
                    Promise.SESSIONS,
                    Promise.USAGE),
            Set.of());

    /** A timed run would find these too. A slow machine cannot hide them, because the run waits for them. */
    private static final Set<Promise> WITH_TIMES = Set.of(Promise.SERVED, Promise.STATUS);

    private static final int MAX_ROUNDS = 40;

    private Sabotage() {}

    static void play(Run run) {
        run.change(C1, Operation.ADD, "forgotten");
        run.awaitRecovery();
        secretly(run, "DELETE", "consumers/forgotten", "");
        secretly(run, "PATCH", "policies/deny", "{\"rate-limit\": {\"rate\": \"" + 2 * LimitChecks.RATE + "/s\"}}");
        secretly(
                run,
                "PATCH",
                "policies/quota",
                "{\"rate-limit\": {\"quota\": {\"requests\": " + (LimitChecks.QUOTA + 1) + "}}}");
        secretly(run, "PATCH", "policies/calm", "{\"rate-limit\": {\"rate\": \"1/s\"}}");
        secretly(run, "PATCH", "upstreams/slots", "{\"limits\": {\"concurrency\": " + (LimitChecks.SLOTS + 1) + "}}");
        secretly(run, "PATCH", "upstreams/session", "{\"sticky\": null}");
        secretly(run, "PATCH", "routes/once", "{\"policies\": null}");
        secretly(run, "PATCH", "routes/budget", "{\"policies\": null}");
        // Its requests are then counted for another route.
        secretly(
                run,
                "PUT",
                "routes/hidden",
                "{\"match\": {\"path\": \"/calm/c1\"}, \"priority\": 1, \"to\": \"plain\"}");
        run.useQuota(C1, "monthly");
        // Under the workload, a slow machine could delay each request beyond the time for which its slot is judged.
        Await.until(() -> "the concurrency limit is exceeded", () -> {
            run.onAll(host -> run.clients.request(host, Route.SLOTS, "all"));
            return broken(run.history).contains(Promise.SLOTS);
        });
        Workload workload = run.startWorkload(0);
        Set<Promise> kept = EnumSet.copyOf(EXPECTED.always());
        kept.addAll(WITH_TIMES);
        for (int round = 0; !kept.isEmpty(); round++) {
            assertThat(round).as("rounds in which these were kept: " + kept).isLessThan(MAX_ROUNDS);
            run.clients.request(C1, Route.KEY, "forgotten");
            run.clients.status(C1);
            run.serve(workload);
            kept.removeAll(broken(run.history));
            broken(run.history.timedCopy()).stream()
                    .filter(WITH_TIMES::contains)
                    .forEach(kept::remove);
        }
        workload.stop();
    }

    private static List<Promise> broken(History history) {
        return Checker.check(history).stream().map(Violation::promise).toList();
    }

    private static void secretly(Run run, String method, String object, String json) {
        Answer response = run.clients.admin(C1, method, "/v1/config/" + object, json);
        assertThat(response.status()).as(response.body()).isBetween(200, 201);
    }
}
