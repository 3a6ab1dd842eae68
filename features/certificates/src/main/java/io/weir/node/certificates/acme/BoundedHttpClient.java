package io.weir.node.certificates.acme;

import java.io.IOException;
import java.net.Authenticator;
import java.net.CookieHandler;
import java.net.ProxySelector;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Flow;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;

/**
 * An HTTP client that buffers each response, with size and time limits. acme4j reads responses as unbounded streams,
 * and the JDK's streams cannot be interrupted.
 */
final class BoundedHttpClient extends HttpClient {
    private final HttpClient client;
    private final Duration timeout;

    /** @param bound timeout per request, up to the end of its response */
    BoundedHttpClient(HttpClient client, Duration bound) {
        this.client = client;
        this.timeout = bound;
    }

    @Override
    public <T> HttpResponse<T> send(HttpRequest request, HttpResponse.BodyHandler<T> handler)
            throws IOException, InterruptedException {
        CompletableFuture<HttpResponse<T>> reply =
                client.sendAsync(request, info -> new WholeBody<>(handler.apply(info)));
        try {
            return reply.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            throw new IOException("no response from " + request.uri() + " within " + timeout.toMillis() + " ms", e);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException known ? known : new IOException(e.getCause());
        } finally {
            reply.cancel(true);
        }
    }

    @Override
    public <T> CompletableFuture<HttpResponse<T>> sendAsync(HttpRequest request, HttpResponse.BodyHandler<T> handler) {
        throw new UnsupportedOperationException("not used by the ACME library");
    }

    @Override
    public <T> CompletableFuture<HttpResponse<T>> sendAsync(
            HttpRequest request,
            HttpResponse.BodyHandler<T> handler,
            HttpResponse.PushPromiseHandler<T> pushPromiseHandler) {
        throw new UnsupportedOperationException("not used by the ACME library");
    }

    @Override
    public Optional<CookieHandler> cookieHandler() {
        return client.cookieHandler();
    }

    @Override
    public Optional<Duration> connectTimeout() {
        return client.connectTimeout();
    }

    @Override
    public Redirect followRedirects() {
        return client.followRedirects();
    }

    @Override
    public Optional<ProxySelector> proxy() {
        return client.proxy();
    }

    @Override
    public SSLContext sslContext() {
        return client.sslContext();
    }

    @Override
    public SSLParameters sslParameters() {
        return client.sslParameters();
    }

    @Override
    public Optional<Authenticator> authenticator() {
        return client.authenticator();
    }

    @Override
    public Version version() {
        return client.version();
    }

    @Override
    public Optional<Executor> executor() {
        return client.executor();
    }

    /** Buffers a whole body before passing it to another subscriber. Fails if it is too large. */
    static final class WholeBody<T> implements HttpResponse.BodySubscriber<T> {
        /** Far above the size of a directory, a chain or an order for a hundred hosts. */
        static final int MAX_BYTES = 1024 * 1024;

        private final HttpResponse.BodySubscriber<T> then;
        private final CompletableFuture<T> body = new CompletableFuture<>();
        private final List<ByteBuffer> parts = new ArrayList<>();
        private Flow.@Nullable Subscription subscription;
        private long bytes;

        WholeBody(HttpResponse.BodySubscriber<T> then) {
            this.then = then;
        }

        @Override
        public CompletionStage<T> getBody() {
            return body;
        }

        @Override
        public void onSubscribe(Flow.Subscription to) {
            subscription = to;
            to.request(Long.MAX_VALUE);
        }

        @Override
        public void onNext(List<ByteBuffer> more) {
            for (ByteBuffer one : more) {
                bytes += one.remaining();
            }
            if (bytes <= MAX_BYTES) {
                parts.addAll(more);
            } else if (subscription != null) {
                subscription.cancel();
                parts.clear();
                body.completeExceptionally(new IOException("the response has more than " + MAX_BYTES + " bytes"));
            }
        }

        @Override
        public void onError(Throwable failure) {
            body.completeExceptionally(failure);
        }

        @Override
        public void onComplete() {
            then.onSubscribe(new Flow.Subscription() {
                @Override
                public void request(long count) {}

                @Override
                public void cancel() {}
            });
            if (!parts.isEmpty()) {
                then.onNext(parts);
            }
            then.onComplete();
            then.getBody().whenComplete((whole, failure) -> {
                if (failure == null) {
                    body.complete(whole);
                } else {
                    body.completeExceptionally(failure);
                }
            });
        }
    }
}
