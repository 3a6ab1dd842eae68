package io.weir.node.networks;

import io.weir.config.parse.ServerUrls;
import io.weir.node.state.DataSources;
import io.weir.node.state.HttpCalls;
import io.weir.node.state.SourceCopies;
import io.weir.node.state.decide.AddressSet;
import io.weir.node.support.PrivateFiles;
import io.weir.policy.api.StagingException;
import io.weir.protocol.hash.Sha256;
import io.weir.protocol.http.value.HttpDate;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.ProtocolException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A list at a URL. It is downloaded, or taken from another node, into a file, which becomes the last good copy once it has been parsed. */
final class DownloadedList extends AddressList {
    /** A revision waits for the first download. */
    private static final Duration FIRST_TIMEOUT = Duration.ofSeconds(10);

    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Duration MIN_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration FIRST_RETRY = Duration.ofSeconds(30);
    private static final Duration MAX_RETRY_AFTER = Duration.ofDays(1);
    private static final int MAX_DOUBLINGS = 10;
    private static final int MAX_REDIRECTS = 5;
    private static final Set<Integer> REDIRECTS = Set.of(301, 302, 303, 307, 308);

    private final InstantSource clock;
    private final URI url;
    private final Path copy;
    private final Path partial;
    private final HttpCalls.Downloads calls;
    private final SourceCopies others;

    /** The headers that make a request conditional on the contents in use. */
    private volatile Map<String, String> conditions = Map.of();

    /** Of the copy; empty without one. */
    private volatile String sha256 = "";

    private @Nullable CompletableFuture<Result> pending;
    private Instant attempted = Instant.EPOCH;
    /** As the server has asked with {@code Retry-After}. */
    private volatile Instant notBefore = Instant.EPOCH;

    private int failures;
    /** Completes when the result of the last download is in use. */
    private volatile CompletableFuture<Boolean> attempt = CompletableFuture.completedFuture(true);

    /** What a server or another node has sent. */
    private interface Result {
        void use(Instant now) throws IOException;
    }

    DownloadedList(
            String name, URI url, Path copy, HttpCalls.Downloads calls, SourceCopies others, InstantSource clock) {
        super(name, copy);
        this.others = others;
        this.clock = clock;
        this.url = url;
        this.copy = copy;
        partial = Path.of(copy + ".part");
        this.calls = calls;
    }

