package io.weir.node.credentials;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.weir.config.model.BackendCredentials;
import io.weir.node.cluster.ConditionalEntries;
import io.weir.node.credentials.decide.TokenState;
import io.weir.node.secrets.Sealer;
import io.weir.node.state.Snapshot;
import io.weir.node.support.OnDemandTask;
import io.weir.protocol.json.DataFormat;
import java.io.IOException;
import java.time.InstantSource;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.commons.codec.digest.DigestUtils;

/** The OAuth 2 tokens of all upstreams: one encrypted entry of the replicated log for each client. Thread-safe. */
public final class SharedTokens {
    /** Part of the stored format. */
    public static final String SET = "backend-tokens";

    final ConditionalEntries entries;
    final Sealer sealer;
    final InstantSource clock;
    final OnDemandTask.Scheduler scheduler;
    final Executor workers;
    /** A token is kept as long as a revision refers to it, live or staged. */
    private final Cache<String, SharedToken> tokens =
            Caffeine.newBuilder().weakValues().build();

    /** @param follow starts the entries with a listener for the ids that change */
    public SharedTokens(
            Function<Consumer<Set<String>>, ConditionalEntries> follow,
            Sealer sealer,
            InstantSource clock,
            OnDemandTask.Scheduler scheduler,
            Executor workers) {
        this.sealer = sealer;
        this.clock = clock;
        this.scheduler = scheduler;
        this.workers = workers;
        entries = follow.apply(
                ids -> tokens.getAllPresent(ids).values().forEach(token -> workers.execute(token::onChange)));
    }

    SharedToken of(BackendCredentials.OAuth2 client) {
        SharedToken token = tokens.get(id(client), id -> new SharedToken(id, client.timeout(), this));
        token.onChange();
        return token;
    }

    /** Upstreams with the same settings share a token. It outlasts a change of the secret's content. */
    private static String id(BackendCredentials.OAuth2 client) {
        List<Object> settings = List.of(
                client.tokenUrl(),
                client.clientId(),
                client.secret().map(Object::toString).orElse(""),
                client.auth().map(auth -> auth.word()).orElse(""),
                client.keyId().orElse(""),
                String.join(" ", client.scopes()),
                client.audience().orElse(""),
                client.resources(),
                client.trust().map(Object::toString).orElse(""),
                client.timeout().toMillis());
        return DigestUtils.sha256Hex(
                String.join("\n", settings.stream().map(Object::toString).toList())
                        + client.exchange()
                                .map(exchange -> "\n" + exchange.subjectToken() + exchange.type())
                                .orElse(""));
    }

    /** Removes the entries of clients that the configuration no longer has. Nodes that still use one keep their copy. */
    public void retain(Snapshot live) {
        Map<String, String> before = entries.local();
        if (before.isEmpty() || live.revision() == 0) {
            return;
        }
        Map<String, String> removals = new HashMap<>();
        before.keySet().forEach(id -> removals.put(id, ""));
        live.document().upstreams().forEach(upstream -> {
            if (upstream.credentials().orElse(null) instanceof BackendCredentials.OAuth2 client) {
                removals.remove(id(client));
            }
        });
        if (!removals.isEmpty()) {
            entries.replace(before, removals);
        }
    }

    String seal(String id, TokenState state) {
        return Base64.getEncoder().encodeToString(sealer.seal(SET, id, DataFormat.JSON.bytes(state)));
    }

    /** Empty if there is no entry, or this node cannot decrypt it. */
    Optional<TokenState> open(String id, String text) {
        try {
            byte[] json = text.isEmpty()
                    ? null
                    : sealer.open(SET, id, Base64.getDecoder().decode(text));
            return json == null ? Optional.empty() : Optional.of(DataFormat.JSON.read(json, TokenState.class));
        } catch (IOException | IllegalArgumentException _) {
            return Optional.empty();
        }
    }
}
