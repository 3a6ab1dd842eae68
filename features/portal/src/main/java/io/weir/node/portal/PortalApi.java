package io.weir.node.portal;

import io.weir.config.model.Credential;
import io.weir.node.admin.AuditLog;
import io.weir.node.auth.Revocations;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The JSON API of {@code docs/reference/portal.md}. No call names a consumer: each works on that of its login. Runs on workers. */
final class PortalApi {
    private static final String API = "plans/([^/]+)/apis/(\\d{1,6})/";

    private final List<Endpoint> endpoints = new ArrayList<>();
    private final PortalServices services;

    /** @param open whether visitors of a public portal may call it */
    private record Endpoint(
            String method, Pattern path, boolean open, BiFunction<Call, Matcher, CompletionStage<Reply>> handler) {}

    PortalApi(
            PortalPolicy portal,
            Optional<Credential.Oidc> oidc,
            Catalog catalog,
            PortalServices services,
            Revocations revocations) {
        this.services = services;
        Accounts accounts = new Accounts(services, catalog, revocations);
        AccountCalls account = new AccountCalls(portal, catalog, accounts, revocations);
        open("portal", (call, _) -> account.portal(call, oidc));
        add("GET", "account", (call, _) -> accounts.refresh(call).thenApply(account::show));
        add("PUT", "plan", (call, _) -> account.choose(call));
        add("DELETE", "plan", (call, _) -> account.leave(call));
        add("POST", "keys", (call, _) -> account.addKey(call));
        add("POST", "keys/rotate", (call, _) -> account.rotateAll(call));
        add("POST", "keys/([^/]+)/rotate", (call, path) -> account.rotateKey(call, path.group(1)));
        add("DELETE", "keys/([^/]+)", (call, path) -> account.deleteKey(call, path.group(1)));

        UsageCalls usage = new UsageCalls(catalog, services);
        add("GET", "usage", (call, _) -> accounts.read(call).thenCompose(seat -> usage.usage(seat.account())));
        add("GET", "bills", (call, _) -> accounts.read(call).thenCompose(seat -> usage.bills(seat.account())));
        add("GET", "errors", (call, _) -> accounts.read(call).thenCompose(seat -> usage.errors(seat.account())));

        TeamCalls team = new TeamCalls(portal.realm(), accounts);
        add("GET", "team", (call, _) -> accounts.read(call).thenApply(team::show));
        add("PUT", "team", (call, _) -> team.rename(call));
        add("PUT", "team/members/([^/]+)", (call, path) -> team.setRole(call, path.group(1)));
        add("DELETE", "team/members/([^/]+)", (call, path) -> team.remove(call, path.group(1)));
        add("POST", "team/invitations", (call, _) -> team.invite(call));
        add("DELETE", "team/invitations/([^/]+)", (call, path) -> team.withdraw(call, path.group(1)));
        add("POST", "invitation/preview", (call, _) -> CompletableFuture.completedFuture(team.preview(call)));
        add("POST", "invitation/accept", (call, _) -> team.accept(call).thenApply(account::show));

        ReferenceCalls reference = new ReferenceCalls(portal, catalog, accounts);
        open("plans/([^/]+)/apis", (call, path) -> reference.apis(call, path.group(1)));
        open("plans/([^/]+)/outlines", (call, path) -> reference.outlines(call, path.group(1)));
        open(
                API + "openapi\\.json",
                (call, path) -> reference.openApi(call, path.group(1), Integer.parseInt(path.group(2))));
        open(API + "reference", (call, path) -> reference.frame(call, path.group(1), Integer.parseInt(path.group(2))));
    }

    private void add(String method, String path, BiFunction<Call, Matcher, CompletionStage<Reply>> handler) {
        endpoints.add(new Endpoint(method, Pattern.compile(path), false, handler));
    }

    private void open(String path, BiFunction<Call, Matcher, Reply> handler) {
        endpoints.add(
                new Endpoint("GET", Pattern.compile(path), true, handler.andThen(CompletableFuture::completedFuture)));
    }

    private Stream<Endpoint> at(String path) {
        return endpoints.stream().filter(one -> one.path.matcher(path).matches());
    }

    List<String> methods(String path) {
        return at(path).map(Endpoint::method).toList();
    }

    boolean needsLogin(String path) {
        return at(path).anyMatch(one -> !one.open);
    }

    /**
     * @param method one of {@link #methods}
     * @param base what precedes {@code path} in the request
     */
    CompletionStage<Reply> handle(String method, String base, String path, Call call) {
        for (Endpoint endpoint : endpoints) {
            Matcher matcher = endpoint.path.matcher(path);
            if (endpoint.method.equals(method) && matcher.matches()) {
                CompletionStage<Reply> reply = endpoint.handler.apply(call, matcher);
                return reply.handle((done, failure) -> failure == null ? done.status() : 503)
                        .thenCompose(status ->
                                audit(call, method, base + path, status).thenCompose(_ -> reply));
            }
        }
        throw new IllegalArgumentException(method);
    }

    private CompletionStage<?> audit(Call call, String method, String resource, int status) {
        if (call.changes().isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        long revision = services.revision.getAsLong();
        String who = Team.Member.of(call.login(), false, false).label();
        return services.audit.apply(new AuditLog.Event(
                who,
                AuditLog.CUSTOMER,
                call.address(),
                method,
                resource,
                status,
                "",
                revision,
                revision,
                call.changes()));
    }
}