    @Override
    public boolean isComplete() {
        return isKnown();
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
            // A change must show that the URL works.
            Duration within = purpose == Purpose.CHANGE ? DataSources.STAGED_FOR : SourceCopies.MAX_TURN;
            take(fetch(attempted, within, FIRST_TIMEOUT), attempted);
        } catch (StagingException e) {
            if (purpose == Purpose.CHANGE) {
                throw e;
            }
            failed(e);
        }
    }

    private boolean readCopy() {
        try {
            AddressSet read = parse(copy);
            String digest = digest(copy);
            attempted = Files.getLastModifiedTime(copy).toInstant();
            resume(read, attempted);
            sha256 = isBlank() ? "" : digest;
            return true;
        } catch (IOException | StagingException missingOrDamaged) {
            return false;
        }
    }

    /** Does not wait for the server, so that a slow one delays no other list. */
    @Override
    public synchronized void poll(Instant now, Duration refresh) {
        Duration pause = pause(failures, refresh);
        if (pending == null
                && !now.isBefore(notBefore)
                && Duration.between(attempted, now).abs().compareTo(pause) >= 0) {
            attempted = now;
            // The nodes have the same date, so they are due together.
            pending = fetch(now, pause.dividedBy(2), TIMEOUT);
        }
        CompletableFuture<Result> reply = pending;
        if (reply != null && reply.isDone()) {
            pending = null;
            try {
                take(reply, now);
            } catch (StagingException e) {
                failed(e);
            }
        }
    }

    @Override
    public CompletionStage<SourceCopies.Offer> offer() {
        return attempt.thenApply(_ ->
                new SourceCopies.Offer(status.date().toEpochMilli(), notBefore.toEpochMilli(), sha256, conditions));
    }

    /** The server is asked unless the node whose turn it is has a newer copy, or has been told to wait. */
    private CompletableFuture<Result> fetch(Instant now, Duration recent, Duration timeout) {
        attempt = new CompletableFuture<>();
        Instant begun = clock.instant();
        long own = status.date().toEpochMilli();
        Predicate<SourceCopies.Offer> isNewer = offer -> offer.dateMillis() > own;
        try {
            PrivateFiles.createFolder(Objects.requireNonNull(copy.getParent()));
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
        return others.fetch(
                        copy,
                        recent,
                        timeout,
                        isNewer.and(offer -> !offer.sha256().equals(sha256)),
                        partial)
                .thenApply(offered -> offered.filter(isNewer.or(offer -> offer.notBeforeMillis() > now.toEpochMilli())))
                .thenCompose(offer -> offer.isPresent()
                        ? CompletableFuture.<Result>completedFuture(_ -> use(offer.get(), isNewer.test(offer.get())))
                        : download(url, rest(timeout, begun), 0).<Result>thenApply(reply -> then -> use(reply, then)));
    }

    private Duration rest(Duration timeout, Instant begun) {
        return Collections.max(List.of(
                MIN_TIMEOUT,
                timeout.minus(Duration.between(begun, clock.instant()).abs())));
    }

    private static Duration pause(int failures, Duration refresh) {
        return failures == 0
                ? refresh
                : Collections.min(
                        List.of(refresh, FIRST_RETRY.multipliedBy(1L << Math.min(failures - 1, MAX_DOUBLINGS))));
    }

    private void failed(StagingException cause) {
        failures++;
        if (!isBlank()) {
            status.failed(cause.getMessage());
        }
    }

    private CompletableFuture<HttpCalls.Reply> download(URI from, Duration timeout, int redirects) {
        Map<String, String> headers = new HashMap<>(conditions);
        headers.put("Accept-Encoding", "gzip");
        headers.put("User-Agent", "weir");
        try {
            OutputStream out = Files.newOutputStream(partial);
            return calls.download(
                            HttpCalls.Call.get(from, timeout, AddressListParser.MAX_BYTES, List.of())
                                    .withFields(headers),
                            out)
                    .toCompletableFuture()
                    .whenComplete((_, _) -> close(out))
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
        return target.filter(to -> isSecure(to)
                        || (!isSecure(from) && ServerUrls.host(to).equalsIgnoreCase(ServerUrls.host(from))))
                .orElseThrow(() -> new IllegalStateException("it redirects to something else than an https URL"));
    }

    private static boolean isSecure(URI uri) {
        return "https".equalsIgnoreCase(uri.getScheme());
    }

    private static Optional<String> header(HttpCalls.Reply reply, String name) {
        return reply.fields().getOrDefault(name, List.of()).stream().findFirst();
    }

    private void take(CompletableFuture<Result> fetched, Instant now) {
        try {
            fetched.join().use(now);
            failures = 0;
        } catch (AddressListParser.BlankException e) {
            // The next download must bring the whole list, also if it is the earlier one again.
            conditions = Map.of();
            sha256 = "";
            becomeBlank(e);
            throw new StagingException(String.valueOf(e.getMessage()));
        } catch (IOException | CompletionException e) {
            throw new StagingException(status.name() + ": cannot be downloaded: "
                    + reason(e instanceof CompletionException ? Objects.requireNonNullElse(e.getCause(), e) : e));
        } finally {
            attempt.complete(true);
        }
    }

    private void use(HttpCalls.Reply reply, Instant now) throws IOException {
        if (reply.status() == 200) {
            replace(reply, now);
        } else if (reply.status() != 304 || conditions.isEmpty()) {
            header(reply, "retry-after").ifPresent(text -> notBefore = now.plus(retryAfter(text, now)));
            throw new IOException("the response has the status " + reply.status());
        }
        confirm(now);
    }

    private void use(SourceCopies.Offer offer, boolean isNewer) throws IOException {
        notBefore = Instant.ofEpochMilli(offer.notBeforeMillis());
        if (!isNewer) {
            throw new IOException("the server has asked another node to wait until " + notBefore);
        }
        Instant date = Instant.ofEpochMilli(offer.dateMillis());
        if (!offer.sha256().equals(sha256)) {
            if (!digest(partial).equals(offer.sha256())) {
                throw new IOException("the copy of another node has changed while it was read");
            }
            install(date);
        }
        conditions = offer.conditions();
        attempted = date;
        confirm(date);
    }

    /** After a restart, the date of the copy says when the next download is due. */
    private void confirm(Instant date) {
        if (!copy.toFile().setLastModified(date.toEpochMilli())) {
            // The copy is gone, so the next download must bring the whole list.
            conditions = Map.of();
            sha256 = "";
        }
        status.confirmed(date);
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

    private void replace(HttpCalls.Reply reply, Instant now) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(partial.toFile(), "r")) {
            if (endsByClosing(reply) && endsWithinLine(file)) {
                throw new IOException("the response has no length and ends within a line");
            }
        }
        install(now);
        Map<String, String> next = new HashMap<>();
        header(reply, "etag").ifPresent(tag -> next.put("If-None-Match", tag));
        // A list can change again within the second of its date (RFC 9110 §8.8.2.2).
        header(reply, "last-modified")
                .filter(date -> !header(reply, "date").equals(Optional.of(date)))
                .ifPresent(date -> next.put("If-Modified-Since", date));
        conditions = next;
    }

    private void install(Instant date) throws IOException {
        AddressSet read = parse(partial);
        String digest = digest(partial);
        try (RandomAccessFile file = new RandomAccessFile(partial.toFile(), "rw")) {
            file.getFD().sync();
        }
        Files.move(partial, copy, StandardCopyOption.ATOMIC_MOVE);
        sha256 = digest;
        use(read, date);
    }

    private static String digest(Path file) throws IOException {
        MessageDigest digest = Sha256.digest();
        try (InputStream in = new DigestInputStream(Files.newInputStream(file), digest)) {
            in.transferTo(OutputStream.nullOutputStream());
        }
        return HexFormat.of().formatHex(digest.digest());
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
        return new AddressListParser(status.name(), false).read(file);
    }
}
