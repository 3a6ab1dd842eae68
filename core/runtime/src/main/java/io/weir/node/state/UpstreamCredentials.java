package io.weir.node.state;

import io.weir.policy.api.FilterContext;
import io.weir.protocol.http.Problem;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Authenticates the gateway to one upstream. Thread-safe, never blocks. */
public interface UpstreamCredentials {
    Problem TRACE_DENIED = Problem.of(403, "trace-denied", "TRACE is not allowed");

    /** Each character is one byte on the wire. */
    record Header(String name, String value) {
        /** Some servers read an underscore as a hyphen. */
        public boolean is(String other) {
            return name.replace('_', '-').equalsIgnoreCase(other.replace('_', '-'));
        }

        @Override
        public String toString() {
            return name;
        }
    }

    /** @param target path and query, as on the wire */
    record Head(String method, String target, List<Header> headers) {
        /** With one header of this name. */
        public Head with(String name, String value) {
            List<Header> all = new ArrayList<>(headers);
            all.removeIf(header -> header.is(name));
            all.add(new Header(name, value));
            return new Head(method, target, all);
        }
    }

    /** @param critical whether requests fail because of it */
    record Failure(boolean critical, String text, Instant since) {}

    /** Those for one request, which may depend on its caller. Requests that the gateway makes itself use this object. */
    default UpstreamCredentials of(FilterContext exchange) {
        return this;
    }

    /** The limit of a body that {@link #apply} needs; 0 if it needs none. */
    default int maxBodyBytes() {
        return 0;
    }

    /**
     * Why a request must not get the credentials; null if it may.
     *
     * @param fromClient the head with only those headers that come from the client
     */
    default @Nullable Problem check(Supplier<Head> fromClient) {
        return null;
    }

    /** Call before each attempt. Null if the attempt need not wait. The wait is bounded and never fails, but may end without credentials. */
    default @Nullable CompletionStage<?> prepare() {
        return null;
    }

    default boolean isAvailable() {
        return true;
    }

    /**
     * The head to send at once, without further changes. Null if there are no valid credentials for it.
     *
     * @param body null if it is not in memory
     */
    @Nullable
    Head apply(Head head, @Nullable ByteBuffer body);

    /** As {@link #apply}, with placeholders for secrets and without effects. */
    Head explain(Head head);

    /** The backend has rejected the credentials of a request that was sent at this {@link System#nanoTime}. */
    default void onUnauthorized(long sentNanos) {}

    /** For the status. */
    default Optional<Failure> failure() {
        return Optional.empty();
    }
}
