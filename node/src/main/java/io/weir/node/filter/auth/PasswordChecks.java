package io.weir.node.filter.auth;

import com.github.benmanes.caffeine.cache.AsyncCache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.weir.config.model.PasswordHash;
import io.weir.node.decide.auth.Passwords;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * Checks passwords on workers and keeps results in a bounded, expiring cache. Its keys are MACs under a random
 * per-process key, so nothing stored allows offline guessing. Concurrent identical checks are coalesced. Thread-safe.
 */
final class PasswordChecks {
    private static final int MAX = 20_000;
    private static final Duration KEPT = Duration.ofMinutes(5);

    private final Executor workers;
    private final AsyncCache<Question, Boolean> answers =
            Caffeine.newBuilder().maximumSize(MAX).expireAfterWrite(KEPT).buildAsync();
    private final ThreadLocal<Mac> mac;

    /** Half of a MAC. Finding a collision takes 2^64 online attempts. */
    private record Question(long high, long low) {}

    PasswordChecks(Executor workers) {
        this.workers = workers;
        byte[] key = new byte[32];
        new SecureRandom().nextBytes(key);
        mac = ThreadLocal.withInitial(() -> mac(key));
    }

    private static Mac mac(byte[] key) {
        try {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(key, "HmacSHA256"));
            return mac;
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException("this Java runtime lacks HmacSHA256", impossible);
        }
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
        Question question = question(username, hashText, password);
        return answers.get(
                question, (asked, pool) -> CompletableFuture.supplyAsync(() -> matches(hash, password), workers));
    }

    private static boolean matches(PasswordHash hash, byte[] password) {
        try {
            return Passwords.matches(hash, password);
        } finally {
            Arrays.fill(password, (byte) 0);
        }
    }

    /** A stable, unpredictable number from 0 to {@code below - 1}. */
    int choose(String username, int below) {
        byte[] digest = mac.get().doFinal(username.getBytes(StandardCharsets.UTF_8));
        return Math.floorMod(ByteBuffer.wrap(digest).getInt(), below);
    }

    private Question question(String username, String hashText, byte[] password) {
        Mac own = mac.get();
        own.update(username.getBytes(StandardCharsets.UTF_8));
        own.update((byte) 0);
        own.update(hashText.getBytes(StandardCharsets.UTF_8));
        own.update((byte) 0);
        ByteBuffer digest = ByteBuffer.wrap(own.doFinal(password));
        return new Question(digest.getLong(), digest.getLong());
    }
}
