package io.weir.node.outbound;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.weir.node.hosts.IrregularHosts;
import io.weir.node.state.HttpCalls;
import io.weir.node.state.TlsContexts;
import io.weir.node.support.Failures;
import io.weir.node.support.NodeClock;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.ConnectException;
import java.net.http.HttpClient;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.Flow;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * Outbound calls with the JDK client: usually over HTTP/1.1. Verifies certificates and host names,
 * follows no redirects and keeps no cookies. One client and connection pool per set of trusted CAs.
 */
public final class OutboundCalls implements HttpCalls, HttpCalls.Downloads {
    private static final Duration CONNECT = Duration.ofSeconds(3);
    private static final int MAX_CLIENTS = 64;

    private final Cache<Trust, HttpClient> clients =
            Caffeine.newBuilder().maximumSize(MAX_CLIENTS).build();

    private final NodeClock clock;

    private final IrregularHosts.Resolver resolver;

    /** Looks up irregular hosts. It has no threads while it is idle. */
    private final Executor lookups = Executors.newCachedThreadPool(new DefaultThreadFactory("weir-outbound", true));

    public OutboundCalls(NodeClock clock) {
        this(clock, IrregularHosts.Resolver.SYSTEM);
    }

    OutboundCalls(NodeClock clock, IrregularHosts.Resolver resolver) {
        this.clock = clock;
        this.resolver = resolver;
    }

    /** @param irregularHost empty for a client of all other hosts. Connections are kept by address, so such hosts cannot share one */
    private record Trust(List<X509Certificate> authorities, boolean verifies, String irregularHost) {
        static Trust of(Call call) {
            return new Trust(call.trust(), call.verifies(), IrregularHosts.nameIn(call.uri()));
        }
    }

    @Override
    public CompletionStage<Reply> send(Call call) {
        return send(call, Optional.empty());
    }

    /** @param file takes the place of the call's body */
    public CompletionStage<Reply> send(Call call, Optional<Path> file) {
        Trust trust = Trust.of(call);
        if (!trust.irregularHost.isEmpty()) {
            // The lookup of the name blocks, and counts towards the timeout.
            CompletableFuture<Reply> reply = CompletableFuture.supplyAsync(
                            () -> send(client(trust), call, file), lookups)
                    .thenCompose(sent -> sent);
            return clockOf(call).orTimeout(reply, call.timeout());
        }
        HttpClient known = clients.getIfPresent(trust);
        // Creating a client is too slow for an event loop.
        return known == null
                ? CompletableFuture.supplyAsync(() -> client(trust)).thenCompose(made -> send(made, call, file))
                : send(known, call, file);
    }

