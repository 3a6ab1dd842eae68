package io.weir.node.protection;

import io.weir.config.parse.ServerUrls;
import io.weir.node.state.DataSources;
import io.weir.node.state.HttpCalls;
import io.weir.node.state.decide.AddressSet;
import io.weir.node.support.PrivateFiles;
import io.weir.policy.api.StagingException;
import io.weir.protocol.http.value.HttpDate;
import java.io.IOException;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.ProtocolException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** A list at a URL. It is downloaded into a file, which becomes the last good copy once it has been parsed. */
final class DownloadedList implements AddressList {
    /** A revision waits for the first download. */
    private static final Duration FIRST_TIMEOUT = Duration.ofSeconds(10);

    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Duration FIRST_RETRY = Duration.ofSeconds(30);
    private static final Duration MAX_RETRY_AFTER = Duration.ofDays(1);
    private static final int MAX_DOUBLINGS = 10;
    private static final int MAX_REDIRECTS = 5;
    private static final Set<Integer> REDIRECTS = Set.of(301, 302, 303, 307, 308);

    private final Status status;
    private final InstantSource clock;
    private final URI url;
    private final Path copy;
    private final Path partial;
    private final HttpCalls.Downloads calls;
    private volatile AddressSet networks = new AddressSet(List.of());

    /** The headers that make a request conditional on the contents in use. */
    private Map<String, String> conditions = Map.of();

    private @Nullable CompletableFuture<HttpCalls.Reply> pending;
    private Instant attempted = Instant.EPOCH;
    /** As the server has asked with {@code Retry-After}. */
    private Instant notBefore = Instant.EPOCH;

    private int failures;

    DownloadedList(String name, URI url, Path copy, HttpCalls.Downloads calls, InstantSource clock) {
        this.clock = clock;
        status = new Status(name);
        this.url = url;
        this.copy = copy;
        partial = Path.of(copy + ".part");
        this.calls = calls;
    }

    @Override
    public AddressSet networks() {
        return networks;
    }

    @Override
    public Status status() {
        return status;
    }

    @Override
    public synchronized void open(Purpose purpose) {
        // Some publishers reject a second download that follows at once.
        boolean recent = status.date().plus(DataSources.STAGED_FOR).isAfter(clock.instant());
        if (recent || purpose == Purpose.REPLAY || (purpose == Purpose.DECIDED && readCopy())) {
            return;
        }
        attempted = clock.instant();
        try {
            take(download(url, FIRST_TIMEOUT, 0), attempted);
        } catch (StagingException e) {
            if (purpose == Purpose.CHANGE) {
                throw e;
            }
            failed(e);
        }
    }

    private boolean readCopy() {
        try {
            networks = parse(copy);
            attempted = Files.getLastModifiedTime(copy).toInstant();
            status.succeeded(networks.size(), attempted);
            return true;
        } catch (IOException | StagingException missingOrDamaged) {
            return false;
        }
    }

    /** Does not wait for the server, so that a slow one delays no other list. */
    @Override
    public synchronized void poll(Instant now, Duration refresh) {
        if (pending == null
                && !now.isBefore(notBefore)
                && Duration.between(attempted, now).abs().compareTo(pause(failures, refresh)) >= 0) {
            attempted = now;
            pending = download(url, TIMEOUT, 0);
        }
        CompletableFuture<HttpCalls.Reply> reply = pending;
        if (reply != null && reply.isDone()) {
            pending = null;
            try {
                take(reply, now);
            } catch (StagingException e) {
                failed(e);
            }
        }
    }

    private static Duration pause(int failures, Duration refresh) {
        return failures == 0
                ? refresh
                : Collections.min(
                        List.of(refresh, FIRST_RETRY.multipliedBy(1L << Math.min(failures - 1, MAX_DOUBLINGS))));
    }

    private void failed(StagingException cause) {
        failures++;
        status.failed(cause.getMessage());
    }

