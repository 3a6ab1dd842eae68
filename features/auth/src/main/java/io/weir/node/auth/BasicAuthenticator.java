package io.weir.node.auth;

import com.github.benmanes.caffeine.cache.AsyncCache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.weir.config.model.Consumer;
import io.weir.config.model.Credential;
import io.weir.config.model.PasswordHash;
import io.weir.config.model.Policy;
import io.weir.node.auth.Authenticator.AuthenticatorContext;
import io.weir.node.auth.Authenticator.CredentialStripper;
import io.weir.node.auth.FailedLoginLimiter.FailedLogin;
import io.weir.node.auth.decide.BasicCredentials;
import io.weir.node.auth.decide.Passwords;
import io.weir.node.consumers.UniqueValue;
import io.weir.node.support.LogThrottle;
import io.weir.policy.api.FilterContext;
import io.weir.policy.api.Identity;
import io.weir.policy.api.StagingException;
import io.weir.protocol.hash.Sha256;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.Problem;
import io.weir.protocol.http.RequestHead;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import javax.crypto.Mac;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * HTTP Basic authentication (RFC 7617). Passwords are checked on workers unless the result is cached. Unknown users are
 * checked against another user's hash to equalize timing.
 */
final class BasicAuthenticator implements Authenticator {
    private static final Logger LOG = LoggerFactory.getLogger(BasicAuthenticator.class);
    private static final LogThrottle WARNINGS = new LogThrottle();
    private static final Problem OVERLOADED =
            Problem.of(503, "overloaded", "Too many passwords are waiting to be checked");
    private static final HeaderName AUTHORIZATION = HeaderName.of("authorization");
    private static final String METHOD = "basic";
    private static final byte[] SCHEME = {'b', 'a', 's', 'i', 'c'};

    private final String challenge;
    private final CredentialStripper stripping;
    private final PasswordChecks checks;
    private final FailedLoginLimiter guesses;
    private final Map<String, Login> logins = new HashMap<>();
    private final List<Login> hashes = new ArrayList<>();

    private final ConsumerIndex consumers;
    private final String usersFile;
    /** The passwords of consumers are not accepted. */
    private final boolean onlyOfFile;

    /** The last login of a stored consumer. Unknown users are checked against it if there is no other. */
    private volatile @Nullable Login decoy;

    /** @param ofFile its user is whichever consumer has that name */
    private record Login(String hashText, PasswordHash hash, Result known, boolean ofFile) {}

    BasicAuthenticator(Credential.Basic basic, AuthenticatorContext parts) {
        challenge = "Basic realm=\"" + basic.realm() + "\", charset=\"UTF-8\"";
        stripping = parts.stripping();
        checks = parts.state().passwords();
        guesses = parts.guesses();
        consumers = parts.consumers();
        usersFile = basic.users().orElse("");
        onlyOfFile = basic.users().isPresent() && Policy.Authenticate.isOfNamespace(parts.policy());
        for (Consumer consumer :
                onlyOfFile ? List.<Consumer>of() : parts.consumers().all()) {
            consumer.basic().ifPresent(own -> add(own.username(), login(own, owner(consumer))));
        }
        basic.users().ifPresent(file -> addAll(file, parts));
    }

    private Identity owner(Consumer consumer) {
        Optional<Consumer.Basic> checked = consumer.basic();
        return consumers.identity(consumer, METHOD, holder -> holder.basic().equals(checked));
    }

    private static Login login(Consumer.Basic basic, Identity owner) {
        PasswordHash hash = PasswordHash.parse(basic.password())
                .orElseThrow(() -> new IllegalArgumentException(
                        "consumer \"" + owner.consumer().name() + "\" has no password hash"));
        return new Login(basic.password(), hash, new Result.ValidCredential(owner), false);
    }

    private @Nullable Login find(String username) {
        UniqueValue user = new UniqueValue(UniqueValue.Kind.USER, username);
        Consumer stored = onlyOfFile ? null : consumers.stored().find(user).orElse(null);
        if (stored != null) {
            Login login = login(stored.basic().orElseThrow(), owner(stored));
            decoy = login;
            return login;
        }
        Login login = logins.get(username);
        return login == null || !login.ofFile && consumers.isReplaced(login.known) ? null : login;
    }

    private boolean add(String username, Login login) {
        hashes.add(login);
        return logins.putIfAbsent(username, login) == null;
    }

    /** Reads an htpasswd file. A user with a consumer's name is that consumer. */
    private void addAll(String file, AuthenticatorContext parts) {
        Map<String, String> users = PasswordFile.read(file, parts.ports());
        users.forEach((name, hash) -> {
            Identity identity = consumers.findConfigured(name).isPresent()
                    ? consumers.configured(name, METHOD)
                    : consumers.undeclared(name, METHOD);
            Result known =
                    new Result.ValidCredential(identity.limitedTo(KeyList.OfRevision.whileInFile(file, name, hash)));
            if (!add(name, new Login(hash, PasswordHash.ofFile(hash).orElseThrow(), known, true))) {
                throw new StagingException(file + ": the user \"" + name + "\" has a password already, as a consumer");
            }
        });
        if (users.values().stream().anyMatch(hash -> hash.startsWith("$apr1$")) && WARNINGS.tryAcquire()) {
            LOG.warn(
                    "{} has apr1 hashes, from which passwords are quickly guessed; replace them with those of htpasswd -B",
                    file);
        }
    }

