package io.weir.node.consumers;

import static io.weir.node.support.Waits.await;

import io.weir.config.model.Consumer;
import io.weir.config.model.SecretRef;
import io.weir.config.parse.ConsumerJson;
import io.weir.config.parse.ParseResult.InvalidTextException;
import io.weir.node.admin.AdminException;
import io.weir.node.cluster.ClusterLog;
import io.weir.node.log.Command;
import io.weir.node.log.LogClient;
import io.weir.node.log.Position;
import io.weir.node.support.ReplicationResult;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Gatherers;

/** Changes stored consumers. The changes that wait share one command. Thread-safe, never blocks. */
public final class ConsumerStore {
    private static final int MAX_SHARED = 500;
    private static final int MAX_ATTEMPTS = 20;

    /** While changes overlap, the next command waits this long for more. A write costs as much as ten of them. */
    private static final long LINGER_MILLIS = 15;

    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final StoredConsumers consumers;
    private final Log log;
    private final Supplier<List<Consumer>> configuration;
    private final KeyCheck keyCheck;
    private final Executor blocking;
    private final Executor lingering;
    private final Queue<Waiting<?>> queue = new ArrayDeque<>();
    private ConsumerEdits.Configured configured = ConsumerEdits.Configured.of(List.of());
    private boolean running;

    private volatile Observer observer = (command, _) -> command;

    /** Adds to each command what is to be stored together with it. */
    public interface Observer {
        Command with(Command command, List<Edit> edits);
    }

    /**
     * The row of one consumer; empty if there is none.
     *
     * @param moved it comes from the configuration
     */
    public record Edit(byte[] before, byte[] after, boolean moved) {}

    /** What it needs of the replicated log. */
    public interface Log {

        CompletionStage<Void> catchUp(Duration timeout);

        CompletionStage<Optional<Position>> write(Command command, Duration timeout);

        /** Completes with the nodes that have not applied it in time. */
        CompletionStage<List<String>> missing(Position position);

        static Log of(ClusterLog log) {
            return new Log() {
                @Override
                public CompletionStage<Void> catchUp(Duration timeout) {
                    return log.catchUp(timeout);
                }

                @Override
                public CompletionStage<Optional<Position>> write(Command command, Duration timeout) {
                    return log.writeRows(command, timeout)
                            .thenApply(written -> written.map(LogClient.Written::position));
                }

                @Override
                public CompletionStage<List<String>> missing(Position position) {
                    return log.report(position).thenApply(ReplicationResult::missing);
                }
            };
        }
    }

    /** @param missing nodes that have not confirmed it; they catch up later */
    public record Changed<T>(T result, List<String> missing) {}

