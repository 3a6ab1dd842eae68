package io.weir.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.cluster.SharedEntries.MemberPoll;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

class MemberPollTest {
    private final List<String> members = new CopyOnWriteArrayList<>(List.of("a", "b"));

    @Test
    void whoJoinsWhileTheOthersAreAskedIsAskedAsWell() {
        CompletableFuture<Boolean> slow = new CompletableFuture<>();
        CompletableFuture<Map<String, Boolean>> replies = MemberPoll.call(
                () -> members,
                member -> member.equals("b") ? slow : CompletableFuture.completedFuture(!member.equals("late")));
        members.add("late");
        assertThat(replies).isNotDone();
        slow.complete(true);
        assertThat(replies).isCompletedWithValue(Map.of("a", true, "b", true, "late", false));
    }

    @Test
    void whoHasLeftMeanwhileStillCounts() {
        CompletableFuture<Boolean> slow = new CompletableFuture<>();
        CompletableFuture<Map<String, Boolean>> replies = MemberPoll.call(() -> members, member -> slow);
        members.remove("b");
        slow.complete(false);
        assertThat(replies).isCompletedWithValue(Map.of("a", false, "b", false));
    }
}
