package io.weir.node.dataplane.exchange;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.weir.policy.api.Filter;
import io.weir.policy.api.FilterContext;
import io.weir.policy.api.testkit.Await;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import org.assertj.core.util.introspection.FieldSupport;
import org.jspecify.annotations.Nullable;

/** Gives a test the first exchange of a gateway, so that it can inspect and expire deadlines without waiting for them. */
public final class ExchangeProbe implements Filter {
    private final CompletableFuture<Exchange> first =
            new CompletableFuture<Exchange>().orTimeout(Await.SECONDS, TimeUnit.SECONDS);

    @Override
    public Outcome onRequest(FilterContext context) {
        first.complete(((ExchangeContext) context).exchange);
        return Outcome.CONTINUE;
    }

    <T> T onLoop(Function<Exchange, T> action) {
        Exchange exchange = first.join();
        return CompletableFuture.supplyAsync(() -> action.apply(exchange), exchange.loop.events())
                .join();
    }

    void await(String what, Predicate<Exchange> condition) {
        Await.until(() -> what, () -> onLoop(condition::test));
    }

    static Forwarder forwarder(Exchange exchange) {
        return (Forwarder) requireNonNull(field(exchange, "forwarding"));
    }

    long deadlineNanos() {
        return onLoop(exchange -> (Long) requireNonNull(field(forwarder(exchange).deadlines, "deadlineNanos")));
    }

    private static @Nullable Object field(Object owner, String name) {
        return FieldSupport.extraction().fieldValue(name, Object.class, owner);
    }

    void suspendDeadline() {
        onLoop(exchange -> {
            forwarder(exchange).deadlines.suspend();
            return exchange;
        });
    }

    /** Waits until the gateway has passed so many bytes of the response body to the client's stream. */
    public void awaitResponseBytes(long count) {
        await(count + " bytes of the response", exchange -> exchange.record.bytesOut == count);
    }

    /** Passes on so many bytes of the response body at once, as an HTTP/2 endpoint with a large window does. */
    public void receiveFromBackend(int count) {
        onLoop(exchange -> {
            forwarder(exchange).receiver.onBody(Unpooled.wrappedBuffer(new byte[count]), 0, count, false);
            return count;
        });
    }

    /** The client's connection. Call while the exchange is in progress. */
    public Channel channel() {
        return onLoop(exchange -> requireNonNull(exchange.client().channel()));
    }

    /** Acts as the timer does at the deadline, and returns whether the backend is still connected. */
    public boolean survivesDeadline() {
        return onLoop(exchange -> {
            assertThat(exchange.client().isWritable())
                    .as("the client has caught up")
                    .isFalse();
            exchange.onDeadline();
            return field(forwarder(exchange), "connection") != null;
        });
    }
}