    /** A consumer that may be stored, with its JSON. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Valid(Consumer consumer, byte[] json) {}

    private record Waiting<T>(Function<ConsumerEdits, T> edit, int weight, CompletableFuture<Changed<T>> result) {
        /** Returns what completes it. A refusal is also only right if the rows that it has read are current. */
        java.util.function.Consumer<List<String>> stage(ConsumerEdits edits) {
            try {
                T value = edit.apply(edits);
                return missing -> result.complete(new Changed<>(value, missing));
            } catch (RuntimeException refusal) {
                return _ -> result.completeExceptionally(refusal);
            }
        }
    }

    /** Provided by the module that verifies signatures. */
    public interface KeyCheck {
        /** Why the key cannot be used. */
        Optional<String> problem(Consumer.SignatureKey key);
    }

    public ConsumerStore(
            StoredConsumers consumers,
            Log log,
            Supplier<List<Consumer>> configuration,
            KeyCheck keyCheck,
            Executor blocking) {
        this.consumers = consumers;
        this.log = log;
        this.configuration = configuration;
        this.keyCheck = keyCheck;
        this.blocking = blocking;
        lingering = CompletableFuture.delayedExecutor(LINGER_MILLIS, TimeUnit.MILLISECONDS, blocking);
    }

    /** Adds an observer. Call it before the first change. */
    public ConsumerStore observedBy(Observer next) {
        Observer earlier = observer;
        observer = (command, edits) -> next.with(earlier.with(command, edits), edits);
        return this;
    }

    public StoredConsumers consumers() {
        return consumers;
    }

    /** @param missing nodes that have not confirmed it; they catch up later */
    public record Updated(Consumer consumer, List<String> missing) {}

    /**
     * Creates or changes one consumer, and checks the result as the admin API does.
     *
     * @param edit gets the stored one, and keeps its name. It runs again if another node was first, and may throw
     */
    public CompletionStage<Updated> update(String name, Function<Optional<Consumer>, Consumer> edit) {
        return change(1, edits -> {
                    Consumer next = edit.apply(StoredConsumers.read(edits.json(name)));
                    put(edits, next);
                    return next;
                })
                .thenApply(changed -> new Updated(changed.result, changed.missing));
    }

    /** Stores a consumer within a {@link #change}, after the checks of the admin API. */
    public ConsumerEdits.Effect put(ConsumerEdits edits, Consumer consumer) {
        Valid next = validate(consumer);
        try {
            ConsumerJson.check(ConsumerJson.syntax(new String(next.json, StandardCharsets.UTF_8)));
        } catch (InvalidTextException invalid) {
            throw AdminException.badRequest(
                    "name", ConsumerImport.describe(invalid) + ".", "a consumer with room for the change");
        }
        return edits.put(next.consumer, next.json, false);
    }

    /** @throws AdminException if it is valid only in the configuration */
    public Valid validate(Consumer consumer) {
        for (Consumer.SignatureKey key : consumer.signatureKeys()) {
            if (key.material().kind() != SecretRef.Kind.TEXT) {
                throw AdminException.badRequest(
                        "signature-keys",
                        "The key " + key.id() + " refers to " + key.material()
                                + ", and stored consumers have no such values.",
                        "the PEM text of a public key. A consumer with a shared secret belongs in the configuration");
            }
            keyCheck.problem(key).ifPresent(problem -> {
                throw AdminException.badRequest(
                        "signature-keys",
                        "The key " + key.id() + " cannot be used: " + problem + ".",
                        "a public key for its algorithm");
            });
        }
        if (consumer.name().equals(".") || consumer.name().equals("..")) {
            throw AdminException.badRequest("name", "The name cannot be part of a path.", "another name");
        }
        byte[] json = ConsumerJson.write(consumer);
        if (json.length > ConsumerEdits.MAX_BYTES) {
            throw AdminException.badRequest(
                    "body", "The consumer has " + json.length + " bytes.", "at most " + ConsumerEdits.MAX_BYTES);
        }
        return new Valid(consumer, json);
    }

    /**
     * Stores configured consumers under their names, unless a stored one has it. Returns the reason for each that must stay in the
     * configuration. Blocks.
     */
    public Map<String, String> takeOver(List<Consumer> all) {
        Map<String, String> staying = new TreeMap<>();
        all.stream()
                .gather(Gatherers.windowFixed(ConsumerImport.BATCH_LINES))
                .forEach(some -> staying.putAll(await(change(MAX_SHARED, edits -> takeOver(edits, some))).result));
        return staying;
    }

    private Map<String, String> takeOver(ConsumerEdits edits, List<Consumer> some) {
        Map<String, String> staying = new HashMap<>();
        for (Consumer consumer : some) {
            try {
                Valid valid = validate(consumer);
                byte[] stored = edits.json(consumer.name());
                if (stored.length == 0 || Arrays.equals(stored, valid.json)) {
                    edits.put(consumer, valid.json, true);
                } else {
                    staying.put(
                            consumer.name(),
                            "A stored consumer has this name and other fields. Delete one of the two.");
                }
            } catch (AdminException refusal) {
                staying.put(consumer.name(), refusal.report().detail());
            }
        }
        return staying;
    }

    /**
     * Completes when all reachable nodes have the change.
     *
     * @param weight about the number of consumers
     * @param edit runs again if another node was first. If it throws, it must have changed nothing
     */
    public <T> CompletionStage<Changed<T>> change(int weight, Function<ConsumerEdits, T> edit) {
        Waiting<T> waiting = new Waiting<>(edit, weight, new CompletableFuture<>());
        synchronized (this) {
            queue.add(waiting);
            if (!running) {
                running = true;
                blocking.execute(this::next);
            }
        }
        return waiting.result;
    }

    private void next() {
        List<Waiting<?>> batch = new ArrayList<>();
        synchronized (this) {
            for (int weight = 0; !queue.isEmpty() && weight < MAX_SHARED; ) {
                weight += queue.element().weight;
                batch.add(queue.remove());
            }
            running = !batch.isEmpty();
        }
        if (!batch.isEmpty()) {
            CompletableFuture.completedFuture(batch)
                    .thenCompose(all -> attempt(all, 1))
                    .whenCompleteAsync(
                            (_, failure) -> {
                                if (failure != null) {
                                    batch.forEach(waiting -> waiting.result.completeExceptionally(failure));
                                }
                                next();
                            },
                            batch.size() > 1 ? lingering : blocking);
        }
    }

    /** Completes when a majority has it. A node that does not confirm it delays the responses, and not the next batch. */
    private CompletionStage<Void> attempt(List<Waiting<?>> batch, int number) {
        ConsumerEdits edits = new ConsumerEdits(consumers.table(), configured());
        List<java.util.function.Consumer<List<String>>> ends =
                batch.stream().map(waiting -> waiting.stage(edits)).toList();
        return log.write(observer.with(edits.command(), edits.edits()), TIMEOUT)
                .exceptionally(_ -> {
                    throw AdminException.notStored();
                })
                .thenCompose(position -> {
                    if (position.isPresent()) {
                        log.missing(position.get())
                                .thenAcceptAsync(missing -> ends.forEach(end -> end.accept(missing)), blocking);
                        return CompletableFuture.completedFuture(null);
                    }
                    if (number == MAX_ATTEMPTS) {
                        throw AdminException.of(
                                409,
                                "concurrent-change",
                                "The consumer changes too often",
                                "Nothing was changed; repeat it.");
                    }
                    return log.catchUp(TIMEOUT).thenComposeAsync(_ -> attempt(batch, number + 1), blocking);
                });
    }

    /** One batch at a time. */
    private ConsumerEdits.Configured configured() {
        List<Consumer> all = configuration.get();
        configured = all.equals(configured.all()) ? configured : ConsumerEdits.Configured.of(all);
        return configured;
    }
}
