package io.weir.node.configuration;

import io.weir.protocol.cluster.ConfigAgentMessage;
import io.weir.protocol.cluster.ConfigMark;
import io.weir.protocol.cluster.ConfigWriterMessage;
import org.apache.pekko.actor.typed.ActorRef;

/** The protocol of {@link ConfigAgent}. */
sealed interface AgentCommand {
    /** From the writer or another agent. */
    record Wire(ConfigAgentMessage message) implements AgentCommand {}

    /** Makes a configuration proposed by this node available for fetching until withdrawn. */
    record Offer(String hash, byte[] bytes) implements AgentCommand {}

    record Withdraw(String hash) implements AgentCommand {}

    /** The background task has finished. */
    sealed interface Done extends AgentCommand {
        /** Replies to the writer, if it is waiting. */
        default void reply(String member) {}
    }

    record Prepared(ConfigAgentMessage.Prepare request, ConfigAgentTasks.StagedRevision held) implements Done {
        @Override
        public void reply(String member) {
            request.replyTo().tell(new ConfigWriterMessage.Staged(request.epoch(), request.round(), member));
        }
    }

    record PrepareFailed(ConfigAgentMessage.Prepare request, String reason, boolean refused) implements Done {
        @Override
        public void reply(String member) {
            request.replyTo()
                    .tell(new ConfigWriterMessage.NotStaged(request.epoch(), request.round(), member, reason, refused));
        }
    }

    record Committed(ConfigAgentMessage.Commit request, ConfigAgentTasks.StagedRevision held) implements Done {
        @Override
        public void reply(String member) {
            request.replyTo().tell(new ConfigWriterMessage.Committed(request.epoch(), request.round(), member));
        }
    }

    record CommitFailed(ConfigAgentMessage.Commit request, String reason) implements Done {
        @Override
        public void reply(String member) {
            request.replyTo()
                    .tell(new ConfigWriterMessage.NotCommitted(request.epoch(), request.round(), member, reason));
        }
    }

    /** This node has activated the cluster's live revision. */
    record CaughtUp(ConfigAgentTasks.StagedRevision held) implements Done {}

    record CatchUpFailed(ConfigMark mark, String reason) implements Done {}

    record Discarded(String failure) implements Done {}

    /** Time to report. */
    enum Tick implements AgentCommand {
        TICK
    }

    /** The agent's dependencies. */
    record Dependencies(
            String member,
            String node,
            ActorRef<ConfigWriterMessage> writer,
            LiveConfigState liveState,
            Runnable proposeInitial) {}
}
