package io.weir.node.configuration;

import io.weir.config.change.AffectedRoutes;
import io.weir.config.model.GatewayConfig;
import io.weir.node.admin.ConfigService;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.stream.Stream;

/** Lets features undo what a revision has caused, after that revision was rolled back or reverted. Thread-safe. */
public final class Rollbacks {
    private final List<Function<Rollback, CompletionStage<List<String>>>> listeners = new CopyOnWriteArrayList<>();

    /**
     * @param sinceMillis when the first of the undone revisions was made
     * @param routes the {@link AffectedRoutes}
     * @param limited whether a token of one part is behind it. It must then change nothing that other parts share
     */
    public record Rollback(long sinceMillis, List<String> routes, boolean limited) {}

    /** @param listener runs on the node that has made the rollback, and returns sentences for its author. It must not block or fail */
    public void add(Function<Rollback, CompletionStage<List<String>>> listener) {
        listeners.add(listener);
    }

    /** @param base the last revision before those that were undone */
    CompletionStage<List<String>> announce(
            ConfigService config, long base, GatewayConfig before, GatewayConfig after, boolean limited) {
        return config.history().thenCompose(history -> {
            long since = history.stream()
                    .filter(revision -> revision.number() > base && !revision.byController())
                    .mapToLong(ConfigService.Revision::atMillis)
                    .min()
                    .orElse(Long.MAX_VALUE);
            return announce(new Rollback(since, AffectedRoutes.withCallers(before, after), limited));
        });
    }

    /** Returns sentences for the author of the rollback. */
    public CompletionStage<List<String>> announce(Rollback rollback) {
        CompletionStage<List<String>> all = CompletableFuture.completedFuture(List.of());
        for (Function<Rollback, CompletionStage<List<String>>> listener : listeners) {
            all = all.thenCombine(
                    listener.apply(rollback),
                    (some, more) -> Stream.concat(some.stream(), more.stream()).toList());
        }
        return all;
    }
}
