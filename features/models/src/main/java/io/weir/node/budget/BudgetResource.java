package io.weir.node.budget;

import io.weir.config.model.Consumer;
import io.weir.config.model.GatewayConfig;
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
import io.weir.node.admin.ConfigService;
import io.weir.node.admin.JsonBody;
import io.weir.node.consumers.StoredConsumers;
import io.weir.node.limits.LimitResource;
import io.weir.protocol.admin.Money;
import io.weir.protocol.admin.SpendReport;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/** {@code /v1/budgets}: what is left for a key, and top-ups. */
final class BudgetResource implements AdminExtension {
    private static final String KEY = "a consumer, an address, … depending on the policy's key";

    private final ConfigService config;
    private final Budgets budgets;
    private final StoredConsumers stored;

    BudgetResource(ConfigService config, Budgets budgets, StoredConsumers stored) {
        this.config = config;
        this.budgets = budgets;
        this.stored = stored;
    }

    @Override
    public void register(AdminRoutes routes, AdminServices ports, ActorSystem<?> system) {
        routes.add("GET", "/v1/budgets", AdminRole.VIEWER, "what one key has spent of its budgets", this::get)
                .addWithBody(
                        "POST",
                        "/v1/budgets/{policy}/top-ups",
                        AdminRole.OPERATOR,
                        "adds money to the budget of one key",
                        call -> topUp(call, system));
    }

    private CompletionStage<HttpResponse> get(AdminRequest call) {
        call.allowQuery("policy", "key");
        String key = call.requiredQuery("key", KEY);
        List<BudgetPolicy> policies = call.query("policy")
                .map(name -> List.of(named(name, key)))
                .orElseGet(() -> all(key).filter(policy -> policy.keys().equals(RequestKey.BY_CONSUMER))
                        .toList());
        List<CompletableFuture<SpendReport.Budget>> views = policies.stream()
                .map(policy -> view(policy, key).toCompletableFuture())
                .toList();
        return CompletableFuture.allOf(views.toArray(CompletableFuture<?>[]::new))
                .thenCompose(done -> AdminResponses.ok(new SpendReport.Budgets(
                        views.stream().map(CompletableFuture::join).toList())));
    }

    private CompletionStage<HttpResponse> topUp(AdminRequest call, ActorSystem<?> system) {
        call.allowQuery();

        return JsonBody.read(call, system, "key", "amount", "id").thenCompose(body -> {
            String key = body.text("key", 1000, KEY);
            BudgetPolicy policy = named(call.segment("policy"), key);
            String text = body.text("amount", 20, Money.EXPECTED + ", as a string");
            long amount = Money.parse(text)
                    .filter(more -> more > 0)
                    .orElseThrow(() -> AdminException.invalidValue("amount", text, Money.EXPECTED));
            String id = body.optional("id", 200, "an id of the payment")
                    .orElseGet(() -> UUID.randomUUID().toString());
            boolean secret = policy.keys().stream().anyMatch(RequestKey::mayBeSecret);
            return budgets.topUp(policy, LimitResource.limitKey(policy.keys(), key, consumers(key)), amount, id)
                    .exceptionally(failure -> {
                        throw AdminException.notStored(
                                "Repeat the request with the id " + id + ", so that it counts once.");
                    })
                    .thenCompose(first -> {
                        if (first) {
                            call.attempt()
                                    .changed(List.of("budget " + policy.name() + (secret ? "" : " of " + key) + ": "
                                            + text + " added"));
                        }
                        return view(policy, key).thenApply(budget -> new SpendReport.TopUp(budget, !first));
                    })
                    .thenCompose(AdminResponses::ok);
        });
    }

    private CompletionStage<SpendReport.Budget> view(BudgetPolicy policy, String key) {
        List<Consumer> consumers = consumers(key);
        int at = policy.keys().indexOf(RequestKey.CONSUMER);
        String[] parts = key.split(",", policy.keys().size());
        String plan = consumers.stream()
                .filter(consumer ->
                        at >= 0 && at < parts.length && consumer.name().equals(parts[at]))
                .findFirst()
                .flatMap(Consumer::plan)
                .orElse("");
        return budgets.view(policy, LimitResource.limitKey(policy.keys(), key, consumers), key, plan);
    }

    private List<Consumer> consumers(String key) {
        Stream<String> names = Stream.concat(Stream.of(key), Stream.of(key.split(",")));
        return Stream.concat(
                        names.flatMap(name -> stored.find(name).stream()),
                        config.live().document().consumers().stream())
                .toList();
    }

    /** With that of the plan, if the key is a consumer. */
    private Stream<BudgetPolicy> all(String key) {
        GatewayConfig document = ConfigProblems.requireLive(config).document();
        Optional<BudgetPolicy> ofPlan = consumers(key).stream()
                .filter(consumer -> consumer.name().equals(key))
                .findFirst()
                .flatMap(Consumer::plan)
                .flatMap(document::plan)
                .flatMap(BudgetPolicy::of);
        return Stream.concat(
                ofPlan.stream(),
                document.policies().stream()
                        .filter(BudgetPolicy.class::isInstance)
                        .map(BudgetPolicy.class::cast));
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
