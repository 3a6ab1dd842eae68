package io.weir.node.sessions.former;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class LookupBatchesTest {
    private final List<List<String>> calls = new ArrayList<>();
    private final List<CompletableFuture<List<String>>> replies = new ArrayList<>();
    private final List<Runnable> timers = new ArrayList<>();
    private final LookupBatches<String, String> batches =
            new LookupBatches<>(this::call, String::length, 3, (task, _) -> {
                timers.add(task);
                return () -> {};
            });

    private CompletionStage<List<String>> call(List<String> requests) {
        calls.add(requests);
        replies.add(new CompletableFuture<>());
        return replies.getLast();
    }

    @Test
    void lookupsBehindTwoCallsShareTheNextOnesAndGetTheirOwnReplies() {
        List<CompletionStage<String>> found =
                Stream.of("a", "b", "c", "dd", "long").map(batches::lookUp).toList();
        assertThat(calls).containsExactly(List.of("a"), List.of("b"));

        replies.get(1).complete(List.of("B"));
        replies.get(2).complete(List.of("C", "DD"));

        assertThat(calls).containsExactly(List.of("a"), List.of("b"), List.of("c", "dd"), List.of("long"));
        assertThat(found.stream().map(one -> one.toCompletableFuture().getNow("-")))
                .containsExactly("-", "B", "C", "DD", "-");
    }

    @Test
    void aFailureEndsOnlyTheLookupsOfItsCall() {
        List<CompletionStage<String>> found =
                Stream.of("a", "b", "c").map(batches::lookUp).toList();

        replies.get(0).completeExceptionally(new IOException("lost"));
        replies.get(2).complete(List.of("C"));

        assertThat(found.get(0)).isCompletedExceptionally();
        assertThat(found.get(1)).isNotDone();
        assertThat(found.get(2)).isCompletedWithValue("C");
    }

    @Test
    void callsWithoutAReplyDoNotHoldBackLaterLookups() {
        Stream.of("a", "b", "c", "d").forEach(batches::lookUp);

        timers.removeFirst().run();

        assertThat(calls).containsExactly(List.of("a"), List.of("b"), List.of("c", "d"));
        assertThat(timers).isEmpty();
    }
}
