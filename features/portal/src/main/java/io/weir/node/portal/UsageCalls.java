package io.weir.node.portal;

import io.weir.config.adapt.JsonBody;
import io.weir.config.model.Consumer.ApiKey;
import io.weir.config.model.Policy;
import io.weir.node.billing.BillReports;
import io.weir.node.budget.BudgetPolicy;
import io.weir.node.usage.DailyUsage;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** The calls that report on an account's requests. */
final class UsageCalls {
    private static final int DAYS = 31;
    private static final int MAX_ERRORS = 50;

    private final Catalog catalog;
    private final PortalServices services;

    UsageCalls(Catalog catalog, PortalServices services) {
        this.catalog = catalog;
        this.services = services;
    }

    CompletionStage<Reply> usage(Account account) {
        String consumer = account.consumer().name();
        ObjectNode json = Reply.object();
        ArrayNode quotas = json.putArray("quotas");
        ArrayNode budgets = json.putArray("budgets");
        // One after the other, so that requests for leases do not queue behind them.
        CompletionStage<?> done = CompletableFuture.completedFuture(json);
        for (Policy.RateLimit limit : catalog.quotas(account.plan())) {
            done = done.thenCompose(_ -> services.reports.limit(limit, consumer))
                    .thenApply(view -> Objects.requireNonNull(view.quota()))
                    .thenAccept(quota -> quotas.addObject()
                            .put("policy", limit.counter())
                            .put("requests", quota.requests())
                            .put("used", Math.min(quota.requests(), quota.used()))
                            .put("left", Math.max(0, quota.requests() - quota.used()))
                            .put("resetsAt", quota.resetsAt()));
        }
        for (BudgetPolicy policy : catalog.budgets(account.plan())) {
            done = done.thenCompose(_ -> services.reports.budget(policy, consumer, account.plan()))
                    .thenAccept(budget -> budgets.addObject()
                            .put("policy", budget.policy())
                            .put("amount", budget.amount())
                            .put("spent", budget.spent())
                            .put("left", budget.left())
                            .put("resetsAt", budget.resetsAt().isEmpty() ? null : budget.resetsAt()));
        }
        LocalDate from =
                LocalDate.ofInstant(services.clock.instant(), ZoneOffset.UTC).minusDays(DAYS - 1);
        json.put("from", from.toString()).put("to", from.plusDays(DAYS - 1).toString());
        ArrayNode spending = json.putArray("spending");
        // Without a budget of the customer's own, what its requests cost is the operator's business.
        if (!catalog.budgets(account.plan()).isEmpty()) {
            done = done.thenCompose(_ -> services.reports.spending(consumer, from, from.plusDays(DAYS)))
                    .thenAccept(days -> days.forEach(
                            day -> spending.addObject().put("day", day.day()).put("amount", day.cost())));
        }
        return done.thenCompose(_ -> services.reports.history(consumer, from)).thenApply(history -> {
            ArrayNode days = json.putArray("days");
            history.days()
                    .forEach((day, counts) -> days.addObject()
                            .put("day", day.toString())
                            .put("requests", counts.requests())
                            .put("denied", counts.denied())
                            .put("errors", counts.errors()));
            ObjectNode lastUsed = json.putObject("lastUsed");
            for (ApiKey key : account.consumer().apiKeys()) {
                DailyUsage.KeyUse use = history.keys().get(key.id());
                if (use != null && use.lastUsed() > 0) {
                    lastUsed.put(
                            Account.id(key),
                            Instant.ofEpochSecond(use.lastUsed()).toString());
                }
            }
            return Reply.json(200, json);
        });
    }

    /** Without what the operator has noted about the customer. */
    CompletionStage<Reply> bills(Account account) {
        return services.reports.bills(account.consumer()).thenApply(statements -> {
            ObjectNode json = Reply.object();
            ArrayNode bills = json.putArray("bills");
            for (BillReports.Statement statement : statements) {
                ArrayNode lines = bills.addObject()
                        .put("month", statement.month().toString())
                        .put("closed", statement.closed())
                        .putArray("lines");
                statement
                        .lines()
                        .forEach(line -> lines.addObject()
                                .put("plan", line.plan())
                                .put("corrects", line.corrects())
                                .put("days", line.days())
                                .put("units", line.units())
                                .put("included", line.included())
                                .put("fixed", line.fixed())
                                .put("usage", line.usage())
                                .put("amount", line.amount())
                                .put("currency", line.currency()));
            }
            return Reply.json(200, json);
        });
    }

    /** Only what the customer's own request and its response had. */
    CompletionStage<Reply> errors(Account account) {
        return services.reports.errors(account.consumer().name(), MAX_ERRORS).thenApply(failures -> {
            ObjectNode json = Reply.object().put("complete", failures.complete());
            ArrayNode errors = json.putArray("errors");
            failures.lines()
                    .forEach(line -> errors.add(((ObjectNode) JsonBody.constant(line))
                            .retain("time", "method", "path", "status", "problem", "requestId", "apiKey")));
            return Reply.json(200, json);
        });
    }
}