    private CompletionStage<Reply> send(HttpClient client, Call call, Optional<Path> file) {
        try {
            HttpRequest request = request(call, file);
            return call.isRepeatable() ? repeated(client, call, request) : exchange(client, call, request, null);
        } catch (IOException | RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** A server may close a kept connection just as it is used. The client itself repeats only GET and HEAD. */
    private CompletionStage<Reply> repeated(HttpClient client, Call call, HttpRequest request) {
        CompletableFuture<Reply> reply = exchange(client, call, request, null)
                .exceptionallyCompose(failure -> isDisconnect(Failures.unwrap(failure))
                        ? exchange(client, call, overHttp1(request), null)
                        : CompletableFuture.failedStage(failure))
                .toCompletableFuture();
        return clockOf(call).orTimeout(reply, call.timeout());
    }

    private static HttpRequest overHttp1(HttpRequest request) {
        return HttpRequest.newBuilder(request, (_, _) -> true)
                .version(HttpClient.Version.HTTP_1_1)
                .build();
    }

    private static boolean isDisconnect(Throwable failure) {
        return failure instanceof IOException
                && !(failure instanceof HttpTimeoutException
                        || failure instanceof ConnectException
                        || failure instanceof SSLHandshakeException
                        || failure instanceof ResponseTooLarge);
    }

    /** May block, to create a client or to look up an irregular host. */
    @Override
    public CompletionStage<Reply> download(Call call, OutputStream body) {
        try {
            return exchange(client(Trust.of(call)), call, request(call, Optional.empty()), body);
        } catch (IOException | RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** The client's timeout covers only the response head. This one covers the body and releases the connection. */
    private CompletionStage<Reply> exchange(
            HttpClient client, Call call, HttpRequest request, @Nullable OutputStream sink) {
        CompletableFuture<byte[]> body = new CompletableFuture<>();
        CompletableFuture<HttpResponse<byte[]>> exchange =
                client.sendAsync(request, head -> new BoundedBody(head, call.maxBytes(), sink, body));
        // When the body is cancelled, the client may report that in place of the reason.
        CompletableFuture<Reply> reply = exchange.handle((response, failure) -> {
            if (failure == null) {
                return new Reply(response.statusCode(), fields(response.headers()), response.body());
            }
            Throwable reason = body.handle((_, own) -> own).getNow(null);
            throw new CompletionException(reason instanceof ResponseTooLarge ? reason : Failures.unwrap(failure));
        });
        clockOf(call).orTimeout(reply, call.timeout()).whenComplete((_, failure) -> {
            if (failure instanceof TimeoutException) {
                exchange.cancel(true);
            }
        });
        return reply;
    }

    /** A timeout that the user has set is meant in real time. */
    private NodeClock clockOf(Call call) {
        return call.hasConfiguredTimeout() ? NodeClock.SYSTEM : clock;
    }

    private HttpRequest request(Call call, Optional<Path> file) throws IOException {
        HttpRequest.BodyPublisher body = call.body().length == 0
                ? HttpRequest.BodyPublishers.noBody()
                : HttpRequest.BodyPublishers.ofByteArray(call.body());
        if (file.isPresent()) {
            body = HttpRequest.BodyPublishers.ofFile(file.get());
        }
        HttpRequest.Builder builder = HttpRequest.newBuilder()
                .method(call.method(), body)
                .timeout(clockOf(call).timeout(call.timeout()));
        call.fields().forEach((name, value) -> {
            if (name.equalsIgnoreCase("Host")) {
                throw new IllegalArgumentException("a call has the Host of its URL");
            }
            builder.header(name, value);
        });
        return IrregularHosts.nameIn(call.uri()).isEmpty()
                ? builder.uri(call.uri()).version(version(call)).build()
                : IrregularHosts.direct(builder, call.uri(), resolver).build();
    }

    /**
     * With HTTP/2, the JDK's client can fail the calls beyond the server's limit of streams.
     * But only with HTTP/2 does it keep header bytes beyond ASCII.
     */
    private static HttpClient.Version version(Call call) {
        boolean needsHttp2 = "https".equalsIgnoreCase(call.uri().getScheme())
                && call.fields().values().stream()
                        .anyMatch(value -> value.chars().anyMatch(c -> c > 0x7f));
        return needsHttp2 ? HttpClient.Version.HTTP_2 : HttpClient.Version.HTTP_1_1;
    }

    private static Map<String, List<String>> fields(HttpHeaders headers) {
        Map<String, List<String>> fields = new HashMap<>();
        headers.map().forEach((name, values) -> fields.put(name.toLowerCase(Locale.ROOT), List.copyOf(values)));
        return fields;
    }

    private HttpClient client(Trust trust) {
        return clients.get(trust, this::newClient);
    }

    private HttpClient newClient(Trust trust) {
        HttpClient.Builder builder = HttpClient.newBuilder()
                .connectTimeout(clock.timeout(CONNECT))
                .followRedirects(HttpClient.Redirect.NEVER)
                .version(HttpClient.Version.HTTP_2);
        if (!trust.authorities.isEmpty() || !trust.verifies || !trust.irregularHost.isEmpty()) {
            builder.sslContext(trusting(trust));
        }
        return builder.build();
    }

    private static SSLContext trusting(Trust trust) {
        try {
            if (!trust.verifies) {
                return TlsContexts.of(null, InsecureTrustManagerFactory.INSTANCE.getTrustManagers());
            }
            TrustManager[] chains = TlsContexts.trustingOrSystem(trust.authorities);
            return TlsContexts.of(
                    null,
                    trust.irregularHost.isEmpty() ? chains : IrregularHosts.verifying(trust.irregularHost, chains));
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalStateException("the trusted certificates cannot be used", e);
        }
    }

    /** Collects a response body; fails and stops reading at the size limit. */
    private static final class BoundedBody implements HttpResponse.BodySubscriber<byte[]> {
        private final int maxBytes;
        private final ByteArrayOutputStream collected = new ByteArrayOutputStream();
        private final CompletableFuture<byte[]> body;
        private final HttpResponse.ResponseInfo head;
        private Flow.@Nullable Subscription subscription;

        private final OutputStream sink;
        private long size;

        /** @param elsewhere gets the bytes in place of the result */
        BoundedBody(
                HttpResponse.ResponseInfo head,
                int maxBytes,
                @Nullable OutputStream elsewhere,
                CompletableFuture<byte[]> body) {
            this.head = head;
            this.body = body;
            sink = elsewhere == null ? collected : elsewhere;
            this.maxBytes = maxBytes;
        }

        @Override
        public CompletionStage<byte[]> getBody() {
            return body;
        }

        @Override
        public void onSubscribe(Flow.Subscription source) {
            subscription = source;
            source.request(Long.MAX_VALUE);
        }

        @Override
        public void onNext(List<ByteBuffer> parts) {
            for (ByteBuffer part : parts) {
                size += part.remaining();
                if (size > maxBytes) {
                    fail(new ResponseTooLarge(
                            new Reply(head.statusCode(), fields(head.headers()), new byte[0]), maxBytes));
                    return;
                }
                byte[] bytes = new byte[part.remaining()];
                part.get(bytes);
                try {
                    sink.write(bytes);
                } catch (IOException e) {
                    fail(e);
                    return;
                }
            }
        }

        private void fail(IOException cause) {
            body.completeExceptionally(cause);
            Flow.Subscription source = subscription;
            if (source != null) {
                source.cancel();
            }
        }

        @Override
        public void onError(Throwable failure) {
            body.completeExceptionally(failure);
        }

        @Override
        public void onComplete() {
            body.complete(collected.toByteArray());
        }
    }
}
