package io.weir.node.portal;

import static io.weir.node.support.Waits.await;
import static io.weir.node.support.Waits.runOn;

import io.weir.config.model.Consumer;
import io.weir.node.admin.AdminException;
import io.weir.node.admin.AdminExtension;
import io.weir.node.admin.AdminRequest;
import io.weir.node.admin.AdminResponses;
import io.weir.node.admin.AdminRole;
import io.weir.node.admin.AdminRoutes;
import io.weir.node.admin.AdminServices;
import io.weir.node.admin.JsonBody;
import io.weir.node.consumers.ConsumerStore;
import io.weir.protocol.admin.SignUpReports;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.UnaryOperator;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/** {@code /v1/sign-ups}: the customers of portals, and the operator's decisions on their requests. */
public final class SignUpResource implements AdminExtension {
    private static final String ALL = "/v1/sign-ups";
    private static final String PLAN = "the plan that the consumer has requested";

    private final ConsumerStore store;
    private final Executor blocking;

    public SignUpResource(ConsumerStore store, Executor blocking) {
        this.store = store;
        this.blocking = blocking;
    }

    @Override
    public void register(AdminRoutes routes, AdminServices ports, ActorSystem<?> system) {
        routes.add("GET", ALL, AdminRole.VIEWER, "a page of the sign-ups that wait for approval, or of all", this::list)
                .alsoForConsumerRole()
                .addWithBody(
                        "POST",
                        ALL + "/{name}/approve",
                        AdminRole.CONSUMERS,
                        "gives a customer the requested plan",
                        call -> {
                            call.allowQuery();
                            JsonBody body = JsonBody.read(call, system, "plan");
                            String plan = body.text("plan", 1000, PLAN);
                            return decide(call, "plan " + plan + " approved", account -> {
                                Account approved = account.approve(plan);
                                if (ports.config().live().document().plan(plan).isEmpty()) {
                                    throw Refusal.conflict(
                                            "The configuration no longer has this plan. Reject the sign-up.");
                                }
                                return approved;
                            });
                        })
                .addWithBody(
                        "POST",
                        ALL + "/{name}/reject",
                        AdminRole.CONSUMERS,
                        "rejects a customer's request for a plan",
                        call -> {
                            call.allowQuery();
                            JsonBody body = JsonBody.read(call, system, "plan", "reason");
                            String plan = body.text("plan", 1000, PLAN);
                            String reason = body.optional("reason", 200, "text for the customer")
                                    .orElse("");
                            return decide(call, "plan " + plan + " rejected", account -> account.reject(plan, reason));
                        });
    }

    private HttpResponse list(AdminRequest call) {
        call.allowQuery("all", "after", "limit");
        call.rejectRepeatedQuery();
        boolean all = call.flag("all");
        int limit = call.number("limit", 1, 1000, 100);
        String after = call.query("after").orElse("");
        return runOn(blocking, () -> {
            List<SignUpReports.SignUp> found = store
                    .consumers()
                    .search(
                            Consumer.SIGNED_UP_PREFIX,
                            after,
                            limit + 1,
                            all ? Account.SUBJECT : Account.REQUESTED,
                            consumer -> {
                                Account account = new Account(consumer);
                                return account.isOfPortal()
                                        && (all || !account.requested().isEmpty());
                            })
                    .stream()
                    .map(consumer -> view(new Account(consumer)))
                    .toList();
            return AdminResponses.json(
                    200,
                    new SignUpReports.Page(
                            found.stream().limit(limit).toList(),
                            found.size() > limit ? found.get(limit - 1).consumer() : ""));
        });
    }

    private HttpResponse decide(AdminRequest call, String what, UnaryOperator<Account> decision) {
        String name = call.segment("name");
        ConsumerStore.Updated updated = await(store.update(name, stored -> {
            Account account =
                    stored.map(Account::new).filter(Account::isOfPortal).orElseThrow(() -> noCustomer(name));
            try {
                return decision.apply(account).consumer();
            } catch (Refusal refusal) {
                throw AdminException.of(409, "sign-up-changed", "The sign-up has changed", refusal.problem.detail());
            }
        }));
        call.attempt().changed(List.of("consumer " + name + ": " + what));
        return AdminResponses.json(
                200, new SignUpReports.Decided(view(new Account(updated.consumer())), updated.missing()));
    }

    static AdminException noCustomer(String name) {
        return AdminException.notFound(
                "name", "There is no customer \"" + name + "\" of a portal.", "a consumer of GET " + ALL);
    }

    private static SignUpReports.SignUp view(Account account) {
        boolean pending = !account.requested().isEmpty();
        String state = account.consumer().disabled()
                ? "disabled"
                : pending
                        ? "pending"
                        : !account.plan().isEmpty()
                                ? "active"
                                : account.fact(Account.REJECTED).isEmpty() ? "left" : "rejected";
        return new SignUpReports.SignUp(
                account.consumer().name(),
                state,
                account.fact(Account.NAME),
                account.fact(Account.EMAIL),
                !account.fact(Account.EMAIL_VERIFIED).isEmpty(),
                account.fact(Account.ISSUER),
                account.fact(Account.SUBJECT),
                account.plan(),
                account.requested(),
                pending ? account.fact(Account.REQUESTED_AT) : "");
    }
}
