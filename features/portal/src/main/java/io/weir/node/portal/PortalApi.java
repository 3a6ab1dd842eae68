package io.weir.node.portal;

import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.weir.config.adapt.JsonBody;
import io.weir.config.model.Consumer;
import io.weir.config.model.Consumer.ApiKey;
import io.weir.config.model.EnumNames;
import io.weir.config.model.Plan;
import io.weir.config.model.Policy;
import io.weir.node.auth.Revocations;
import io.weir.node.budget.BudgetPolicy;
import io.weir.node.consumers.ApiKeys;
import io.weir.node.usage.DailyUsage;
import io.weir.protocol.admin.Money;
import io.weir.protocol.hash.Sha256;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The JSON API of {@code docs/reference/portal.md}. No call names a consumer: each works on that of its login. Runs on workers. */
final class PortalApi {
    private static final JsonMapper JSON = JsonMapper.builder()
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .build();
    private static final Pattern KEY_NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,39}");
    private static final long MAX_OVERLAP_SECONDS = Duration.ofDays(30).toSeconds();
    private static final int DAYS = 31;
    private static final int MAX_ERRORS = 50;

    private final PortalPolicy portal;
    private final Optional<String> logout;
    private final Catalog catalog;
    private final PortalServices services;
    private final Revocations revocations;
    private final List<Endpoint> endpoints = List.of(
            new Endpoint("GET", "portal", (call, path) -> ok(portal())),
            new Endpoint("GET", "account", (call, path) -> ok(view(account(call)))),
            new Endpoint("PUT", "plan", (call, path) -> choose(call)),
            new Endpoint("DELETE", "plan", (call, path) -> leave(call)),
            new Endpoint("POST", "keys", (call, path) -> addKey(call)),
            new Endpoint("POST", "keys/([^/]+)/rotate", (call, path) -> rotateKey(call, path.group(1))),
            new Endpoint("DELETE", "keys/([^/]+)", (call, path) -> deleteKey(call, path.group(1))),
            new Endpoint("GET", "usage", (call, path) -> usage(account(call))),
            new Endpoint("GET", "errors", (call, path) -> errors(account(call))),
            new Endpoint("GET", "plans/([^/]+)/apis", (call, path) -> apis(call, path.group(1))),
            new Endpoint(
                    "GET",
                    "plans/([^/]+)/apis/(\\d{1,6})/openapi\\.json",
                    (call, path) -> openApi(call, path.group(1), Integer.parseInt(path.group(2)))));

    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Call(Login login, byte[] body, Catalog.Site site) {}

    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Reply(int status, byte[] json) {}

    private record Endpoint(String method, Pattern path, BiFunction<Call, Matcher, CompletionStage<Reply>> handler) {
        Endpoint(String method, String path, BiFunction<Call, Matcher, CompletionStage<Reply>> handler) {
            this(method, Pattern.compile(path), handler);
        }
    }

    PortalApi(
            PortalPolicy portal,
            Optional<String> logout,
            Catalog catalog,
            PortalServices services,
            Revocations revocations) {
        this.portal = portal;
        this.logout = logout;
        this.catalog = catalog;
        this.services = services;
        this.revocations = revocations;
    }

    List<String> methods(String path) {
        return endpoints.stream()
                .filter(one -> one.path.matcher(path).matches())
                .map(Endpoint::method)
                .toList();
    }

    /** @param method one of {@link #methods} */
    CompletionStage<Reply> handle(String method, String path, Call call) {
        for (Endpoint endpoint : endpoints) {
            Matcher matcher = endpoint.path.matcher(path);
            if (endpoint.method.equals(method) && matcher.matches()) {
                return endpoint.handler.apply(call, matcher);
            }
        }
        throw new IllegalArgumentException(method);
    }

    private static Reply reply(int status, JsonNode json) {
        return new Reply(status, JsonBody.bytes(json));
    }

    private static CompletionStage<Reply> ok(JsonNode json) {
        return CompletableFuture.completedFuture(reply(200, json));
    }

    /** An object that has at most this field. */
    private static JsonNode field(Call call, String name) {
        try {
            JsonNode body = call.body.length == 0 ? JSON.createObjectNode() : JSON.readTree(call.body);
            if (body.isObject() && body.size() == (body.has(name) ? 1 : 0)) {
                return body.path(name);
            }
        } catch (IOException e) {
            // Reported below.
        }
        throw Refusal.invalid("The body must be a JSON object with no other field than \"" + name + "\".");
    }

    private Instant now() {
        return services.clock.instant().truncatedTo(ChronoUnit.SECONDS);
    }

    private ObjectNode portal() {
        ObjectNode json = JSON.createObjectNode()
                .put("name", portal.title())
                .put("colour", portal.colour())
                .put("logo", portal.logo().isPresent())
                .put("logout", logout.orElse(null))
                .put("maxKeys", portal.maxKeys());
        portal.plans().forEach(name -> json.withArrayProperty("plans").add(plan(name)));
        return json;
    }

    /** An operator can also set a plan that only policies name. */
    private ObjectNode plan(String name) {
        ObjectNode json = JSON.createObjectNode().put("name", name);
        catalog.plan(name).ifPresent(plan -> {
            json.put("description", plan.description()).put("approval", plan.approval());
            if (plan.allowance().hasRate()) {
                json.putObject("rate")
                        .put("perSecond", plan.allowance().ratePerSecond())
                        .put("burst", plan.allowance().burst());
            }
            plan.allowance().quota().ifPresent(quota -> json.putObject("quota")
                    .put("requests", quota.requests())
                    .put("per", EnumNames.of(quota.per())));
            plan.budget().ifPresent(budget -> json.putObject("budget")
                    .put("amount", Money.text(budget.amount()))
                    .put("per", EnumNames.of(budget.period().per())));
        });
        return json;
    }

    private Account account(Call call) {
        return owned(call, services.store.consumers().find(call.login.consumer()));
    }

    /** The reports of a configured consumer with that name are not the login's either. */
    private Account owned(Call call, Optional<Consumer> stored) {
        return Account.of(call.login, stored.or(() -> catalog.configured(call.login.consumer())));
    }

    private boolean isRevoked(Account account) {
        return revocations.isRevoked(
                Revocations.Kind.CONSUMER, account.consumer().name());
    }

    private ObjectNode view(Account account) {
        ObjectNode json = JSON.createObjectNode()
                .put("consumer", account.consumer().name())
                .put("email", account.fact(Account.EMAIL))
                .put("name", account.fact(Account.NAME))
                .put("disabled", account.consumer().disabled() || isRevoked(account))
                .put("planFixed", account.isPlanFixed(this::isFixed))
                .put("requested", account.requested().isEmpty() ? null : account.requested());
        json.set("plan", account.plan().isEmpty() ? JSON.nullNode() : plan(account.plan()));
        json.putNull("rejected");
        if (!account.fact(Account.REJECTED).isEmpty()
                && !account.fact(Account.REJECTED).equals(account.plan())) {
            json.putObject("rejected")
                    .put("plan", account.fact(Account.REJECTED))
                    .put("reason", account.fact(Account.REASON));
        }
        ArrayNode keys = json.putArray("keys");
        account.consumer().apiKeys().forEach(key -> keys.add(key(key)));
        return json;
    }

    private ObjectNode key(ApiKey key) {
        String state = revocations.isRevoked(Revocations.Kind.API_KEY, key.sha256())
                ? "revoked"
                : Account.isExpired(key, now())
                        ? "expired"
                        : key.notBefore().filter(now()::isBefore).isPresent() ? "not-yet-valid" : "valid";
        return JSON.createObjectNode()
                .put("id", Account.id(key))
                .put("name", key.id())
                .put("state", state)
                .put("expires", key.expires().map(Instant::toString).orElse(null));
    }

    /** The edit sees the current consumer, and runs again if another node was first. */
    private CompletionStage<Account> change(Call call, UnaryOperator<Account> edit) {
        return services.store
                .update(call.login.consumer(), stored -> edit.apply(owned(call, stored))
                        .consumer())
                .thenApply(updated -> new Account(updated.consumer()));
    }

    private Account unrevoked(Account account) {
        if (isRevoked(account)) {
            throw Account.disabled();
        }
        return account;
    }

    private CompletionStage<Reply> choose(Call call) {
        JsonNode name = field(call, "plan");
        Plan plan = catalog.plan(name.asText())
                .filter(found -> name.isTextual() && portal.plans().contains(found.name()))
                .orElseThrow(
                        () -> Refusal.invalid("\"plan\" must be one of " + String.join(", ", portal.plans()) + "."));
        return change(call, account -> unrevoked(account).choose(plan, this::isFixed, now()))
                .thenApply(account -> reply(account.requested().isEmpty() ? 200 : 202, view(account)));
    }

    private CompletionStage<Reply> leave(Call call) {
        if (!services.store.consumers().has(call.login.consumer())) {
            return ok(view(account(call)));
        }
        return change(call, account -> unrevoked(account).leave(this::isFixed))
                .thenApply(account -> reply(200, view(account)));
    }

    private CompletionStage<Reply> addKey(Call call) {
        JsonNode name = field(call, "name");
        if (!name.isMissingNode()
                && !(name.isTextual() && KEY_NAME.matcher(name.asText()).matches())) {
            throw Refusal.invalid(
                    "The name must have 1 to 40 letters, digits, '.', '_' or '-', and begin with a letter or digit.");
        }
        return newKey(call, (account, hash) -> account.addKey(name.asText(), hash, portal.maxKeys(), now()));
    }

    private CompletionStage<Reply> rotateKey(Call call, String id) {
        JsonNode seconds = field(call, "overlapSeconds");
        if (!seconds.isInt() || seconds.asInt() < 0 || seconds.asInt() > MAX_OVERLAP_SECONDS) {
            throw Refusal.invalid("\"overlapSeconds\" must be a whole number from 0 to " + MAX_OVERLAP_SECONDS + ".");
        }
        return newKey(call, (account, hash) -> {
            if (revocations.isRevoked(Revocations.Kind.API_KEY, account.key(id).sha256())) {
                throw Refusal.conflict("The operator has revoked this key. Make a new key instead.");
            }
            return account.rotateKey(id, hash, Duration.ofSeconds(seconds.asInt()), portal.maxKeys(), now());
        });
    }

    private CompletionStage<Reply> newKey(Call call, BiFunction<Account, String, Account> edit) {
        String secret = ApiKeys.next();
        String hash = Sha256.hex(secret);
        return change(call, account -> edit.apply(unrevoked(account), hash)).thenApply(account -> {
            List<ApiKey> keys = account.consumer().apiKeys();
            return reply(201, key(keys.get(keys.size() - 1)).put("key", secret));
        });
    }

    private CompletionStage<Reply> deleteKey(Call call, String id) {
        return change(call, account -> account.deleteKey(id)).thenApply(account -> reply(200, view(account)));
    }

    private CompletionStage<Reply> usage(Account account) {
        String consumer = account.consumer().name();
        ObjectNode json = JSON.createObjectNode();
        ArrayNode quotas = json.putArray("quotas");
        ArrayNode budgets = json.putArray("budgets");
        // One after the other, so that requests for leases do not queue behind them.
        CompletionStage<?> done = CompletableFuture.completedFuture(json);
        for (Policy.RateLimit limit : catalog.quotas(account.plan())) {
            done = done.thenCompose(before -> services.reports.limit(limit, consumer))
                    .thenApply(view -> Objects.requireNonNull(view.quota()))
                    .thenAccept(quota -> quotas.addObject()
                            .put("policy", limit.counter())
                            .put("requests", quota.requests())
                            .put("used", Math.min(quota.requests(), quota.used()))
                            .put("left", Math.max(0, quota.requests() - quota.used()))
                            .put("resetsAt", quota.resetsAt()));
        }
        for (BudgetPolicy policy : catalog.budgets(account.plan())) {
            done = done.thenCompose(before -> services.reports.budget(policy, consumer, account.plan()))
                    .thenAccept(budget -> budgets.addObject()
                            .put("policy", budget.policy())
                            .put("amount", budget.amount())
                            .put("spent", budget.spent())
                            .put("left", budget.left())
                            .put("resetsAt", budget.resetsAt().isEmpty() ? null : budget.resetsAt()));
        }
        LocalDate from = LocalDate.ofInstant(now(), ZoneOffset.UTC).minusDays(DAYS - 1);
        return done.thenCompose(before -> services.reports.history(consumer, from))
                .thenApply(history -> {
                    ArrayNode days = json.putArray("days");
                    history.days().forEach((day, counts) -> days.addObject()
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
                    return reply(200, json);
                });
    }

    /** Only what the customer's own request and its response had. */
    private CompletionStage<Reply> errors(Account account) {
        return services.reports.errors(account.consumer().name(), MAX_ERRORS).thenApply(failures -> {
            ObjectNode json = JSON.createObjectNode().put("complete", failures.complete());
            ArrayNode errors = json.putArray("errors");
            failures.lines()
                    .forEach(line -> errors.add(((ObjectNode) JsonBody.constant(line))
                            .retain("time", "method", "path", "status", "problem", "requestId", "apiKey")));
            return reply(200, json);
        });
    }

    private List<ApiDocument> documents(Call call, String plan) {
        if (!portal.plans().contains(plan) && !account(call).plan().equals(plan)) {
            throw Refusal.notFound("There is no such plan.");
        }
        return catalog.documents(plan);
    }

    private Function<Catalog.Entry, String> origins(Call call) {
        return entry -> portal.apiUrl().orElseGet(() -> catalog.origin(entry, call.site));
    }

    private CompletionStage<Reply> apis(Call call, String plan) {
        ObjectNode json = JSON.createObjectNode();
        ArrayNode apis = json.putArray("apis");
        for (ApiDocument document : documents(call, plan)) {
            String download = "plans/" + plan + "/apis/" + apis.size() + "/openapi.json";
            apis.add(document.summary(origins(call)).put("openapi", download));
        }
        return ok(json);
    }

    private CompletionStage<Reply> openApi(Call call, String plan, int index) {
        List<ApiDocument> documents = documents(call, plan);
        if (index >= documents.size()) {
            throw Refusal.notFound("The plan has no such API.");
        }
        return ok(documents.get(index).download(origins(call)));
    }

    /** The customers of a plan that was removed may choose another. */
    private boolean isFixed(String plan) {
        return !portal.plans().contains(plan) && catalog.plan(plan).isPresent();
    }
}
