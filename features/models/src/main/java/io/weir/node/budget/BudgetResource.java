package io.weir.node.budget;

import static io.weir.node.support.Waits.await;

import io.weir.config.model.Plan;
import io.weir.config.model.Policy;
import io.weir.config.model.RequestKey;
import io.weir.node.admin.AdminException;
import io.weir.node.admin.AdminExtension;
import io.weir.node.admin.AdminRequest;
import io.weir.node.admin.AdminResponses;
import io.weir.node.admin.AdminRole;
import io.weir.node.admin.AdminRoutes;
import io.weir.node.admin.AdminServices;
import io.weir.node.admin.ConfigProblems;
import io.weir.node.admin.JsonBody;
import io.weir.node.usage.SpendReports;
import io.weir.policy.api.ConsumerPlan;
import io.weir.protocol.admin.Money;
import io.weir.protocol.admin.SpendReport;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/** {@code /v1/budgets}: all budgets, what is left for a key, and top-ups. */
final class BudgetResource implements AdminExtension {
    private static final String KEY = "a consumer, an address, … depending on the policy's key";

    private final BudgetDirectory directory;
    private final Budgets budgets;
    private final BudgetStatus status;
    private final SpendReports spending;
    private final Executor blocking;

    BudgetResource(
            BudgetDirectory directory, Budgets budgets, BudgetStatus status, SpendReports spending, Executor blocking) {
        this.directory = directory;
        this.budgets = budgets;
        this.status = status;
        this.spending = spending;
        this.blocking = blocking;
    }

    @Override
    public void register(AdminRoutes routes, AdminServices ports, ActorSystem<?> system) {
        routes.add("GET", "/v1/budgets", AdminRole.VIEWER, "all budgets with their use, or those of one key", this::get)
                .addWithBody(
                        "POST",
                        "/v1/budgets/{policy}/top-ups",
                        AdminRole.OPERATOR,
                        "adds money to the budget of one key",
                        call -> topUp(call, system));
    }

    private HttpResponse get(AdminRequest call) {
        call.allowQuery("policy", "key");
        Optional<String> name = call.query("policy");
        Optional<String> key = call.query("key");
        ConfigProblems.requireLive(directory.config());
        if (key.isEmpty()) {
            name.filter(one -> !one.equals(Plan.POLICY)).ifPresent(one -> named(one, ""));
            return AdminResponses.ok(new BudgetList(directory, budgets, status, spending)
                    .list(one -> name.orElse(one).equals(one), blocking));
        }
        List<CompletableFuture<SpendReport.Budget>> views = name.map(
                        one -> Stream.of(view(named(one, key.get()), key.get())))
                .orElseGet(() -> ofConsumer(key.get()))
                .map(CompletionStage::toCompletableFuture)
                .toList();
        await(CompletableFuture.allOf(views.toArray(CompletableFuture<?>[]::new)));
        BudgetStatus.Notices notices = await(status.ofAllNodes());
        return AdminResponses.ok(new SpendReport.Budgets(
                views.stream().map(view -> notices.judge(view.join())).toList(),
                views.size(),
                directory.live().defaults().currency()));
    }

    /** Its own budgets, and those of its team. */
    private Stream<CompletionStage<SpendReport.Budget>> ofConsumer(String name) {
        Optional<ConsumerPlan> consumer = directory.consumer(name).map(ConsumerPlan::of);
        return all(name)
                .flatMap(policy -> policy.keys().equals(RequestKey.BY_CONSUMER)
                        ? Stream.of(view(policy, name))
                        : consumer
                                .flatMap(one -> BudgetKey.ofConsumer(policy.keys(), one))
                                .map(key -> budgets.view(policy, key, 1))
                                .stream());
    }

    private HttpResponse topUp(AdminRequest call, ActorSystem<?> system) {
        call.allowQuery();

        JsonBody body = JsonBody.read(call, system, "key", "amount", "id");
        String key = body.text("key", 1000, KEY);
        BudgetPolicy policy = named(call.segment("policy"), key);
        String text = body.text("amount", 20, Money.EXPECTED + ", as a string");
        long amount = Money.parse(text)
                .filter(more -> more > 0)
                .orElseThrow(() -> AdminException.invalidValue("amount", text, Money.EXPECTED));
        String id = body.optional("id", 200, "an id of the payment")
                .orElseGet(() -> UUID.randomUUID().toString());
        boolean secret = policy.keys().stream().anyMatch(RequestKey::mayBeSecret);
        BudgetKey whose = directory.key(policy, key);
        if (policy.amountOf(whose.text(), whose.plan()) == BudgetPolicy.UNLIMITED) {
            throw AdminException.badRequest(
                    "key", "This key has no ceiling in the budget " + policy.name() + ".", "a key with an amount");
        }
        boolean first = await(budgets.topUp(policy, whose, amount, id).exceptionally(_ -> {
            throw AdminException.notStored("Repeat the request with the id " + id + ", so that it counts once.");
        }));
        if (first) {
            call.attempt()
                    .changed(
                            List.of("budget " + policy.name() + (secret ? "" : " of " + key) + ": " + text + " added"));
        }
        SpendReport.Budget budget = await(view(policy, key));
        return AdminResponses.ok(new SpendReport.TopUp(budget, !first));
    }

    private CompletionStage<SpendReport.Budget> view(BudgetPolicy policy, String key) {
        return budgets.view(policy, directory.key(policy, key), 1);
    }

    /** With that of the plan, if the key is a consumer. */
    private Stream<BudgetPolicy> all(String key) {
        ConfigProblems.requireLive(directory.config());
        return directory.policies(directory.planOf(RequestKey.BY_CONSUMER, key).orElse(""));
    }

    private BudgetPolicy named(String name, String key) {
        List<BudgetPolicy> all = all(key).toList();
        Optional<BudgetPolicy> found =
                all.stream().filter(policy -> policy.name().equals(name)).findFirst();
        if (found.isEmpty() && name.equals(Plan.POLICY)) {
            throw AdminException.badRequest(
                    "key",
                    "There is no consumer \"" + key + "\" whose plan has a budget.",
                    "the name of such a consumer");
        }
        return found.orElseThrow(() -> AdminException.unknown(
                "policy", "budget", name, all.stream().map(Policy::name), "the name of a budget policy"));
    }
}
