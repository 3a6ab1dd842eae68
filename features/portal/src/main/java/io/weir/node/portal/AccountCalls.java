package io.weir.node.portal;

import io.weir.config.model.Consumer.ApiKey;
import io.weir.config.model.Credential;
import io.weir.config.model.EnumNames;
import io.weir.config.model.Plan;
import io.weir.node.auth.Revocations;
import io.weir.node.consumers.ApiKeys;
import io.weir.protocol.admin.Money;
import io.weir.protocol.hash.Sha256;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** The calls for plans and keys. */
final class AccountCalls {
    private static final Pattern KEY_NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,39}");
    private static final long MAX_OVERLAP_SECONDS = Duration.ofDays(30).toSeconds();

    private final PortalPolicy portal;
    private final Catalog catalog;
    private final Accounts accounts;
    private final Revocations revocations;

    AccountCalls(PortalPolicy portal, Catalog catalog, Accounts accounts, Revocations revocations) {
        this.portal = portal;
        this.catalog = catalog;
        this.accounts = accounts;
        this.revocations = revocations;
    }

    Reply portal(Call call, Optional<Credential.Oidc> oidc) {
        ObjectNode json = Reply.object()
                .put("name", portal.title())
                .put("colour", portal.colour())
                .put("logo", portal.logo().isPresent())
                .put("loggedIn", call.caller().isPresent())
                .put("login", oidc.map(Credential.Oidc::login).orElse(null))
                .put("logout", oidc.map(Credential.Oidc::logout).orElse(null))
                .put("currency", catalog.currency())
                .put("maxKeys", portal.maxKeys());
        portal.plans().forEach(name -> json.withArrayProperty("plans").add(plan(name)));
        return Reply.json(200, json);
    }

    /** An operator can also set a plan that only policies name. */
    private ObjectNode plan(String name) {
        ObjectNode json = Reply.object().put("name", name);
        catalog.plan(name).ifPresent(plan -> {
            json.put("description", plan.description()).put("approval", plan.approval());
            if (plan.allowance().hasRate()) {
                json.putObject("rate")
                        .put("perSecond", plan.allowance().ratePerSecond())
                        .put("burst", plan.allowance().burst());
            }
            plan.allowance()
                    .quota()
                    .ifPresent(quota -> json.putObject("quota")
                            .put("requests", quota.requests())
                            .put("per", EnumNames.of(quota.per())));
            plan.price()
                    .ifPresent(price -> json.putObject("price")
                            .put("fixed", Money.text(price.fixed()))
                            .put("included", price.included())
                            .put("unit", Money.text(price.unit()))
                            .put("per", price.per()));
            plan.budget()
                    .ifPresent(budget -> json.putObject("budget")
                            .put("amount", Money.text(budget.amount()))
                            .put("per", EnumNames.of(budget.period().per())));
        });
        return json;
    }

    Reply show(Seat seat) {
        return Reply.json(200, view(seat));
    }

    private ObjectNode view(Seat seat) {
        Account account = seat.account();
        ObjectNode json = Reply.object()
                .put("consumer", account.consumer().name())
                .put("email", seat.me().email())
                .put("name", seat.me().name())
                .put("company", account.fact(Account.COMPANY))
                .put("role", Team.role(seat.me().owner()))
                .put("disabled", accounts.isDisabled(seat))
                .put("planFixed", account.isPlanFixed(this::isFixed))
                .put("requested", account.requested().isEmpty() ? null : account.requested());
        json.set("plan", account.plan().isEmpty() ? json.nullNode() : plan(account.plan()));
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
        String state = isRevoked(key)
                ? "revoked"
                : Account.isExpired(key, accounts.now())
                        ? "expired"
                        : key.notBefore().filter(accounts.now()::isBefore).isPresent() ? "not-yet-valid" : "valid";
        return Reply.object()
                .put("id", Account.id(key))
                .put("name", key.id())
                .put("state", state)
                .put("expires", key.expires().map(Instant::toString).orElse(null));
    }

    CompletionStage<Reply> choose(Call call) {
        JsonNode name = call.field("plan");
        Plan plan = catalog.plan(name.asString(""))
                .filter(found -> name.isString() && portal.plans().contains(found.name()))
                .orElseThrow(
                        () -> Refusal.invalid("\"plan\" must be one of " + String.join(", ", portal.plans()) + "."));

        return accounts.change(call, seat -> {
                    Account next =
                            accounts.enabled(seat).requireOwner().account().choose(plan, this::isFixed, accounts.now());
                    return new Accounts.Change(
                            seat.with(next),
                            "plan " + plan.name() + (next.requested().isEmpty() ? " chosen" : " requested"));
                })
                .thenApply(seat -> Reply.json(seat.account().requested().isEmpty() ? 200 : 202, view(seat)));
    }

    CompletionStage<Reply> leave(Call call) {
        if (accounts.find(call, accounts.rows()).filter(Seat::exists).isEmpty()) {
            return accounts.read(call).thenApply(this::show);
        }
        return accounts.change(call, seat -> {
                    Account next =
                            accounts.enabled(seat).requireOwner().account().leave(this::isFixed);
                    return new Accounts.Change(seat.with(next), "plan, request and keys given up");
                })
                .thenApply(this::show);
    }

    CompletionStage<Reply> addKey(Call call) {
        JsonNode name = call.field("name");
        if (!name.isMissingNode()
                && !(name.isString() && KEY_NAME.matcher(name.asString("")).matches())) {
            throw Refusal.invalid(
                    "The name must have 1 to 40 letters, digits, '.', '_' or '-', and begin with a letter or digit.");
        }

        return newKey(
                call,
                _ -> "created",
                (account, hash) -> account.addKey(name.asString(""), hash, portal.maxKeys(), accounts.now()));
    }

    private static Duration overlap(Call call) {
        JsonNode seconds = call.field("overlapSeconds");
        if (!seconds.isInt() || seconds.asInt(0) < 0 || seconds.asInt(0) > MAX_OVERLAP_SECONDS) {
            throw Refusal.invalid("\"overlapSeconds\" must be a whole number from 0 to " + MAX_OVERLAP_SECONDS + ".");
        }
        return Duration.ofSeconds(seconds.asInt(0));
    }

    private boolean isRevoked(ApiKey key) {
        return revocations.isRevoked(Revocations.Kind.API_KEY, key.sha256());
    }

    CompletionStage<Reply> rotateKey(Call call, String id) {
        Duration overlap = overlap(call);
        return newKey(call, account -> "replaces " + account.key(id).label(), (account, hash) -> {
            if (isRevoked(account.key(id))) {
                throw Refusal.conflict("The operator has revoked this key. Make a new key instead.");
            }
            return account.rotateKey(id, hash, overlap, portal.maxKeys(), accounts.now());
        });
    }

    /** Keys that cannot be rotated end with the overlap too, so that a former colleague knows none that works. */
    CompletionStage<Reply> rotateAll(Call call) {
        Duration overlap = overlap(call);
        ObjectNode json = Reply.object();
        return accounts.change(call, seat -> {
                    Instant now = accounts.now();
                    Map<Boolean, List<ApiKey>> rotatable =
                            accounts.enabled(seat).account().consumer().apiKeys().stream()
                                    .collect(Collectors.partitioningBy(
                                            key -> Account.isRotatable(key, now) && !isRevoked(key)));
                    if (seat.account().consumer().apiKeys().isEmpty()) {
                        throw Refusal.conflict("You have no keys.");
                    }
                    Account next = seat.account().endKeys(rotatable.getOrDefault(false, List.of()), now.plus(overlap));
                    ArrayNode made = json.putArray("keys");
                    for (ApiKey old : rotatable.getOrDefault(true, List.of())) {
                        String secret = ApiKeys.next();
                        next = next.rotateKey(Account.id(old), Sha256.hex(secret), overlap, portal.maxKeys(), now);
                        made.add(key(newest(next)).put("key", secret).put("replaces", old.id()));
                    }
                    return new Accounts.Change(seat.with(next), "all keys rotated");
                })
                .thenApply(_ -> Reply.json(201, json));
    }

    private CompletionStage<Reply> newKey(
            Call call, Function<Account, String> what, BiFunction<Account, String, Account> edit) {
        String secret = ApiKeys.next();
        return accounts.change(call, seat -> {
                    Account next = edit.apply(accounts.enabled(seat).account(), Sha256.hex(secret));
                    return new Accounts.Change(
                            seat.with(next), "key " + newest(next).label() + " " + what.apply(seat.account()));
                })
                .thenApply(seat -> Reply.json(201, key(newest(seat.account())).put("key", secret)));
    }

    private static ApiKey newest(Account account) {
        List<ApiKey> keys = account.consumer().apiKeys();
        return keys.getLast();
    }

    CompletionStage<Reply> deleteKey(Call call, String id) {
        return accounts.change(
                        call,
                        seat -> new Accounts.Change(
                                seat.with(seat.account().deleteKey(id)),
                                "key " + seat.account().key(id).label() + " deleted"))
                .thenApply(this::show);
    }

    /** The customers of a plan that was removed may choose another. */
    private boolean isFixed(String plan) {
        return !portal.plans().contains(plan) && catalog.plan(plan).isPresent();
    }
}
