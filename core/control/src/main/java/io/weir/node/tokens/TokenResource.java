package io.weir.node.tokens;

import static io.weir.node.support.Waits.await;

import io.weir.config.parse.ValueParsers;
import io.weir.node.admin.AdminException;
import io.weir.node.admin.AdminExtension;
import io.weir.node.admin.AdminRequest;
import io.weir.node.admin.AdminResponses;
import io.weir.node.admin.AdminRole;
import io.weir.node.admin.AdminRoutes;
import io.weir.node.admin.AdminServices;
import io.weir.node.admin.AdminTokens;
import io.weir.node.admin.AdminTokens.Token;
import io.weir.node.admin.JsonBody;
import io.weir.node.cluster.ClusterView;
import io.weir.node.cluster.NodeScope;
import io.weir.node.configuration.PartAccess;
import io.weir.node.support.ReplicationResult;
import io.weir.protocol.admin.RevocationsReport;
import io.weir.protocol.admin.TokensReport;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/** {@code /v1/tokens}: manages admin API tokens. */
public final class TokenResource implements AdminExtension {
    private static final int MAX = 1000;
    private static final int MAX_NAME_LENGTH = 64;
    private static final int MAX_PART_LENGTH = 100;
    private static final String NAMES = "a name of up to 64 letters, digits, '.', '_' or '-' that no other token has";
    private static final String ROLES =
            Arrays.stream(AdminRole.values()).map(AdminRole::word).collect(Collectors.joining(", "));

    private final ActorSystem<?> system;
    private final AdminTokens tokens;
    private final ClusterView cluster;

    public TokenResource(ActorSystem<?> system, AdminTokens tokens, ClusterView cluster) {
        this.cluster = cluster;
        this.system = system;
        this.tokens = tokens;
    }

    @Override
    public void register(AdminRoutes routes, AdminServices ports, ActorSystem<?> system) {
        routes.add("GET", "/v1/tokens", AdminRole.ADMIN, "lists admin tokens", this::list)
                .addWithBody(
                        "POST",
                        "/v1/tokens",
                        AdminRole.ADMIN,
                        "creates a token; its secret is returned only once",
                        this::create)
                .add("DELETE", "/v1/tokens/{id}", AdminRole.ADMIN, "revokes a token on all nodes", this::revoke);
    }

    HttpResponse list(AdminRequest call) {
        call.allowQuery();
        return AdminResponses.ok(new TokensReport(
                tokens.list().stream().map(TokenResource::report).toList()));
    }

    HttpResponse create(AdminRequest call) {
        call.allowQuery();
        JsonBody body = JsonBody.read(call, system, "name", "role", "expires", "part");
        String name = ValueParsers.name(body.text("name", MAX_NAME_LENGTH, NAMES))
                .orElseThrow(() -> AdminException.badRequest("name", "The name is invalid.", NAMES));
        AdminRole role = AdminRole.of(body.text("role", MAX_NAME_LENGTH, ROLES))
                .orElseThrow(() -> AdminException.badRequest("role", "There is no such role.", ROLES));
        Optional<Instant> expires =
                body.future("expires", NodeScope.clock(system).instant());
        String part = body.optional("part", MAX_PART_LENGTH, ValueParsers.NAME)
                .map(PartAccess::name)
                .orElse("");
        if (!part.isEmpty() && role != AdminRole.ADMIN) {
            throw AdminException.badRequest("role", "Only admins can be limited to a part.", "admin, or no part");
        }

        List<Token> known = tokens.list();
        if (name.equals(AdminTokens.NODE_HOLDER)
                || known.stream().anyMatch(token -> token.name().equals(name))) {
            throw new AdminException(AdminException.of(
                            409,
                            "name-taken",
                            "The token name is already in use",
                            "Choose another name: names identify callers in the audit log.")
                    .report()
                    .at("name", NAMES));
        }
        if (known.size() >= MAX) {
            throw AdminException.of(409, "too-many-tokens", "Too many tokens", "Revoke unused tokens.");
        }
        call.attempt()
                .changed(List.of(
                        "token " + name + " (" + role.word() + (part.isEmpty() ? "" : ":" + part) + "): added"));
        AdminTokens.Issued issued =
                await(tokens.create(name, role, expires, call.caller().name(), part));
        return issued.spread().stored() ? issued(issued) : withdraw(call, issued.token());
    }

    /** Nobody gets the secret, so the token would only occupy its name. */
    private HttpResponse withdraw(AdminRequest call, Token token) {
        call.attempt().changed(List.of());
        await(tokens.revoke(token.id()));
        throw AdminException.notStored("The token was not created.");
    }

    private static HttpResponse issued(AdminTokens.Issued issued) {
        return AdminResponses.json(
                issued.spread().everywhere() ? 201 : 202,
                new TokensReport.Issued(
                        report(issued.token()),
                        issued.secret(),
                        issued.spread().applied(),
                        issued.spread().missing()));
    }

    HttpResponse revoke(AdminRequest call) {
        call.allowQuery();
        String id = call.segment("id");
        Token token = tokens.list().stream()
                .filter(known -> known.id().equals(id))
                .findFirst()
                .orElseThrow(() -> AdminException.notFound("id", "There is no such token.", "an id of GET /v1/tokens"));
        boolean ofNode = id.startsWith(AdminTokens.NODE_ID);
        if (ofNode
                && cluster.members().stream().anyMatch(member -> member.name().equals(token.by()))) {
            throw AdminException.of(
                    409,
                    "token-in-use",
                    "The token belongs to a node",
                    "To revoke it, remove the file of weir.admin.token-file on " + token.by()
                            + " and restart the node, which creates a new token.");
        }
        String name = ofNode ? id : token.name();
        call.attempt().changed(List.of("token " + name + " (" + token.role().word() + "): removed"));
        ReplicationResult spread = await(tokens.revoke(id));
        if (!spread.stored()) {
            throw AdminException.notStored();
        }
        return AdminResponses.json(
                spread.everywhere() ? 200 : 202,
                new RevocationsReport.Applied(
                        id,
                        spread.applied(),
                        spread.missing(),
                        NodeScope.clock(system).instant().toString()));
    }

    private static TokensReport.Token report(Token token) {
        return new TokensReport.Token(
                token.id(),
                token.name(),
                token.role().word(),
                token.created().toString(),
                token.expires().map(Instant::toString).orElse(""),
                token.by(),
                token.lastUsed().map(Instant::toString).orElse(""),
                token.part());
    }
}
