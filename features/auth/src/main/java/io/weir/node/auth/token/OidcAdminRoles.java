package io.weir.node.auth.token;

import io.weir.config.formation.NodeSettings;
import io.weir.config.model.Credential;
import io.weir.config.model.Credential.ClaimMapping;
import io.weir.config.model.Credential.TokenKeys;
import io.weir.config.model.SecretRef;
import io.weir.node.admin.AdminIssuer;
import io.weir.node.admin.AdminRole;
import io.weir.node.auth.Revocations;
import io.weir.node.auth.decide.RoleClaims;
import io.weir.policy.api.support.Claims;
import io.weir.protocol.hash.Sha256;
import io.weir.protocol.http.value.Unicode;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Derives admin roles from an issuer's tokens, verified as in the data plane. Thread-safe, never blocks. */
public final class OidcAdminRoles implements AdminIssuer {
    private static final Duration LEEWAY = Duration.ofSeconds(30);
    private static final int MAX_NAME_LENGTH = 256;
    static final List<AdminRole> RANKS = List.of(AdminRole.ADMIN, AdminRole.OPERATOR, AdminRole.VIEWER);

    private final TokenValidator judge;
    private final RoleClaims roles;
    private final NodeSettings.AdminOidc oidc;
    private final Revocations revocations;
    private final Executor executor;

    private OidcAdminRoles(
            TokenValidator judge, NodeSettings.AdminOidc oidc, Revocations revocations, Executor executor) {
        this.judge = judge;
        roles = roles(oidc);
        this.oidc = oidc;
        this.revocations = revocations;
        this.executor = executor;
    }

    /**
     * Begins to fetch the issuer's keys. Blocks on the disk.
     *
     * @param executor runs callbacks that had to wait for the issuer
     * @throws io.weir.policy.api.StagingException when a file that is referred to cannot be used
     */
    public static AdminIssuer of(
            NodeSettings.AdminOidc oidc, IdentityProviders providers, Revocations revocations, Executor executor) {
        return oidc.audience().isEmpty()
                ? NONE
                : new OidcAdminRoles(providers.validator(credential(oidc)), oidc, revocations, executor);
    }

    static RoleClaims roles(NodeSettings.AdminOidc oidc) {
        NodeSettings.AdminClients roles = oidc.roles();
        return new RoleClaims(
                oidc.roleClaim(),
                Stream.of(roles.admins(), roles.operators(), roles.viewers())
                        .map(names -> names.stream().map(Unicode::normalize).collect(Collectors.toUnmodifiableSet()))
                        .toList());
    }

    static SecretRef file(Path file) {
        return new SecretRef(SecretRef.Kind.FILE, file.toAbsolutePath().toString());
    }

    private static Credential.Jwt credential(NodeSettings.AdminOidc oidc) {
        Optional<SecretRef> trust = oidc.trust().map(OidcAdminRoles::file);
        TokenKeys keys = oidc.jwks().isPresent()
                ? new TokenKeys.Published(oidc.jwks().get(), trust)
                : new TokenKeys.Discovered(Optional.empty(), trust, false);
        return new Credential.Jwt(
                List.of(oidc.issuer()),
                oidc.audience(),
                keys,
                List.of(),
                LEEWAY,
                Map.of(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                false,
                ClaimMapping.DEFAULT);
    }

    @Override
    public CompletionStage<Result> holder(String token) {
        byte[] bytes = token.getBytes(StandardCharsets.UTF_8);
        byte[] hash = Sha256.of(bytes);
        VerifiedToken known = judge.cached(hash);
        if (known != null) {
            return CompletableFuture.completedFuture(holder(known.claims()));
        }
        CompletableFuture<TokenValidator.Outcome> later = new CompletableFuture<>();
        TokenValidator.Outcome outcome = judge.verify(hash, bytes, executor, later::complete);
        if (outcome != null) {
            later.complete(outcome);
        }
        return later.thenApply(this::response);
    }

    private Result response(TokenValidator.Outcome outcome) {
        if (outcome instanceof TokenValidator.Outcome.Good good) {
            return holder(good.claims());
        }
        return outcome instanceof TokenValidator.Outcome.Unknown ? Result.UNKNOWN : Result.INVALID;
    }

    private Result holder(Map<String, Object> tokenClaims) {
        Map<String, Object> claims = Claims.verified(tokenClaims, oidc.trustsEmail());
        String name = Claims.text(claims, oidc.nameClaim());
        String id = Claims.text(claims, "jti");
        boolean revoked = !id.isEmpty() && revocations.isRevoked(Revocations.Kind.TOKEN, id);
        if (revoked || !isName(name)) {
            return Result.INVALID;
        }
        return roles.rank(claims)
                .<Result>map(rank -> new Result.Holder(name, RANKS.get(rank)))
                .orElseGet(() -> new Result.NoRole(name));
    }

    /** The name is written to the history, the audit log and tab-separated token and revocation records. */
    static boolean isName(String name) {
        return !name.isBlank()
                && name.length() <= MAX_NAME_LENGTH
                && name.chars().noneMatch(Character::isISOControl);
    }
}
