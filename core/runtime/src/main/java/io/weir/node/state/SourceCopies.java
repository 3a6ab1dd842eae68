package io.weir.node.state;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Lets one node download a {@link DataSource}, and hands its copy to the others, so that a publisher sees one client. The first core node
 * says whose turn it is. Whenever that fails, a node downloads the data itself. Thread-safe.
 */
public final class SourceCopies {
    private static final NodeCalls.Topic<Claim, String> CLAIM =
            new NodeCalls.Topic<>("source-claim", Claim.class, String.class);
    private static final NodeCalls.Topic<String, Offer> OFFER =
            new NodeCalls.Topic<>("source-offer", String.class, Offer.class);
    private static final NodeCalls.Topic<Range, Bytes> READ =
            new NodeCalls.Topic<>("source-bytes", Range.class, Bytes.class);
    private static final Duration CLAIM_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(10);
    /** Older turns are forgotten. */
    public static final Duration MAX_TURN = Duration.ofDays(7);

    private static final int PIECE = 1 << 20;

    /** By the name of the copy. */
    private final Map<String, Turn> turns = new HashMap<>();

    private volatile Optional<Link> link = Optional.empty();

    /**
     * What a node has of a source.
     *
     * @param dateMillis when the publisher last confirmed the copy; 0 without one
     * @param notBeforeMillis until when the publisher has asked the node to wait
     * @param conditions the headers that make a request conditional on the copy
     */
    public record Offer(long dateMillis, long notBeforeMillis, String sha256, Map<String, String> conditions) {
        public static final Offer NONE = new Offer(0, 0, "", Map.of());
    }

    /** @param recentMillis a node that has had its turn within this time keeps it */
    record Claim(String id, String node, long recentMillis) {}

    private record Turn(String node, long sinceMillis) {}

    record Range(String id, long offset) {}

    /** Only the last piece of a copy is not full. */
    @SuppressWarnings("ArrayRecordComponent") // only a message
    record Bytes(byte[] piece) {}

    private record Link(NodeCalls calls, Executor blocking) {
        Stream<NodeCalls.Node> reachable() {
            return calls.nodes().stream().filter(NodeCalls.Node::reachable);
        }
    }

    /** @param sources by the name of their copy in the folder */
    void serve(NodeCalls calls, Executor blocking, Path folder, Function<String, Optional<DataSource>> sources) {
        Link own = new Link(calls, blocking);
        link = Optional.of(own);
        calls.serve(CLAIM, claim -> CompletableFuture.completedFuture(turnOf(own, claim)));
        calls.serve(
                OFFER,
                id -> CompletableFuture.supplyAsync(() -> sources.apply(id).orElseThrow(), blocking)
                        .thenCompose(DataSource::offer));
        calls.serve(
                READ,
                range -> CompletableFuture.supplyAsync(
                        () -> sources.apply(range.id)
                                .map(_ -> new Bytes(read(folder.resolve(range.id), range.offset)))
                                .orElseThrow(),
                        blocking));
    }

    private synchronized String turnOf(Link own, Claim claim) {
        long now = own.calls.clock().millis();
        turns.values().removeIf(turn -> now - turn.sinceMillis > MAX_TURN.toMillis());
        Turn last = turns.get(claim.id);
        if (last != null
                && !last.node.equals(claim.node)
                && now - last.sinceMillis < claim.recentMillis
                && own.reachable().anyMatch(node -> node.name().equals(last.node))) {
            return last.node;
        }
        turns.put(claim.id, new Turn(claim.node, now));
        return claim.node;
    }

    private static byte[] read(Path copy, long offset) {
        try (InputStream in = Files.newInputStream(copy)) {
            in.skipNBytes(offset);
            return in.readNBytes(PIECE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * The offer of the node whose turn it is; empty if it is this node's. Never fails.
     *
     * @param copy this node's file of the source
     * @param recent a download that another node has begun within this time will do
     * @param timeout for the end of that download
     * @param needed whether to write the bytes of an offer into {@code into}. They may change meanwhile, so check their digest
     */
    public CompletableFuture<Optional<Offer>> fetch(
            Path copy, Duration recent, Duration timeout, Predicate<Offer> needed, Path into) {
        Optional<NodeCalls.Node> first =
                link.flatMap(own -> own.reachable().filter(NodeCalls.Node::core).findFirst());
        if (first.isEmpty()) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        Link own = link.orElseThrow();
        String id = String.valueOf(copy.getFileName());
        return own.calls
                .call(first.get().name(), CLAIM, new Claim(id, own.calls.self(), recent.toMillis()), CLAIM_TIMEOUT)
                .thenCompose(node -> node.equals(own.calls.self())
                        ? CompletableFuture.completedFuture(Optional.<Offer>empty())
                        : own.calls
                                .call(node, OFFER, id, timeout)
                                .thenCompose(offer -> needed.test(offer)
                                        ? copy(own, node, new Range(id, 0), into)
                                                .thenApply(_ -> Optional.of(offer))
                                        : CompletableFuture.completedFuture(Optional.of(offer))))
                .handleAsync((offer, failure) -> failure == null ? offer : Optional.<Offer>empty(), own.blocking)
                .toCompletableFuture();
    }

    private static CompletionStage<Boolean> copy(Link own, String node, Range range, Path into) {
        return own.calls
                .call(node, READ, range, READ_TIMEOUT)
                .thenComposeAsync(
                        bytes -> {
                            try {
                                Files.write(
                                        into,
                                        bytes.piece,
                                        StandardOpenOption.CREATE,
                                        range.offset == 0
                                                ? StandardOpenOption.TRUNCATE_EXISTING
                                                : StandardOpenOption.APPEND);
                            } catch (IOException e) {
                                throw new UncheckedIOException(e);
                            }
                            return bytes.piece.length < PIECE
                                    ? CompletableFuture.completedFuture(true)
                                    : copy(own, node, new Range(range.id, range.offset + PIECE), into);
                        },
                        own.blocking);
    }
}