    private CompletableFuture<HttpCalls.Reply> download(URI from, Duration timeout, int redirects) {
        Map<String, String> headers = new HashMap<>(conditions);
        headers.put("Accept-Encoding", "gzip");
        headers.put("User-Agent", "weir");
        try {
            PrivateFiles.createFolder(Objects.requireNonNull(copy.getParent()));
            OutputStream out = Files.newOutputStream(partial);
            return calls.download(
                            HttpCalls.Call.get(from, timeout, AddressListParser.MAX_BYTES, List.of())
                                    .withFields(headers),
                            out)
                    .toCompletableFuture()
                    .whenComplete((reply, failure) -> close(out))
                    .thenCompose(reply -> REDIRECTS.contains(reply.status()) && redirects < MAX_REDIRECTS
                            ? download(target(from, reply), timeout, redirects + 1)
                            : CompletableFuture.completedFuture(reply));
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private static void close(OutputStream out) {
        try {
            out.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Without TLS, a redirect must stay on its host: a publisher could otherwise send the node to internal services. */
    private static URI target(URI from, HttpCalls.Reply reply) {
        Optional<URI> target;
        try {
            target = header(reply, "location")
                    .flatMap(location -> ServerUrls.any(from.resolve(location).toString()));
        } catch (IllegalArgumentException malformed) {
            target = Optional.empty();
        }
        return target.filter(
                        to -> isSecure(to) || (!isSecure(from) && to.getHost().equalsIgnoreCase(from.getHost())))
                .orElseThrow(() -> new IllegalStateException("it redirects to something else than an https URL"));
    }

    private static boolean isSecure(URI uri) {
        return "https".equalsIgnoreCase(uri.getScheme());
    }

    private static Optional<String> header(HttpCalls.Reply reply, String name) {
        return reply.fields().getOrDefault(name, List.of()).stream().findFirst();
    }

    private void take(CompletableFuture<HttpCalls.Reply> download, Instant now) {
        try {
            HttpCalls.Reply reply = download.join();
            if (reply.status() == 200) {
                replace(reply);
                status.succeeded(networks.size(), now);
            } else if (reply.status() != 304 || conditions.isEmpty()) {
                header(reply, "retry-after").ifPresent(text -> notBefore = now.plus(retryAfter(text, now)));
                throw new IOException("the response has the status " + reply.status());
            }
        } catch (IOException | CompletionException e) {
            throw new StagingException(status.name() + ": cannot be downloaded: "
                    + reason(e instanceof CompletionException ? Objects.requireNonNullElse(e.getCause(), e) : e));
        }
        failures = 0;
        status.confirmed(now);
    }

    /** Seconds or a date (RFC 9110 §10.2.3). */
    private static Duration retryAfter(String text, Instant now) {
        long date = HttpDate.parse(text, now.getEpochSecond());
        long seconds = text.matches("\\d{1,18}")
                ? Long.parseLong(text)
                : date == HttpDate.NONE ? 0 : date - now.getEpochSecond();
        return Duration.ofSeconds(Math.min(seconds, MAX_RETRY_AFTER.toSeconds()));
    }

    private static String reason(Throwable cause) {
        if (cause instanceof ConnectException) {
            return "no connection to the server";
        }
        if (cause instanceof ProtocolException) {
            return "the response is not valid HTTP";
        }
        return cause instanceof TimeoutException
                ? "timed out"
                : Objects.requireNonNullElse(cause.getMessage(), cause.toString());
    }

    private void replace(HttpCalls.Reply reply) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(partial.toFile(), "rw")) {
            if (endsByClosing(reply) && endsWithinLine(file)) {
                throw new IOException("the response has no length and ends within a line");
            }
            file.getFD().sync();
        }
        AddressSet read = parse(partial);
        Files.move(partial, copy, StandardCopyOption.ATOMIC_MOVE);
        networks = read;
        conditions = new HashMap<>();
        header(reply, "etag").ifPresent(tag -> conditions.put("If-None-Match", tag));
        // A list can change again within the second of its date (RFC 9110 §8.8.2.2).
        header(reply, "last-modified")
                .filter(date -> !header(reply, "date").equals(Optional.of(date)))
                .ifPresent(date -> conditions.put("If-Modified-Since", date));
    }

    /** The client cannot tell whether such a body is complete (RFC 9112 §6.3). HTTP/2 marks the end, and has no Connection header. */
    private boolean endsByClosing(HttpCalls.Reply reply) {
        return header(reply, "content-length").isEmpty()
                && header(reply, "transfer-encoding").isEmpty()
                && (!isSecure(url) || header(reply, "connection").isPresent());
    }

    /** A cut could turn {@code /24} into {@code /2}. Gzip has a checksum. */
    private static boolean endsWithinLine(RandomAccessFile file) throws IOException {
        byte[] start = new byte[2];
        if (file.read(start) < start.length || AddressListParser.isGzip(start)) {
            return false;
        }
        file.seek(file.length() - 1);
        return file.read() > ' ';
    }

    private AddressSet parse(Path file) throws IOException {
        return new AddressListParser(status.name(), false, false).read(file);
    }
}
