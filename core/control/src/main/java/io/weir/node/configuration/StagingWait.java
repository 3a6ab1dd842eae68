package io.weir.node.configuration;

import io.weir.node.admin.ConfigService;
import io.weir.node.configuration.ConfigFollower.Verdict;
import io.weir.node.state.NodeCalls;
import io.weir.node.support.Failures;
import io.weir.node.support.OnDemandTask;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;

/**
 * Has all nodes stage one revision, and waits for their verdicts. The deadline is for a node that is silent: it starts anew whenever the
 * node reports that it is compiling. Single use, thread-safe.
 */
final class StagingWait {
    private static final Duration POLL = Duration.ofMillis(500);

    /** A change that is done by then does not yield to a rollback. */
    private static final Duration SLOW = Duration.ofSeconds(2);

    private static final Verdict LATE = new Verdict(false, "did not stage it in time");

    private final NodeCalls calls;
    private final OnDemandTask.Scheduler scheduler;
    private final ConfigFollower.Stage request;
    private final Duration timeout;
    private final Proposer proposer;
    private final long sinceNanos;
    private final Map<String, Reply> replies = new ConcurrentHashMap<>();
    private volatile boolean yielded;

    interface Proposer {
        /** A node is still compiling, so the time for the rest of the change starts anew. */
        void restartDeadline();

        /** Keeps the turn. Completes with whether the change has to yield to a rollback. */
        CompletionStage<Boolean> keepTurn();
    }

    /** @param timeout of a change that has not waited */
    StagingWait(
            NodeCalls calls,
            OnDemandTask.Scheduler scheduler,
            ConfigFollower.Stage request,
            Duration timeout,
            Proposer proposer) {
        this.calls = calls;
        this.scheduler = scheduler;
        this.request = request;
        this.timeout = timeout;
        this.proposer = proposer;
        sinceNanos = calls.clock().nanos();
    }

    /** Leaves out the nodes that are still starting. Never fails. */
    CompletionStage<Map<String, Verdict>> run() {
        CompletionStage<NodeCalls.Replies<Verdict>> all = calls.gather(this::stage);
        scheduler.schedule(this::poll, POLL);
        return all.thenApply(NodeCalls.Replies::byNode);
    }

    /** Whether the wait has ended because of a rollback. */
    boolean hasYielded() {
        return yielded;
    }

    static boolean isAway(NodeCalls calls, String node, Throwable failure) {
        return Failures.unwrap(failure) instanceof TimeoutException
                || calls.nodes().stream().anyMatch(one -> one.name().equals(node) && !one.reachable());
    }

    private CompletionStage<Verdict> stage(String node) {
        Reply reply = new Reply(node);
        replies.put(node, reply);
        reply.expectWithin(Duration.ofMillis(request.millis()));
        calls.call(node, ConfigFollower.STAGE, request, ConfigService.MAX_COMPILATION.plus(timeout))
                .whenComplete((verdict, failure) -> {
                    if (failure == null) {
                        reply.verdict.complete(verdict);
                    } else if (isAway(calls, node, failure)) {
                        reply.giveUp();
                    } else {
                        reply.verdict.completeExceptionally(failure);
                    }
                });
        return reply.verdict;
    }

    private void poll() {
        if (isOver()) {
            return;
        }
        if (replies.values().stream().anyMatch(Reply::isRejection) || isOverLimit()) {
            giveUp();
        } else {
            replies.values().forEach(Reply::prolong);
            proposer.keepTurn().thenAccept(yields -> {
                if (yields
                        && !isOver()
                        && calls.clock().isMissed(calls.clock().nanos() - sinceNanos - SLOW.toNanos())) {
                    yielded = true;
                    giveUp();
                }
            });
            scheduler.schedule(this::poll, POLL);
        }
    }

    private boolean isOver() {
        return replies.values().stream().allMatch(reply -> reply.verdict.isDone());
    }

    private void giveUp() {
        replies.values().forEach(Reply::giveUp);
    }

    private boolean isOverLimit() {
        return calls.clock().nanos() - sinceNanos >= ConfigService.MAX_COMPILATION.toNanos();
    }

    private final class Reply {
        final CompletableFuture<Verdict> verdict = new CompletableFuture<>();
        private final String node;
        private final Deadline deadline = new Deadline(calls.clock(), this::giveUp);
        private volatile String work = "";

        Reply(String node) {
            this.node = node;
            verdict.whenComplete((_, _) -> deadline.cancel());
        }

        /** Other nodes leave some of the time for the decision. Without this node there is none. */
        void expectWithin(Duration time) {
            deadline.setAfter(
                    node.equals(calls.self()) ? time : time.multipliedBy(3).dividedBy(4));
        }

        boolean isRejection() {
            return !verdict.isCompletedExceptionally() && verdict.getNow(LATE).rejected();
        }

        /** A node that is done has to keep its candidate, so it is called too. */
        void prolong() {
            calls.call(
                            node,
                            ConfigFollower.PROLONG,
                            new ConfigFollower.Prolong(request.mark(), timeout.toMillis()),
                            timeout)
                    .thenAccept(reported -> {
                        if (!reported.isEmpty() && !verdict.isDone()) {
                            work = reported;
                            expectWithin(timeout);
                            proposer.restartDeadline();
                        }
                    });
        }

        /** Only this node rejects what takes too long. Another one may just be short of CPU, and catches up later. */
        void giveUp() {
            boolean rejects = node.equals(calls.self()) && !work.isEmpty() && isOverLimit();
            long minutes = ConfigService.MAX_COMPILATION.toMinutes();
            verdict.complete(
                    rejects
                            ? new Verdict(true, "it was still compiling " + work + " after " + minutes + " minutes")
                            : LATE);
        }
    }
}
