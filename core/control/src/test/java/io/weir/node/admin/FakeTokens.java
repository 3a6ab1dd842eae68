package io.weir.node.admin;

import io.weir.node.support.ReplicationResult;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/** Tokens in memory; the secret of a token is "secret-of-" and its name. */
public final class FakeTokens implements AdminTokens {
    public final Map<String, Token> bySecret = new ConcurrentHashMap<>();
    public volatile ReplicationResult spread = new ReplicationResult(List.of("node-1", "node-2"), List.of(), true);

    public String secretOf(String name, AdminRole role) {
        return create(name, role, Optional.empty(), "test", "")
                .toCompletableFuture()
                .join()
                .secret();
    }

    @Override
    public CompletionStage<Issued> create(
            String name, AdminRole role, Optional<Instant> expires, String by, String part) {
        Token token = new Token("id-" + name, name, role, Instant.now(), expires, by, Optional.empty(), part);
        bySecret.put("secret-of-" + name, token);
        return CompletableFuture.completedFuture(new Issued(token, "secret-of-" + name, spread));
    }

    @Override
    public CompletionStage<ReplicationResult> revoke(String id) {
        bySecret.values().removeIf(token -> token.id().equals(id));
        return CompletableFuture.completedFuture(spread);
    }

    @Override
    public Optional<Token> find(String secret, Instant now) {
        return Optional.ofNullable(bySecret.get(secret)).filter(token -> !isOver(token, now));
    }

    @Override
    public Optional<Token> expired(String secret, Instant now) {
        return Optional.ofNullable(bySecret.get(secret)).filter(token -> isOver(token, now));
    }

    private static boolean isOver(Token token, Instant now) {
        return token.expires().filter(end -> !now.isBefore(end)).isPresent();
    }

    @Override
    public List<Token> list() {
        return List.copyOf(bySecret.values());
    }

    @Override
    public boolean caughtUp() {
        return true;
    }
}
