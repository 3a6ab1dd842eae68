package io.weir.node.upgrade;

import io.weir.node.admin.ConfigProblems;
import io.weir.node.admin.ConfigService.Outcome;
import io.weir.node.cluster.ConditionalEntries;
import io.weir.node.cluster.Predecessor;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;

/** Rejects changes of error groups while a member runs release 0.3.0. The notes that old nodes accept arrive with their counts. */
public record OldErrorNotes(ConditionalEntries logged, BooleanSupplier hasPredecessor) implements ConditionalEntries {
    @Override
    public Map<String, String> local() {
        return logged.local();
    }

    /** Each change begins with it. */
    @Override
    public CompletionStage<Void> catchUp() {
        return hasPredecessor.getAsBoolean()
                ? CompletableFuture.failedFuture(
                        ConfigProblems.of(new Outcome.Unavailable(Predecessor.NO_CHANGES), OptionalLong.empty()))
                : logged.catchUp();
    }

    @Override
    public CompletionStage<Boolean> replace(Map<String, String> before, Map<String, String> changes) {
        return logged.replace(before, changes);
    }
}