    @Override
    public Result authenticate(FilterContext exchange, AuthCallback later) {
        RequestHead head = exchange.head();
        long range = AuthSchemes.find(head, AUTHORIZATION, SCHEME);
        if (range < 0) {
            return Result.ABSENT;
        }
        stripping.header(exchange, AUTHORIZATION);
        BasicCredentials sent = BasicCredentials.parse(head.buffer(), (int) (range >>> 32), (int) range);
        if (sent == null || hashes.isEmpty() && !consumers.stored().inUse()) {
            return Result.WRONG;
        }
        if (guesses.rejectIfBlocked(exchange, sent.username())) {
            return Result.RESPONDED;
        }
        return check(exchange, sent, new FailedLogin(sent.username(), (int) (range >>> 32), (int) range), later);
    }

    @Override
    public void strip(FilterContext exchange) {
        if (AuthSchemes.find(exchange.head(), AUTHORIZATION, SCHEME) >= 0) {
            stripping.header(exchange, AUTHORIZATION);
        }
    }

    @Override
    public void withhold(FilterContext exchange) {
        RequestHead head = exchange.head();
        long range = AuthSchemes.find(head, AUTHORIZATION, SCHEME);
        BasicCredentials sent =
                range < 0 ? null : BasicCredentials.parse(head.buffer(), (int) (range >>> 32), (int) range);
        if (sent != null && find(sent.username()) != null) {
            stripping.header(exchange, AUTHORIZATION);
        }
    }

    @Override
    public boolean isRepeated(RequestHead head) {
        return AuthSchemes.isRepeated(head, AUTHORIZATION);
    }

    private Result check(FilterContext exchange, BasicCredentials sent, FailedLogin guess, AuthCallback later) {
        Result wrong = new Result.InvalidCredential(guess);
        Login login = find(sent.username());
        Login hashed = login != null
                ? login
                : hashes.isEmpty() ? decoy : hashes.get(checks.choose(sent.username(), hashes.size()));
        if (hashed == null) {
            return wrong;
        }
        Result good = login == null ? wrong : login.ofFile ? current(sent.username(), login) : login.known;
        try {
            CompletableFuture<Boolean> response =
                    checks.check(sent.username(), hashed.hashText, hashed.hash, sent.password());
            if (response.isDone() && !response.isCompletedExceptionally()) {
                return response.join() ? good : wrong;
            }
            response.whenCompleteAsync(
                    (matches, failed) -> later.onResult(failed != null ? Result.WRONG : isTrue(matches) ? good : wrong),
                    exchange.loop());
            return Result.PENDING;
        } catch (RejectedExecutionException full) {
            exchange.response().addHeader("Retry-After", "1");
            exchange.deny(OVERLOADED);
            return Result.RESPONDED;
        }
    }

    /** A user of a file is the stored consumer of its name, if there is one. */
    private Result current(String user, Login login) {
        return consumers.isReplaced(login.known)
                ? new Result.ValidCredential(consumers
                        .named(user, METHOD)
                        .limitedTo(KeyList.OfRevision.whileInFile(usersFile, user, login.hashText)))
                : login.known;
    }

    private static boolean isTrue(@Nullable Boolean matches) {
        return matches != null && matches;
    }

    @Override
    public String challenge(boolean wrong) {
        return challenge;
    }

    /**
     * Checks passwords on workers and keeps results in a bounded, expiring cache. Its keys are MACs under a random
     * per-process key, so nothing stored allows offline guessing. Concurrent identical checks are coalesced. Thread-safe.
     */
    static final class PasswordChecks {
        private static final int MAX = 20_000;
        private static final Duration KEPT = Duration.ofMinutes(5);

        private final Executor workers;
        private final AsyncCache<CheckKey, Boolean> results =
                Caffeine.newBuilder().maximumSize(MAX).expireAfterWrite(KEPT).buildAsync();
        private final ThreadLocal<Mac> mac;

        /** Half of a MAC. Finding a collision takes 2^64 online attempts. */
        private record CheckKey(long high, long low) {}

        PasswordChecks(Executor workers) {
            this.workers = workers;
            byte[] key = new byte[32];
            new SecureRandom().nextBytes(key);
            mac = ThreadLocal.withInitial(() -> Sha256.hmac(key));
        }

        /**
         * Whether {@code password} matches {@code hash}.
         *
         * @param username part of the cache key, to keep users separate
         * @param hashText as configured
         * @return completes on a worker, or is already complete if cached
         * @throws RejectedExecutionException if the queue is full
         */
        CompletableFuture<Boolean> check(String username, String hashText, PasswordHash hash, byte[] password) {
            CheckKey question = question(username, hashText, password);
            return results.get(
                    question, (_, _) -> CompletableFuture.supplyAsync(() -> matches(hash, password), workers));
        }

        private static boolean matches(PasswordHash hash, byte[] password) {
            try {
                return PasswordMemory.OF_PROCESS.run(hash, () -> Passwords.matches(hash, password));
            } finally {
                Arrays.fill(password, (byte) 0);
            }
        }

        /** A stable, unpredictable number from 0 to {@code below - 1}. */
        int choose(String username, int below) {
            byte[] digest = mac.get().doFinal(username.getBytes(StandardCharsets.UTF_8));
            return Math.floorMod(ByteBuffer.wrap(digest).getInt(), below);
        }

        private CheckKey question(String username, String hashText, byte[] password) {
            Mac own = mac.get();
            own.update(username.getBytes(StandardCharsets.UTF_8));
            own.update((byte) 0);
            own.update(hashText.getBytes(StandardCharsets.UTF_8));
            own.update((byte) 0);
            ByteBuffer digest = ByteBuffer.wrap(own.doFinal(password));
            return new CheckKey(digest.getLong(), digest.getLong());
        }
    }
}
