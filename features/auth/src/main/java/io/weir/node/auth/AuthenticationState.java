package io.weir.node.auth;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.weir.config.model.Consumer;
import io.weir.config.model.Policy;
import io.weir.config.model.Policy.FailedLoginLimit;
import io.weir.config.model.SecretRef;
import io.weir.node.auth.BasicAuthenticator.PasswordChecks;
import io.weir.node.auth.token.SignatureProvider;
import io.weir.node.consumers.StoredConsumers;
import io.weir.node.state.Limiter.Limiters;
import io.weir.node.support.NodeClock;
import io.weir.policy.api.BoundedWork;
import io.weir.protocol.hash.Sha256;
import java.lang.ref.WeakReference;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Authentication state that outlives revisions: compiled consumers, recent password checks and failed logins. Thread-safe. */
public final class AuthenticationState {
    /** Queued signature checks: about one second on one core (ECDSA and Ed25519 take 0.5 ms). */
    private static final int MAX_WAITING = 2_000;

    private final PasswordChecks passwords;
    private final BoundedWork signatures;
    private final Limiters limiters;
    private final InstantSource clock;
    private final FailedLoginLimiter.Memory counted;
    private final Revocations revocations;
    private final StoredConsumers stored;

    /** An entry exists while the filter of a revision refers to it. */
    private final Cache<Map.Entry<FailedLoginLimit, String>, FailedLoginLimiter> guesses =
            Caffeine.newBuilder().weakValues().build();

    /** By the policy's name and the hash of the text, for as long as a revision refers to them. */
    private final Cache<List<String>, KeyList> keyLists =
            Caffeine.newBuilder().weakValues().build();

    /** Weak, so that a discarded revision takes no memory. */
    private volatile WeakReference<ConsumerIndex> previous = new WeakReference<>(null);

    public AuthenticationState(AuthPorts ports) {
        revocations = ports.revocations();
        stored = ports.consumers();
        passwords = new PasswordChecks(ports.workers());
        signatures = new BoundedWork(ports.workers(), SignatureProvider.MAX_THREADS, MAX_WAITING);
        limiters = ports.limiters();
        clock = ports.services().get(NodeClock.class);
        counted = ports.services().get(FailedLoginLimiter.Memory.class);
    }

    /** Indexes the consumers of a revision. Only those that differ from the previous call are compiled. */
    public ConsumerIndex consumers(List<Consumer> consumers) {
        ConsumerIndex known = previous.get();
        ConsumerIndex index =
                known == null ? new ConsumerIndex(consumers, revocations, stored, clock) : known.with(consumers);
        previous = new WeakReference<>(index);
        return index;
    }

    /** Reads the list, and compiles it unless an earlier revision had the same text. Blocks. */
    KeyList keyList(String policy, SecretRef source, AuthPorts ports) {
        String text = ports.text(source);
        return keyLists.get(
                List.of(policy, Sha256.hex(text)), _ -> new KeyList(policy, source.toString(), text, revocations));
    }

    PasswordChecks passwords() {
        return passwords;
    }

    /** Runs signature work that is too slow for an event loop. */
    BoundedWork signatures() {
        return signatures;
    }

    /**
     * Shared by policies with the same limit, so that failures count against all of them. The policy of an independent
     * team has its own, as its users are other people with the same names.
     */
    FailedLoginLimiter guesses(Policy.Authenticate policy) {
        return guesses(policy.guessing(), policy.stripsElsewhere() ? "" : " at " + policy.name());
    }

    FailedLoginLimiter guesses(Optional<FailedLoginLimit> limit, String scope) {
        return limit.map(FailedLoginLimit::effective)
                .map(terms -> guesses.get(
                        Map.entry(terms, scope), _ -> FailedLoginLimiter.of(terms, scope, limiters, counted)))
                .orElse(FailedLoginLimiter.NOT_COUNTED);
    }
}
